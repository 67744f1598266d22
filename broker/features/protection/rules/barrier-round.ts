// The decisions in one round of an order barrier (`../topic-barrier.ts`): what the round may do, which groups
// count, and why the barrier cannot end yet.
//
// See `docs/internals/protection.md#order-barriers`.

import type { OrderBarrier } from '../../../../common/base/order-barrier.ts';
import type { DescribeTopicReadersResponseGroup } from '../../../../common/protocol/generated/describe-topic-readers.ts';
import type { TopicConfig } from '../../../core/config/config-tables.ts';
import { listedCount, presentFold } from '../../../core/metadata/feature-records/fold.ts';
import { followsSource } from '../../../core/metadata/feature-records/topic-mirror.ts';
import type { TopicImage } from '../../../core/metadata/topics.ts';
import { isReadUpTo, type UnreadRange } from './held-records.ts';

/** A topic that a mirror has just created has no readers yet. The offsets of the source's groups arrive within this time. */
const firstOffsetsMs = 15_000;

export interface OrderedTopic {
  readonly image: TopicImage;
  readonly config: Pick<TopicConfig, 'caudalOrdering' | 'caudalOrderingTimeoutMs'>;
}

export type BarrierStage =
  /** The groups of a mirrored topic are not known yet, so no record is released. */
  | 'awaiting-groups'
  /** The predecessors may still get records of keys that move. Records are released as the groups advance, but the barrier cannot end. */
  | 'changing'
  /** The barrier ends when the groups have read the records that the predecessors have now. */
  | 'changed'
  /** In these two stages, the barrier is given up, and all records are released. */
  | 'timed-out'
  | 'switched-off';

export function stageOf(
  { from, to, sinceMs }: OrderBarrier,
  { image, config }: OrderedTopic,
  nowMs: number,
): BarrierStage {
  const passedMs = nowMs - sinceMs;
  if (passedMs >= config.caudalOrderingTimeoutMs) return 'timed-out';
  if (config.caudalOrdering !== 'strict') return 'switched-off';
  if (followsSource(image) && nowMs < image.mirror!.copyBeganAtMs + firstOffsetsMs) return 'awaiting-groups';
  // The brokers close partitions by themselves. But producers need time to notice more partitions.
  const isComplete = to < from ? isClosedFrom(image, to) : passedMs >= config.caudalOrderingTimeoutMs / 2;
  return isComplete ? 'changed' : 'changing';
}

/** True if the partitions from `index` on get no more records. */
function isClosedFrom(image: TopicImage, index: number): boolean {
  const phase = presentFold(image)?.phase;
  // A mirror follows a fold only when that has closed its partitions.
  const isAwaited = followsSource(image) && phase !== 'drain' && listedCount(image) > index;
  return phase !== 'prepare' && phase !== 'fold' && !isAwaited;
}

export type BarrierReader = Pick<
  DescribeTopicReadersResponseGroup,
  'groupId' | 'offsets' | 'isSubscribed' | 'lastCommitMs'
>;

/** A group without members counts if it has committed since `recentMs`. Its consumers may restart, or assign partitions themselves. */
export const awaitedReaders = (readers: readonly BarrierReader[], recentMs: number): BarrierReader[] =>
  readers.filter(
    ({ isSubscribed, lastCommitMs }) => lastCommitMs >= 0 && (isSubscribed || lastCommitMs >= recentMs),
  );

const offsetOf = ({ offsets }: BarrierReader, partition: number): number => offsets[partition] ?? -1;

/** Without a group, the result is beyond the end of any log. */
export const slowestOffset = (readers: readonly BarrierReader[], partition: number): number =>
  readers.reduce((lowest, one) => Math.min(lowest, offsetOf(one, partition)), 2 ** 52);

type PredecessorProgress = { readonly kind: 'read' } | { readonly kind: 'pending'; readonly reason: string };

/** The first end that each predecessor has reported in the stage `changed`. Its later records belong to keys that stay. */
export class FinalEnds {
  readonly #ends = new Map<number, number>();

  has(partition: number): boolean {
    return this.#ends.has(partition);
  }

  /** `range` is undefined if the leader of the predecessor has not answered. */
  progressIn(
    partition: number,
    range: UnreadRange | undefined,
    readers: readonly BarrierReader[],
  ): PredecessorProgress {
    if (range === undefined)
      return { kind: 'pending', reason: `the leader of partition ${partition} is not available` };
    const end = this.#ends.get(partition) ?? range.endOffset;
    this.#ends.set(partition, end);
    if (isReadUpTo(range, end)) return { kind: 'read' };
    // Without a group, only the records that a mirror has not copied yet count as unread.
    if (readers.length === 0)
      return { kind: 'pending', reason: `partition ${partition} is not copied up to offset ${end}` };
    const slowest = readers.reduce((a, b) => (offsetOf(b, partition) < offsetOf(a, partition) ? b : a));
    return {
      kind: 'pending',
      reason: `group ${slowest.groupId.slice(0, 255)} has not committed offset ${end} of partition ${partition}`,
    };
  }
}
