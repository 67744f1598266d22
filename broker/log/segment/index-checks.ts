// Compares index entries with their batches. Index files have no checksums, and a wrong entry would make a
// reader skip records. If the two differ, the checksums of the batches show which file is damaged.
//
// All functions reject with DamagedIndexError, CorruptLogError, IndexChanged and DiskError.

import { batchLastOffset } from '../../../common/protocol/record-batch.ts';
import { CorruptLogError, ignoreDamage } from '../corrupt-log.ts';
import { type PlacedHeader, visitHeaders } from './batch-headers.ts';
import { scanBatches } from './batch-scan.ts';
import type { IndexEntry, IndexFile } from './index-file.ts';
import { DamagedIndexError, type IndexedSegment, requireVersion } from './indexed-segment.ts';
import { provenPosition } from './time-proof.ts';

export interface CheckedIndexes {
  readonly segment: IndexedSegment;
  readonly offsets: IndexFile;
  readonly times: IndexFile;
}

/** Returns the first header from position `from` on for which `isWanted` is true, unless damage comes first. */
async function firstHeader(
  segment: IndexedSegment,
  from: number,
  isWanted: (header: PlacedHeader) => boolean,
): Promise<PlacedHeader | undefined> {
  let found: PlacedHeader | undefined;
  await visitHeaders(segment, from, (header) => {
    if (isWanted(header)) found = header;
    return found === undefined;
  }).catch(ignoreDamage);
  return found;
}

/** Returns the batch of an entry of the offset index. Undefined if a reader must not begin there. */
async function batchOfEntry(segment: IndexedSegment, entry: IndexEntry): Promise<PlacedHeader | undefined> {
  const header = await firstHeader(segment, entry.value, () => true);
  return header !== undefined && header.baseOffset <= entry.offset ? header : undefined;
}

/** An index and the log differ at `offset`. The index is damaged if the batches up to there are intact. */
async function reportMismatch({ segment, offsets }: CheckedIndexes, offset: number): Promise<never> {
  const { indexVersion, context } = segment;
  let start = (await offsets.find('offset', offset)).below;
  for (let back = 1; start !== undefined && (await batchOfEntry(segment, start)) === undefined; back *= 2)
    start = (await offsets.find('offset', start.offset - back)).below;
  requireVersion(segment, indexVersion);
  using lease = context.files.lease(segment.logPath);
  const scan = scanBatches({
    file: lease.file,
    from: start?.value ?? 0,
    to: segment.size,
    crc32c: context.crc32c,
    minOffset: segment.baseOffset,
    boundaries: [segment.nextOffset],
    bufferBytes: 65_536,
    isWhole: true,
  });
  let step = await scan.next();
  while (step.done !== true && batchLastOffset(step.value.bytes, step.value.start) < offset)
    step = await scan.next();
  if (step.done === true && step.value.kind === 'invalid')
    throw new CorruptLogError(segment.logPath, step.value.position, step.value.reason);
  if (step.done === true && step.value.position < segment.size && lease.file.size() < segment.size)
    throw new CorruptLogError(segment.logPath, step.value.position, 'the file ends early');
  throw new DamagedIndexError(segment.logPath);
}

/** Returns the last entry of the offset index at or below `offset`. */
export async function checkedEntry(indexes: CheckedIndexes, offset: number): Promise<IndexEntry | undefined> {
  const { below } = await indexes.offsets.find('offset', offset + 1);
  if (below === undefined || (await batchOfEntry(indexes.segment, below)) !== undefined) return below;
  return reportMismatch(indexes, below.offset);
}

/** Checks an entry of the time index, and returns the position of its batch. */
export async function checkTime(indexes: CheckedIndexes, { offset, value }: IndexEntry): Promise<number> {
  const from = (await checkedEntry(indexes, offset))?.value ?? 0;
  const header = await firstHeader(indexes.segment, from, ({ lastOffset }) => lastOffset >= offset);
  if (header?.maxTimestamp === value || header?.statedTimestamp === value) return header.position;
  return reportMismatch(indexes, offset);
}

/**
 * Checks the last entries: no batch up to the last offset entry may be newer than the last time entry. Returns
 * the position from which that needed a scan.
 */
export async function checkEnds(indexes: CheckedIndexes): Promise<number> {
  const { segment, offsets, times } = indexes;
  const end = offsets.last;
  const time = times.last;
  const newest = time?.value ?? -1;
  const last = end && (await batchOfEntry(segment, end));
  if (end !== undefined && (last?.maxTimestamp ?? Infinity) > newest)
    return reportMismatch(indexes, end.offset);
  if (last?.maxTimestamp === newest && last.lastOffset === time?.offset) return last.position;
  const timed = time === undefined ? 0 : await checkTime(indexes, time);
  if (end === undefined || timed >= end.value) return timed;
  const from = Math.max(timed, provenPosition(segment, newest));
  const next = await firstHeader(
    segment,
    from,
    (one) => one.position >= end.value || one.maxTimestamp > newest,
  );
  if (next !== undefined && next.position < end.value) return reportMismatch(indexes, next.lastOffset);
  return from;
}
