// The topics of OffsetCommit and TxnOffsetCommit, which have the same form. Unknown topics and partitions get an error, and the offsets
// of the others are committed. A commit for a partition that a fold has hidden or removed succeeds without effect.

import type { TopicId } from '../../../../common/base/brand.ts';
import type { Long } from '../../../../common/base/long.ts';
import { isRetired } from '../../../core/metadata/feature-records/fold.ts';
import type { MetadataImage } from '../../../core/metadata/image.ts';
import type { TopicCommit } from '../../../host/coordinator/commands.ts';
import { CoordinatorRefusal } from '../../../host/coordinator/held-answers.ts';
import { errorCode, type ErrorCode } from '../../../../common/protocol/error-codes.ts';
import { hasPartition } from './group-dependencies.ts';

interface CommittedTopic {
  readonly name: string;
  readonly topicId: TopicId;
  readonly partitions: readonly {
    readonly partitionIndex: number;
    readonly committedOffset: Long;
    readonly committedLeaderEpoch: number;
    readonly committedMetadata: string | null;
  }[];
}

/** Error codes by topic and partition, in the order of the request. */
export type CommitCodes = readonly (readonly ErrorCode[])[];

/** The known partitions of one topic in the request. */
interface KnownPart {
  readonly topicAt: number;
  /** Indexes of these partitions in the topic of the request. */
  readonly places: readonly number[];
  readonly topic: TopicCommit;
}

/** Calls `commit` with the known topics, before this function returns its promise. `byId`: the request has topic ids, not names. */
export async function commitKnownTopics(
  image: MetadataImage,
  topics: readonly CommittedTopic[],
  byId: boolean,
  commit: (topics: readonly TopicCommit[]) => Promise<CommitCodes | CoordinatorRefusal>,
): Promise<CommitCodes> {
  const { UNKNOWN_TOPIC_ID, UNKNOWN_TOPIC_OR_PARTITION } = errorCode;
  const known: KnownPart[] = [];
  const codes = topics.map(({ name, topicId, partitions }, topicAt) => {
    const topic = byId ? image.topics.visibleById.get(topicId) : image.topics.visibleByName.get(name);
    const code = topic === undefined && byId ? UNKNOWN_TOPIC_ID : UNKNOWN_TOPIC_OR_PARTITION;
    const isGone = (index: number): boolean => topic !== undefined && isRetired(topic, index);
    const isListed = (index: number): boolean => hasPartition(topic, index) && !isGone(index);
    const places = [...partitions.keys()].filter((at) => isListed(partitions[at]!.partitionIndex));
    if (topic !== undefined && places.length > 0)
      known.push({ topicAt, places, topic: commitOf(topic, partitions, places) });
    return partitions.map(
      ({ partitionIndex }): ErrorCode => (isGone(partitionIndex) ? errorCode.NONE : code),
    );
  });
  if (known.length === 0) return codes;
  const answer = await commit(known.map(({ topic }) => topic));
  for (const [index, { topicAt, places }] of known.entries())
    for (const [at, place] of places.entries())
      codes[topicAt]![place] = answer instanceof CoordinatorRefusal ? answer.errorCode : answer[index]![at]!;
  return codes;
}

const commitOf = (
  { name, id }: { readonly name: string; readonly id: TopicId },
  partitions: CommittedTopic['partitions'],
  places: readonly number[],
): TopicCommit => ({
  name,
  topicId: id,
  partitions: places.map((at) => {
    const one = partitions[at]!;
    return {
      partition: one.partitionIndex,
      offset: one.committedOffset,
      leaderEpoch: one.committedLeaderEpoch,
      metadata: one.committedMetadata,
    };
  }),
});

interface AnsweredTopic {
  name: string;
  topicId: TopicId;
  partitions: { partitionIndex: number; errorCode: number }[];
}

/** The topics of the response. `codes` are those of each partition, or one for all. */
export const committedTopics = (
  topics: readonly CommittedTopic[],
  codes: CommitCodes | number,
): AnsweredTopic[] =>
  topics.map(({ name, topicId, partitions }, topicAt) => ({
    name,
    topicId,
    partitions: partitions.map(({ partitionIndex }, at) => ({
      partitionIndex,
      errorCode: typeof codes === 'number' ? codes : codes[topicAt]![at]!,
    })),
  }));
