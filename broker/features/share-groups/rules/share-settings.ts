// The effective settings of a share group. A value that the group sets is clamped to the broker's minimum and maximum. For the
// other settings, the defaults apply.
//
// Kafka refuses to start if these broker settings contradict each other. Caudal starts, and limits their effect here.

import { groupOverridesOf } from '../../../core/config/config-layers.ts';
import type { BrokerConfig, GroupConfigs } from '../../../core/config/config-tables.ts';
import { defaultGroupConfigs, ownGroupConfigs } from '../../../core/config/effective-config.ts';
import { groupBounds } from '../../../core/config/group-bounds.ts';
import { type AutoOffsetReset, parseOffsetReset } from '../../../core/config/offset-reset.ts';
import { hasDeadLetters } from '../../../core/metadata/features.ts';
import type { MetadataImage } from '../../../core/metadata/image.ts';

export interface ShareSettings {
  readonly sessionTimeoutMs: number;
  /** Always less than the session timeout. */
  readonly heartbeatIntervalMs: number;
  readonly assignmentIntervalMs: number;
  readonly recordLockDurationMs: number;
  readonly deliveryCountLimit: number;
  readonly partitionMaxRecordLocks: number;
  readonly renewAcknowledgeEnable: boolean;
  readonly isolationLevel: GroupConfigs['shareIsolationLevel'];
  readonly autoOffsetReset: AutoOffsetReset;
  /**
   * Undefined if the group names no topic, or the level of `share.version` has no dead letters. A dead letter reports a record
   * that was rejected or has used all its deliveries.
   */
  readonly deadLetters: { readonly topicName: string; readonly copyRecord: boolean } | undefined;
  /** The wait before the second delivery of a record. It doubles with each further one, up to `backoffMaxMs`. 0 means no wait. */
  readonly backoffMs: number;
  readonly backoffMaxMs: number;
  /** With `key`, a record is delivered only after all earlier records with its key are acknowledged or archived. */
  readonly ordering: GroupConfigs['caudalShareOrdering'];
}

export function shareSettingsOf(broker: BrokerConfig, image: MetadataImage, groupId: string): ShareSettings {
  const own = ownGroupConfigs(groupOverridesOf(image, groupId));
  const group = { ...defaultGroupConfigs(), ...own };
  // For each setting, `bounds` has the broker's minimum and maximum, and its default as `fallback`.
  const bounds = groupBounds(broker);
  const bounded = (field: keyof typeof bounds): number => {
    const { min, max, fallback } = bounds[field];
    const value = own[field];
    return value === undefined ? fallback : Math.min(Math.max(value, min), max);
  };
  const sessionTimeoutMs = bounded('shareSessionTimeoutMs');
  const heartbeatMs = bounded('shareHeartbeatIntervalMs');
  const topicName = group.errorsDeadletterqueueTopicName;
  return {
    sessionTimeoutMs,
    heartbeatIntervalMs: heartbeatMs < sessionTimeoutMs ? heartbeatMs : Math.floor(sessionTimeoutMs / 3),
    assignmentIntervalMs: bounded('shareAssignmentIntervalMs'),
    recordLockDurationMs: bounded('shareRecordLockDurationMs'),
    deliveryCountLimit: bounded('shareDeliveryCountLimit'),
    partitionMaxRecordLocks: bounded('sharePartitionMaxRecordLocks'),
    renewAcknowledgeEnable: group.shareRenewAcknowledgeEnable,
    isolationLevel: group.shareIsolationLevel,
    autoOffsetReset: parseOffsetReset(group.shareAutoOffsetReset)!,
    deadLetters:
      topicName !== '' && hasDeadLetters(image.features)
        ? { topicName, copyRecord: group.errorsDeadletterqueueCopyRecordEnable }
        : undefined,
    backoffMs: group.caudalShareBackoffMs,
    backoffMaxMs: Math.max(group.caudalShareBackoffMs, group.caudalShareBackoffMaxMs),
    ordering: group.caudalShareOrdering,
  };
}
