/** Status and condition of a group whose unread records will expire, or have. Pure. */
import { wallMs, type WallMs } from '../../common/base/brand.ts';
import type { GroupRetention, RecordLoss } from '../../common/admin-api/group-status.ts';
import type { NewCondition } from '../api/v1alpha1/conditions.ts';
import type { ConsumerGroupSpec, PartitionLag } from '../api/v1alpha1/consumer-group.ts';
import { lossesShownMax, type LossStatus, type RetentionStatus } from '../api/v1alpha1/group-retention.ts';
import { rfc3339 } from '../runtime/rfc3339.ts';
import type { GroupFacts } from './admin.ts';

const warningSecondsDefault = 21_600;
/** The condition reports a loss for a day. */
const lossShownMs = 86_400_000;
/** The end of the year 9999. Producers choose the timestamps, and RFC 3339 has no later ones. */
const timestampMax = 253_402_300_799_000;

const isTime = (ms: number): boolean => ms >= 0 && ms <= timestampMax;

const shownLoss = ({ fromOffset, endOffset, firstTimestamp, lastTimestamp }: RecordLoss): LossStatus => ({
  firstOffset: fromOffset,
  lastOffset: endOffset - 1,
  ...(isTime(firstTimestamp) && { writtenFrom: rfc3339(wallMs(firstTimestamp)) }),
  ...(isTime(lastTimestamp) && { writtenUntil: rfc3339(wallMs(lastTimestamp + 999)) }),
});

export const shownRetention = ({
  expiresInSeconds,
  lostRecords,
  losses,
}: GroupRetention): RetentionStatus => ({
  ...(expiresInSeconds !== undefined && { expiresInSeconds }),
  lostRecords,
  losses: losses.slice(-lossesShownMax).map(shownLoss),
});

/** True if a change is worth a write of the status. Both lists have the same partitions. */
export const retentionDiffers = (
  shown: readonly PartitionLag[] = [],
  next: readonly PartitionLag[] = [],
): boolean =>
  next.some(({ retention }, index) => {
    const { expiresInSeconds: old = Infinity, lostRecords = 0 } = shown[index]?.retention ?? {};
    const seconds = retention?.expiresInSeconds ?? Infinity;
    return lostRecords !== (retention?.lostRecords ?? 0) || seconds < old / 2 || seconds > old * 2;
  });

/** Undefined if all is well. */
export function losingCondition(
  { retentionWarningSeconds = warningSecondsDefault }: ConsumerGroupSpec,
  { partitions }: GroupFacts,
  now: WallMs,
): NewCondition | undefined {
  const condition = { type: 'LosingRecords', status: 'True' } as const;
  const advice = 'Add consumers, or name the group in spec.retention.keepFor of the Topic.';
  for (const { topic, partition, retention } of partitions) {
    const loss = retention?.losses.at(-1);
    if (loss === undefined || now - loss.expiredAt > lossShownMs) continue;
    const message = `Offsets ${loss.fromOffset} to ${loss.endOffset - 1} of ${topic}-${partition} were deleted unread. status.partitions has all losses. ${advice}`;
    return { ...condition, reason: 'RecordsLost', message };
  }
  const near = partitions.find(
    ({ retention }) => (retention?.expiresInSeconds ?? Infinity) <= retentionWarningSeconds,
  );
  if (near === undefined) return undefined;
  const message = `Unread records of ${near.topic} expire within ${retentionWarningSeconds} seconds, at the present speed. ${advice}`;
  return { ...condition, reason: 'RecordsExpireSoon', message };
}
