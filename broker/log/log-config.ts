// Topic configuration that a partition log uses. The names are those of Kafka's topic configurations in camel case, so a topic's
// effective configuration can be passed without conversion.

import { murmur2 } from '../../common/base/hash/murmur2.ts';

export interface LogConfig {
  readonly segmentBytes: number;
  readonly segmentMs: number;
  readonly segmentJitterMs: number;
  readonly segmentIndexBytes: number;
  readonly indexIntervalBytes: number;
  readonly maxMessageBytes: number;
  readonly messageTimestampType: 'CreateTime' | 'LogAppendTime';
  readonly messageTimestampBeforeMaxMs: number;
  readonly messageTimestampAfterMaxMs: number;
  readonly retentionMs: number;
  readonly retentionBytes: number;
  readonly fileDeleteDelayMs: number;
  readonly cleanupPolicy: readonly ('compact' | 'delete')[];
  readonly minCleanableDirtyRatio: number;
  readonly minCompactionLagMs: number;
  readonly maxCompactionLagMs: number;
  readonly deleteRetentionMs: number;
  /** `durable`: acknowledged records are on the disk. `replicated`: they are in the page cache, as in Kafka. */
  readonly flushMode: 'durable' | 'replicated';
  readonly maxDecompressedMessageBytes: number;
  readonly caudalPerformance?: number;
}

export const isCompacted = (config: Pick<LogConfig, 'cleanupPolicy'>): boolean =>
  config.cleanupPolicy.includes('compact');

const utf8 = new TextEncoder();

/**
 * Maximum age of the active segment before it is rolled, in milliseconds. For compacted topics max.compaction.lag.ms limits it too
 * (KIP-354), since only rolled segments are compacted. `segment.jitter.ms` spreads the rolls of segments that began together. The
 * jitter is a hash of the segment's path, so it is the same after a restart.
 */
export function segmentAgeMax(config: LogConfig, segment: { readonly logPath: string }): number {
  const { segmentMs, maxCompactionLagMs, segmentJitterMs } = config;
  const ageMax = isCompacted(config) ? Math.min(segmentMs, maxCompactionLagMs) : segmentMs;
  if (segmentJitterMs === 0) return ageMax;
  const share = (murmur2(utf8.encode(segment.logPath)) >>> 0) / 2 ** 32;
  return ageMax - Math.floor(share * Math.min(segmentJitterMs, ageMax));
}
