/**
 * Lag of a group in one partition. An unknown value is undefined, never 0.
 *
 *   records   log end offset minus committed offset, without deleted records and offset gaps; negative if the committed offset is after the end
 *   bytes     size of these records; the protocol only returns the size of the whole log, so a part is estimated
 *   seconds   age of the next record that the group will read, by its timestamp; in the bucket, an estimate
 */
import { BucketTimes } from '../../client/admin/bucket-times.ts';
import type { Cluster } from '../../client/cluster.ts';
import { CorruptBatchError } from '../../client/errors.ts';
import { type Codecs, type RecordPlace, recordTime } from '../../client/record-time.ts';
import type { TopicLog, TopicView } from './topic-logs.ts';
import { offsetsBetween } from '../../common/protocol/history/offset-gaps.ts';

export interface Lag {
  readonly records: number | undefined;
  readonly bytes: number | undefined;
  readonly bytesAreEstimated: boolean;
  readonly seconds: number | undefined;
}

export const unknownLag: Lag = {
  records: undefined,
  bytes: undefined,
  bytesAreEstimated: false,
  seconds: undefined,
};

export interface LagQuery {
  readonly partition: number;
  /** The committed offset. */
  readonly offset: number;
  readonly nowMs: number;
}

export async function lagIn(
  cluster: Cluster,
  { route, logs }: TopicView,
  { partition, offset, nowMs }: LagQuery,
  codecs: Codecs,
): Promise<Lag> {
  const log = logs.get(partition);
  if (log === undefined) return unknownLag;
  // The group cannot read records that retention has deleted.
  const next = Math.max(offset, log.start);
  const records = offsetsBetween(log.gaps, next, log.end);
  if (records < 0) return { ...unknownLag, records };
  if (records === 0) return { records, bytes: 0, bytesAreEstimated: false, seconds: 0 };
  const { bytes, bytesAreEstimated } = bytesBehind(log, next);
  const writtenMs =
    log.tiers && next < log.tiers.localStart
      ? new BucketTimes(log.tiers).timeAt(next)
      : await timeOf(cluster, { route, partition, offset: next }, codecs);
  const seconds =
    writtenMs === undefined || writtenMs < 0 ? undefined : Math.max(0, (nowMs - writtenMs) / 1000);
  return { records, bytes, bytesAreEstimated, seconds };
}

/** Returns the timestamp of the record. Undefined if its batch is corrupt. */
async function timeOf(cluster: Cluster, place: RecordPlace, codecs: Codecs): Promise<number | undefined> {
  try {
    return await recordTime(cluster, place, codecs);
  } catch (error) {
    if (error instanceof CorruptBatchError) return undefined;
    throw error;
  }
}

export function bytesBehind(
  { start: logStart, end, sizeBytes, tiers, gaps }: TopicLog,
  next: number,
): Pick<Lag, 'bytes' | 'bytesAreEstimated'> {
  if (next >= end) return { bytes: 0, bytesAreEstimated: false };
  const start = tiers?.localStart ?? logStart;
  if (sizeBytes === undefined || (next < start && tiers?.bucketBytes === undefined))
    return { bytes: undefined, bytesAreEstimated: false };
  if (next < start) {
    let bytes = sizeBytes;
    for (const { startOffset, endOffset, bytes: whole } of tiers!.spans)
      bytes +=
        (whole * Math.max(0, Math.min(start, endOffset) - Math.max(next, startOffset))) /
        (endOffset - startOffset);
    return { bytes: Math.round(bytes), bytesAreEstimated: true };
  }
  if (next === start) return { bytes: sizeBytes, bytesAreEstimated: false };
  const share = offsetsBetween(gaps, next, end) / Math.max(1, offsetsBetween(gaps, start, end));
  return { bytes: Math.round(sizeBytes * share), bytesAreEstimated: true };
}
