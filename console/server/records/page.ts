/**
 * One page of records, merged from the partitions by timestamp. The order of offsets always wins: a record ranks no earlier than the
 * one before it in its partition. So a page has one contiguous range of each partition, also if timestamps repeat or go back.
 */
import type { RecordPage } from '../../api/records.ts';
import { HttpError } from '../http/errors.ts';
import { pageBytesMax } from '../limits.ts';
import { detached, type FoundRecord } from './batches.ts';
import { startOf } from './cursor.ts';
import type { CompiledFilter } from './filter.ts';
import { Matches } from './matches.ts';
import type { ScanPlan } from './topic-scan.ts';

export type FoundPage = Omit<RecordPage, 'records'> & { readonly records: readonly FoundRecord[] };

interface RankedRecord {
  readonly rank: number;
  readonly record: FoundRecord;
}

export async function readPage(plan: ScanPlan, limit: number, filter?: CompiledFilter): Promise<FoundPage> {
  const { isBackward } = plan.start;
  const sign = isBackward ? -1 : 1;
  const isAfter = (left: RankedRecord, right: RankedRecord): boolean =>
    (left.rank - right.rank || sign * (left.record.partition - right.record.partition)) >= 0;
  const matches = new Matches(plan, filter, limit + 1);
  const ranks = new Map<number, number>();
  const kept: RankedRecord[] = [];
  let bytes = 0;
  /** The first record after the page, of those that were seen. */
  let cutoff: RankedRecord | undefined;
  const leave = ({ partition, offset }: FoundRecord): void => {
    const scan = matches.topic.scanOf(partition);
    scan.isClosed = true;
    scan.position = isBackward ? offset + 1n : offset;
  };
  for await (const record of matches.records()) {
    if (record === undefined) continue;
    const rank = Math.max(sign * record.timestamp, ranks.get(record.partition) ?? -Infinity);
    ranks.set(record.partition, rank);
    const ranked = { rank, record };
    if (cutoff !== undefined && isAfter(ranked, cutoff)) {
      leave(record);
      continue;
    }
    kept.splice(kept.findLastIndex((other) => isAfter(ranked, other)) + 1, 0, {
      rank,
      record: detached(record),
    });
    bytes += record.sizeBytes;
    while (kept.length > limit || (bytes > pageBytesMax && kept.length > 1)) {
      cutoff = kept.pop()!;
      bytes -= cutoff.record.sizeBytes;
      leave(cutoff.record);
    }
  }
  return { ...matches.topic.summary(), records: kept.map(({ record }) => record) };
}

/** Reads the record at one offset, also if it belongs to an aborted or open transaction. */
export async function readRecord(
  source: Pick<ScanPlan, 'cluster' | 'route' | 'signal'>,
  { partition, offset }: { readonly partition: number; readonly offset: string },
): Promise<FoundRecord> {
  const start = startOf(source.route, { partitions: `${partition}`, offset });
  const matches = new Matches({ ...source, start, withAborted: true }, undefined, 1);
  for await (const record of matches.records()) {
    if (record?.offset === BigInt(offset)) return record;
    if (record !== undefined) break;
  }
  const place = `Offset ${offset} of ${source.route.topic}-${partition}`;
  const { gaps, ranges } = matches.topic.summary();
  const gap = gaps.find(
    ({ fromOffset }) => fromOffset === undefined || BigInt(fromOffset) === BigInt(offset),
  );
  if (gap === undefined || BigInt(offset) < BigInt(ranges[0]?.fromOffset ?? 0))
    throw new HttpError(404, `${place} has no record. It may be deleted, compacted or a transaction marker.`);
  throw new HttpError(gap.fromOffset === undefined ? 503 : 502, `${place} is not available. ${gap.reason}`);
}
