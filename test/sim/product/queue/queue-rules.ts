/** The settings of the simulated share group. The seed selects them. */
import type { Prng } from '../../../../common/base/prng.ts';

export const groupId = 'workers';
export const letterTopic = 'dlq.orders';
export const takesLetters = 'errors.deadletterqueue.group.enable';
/** The lowest limit that a group can have. */
export const locksMax = 100;

export interface QueueRules {
  readonly lockMs: number;
  readonly deliveriesMax: number;
  readonly backoffMs: number;
  readonly isOrdered: boolean;
  readonly hasLetters: boolean;
  readonly isCommitted: boolean;
  readonly startsAtEnd: boolean;
}

export const ruleWords: readonly string[] = ['back-off', 'order', 'letters', 'committed', 'latest'];

/** Each of `ruleWords` turns its rule on. */
export const someRules = (prng: Prng, words: readonly string[]): QueueRules => ({
  lockMs: prng.pick([1_000, 2_000, 4_000]),
  deliveriesMax: prng.between(2, 5),
  backoffMs: prng.chance(0.5) || words.includes('back-off') ? prng.pick([50, 400]) : 0,
  isOrdered: prng.chance(0.4) || words.includes('order'),
  hasLetters: prng.chance(0.6) || words.includes('letters'),
  isCommitted: prng.chance(0.5) || words.includes('committed'),
  startsAtEnd: prng.chance(0.25) || words.includes('latest'),
});

const backoffMsMax = 1_000;

export const backoffAfter = ({ backoffMs }: QueueRules, deliveryCount: number): number =>
  Math.min(backoffMs * 2 ** (deliveryCount - 1), backoffMsMax);

export const groupSettingsOf = (rules: QueueRules): ReadonlyMap<string, string> =>
  new Map(
    Object.entries({
      'share.record.lock.duration.ms': rules.lockMs,
      'share.delivery.count.limit': rules.deliveriesMax,
      'share.partition.max.record.locks': locksMax,
      'share.isolation.level': rules.isCommitted ? 'read_committed' : 'read_uncommitted',
      'share.auto.offset.reset': rules.startsAtEnd ? 'latest' : 'earliest',
      'caudal.share.backoff.ms': rules.backoffMs,
      'caudal.share.backoff.max.ms': backoffMsMax,
      'caudal.share.ordering': rules.isOrdered ? 'key' : 'none',
      'errors.deadletterqueue.copy.record.enable': true,
      ...(rules.hasLetters && { 'errors.deadletterqueue.topic.name': letterTopic }),
    }).map(([name, value]) => [name, String(value)]),
  );

export const shareBrokerSettings: readonly string[] = [
  // With one partition, an offset of its log is a point in time for all share partitions.
  'share.coordinator.state.topic.num.partitions=1',
  'share.coordinator.snapshot.update.records.per.snapshot=20',
  'group.share.min.record.lock.duration.ms=1000',
  'group.share.min.heartbeat.interval.ms=500',
  'group.share.heartbeat.interval.ms=500',
  'group.share.min.session.timeout.ms=3000',
  'group.share.session.timeout.ms=3000',
];
