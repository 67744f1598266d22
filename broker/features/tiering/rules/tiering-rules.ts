// Reads the settings of a tiered topic: if it uploads, when it does, and how much stays on the disks.

import type { TopicConfig } from '../../../core/config/config-tables.ts';
import { isInternalTopic } from '../../../core/metadata/topic-name.ts';

/** Limits by age and by size. -1 means no limit. */
export interface TieringLimits {
  readonly retentionMs: number;
  readonly retentionBytes: number;
}

/** Compaction changes old records, and objects never change. So compacted and internal topics stay whole on the disks. */
export const mayUpload = (name: string, config: TopicConfig): boolean =>
  !config.remoteLogCopyDisable && !config.cleanupPolicy.includes('compact') && !isInternalTopic(name);

export const isTiered = (name: string, config: TopicConfig): boolean =>
  config.remoteStorageEnable && mayUpload(name, config);

/** With these two settings, the user has turned tiering off, and has given up the records that the leader had only in the bucket. */
export const givesUpBucket = (config: TopicConfig): boolean =>
  !config.remoteStorageEnable && config.remoteLogDeleteOnDisable;

/** The limits for the segments on the disk. As in Kafka, -2 means the retention of the whole topic. */
export const localRetention = (config: TopicConfig): TieringLimits => ({
  retentionMs: config.localRetentionMs === -2 ? config.retentionMs : config.localRetentionMs,
  retentionBytes: config.localRetentionBytes === -2 ? config.retentionBytes : config.localRetentionBytes,
});

/**
 * A copy lag delays the upload of a sealed segment until the segment has passed one of the returned limits. Returns
 * undefined if the topic has no copy lag. A negative setting stands for the local retention, and 0 turns the lag off.
 */
export function copyLag(config: TopicConfig): TieringLimits | undefined {
  const local = localRetention(config);
  const retentionMs = config.remoteCopyLagMs < 0 ? local.retentionMs : config.remoteCopyLagMs;
  const retentionBytes = config.remoteCopyLagBytes < 0 ? local.retentionBytes : config.remoteCopyLagBytes;
  const hasNone = retentionMs === 0 || retentionBytes === 0 || Math.max(retentionMs, retentionBytes) < 0;
  return hasNone ? undefined : { retentionMs, retentionBytes };
}

/** The records of a partition that wait for their upload. */
export interface PendingUpload {
  readonly bytes: number;
  readonly ageMs: number;
  /** True if the disk is nearly full. Only uploaded segments can leave it early, so uploads then begin sooner. */
  readonly isDiskFilling: boolean;
}

export interface UploadPace {
  readonly objectBytesMax: number;
  /** `caudal.remote.interval.ms`: after this wait, records are uploaded however few they are. */
  readonly intervalMs: number;
  /** Requests cost money. So a short local retention or a filling disk causes at most one small object in this time. */
  readonly retentionCheckMs: number;
}

const smallObjectBytes = 1 << 20;

export function isUploadDue(config: TopicConfig, pending: PendingUpload, pace: UploadPace): boolean {
  const { bytes, ageMs, isDiskFilling } = pending;
  if (bytes >= Math.min(pace.objectBytesMax, config.segmentBytes) || ageMs >= pace.intervalMs) return true;
  if (isDiskFilling && bytes >= smallObjectBytes) return true;
  const { retentionMs, retentionBytes } = localRetention(config);
  const isExpired =
    (retentionMs >= 0 && ageMs >= retentionMs) || (retentionBytes >= 0 && bytes > retentionBytes);
  return (isExpired || isDiskFilling) && ageMs >= pace.retentionCheckMs;
}
