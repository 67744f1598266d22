// Lag of a group in one partition, in records, bytes and seconds, computed from memory. An unknown value is undefined, never 0.
//
// Only records that a consumer can still read count: from the committed offset, or from the log start offset if that is higher, to
// the last stable offset. Offset gaps do not count, and neither do transaction markers at the end.

import type { BrokerId } from '../../common/base/brand.ts';
import type { HostedTopic } from '../host/replication/hosting/hosted-topics.ts';
import type { PartitionEnds } from '../host/replication/read/leader-offsets.ts';
import type { Replica } from '../host/replication/replica.ts';
import { bytesFrom, dataEnd } from '../log/read/bytes-behind.ts';
import type { PartitionLog } from '../log/partition-log.ts';
import { timestampNear } from '../log/read/record-age.ts';
import type { SparseTimes } from '../log/read/sparse-times.ts';
import type { GroupLag } from '../../common/admin-api/group-status.ts';
import type { LogEndReader } from './log-end-reader.ts';
import {
  type OffsetGaps,
  offsetsBetween,
  withoutOuterGaps,
} from '../../common/protocol/history/offset-gaps.ts';

const unknownLag: GroupLag = { records: undefined, bytes: undefined, seconds: undefined };
const noLag: GroupLag = { records: 0, bytes: 0, seconds: 0 };

interface LagReading {
  readonly nowMs: number;
  readonly gaps?: OffsetGaps | undefined;
  /** Detects transaction markers at the end of a log that is not in memory. */
  readonly logEndReader: LogEndReader;
  readonly sparseTimes: SparseTimes;
}

/** The replica on this broker, if it knows nearly as much as the leader. One that still copies the log would hide the lag. */
export function currentReplica(topic: HostedTopic, partition: number, here: BrokerId): Replica | undefined {
  const image = topic.image.partitions[partition];
  const isCurrent =
    image !== undefined && (image.isr.includes(here) || image.eligibleLeaderReplicas.includes(here));
  return isCurrent ? topic.replicas[partition] : undefined;
}

export function consumableLag(
  { stored: { log }, lastStableOffset }: Pick<Replica, 'stored' | 'lastStableOffset'>,
  committed: number,
  reading: LagReading,
): GroupLag {
  const { from: next, end } = withoutOuterGaps(reading.gaps, nextRead(log, committed), lastStableOffset);
  const records = recordsBetween(log, next, end, reading);
  if (records === undefined) return unknownLag;
  return records <= 0 ? noLag : { records, bytes: bytesFrom(log, next), seconds: ageOf(log, next, reading) };
}

/** The age of the next record below the high watermark. So it also grows behind an open transaction. */
export function secondsBehind(
  { stored: { log }, highWatermark }: Replica,
  committed: number,
  reading: LagReading,
): number | undefined {
  const { from: next, end } = withoutOuterGaps(reading.gaps, nextRead(log, committed), highWatermark);
  const records = recordsBetween(log, next, end, reading);
  if (records === undefined) return undefined;
  return records <= 0 ? 0 : ageOf(log, next, reading);
}

function recordsBetween(
  log: PartitionLog,
  next: number,
  limit: number,
  { logEndReader, gaps }: LagReading,
): number | undefined {
  const endFromMemory = dataEnd(log, limit);
  const end = endFromMemory <= next ? next : logEndReader.dataEnd(log, next, endFromMemory);
  return end === undefined ? undefined : offsetsBetween(gaps, next, end);
}

/** The lag by the ends of a partition alone. Transaction markers count as records here. */
export const offsetsBehind = (
  { startOffset, endOffset }: PartitionEnds,
  committed: number,
  gaps?: OffsetGaps,
): number => Math.max(0, offsetsBetween(gaps, Math.max(committed, startOffset), endOffset));

/** Records below the log start offset are deleted, so a consumer skips them. */
const nextRead = (log: PartitionLog, committed: number): number => Math.max(committed, log.logStartOffset);

function ageOf(log: PartitionLog, offset: number, { nowMs, sparseTimes }: LagReading): number | undefined {
  const writtenMs = sparseTimes.timeOf(log, offset) ?? timestampNear(log, offset);
  return writtenMs === undefined ? undefined : Math.max(0, nowMs - writtenMs) / 1000;
}
