// The settings of a group that the broker limits. `group.share.min.session.timeout.ms` is the minimum of `share.session.timeout.ms`, and
// `group.share.session.timeout.ms` is its default.

import type { BrokerConfig } from './config-tables.ts';

const timings = ['SessionTimeoutMs', 'HeartbeatIntervalMs', 'AssignmentIntervalMs'] as const;
const shareLimits = [
  ...timings,
  'RecordLockDurationMs',
  'DeliveryCountLimit',
  'PartitionMaxRecordLocks',
] as const;

export interface GroupBound {
  readonly min: number;
  readonly max: number;
  /** Applies to a group without its own value. */
  readonly fallback: number;
}

type Timing = 'SessionTimeoutMs' | 'HeartbeatIntervalMs' | 'AssignmentIntervalMs';
type ShareLimit = Timing | 'RecordLockDurationMs' | 'DeliveryCountLimit' | 'PartitionMaxRecordLocks';

/** A field of `GroupConfigs`. */
export type BoundedField = `consumer${Timing}` | `share${ShareLimit}`;

export function groupBounds(broker: BrokerConfig): Readonly<Record<BoundedField, GroupBound>> {
  const bounds = {} as Record<BoundedField, GroupBound>;
  for (const what of timings)
    bounds[`consumer${what}`] = {
      min: broker[`groupConsumerMin${what}`],
      max: broker[`groupConsumerMax${what}`],
      fallback: broker[`groupConsumer${what}`],
    };
  for (const what of shareLimits)
    bounds[`share${what}`] = {
      min: broker[`groupShareMin${what}`],
      max: broker[`groupShareMax${what}`],
      fallback: broker[`groupShare${what}`],
    };
  return bounds;
}
