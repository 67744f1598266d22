/**
 * The settings of the brokers and of the topic `orders` in a run. All periods are so short that they end
 * often within seconds.
 */
import { Prng } from '../../../common/base/prng.ts';
import { sessionTimeoutMs } from './clients/classic-session.ts';
import type { TopicPromise } from './model/sent-records.ts';
import type { ClusterFeature, ClusterPlan } from './plan.ts';

export interface RunSettings {
  readonly brokers: number;
  /**
   * Factor for the polls and timeouts of followers and group members. Idle requests are most of the work in a
   * long run.
   */
  readonly patience: number;
  /** Each as `name=value`. */
  readonly ofBrokers: readonly string[];
  readonly ofOrders: ReadonlyMap<string, string>;
  readonly promise: TopicPromise;
  readonly producerMs: number;
}

const settingsSalt = 0x5e77_0000;
const dayMs = 86_400_000;

const limitOf = (value: number): string => String(value === Infinity ? -1 : value);

export function settingsOf({ seed, features, calmness }: ClusterPlan): RunSettings {
  const prng = new Prng(seed ^ settingsSalt);
  const has = (feature: ClusterFeature): boolean => features.includes(feature);
  /** It draws also without the feature, so that the other values stay when a plan shrinks. */
  const drawn = (feature: ClusterFeature, values: readonly number[], otherwise = Infinity): number => {
    const value = prng.pick(values);
    return has(feature) ? value : otherwise;
  };
  const promise = {
    retentionMs: drawn('retention by time', [1_000, 2_500, 5_000]) * calmness,
    retentionBytes: drawn('retention by size', [500, 1_500, 4_000]) * calmness,
    isCompacted: has('compaction'),
    tombstoneMs: drawn('compaction', [500, 2_000], dayMs),
  };
  const producerMs = drawn('short expiries', [1_000, 3_000], dayMs);
  const deletes = has('retention by time') || has('retention by size') || has('DeleteRecords');
  const policies = [
    ...(has('compaction') ? ['compact'] : []),
    ...(deletes || !has('compaction') ? ['delete'] : []),
  ];
  const patience = calmness > 1 ? 3 : 1;
  const ofOrders = new Map([
    ['cleanup.policy', policies.join()],
    ['retention.ms', limitOf(promise.retentionMs)],
    ['retention.bytes', limitOf(promise.retentionBytes)],
    ['delete.retention.ms', String(promise.tombstoneMs)],
    ['segment.ms', String(prng.pick([300, 1_000, deletes || has('compaction') ? 2_000 : dayMs]) * calmness)],
    ['file.delete.delay.ms', String(prng.pick([0, 500, 60_000]))],
  ]);
  // With a longer period, damage collects, and reads and starts meet it first.
  const scrubMs = calmness > 1 ? 30_000 : prng.pick([1_000, 3_000, 10_000]);
  const ofBrokers = [
    'log.wal.file.bytes=2097152',
    `log.wal.bypass.bytes=${drawn('large runs', [100, 400, 1_000], 131_072)}`,
    `log.flush.offset.checkpoint.interval.ms=${drawn('frequent checkpoints', [700, 2_000], 60_000) * calmness}`,
    `producer.id.expiration.ms=${producerMs}`,
    `caudal.scrub.period.ms=${scrubMs}`,
    'group.initial.rebalance.delay.ms=100',
    'group.consumer.assignment.interval.ms=0',
    'group.consumer.min.heartbeat.interval.ms=1000',
    'group.consumer.heartbeat.interval.ms=1000',
    `group.min.session.timeout.ms=${sessionTimeoutMs}`,
    `group.consumer.min.session.timeout.ms=${sessionTimeoutMs}`,
    `group.consumer.session.timeout.ms=${sessionTimeoutMs}`,
    // Its passes also delete the directories that were set aside.
    `log.retention.check.interval.ms=${(deletes || has('short expiries') ? 600 : 3_000) * calmness}`,
    // These also compact the logs of the coordinators.
    ...(has('compaction')
      ? [
          `log.cleaner.backoff.ms=${600 * calmness}`,
          `log.cleaner.max.compaction.lag.ms=${1_000 * calmness}`,
          'log.cleaner.delete.retention.ms=500',
        ]
      : []),
    ...(has('short expiries')
      ? [
          `transactional.id.expiration.ms=${producerMs}`,
          'transaction.remove.expired.transaction.cleanup.interval.ms=500',
        ]
      : []),
  ];
  const brokers = has('one broker') ? 1 : has('five brokers') ? 5 : 3;
  return { brokers, patience, ofBrokers, ofOrders, promise, producerMs };
}
