// A topic of the source cluster, and the problems that a mirror reports about topics.

import type { TopicId } from '../../../../../common/base/brand.ts';
import type { BarrierState } from '../../../../../common/base/order-barrier.ts';
import type { Fold } from '../../../../../common/protocol/fold.ts';
import type { MirrorProblem } from '../../../../../common/protocol/mirror/mirror-problem.ts';

export interface SourceTopic {
  readonly name: string;
  /** Zero before Kafka 2.8. */
  readonly topicId: TopicId;
  /** One for each partition. Kafka 2.0 does not tell them, so they are -1. */
  readonly leaderEpochs: readonly number[];
  readonly replicationFactor: number;
  /** Only a source that runs Caudal has a last fold and a last order barrier. */
  readonly fold?: Fold | undefined;
  readonly barrier?: BarrierState | undefined;
  /** For a topic with a fold: the last moment at which it may have lost committed records, or -1. */
  readonly lossAtMs?: number;
}

export interface SyncProblem extends MirrorProblem {
  /** Empty if the problem concerns the whole mirror. */
  readonly topic: string;
}
