// Scans a segment file, and continues after damage. It yields the intact batches, and the damaged ranges between them.

import type { Crc32c } from '../../../common/port/checksum.ts';
import { DiskError } from '../../../common/port/disk.ts';
import {
  batchBaseOffset,
  batchBytes,
  batchHeaderBytes,
  batchLastOffset,
  batchMagic,
  currentMagic,
} from '../../../common/protocol/record-batch.ts';
import { headerFault, scanBatches, type ScannedBatch, type ScanOptions } from '../segment/batch-scan.ts';
import type { GapChecks } from '../segment/gap-checks.ts';

/** A place between two batches of a file. `offset` follows the earlier batch, or begins the later one. */
export interface FileMark {
  readonly position: number;
  readonly offset: number;
}

/** The bytes from `start` to `end` are damaged or missing. They have held no offset outside of that range. */
export interface DamagedRange {
  readonly start: FileMark;
  readonly end: FileMark;
  readonly reason: string;
}

export interface DamageScanOptions extends Pick<ScanOptions, 'file' | 'provenEnd'> {
  readonly crc32c: Crc32c;
  readonly gaps?: GapChecks;
  readonly start: FileMark;
  /** The size of the file, and the base offset of the next segment. That offset is Infinity if it is unknown. */
  readonly end: FileMark;
  /** Returns the fault of a batch that has the right checksum and offsets. */
  readonly faultOf?: (bytes: Uint8Array, start: number) => string | undefined;
}

export const isDamagedRange = (step: ScannedBatch | DamagedRange): step is DamagedRange => 'reason' in step;

export const readBytes: number = 256 << 10;
const pageBytes = 4096;
/** An index has 31 bits for an offset. */
const segmentOffsetsMax = 2 ** 31;

type Read = (into: Uint8Array, position: number) => Promise<number>;

/** Gives zeros for the pages that the device cannot read, so that they count as damage. */
export function withoutReadErrors(read: Read): ScanOptions['file'] {
  const readOrSplit: Read = async (into, position) => {
    try {
      return await read(into, position);
    } catch (error) {
      if (!(error instanceof DiskError && error.code === 'io')) throw error;
    }
    const firstBytes = pageBytes - (position % pageBytes);
    if (into.length <= firstBytes) return into.fill(0).length;
    let count = await readOrSplit(into.subarray(0, firstBytes), position);
    for (let at = firstBytes; at < into.length && count === at; at += pageBytes)
      count += await readOrSplit(into.subarray(at, at + pageBytes), position + at);
    return count;
  };
  return { read: readOrSplit };
}

function scanFrom(start: FileMark, options: DamageScanOptions): ReturnType<typeof scanBatches> {
  const { file, crc32c, provenEnd, gaps, end } = options;
  return scanBatches({
    file,
    crc32c,
    provenEnd,
    gaps,
    from: start.position,
    to: end.position,
    minOffset: start.offset,
    boundaries: [end.offset],
    bufferBytes: readBytes,
    isWhole: true,
  });
}

/** Returns the base offset of the batch at `mark`, if that batch is intact. */
export async function intactAt(mark: FileMark, options: DamageScanOptions): Promise<number | undefined> {
  const step = await scanFrom(mark, options).next();
  if (step.done === true || step.value.position !== mark.position) return undefined;
  const { bytes, start } = step.value;
  const fits = batchLastOffset(bytes, start) < options.end.offset;
  return fits && options.faultOf?.(bytes, start) === undefined ? batchBaseOffset(bytes, start) : undefined;
}

/** True if the file ends at `after`, or has a header there. Either its base offset or the rest of it may be damaged. */
async function isBoundary(after: FileMark, { file, end }: DamageScanOptions): Promise<boolean> {
  if (after.position >= end.position) return after.position === end.position;
  const header = new Uint8Array(batchHeaderBytes);
  await file.read(header, after.position);
  const baseOffset = batchBaseOffset(header, 0);
  const offsetLimit = Math.min(end.offset, after.offset + segmentOffsetsMax);
  if (after.offset <= baseOffset && baseOffset < offsetLimit) return true;
  const length = batchBytes(header, 0);
  const hasRoom = batchHeaderBytes <= length && after.position + length <= end.position;
  return hasRoom && batchMagic(header, 0) === currentMagic;
}

/** Yields the start and the end of each header after `damaged` whose offsets lie between the two marks. */
async function* headersAfter(
  damaged: FileMark,
  { file, end }: Pick<DamageScanOptions, 'file' | 'end'>,
): AsyncGenerator<readonly [start: FileMark, after: FileMark], void, undefined> {
  const bytes = new Uint8Array(Math.min(readBytes + batchHeaderBytes, end.position - damaged.position));
  for (let from = damaged.position + 1; from < end.position; from += readBytes) {
    const have = await file.read(bytes.subarray(0, end.position - from), from);
    for (let at = 0; at < readBytes && at + batchHeaderBytes <= have; at++) {
      if (batchMagic(bytes, at) !== currentMagic) continue;
      if (headerFault(bytes, at, have - at, damaged.offset) !== undefined) continue;
      if (batchLastOffset(bytes, at) >= end.offset) continue;
      const position = from + at;
      yield [
        { position, offset: batchBaseOffset(bytes, at) },
        { position: position + batchBytes(bytes, at), offset: batchLastOffset(bytes, at) + 1 },
      ];
    }
  }
}

/** A record can contain a whole batch. So a batch that only the search has found must also be followed by a header. */
async function searchBatch(damaged: FileMark, options: DamageScanOptions): Promise<FileMark | undefined> {
  for await (const [{ position }, after] of headersAfter(damaged, options)) {
    if (!(await isBoundary(after, options))) continue;
    const offset = await intactAt({ position, offset: damaged.offset }, options);
    if (offset !== undefined) return { position, offset };
  }
  return undefined;
}

/**
 * Finds a batch that begins at `offset` and has the right checksum, although it lies in a damaged range. No neighbour confirms that offset.
 * Only the first header with it counts, because a later one may lie within a record.
 */
export async function unconfirmedBatch(
  offset: number,
  { start, end }: DamagedRange,
  { file, crc32c }: Pick<DamageScanOptions, 'file' | 'crc32c'>,
): Promise<Uint8Array | undefined> {
  for await (const [found, after] of headersAfter({ position: start.position - 1, offset }, { file, end })) {
    // The first offset of the range belongs to its first byte.
    const isInPlace = (found.position === start.position) === (offset === start.offset);
    if (found.offset !== offset || !isInPlace) continue;
    const to = Math.min(after.position, end.position);
    const step = await scanBatches({ file, crc32c, from: found.position, to }).next();
    return step.done === true ? undefined : step.value.bytes.slice(0, step.value.length);
  }
  return undefined;
}

/** The length in the damaged header is usually right. */
async function batchAfter(damaged: FileMark, options: DamageScanOptions): Promise<FileMark> {
  const header = new Uint8Array(batchHeaderBytes);
  await options.file.read(header, damaged.position);
  const position = damaged.position + Math.max(batchHeaderBytes, batchBytes(header, 0));
  if (position === options.end.position) return options.end;
  const offset = await intactAt({ position, offset: damaged.offset }, options);
  if (offset !== undefined) return { position, offset };
  return (await searchBatch(damaged, options)) ?? options.end;
}

/** True if the headers of the damaged batches are intact enough to lead to `found`, without a gap. */
async function leadsTo(damaged: FileMark, found: FileMark, { file }: DamageScanOptions): Promise<boolean> {
  const header = new Uint8Array(batchHeaderBytes);
  let { position, offset } = damaged;
  while (position < found.position) {
    await file.read(header, position);
    if (batchBaseOffset(header, 0) !== offset || batchBytes(header, 0) < batchHeaderBytes) return false;
    position += batchBytes(header, 0);
    offset = batchLastOffset(header, 0) + 1;
  }
  return position === found.position && offset === found.offset;
}

/** Finds the first intact batch after a damaged one. The headers before it or the one after it must confirm its base offset. */
export async function nextIntact(damaged: FileMark, options: DamageScanOptions): Promise<FileMark> {
  const { gaps, end } = options;
  let found = await batchAfter(damaged, options);
  while (found !== end && (await gaps?.isConfirmed(found.position)) === false) {
    const { position } = found;
    // Then this batch may be lowered, together with the damaged one. The next one lies between two that leave room for it.
    const isBeforeGap = await gaps!.isContinued(position);
    if (!isBeforeGap && (await leadsTo(damaged, found, options))) break;
    found = await batchAfter({ ...damaged, position }, options);
    // A segment without a proof can have a gap after each batch.
    if (isBeforeGap) break;
  }
  return found;
}

/** The next step may overwrite the bytes of a batch. Rejects with DiskError. */
export async function* scanPastDamage(
  options: DamageScanOptions,
): AsyncGenerator<ScannedBatch | DamagedRange, void, undefined> {
  for (let next = options.start; next.position < options.end.position;) {
    const scan = scanFrom(next, options);
    let reason: string | undefined;
    while (reason === undefined && next.position < options.end.position) {
      const step = await scan.next();
      if (step.done === true)
        reason = step.value.kind === 'invalid' ? step.value.reason : 'the file ends early';
      else reason = options.faultOf?.(step.value.bytes, step.value.start);
      if (step.done === true || reason !== undefined) break;
      const { bytes, start, position, length } = step.value;
      next = { position: position + length, offset: batchLastOffset(bytes, start) + 1 };
      yield step.value;
    }
    if (reason === undefined) return;
    const start = next;
    next = await nextIntact(start, options);
    yield { start, end: next, reason };
  }
}
