// The rules of a partition that a feature may change. Replication asks one object for them, and so knows no feature.
//
// `plainRules` are those of Kafka. A part wraps them with `ReplicaManager.extendRules` before the first replica exists, so they hold from
// the first moment of each role. Several features can concern one topic. So a feature passes each question that it does not decide to the
// rules that it has wrapped.
//
// The rules read the present metadata at each call, because a topic changes within a leader epoch.

import type { LeaderEpoch } from '../../../common/base/brand.ts';
import type { PossibleLoss } from '../../../common/protocol/history/possible-losses.ts';
import type { UnknownTag } from '../../../common/protocol/reader.ts';
import type { TopicConfig } from '../../core/config/config-tables.ts';
import type { TopicImage } from '../../core/metadata/topics.ts';
import type { ProducerBatch, ProducerEntry, ProducerVerdict } from '../../core/partition/producer-state.ts';
import type { RemovalReason } from '../../core/removal/reasons.ts';
import type { PartitionLog } from '../../log/partition-log.ts';
import type { StoredPartition } from '../../log/stored-partition.ts';
import type { PendingFetches } from './read/pending-fetches.ts';

/** The part of `PartitionLeader` that rules use. */
export interface RuledLeader {
  readonly topicImage: TopicImage;
  readonly partition: number;
  readonly leaderEpoch: LeaderEpoch;
  readonly stored: StoredPartition;
  readonly fetches: PendingFetches;
  readonly isWritable: boolean;
  producer(producerId: number): ProducerEntry | undefined;
}

/** The part of `Replica` that rules use. */
export interface RuledReplica {
  readonly partition: number;
  readonly stored: StoredPartition;
  readonly leader: RuledLeader | undefined;
}

/** The part of `HostedTopic` that rules use. */
export interface RuledTopic {
  readonly image: TopicImage;
  readonly config: TopicConfig;
}

/** The rules for producers and epochs. The first three run for each batch, so they must not allocate for an ordinary topic. */
export interface LeaderRules {
  /** Returns the message for producers while only a feature may append to the log, or remove records. */
  writeRefusal(leader: RuledLeader): string | undefined;
  /**
   * Appends the batches that the log needs before any other. It runs when a leader begins, and before each append, because the disk may
   * have rejected these batches.
   */
  prepareLog(leader: RuledLeader): void;
  /** The state that decides on the next batch of a client's producer. */
  producer(leader: RuledLeader, producerId: number): ProducerEntry | undefined;
  /** Returns a message if the batch is a retry that the log can neither acknowledge nor store again. `verdict` is not `fresh`. */
  unprovenRetry(leader: RuledLeader, batch: ProducerBatch, verdict: ProducerVerdict): string | undefined;
  /** True if a transaction may have batches in lanes (`core/partition/producer-id-ranges.ts`). Each lane needs its own marker. */
  hasLanes(leader: RuledLeader): boolean;
  /** Returns the end offset of a leader epoch in which a consumer has read these records in another cluster. Undefined for other epochs. */
  foreignEpochEnd(leader: RuledLeader, epoch: number): number | undefined;
  /** True if the transactions that are open at the cut of this loss may end with another outcome than before. */
  reopensTransactions(leader: RuledLeader, loss: PossibleLoss): boolean;
}

/** The rules by which a replica gives up records, as a leader or as a follower. */
interface ReplicaRules {
  /** Undefined if the log belongs to the present partition. A stale log restarts at `firstOffset`. */
  staleLogReason(log: PartitionLog, topic: TopicImage): 'removed-partition' | 'deleted-topic' | undefined;
  /** The offset at which the partition began. */
  firstOffset(topic: TopicImage, partition: number): number;
  /** The partition has deleted all records of the log below this offset, which is at most `firstOffset`. */
  deletedBelow(log: PartitionLog, topic: TopicImage): number;
  /** The leader epoch that began with the last loss of a removed partition with this index, or -1. */
  formerLossEpoch(topic: TopicImage, partition: number): number;
  /** The reason for which the records of a removed partition go. */
  removedPartitionReason(log: PartitionLog, topic: TopicImage): RemovalReason;
  /** The reason for which a follower takes over the log start offset of its leader. */
  followedStartReason(topic: TopicImage, partition: number): RemovalReason;
  /**
   * Returns the work that truncates the log before the replica may take a role. Afterwards the question is
   * repeated, so the work may fail.
   */
  pendingTruncation(replica: RuledReplica, topic: TopicImage): (() => Promise<void>) | undefined;
  /** Returns the work that the replica must do before it leads. Afterwards the question is repeated. */
  workBeforeLeading(replica: RuledReplica, topic: RuledTopic): (() => Promise<void>) | undefined;
  /** True while a cut is planned or due. Compaction and the local start wait, or the cut could empty the log. */
  awaitsCut(replica: RuledReplica, topic: TopicImage): boolean;
  /** The local start must not pass this offset, also if the disk fills. */
  localStartMax(replica: RuledReplica, topic: TopicImage): number;
}

export interface PartitionRules extends LeaderRules, ReplicaRules {
  /** The tagged fields of Fetch for a reader that passes order barriers. Unchanged fields must be the same array as before. */
  layoutTags(topic: RuledTopic): UnknownTag[] | undefined;
}

export const plainRules: PartitionRules = {
  writeRefusal: () => undefined,
  prepareLog: () => undefined,
  producer: (leader, producerId) => leader.stored.log.producers.get(producerId),
  unprovenRetry: () => undefined,
  hasLanes: () => false,
  foreignEpochEnd: () => undefined,
  // An election leaves no offset in the metadata. A restore does, and it aborts these transactions or gives them their old markers.
  reopensTransactions: (_, loss) => loss.offset < 0,
  staleLogReason: () => undefined,
  firstOffset: () => 0,
  deletedBelow: () => 0,
  formerLossEpoch: () => -1,
  removedPartitionReason: () => 'topic-deleted',
  followedStartReason: () => 'leader-start',
  pendingTruncation: () => undefined,
  workBeforeLeading: () => undefined,
  awaitsCut: () => false,
  localStartMax: () => Infinity,
  layoutTags: () => undefined,
};
