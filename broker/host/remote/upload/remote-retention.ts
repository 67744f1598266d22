// Shows the objects of a partition to retention, as its oldest segments. So holds and the reports of lost records cover the bucket.

import { partOf } from '../../../core/remote/object-summary.ts';
import type { PartitionLog } from '../../../log/partition-log.ts';
import type { RetainedSegment, RetentionFacts } from '../../../log/retention.ts';
import type { RemoteRetention } from '../../replication/tiering.ts';
import type { LedObjects } from './led-objects.ts';

/**
 * For a leader that cannot list its objects. Expired segments can leave the disk only after the records before them, which are in the bucket.
 * Those were written before the first segment. So they expire with it, but never before the time of its last write has expired too: its
 * records may have old timestamps.
 */
export function unlistedRetention(log: PartitionLog, local: RetentionFacts): RemoteRetention | undefined {
  const { logStartOffset, localStartOffset } = log;
  const first = local.sealed.find(
    ({ nextBaseOffset, bytes }) => nextBaseOffset > localStartOffset && bytes > 0,
  );
  const segment = log.segments.find(({ baseOffset }) => baseOffset === first?.baseOffset);
  if (first?.maxTimestamp === undefined || segment === undefined) return undefined;
  const unlisted = {
    baseOffset: logStartOffset,
    nextBaseOffset: localStartOffset,
    dataEndOffset: localStartOffset,
    bytes: 0,
    // The facts about the segment have read this time already.
    maxTimestamp: Math.max(first.maxTimestamp, segment.lastWriteTime),
  };
  return { segments: [unlisted], abandonedBelow: 0 };
}

export function remoteRetention(
  led: LedObjects,
  local: RetentionFacts,
  ownsObjects: boolean,
): RemoteRetention | undefined {
  const { summary, gaps, place } = led;
  if (summary === undefined) return undefined;
  const { logStartOffset, localStartOffset } = place.leader.stored.log;
  const stored = summary.spans
    .filter(({ from, end }) => from < localStartOffset && end > logStartOffset)
    .map((span) => partOf(span, span.from, Math.min(span.end, localStartOffset)))
    .map(({ from, end, dataEnd, bytes, time }) => ({
      baseOffset: from,
      nextBaseOffset: end,
      dataEndOffset: dataEnd,
      bytes,
      maxTimestamp: time,
    }));
  // Missing records expire with those after them.
  const later: readonly RetainedSegment[] = [...stored, ...local.sealed];
  const missing = gaps.map(({ from, end }) => ({
    baseOffset: from,
    nextBaseOffset: end,
    dataEndOffset: end,
    bytes: 0,
    maxTimestamp: later.find(({ baseOffset }) => baseOffset >= end)?.maxTimestamp,
  }));
  const segments = [...stored, ...missing].sort((left, right) => left.baseOffset - right.baseOffset);
  const { remoteStorageEnable, remoteLogDeleteOnDisable } = place.topic.config;
  if (!remoteStorageEnable && remoteLogDeleteOnDisable) return { segments, abandonedBelow: localStartOffset };
  // This replica may have missed a deletion at the start of the log. A gap in a wrong bucket is no proof of that, and an only replica
  // has missed nothing.
  const first =
    ownsObjects && place.leader.isUnclean && place.leader.hasFollowers && gaps[0]?.from === logStartOffset
      ? gaps[0]
      : undefined;
  return { segments, abandonedBelow: first?.end ?? 0 };
}
