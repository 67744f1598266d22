// The fold of a topic in the metadata (`protocol/fold.ts`). KRaft has no record for it, so it is a tagged field of TopicRecord. A
// TopicRecord of an existing topic replaces the fold, and a second field says how many partitions the topic keeps.

import { decodeFold, encodeFold, everyWriter, type Fold } from '../../../common/protocol/fold.ts';
import { topicRecord, type TopicRecord } from '../../../common/protocol/generated/record/topic-record.ts';
import { numberIn, numberTag } from '../../../common/protocol/number-tag.ts';

const foldTag = 10_000;
const keptPartitionsTag = 10_001;

/** The part of a topic that these functions need. */
export interface FoldedTopic {
  readonly partitions: { readonly length: number };
  /** The last fold. Undefined if the topic has never folded. */
  readonly fold?: Fold;
}

/** With `keptPartitions` 0, the records of all partitions must follow. */
export const recordWithFold = (
  { name, topicId }: TopicRecord,
  fold: Fold,
  keptPartitions: number,
): TopicRecord =>
  topicRecord({
    name,
    topicId,
    unknownTags: [{ tag: foldTag, bytes: encodeFold(fold) }, numberTag(keptPartitionsTag, keptPartitions)],
  });

export function foldIn({ unknownTags }: TopicRecord): Fold | undefined {
  const field = unknownTags?.find(({ tag }) => tag === foldTag);
  return field && decodeFold(field.bytes);
}

export const keptPartitionsIn = ({ unknownTags }: TopicRecord): number =>
  numberIn(unknownTags, keptPartitionsTag) ?? 0;

/** True while writes to the sources go to their targets. */
export const isForwarding = (fold: Fold | undefined): boolean =>
  fold?.phase === 'fold' || fold?.phase === 'drain' || fold?.phase === 'gone';

export const isSource = ({ from, to }: Fold, index: number): boolean => index >= to && index < from;

export const isClosed = ({ fold }: FoldedTopic, index: number): boolean =>
  fold !== undefined && isForwarding(fold) && isSource(fold, index);

/** True if the partition is closed, or was reopened and still depends on its target. */
export const isInFold = (topic: FoldedTopic, index: number): boolean =>
  topic.fold?.phase === 'undo' ? isSource(topic.fold, index) : isClosed(topic, index);

/** The indices of all sources, or of those of one target. */
export const sourcesOf = ({ from, to }: Fold, target?: number): number[] =>
  Array.from({ length: from - to }, (_, at) => to + at).filter(
    (source) => target === undefined || source % to === target,
  );

/** The end of the records of a source, from the phase `drain` on. */
export const endOf = ({ ends, to }: Fold, source: number): number => ends[source - to]!;

/** The number of partitions that store new records. */
export const writableCount = ({ fold, partitions }: FoldedTopic): number =>
  fold !== undefined && isForwarding(fold) ? fold.to : partitions.length;

/** The number of partitions that groups and clients see. */
export const listedCount = ({ fold, partitions }: FoldedTopic): number =>
  fold?.phase === 'gone' ? fold.to : partitions.length;

/** The name of a client in `writers`. */
export const writerName = (clientId: string | null, address: string): string =>
  `${(clientId ?? '').slice(0, 100)}@${address}`;

/**
 * A producer never moves a queued batch to another partition. If that partition disappeared, the batch would expire. So a client that
 * writes to closed partitions keeps seeing them.
 */
export const countListedTo = (topic: FoldedTopic, writer: string): number =>
  topic.fold?.writers.some((one) => one === writer || one === everyWriter) === true
    ? topic.partitions.length
    : listedCount(topic);

/** True for an index that a fold has hidden or removed. */
export const isRetired = (topic: FoldedTopic, index: number): boolean =>
  index >= listedCount(topic) && topic.fold?.history[index] !== undefined;

/** An index that returns continues at its old end. */
export const startOffsetOf = ({ fold }: FoldedTopic, index: number): number =>
  fold?.history[index]?.startOffset ?? 0;

/** Earlier leader epochs belong to a removed partition with the same index. */
export const firstLeaderEpochOf = ({ fold }: FoldedTopic, index: number): number =>
  fold?.history[index]?.firstLeaderEpoch ?? 0;
