// Stores the fold of a topic in the metadata, and answers questions about it. `common/protocol/fold.ts` explains the terms and phases.
//
// KRaft has no record for a fold, so the fold is a tagged field of TopicRecord. Each change of the fold writes the TopicRecord of the topic
// again.

import { decodeFold, encodeFold, everyWriter, type Fold } from '../../../../common/protocol/fold.ts';
import type { TopicRecord } from '../../../../common/protocol/generated/record/topic-record.ts';
import type { UnknownTag } from '../../../../common/protocol/reader.ts';

const foldTag = 10_000;

/** The part of a topic that these functions need. */
export interface FoldedTopic {
  readonly partitions: { readonly length: number };
  /** The last fold. Undefined if the topic has never folded. */
  readonly fold?: Fold;
  /** A mirrored topic follows the fold of its source cluster. */
  readonly mirror?: { readonly fold?: Fold };
}

/** The fold that clients see. A followed one closes no partition here before the copy ends. */
export const presentFold = ({ fold, mirror }: FoldedTopic): Fold | undefined => mirror?.fold ?? fold;

export const foldField = (fold: Fold): UnknownTag => ({ tag: foldTag, bytes: encodeFold(fold) });

export function foldIn({ unknownTags }: TopicRecord): Fold | undefined {
  const field = unknownTags?.find(({ tag }) => tag === foldTag);
  return field && decodeFold(field.bytes);
}

/** True while writes to the closed partitions go to their targets. */
export const isForwarding = (fold: Fold | undefined): boolean =>
  fold?.phase === 'fold' || fold?.phase === 'drain' || fold?.phase === 'gone';

/** True if this fold closes the partition. Unlike `isClosed`, it does not depend on the phase. */
export const closes = ({ from, to }: Fold, index: number): boolean => index >= to && index < from;

export const isClosed = ({ fold }: FoldedTopic, index: number): boolean =>
  fold !== undefined && isForwarding(fold) && closes(fold, index);

/** True if the partition is closed, or was reopened and still depends on its target. */
export const isInFold = (topic: FoldedTopic, index: number): boolean =>
  topic.fold?.phase === 'undo' ? closes(topic.fold, index) : isClosed(topic, index);

/** The indices of all closed partitions, or of those of one target. */
export const closedPartitionsOf = ({ from, to }: Fold, target?: number): number[] =>
  Array.from({ length: from - to }, (_, at) => to + at).filter(
    (closed) => target === undefined || closed % to === target,
  );

/** The offset below which a closed partition has all its records from before the fold. It is known once the phase `fold` has ended. */
export const endOf = ({ ends, to }: Fold, closed: number): number => ends[closed - to]!;

/** All records that a target takes for its closed partitions are at or after this offset. It is known once the phase `prepare` has ended. */
export const joinOffsetOf = ({ cuts }: Fold, target: number): number => cuts[target]!;

/** The number of partitions that store new records. */
export const writableCount = ({ fold, partitions }: FoldedTopic): number =>
  fold !== undefined && isForwarding(fold) ? fold.to : partitions.length;

/** The number of partitions that groups and clients see. */
export function listedCount(topic: FoldedTopic): number {
  const fold = presentFold(topic);
  return fold?.phase === 'gone' ? fold.to : topic.partitions.length;
}

/** The name of a client in `writers`, the list of clients that still write to closed partitions. */
export const writerName = (clientId: string | null, address: string): string =>
  `${(clientId ?? '').slice(0, 100)}@${address}`;

/**
 * The number of partitions that Metadata shows to this client. A client that writes to closed partitions keeps seeing them. A producer
 * never moves a queued batch to another partition, so the batch would expire if its partition disappeared.
 */
export const countListedTo = (topic: FoldedTopic, writer: string): number =>
  presentFold(topic)?.writers.some((one) => one === writer || one === everyWriter) === true
    ? topic.partitions.length
    : listedCount(topic);

/** True for a partition that a fold has hidden (phase `gone`) or removed, and that no growth has added again. */
export const isRetired = (topic: FoldedTopic, index: number): boolean =>
  index >= listedCount(topic) && topic.fold?.history[index] !== undefined;

/** The first offset of a partition. If a fold has removed the partition and a growth adds it again, it continues at its old end. */
export const startOffsetOf = ({ fold }: FoldedTopic, index: number): number =>
  fold?.history[index]?.startOffset ?? 0;

/**
 * The first leader epoch of a partition. Lower epochs belong to an earlier partition with the same index, which a fold has removed. A mirror
 * stores it only when the partition returns, or when the copy ends.
 */
export function firstLeaderEpochOf({ fold, partitions }: FoldedTopic, index: number): number {
  const { firstLeaderEpoch = 0, leaderEpoch = -1 } = fold?.history[index] ?? {};
  return index < partitions.length ? firstLeaderEpoch : Math.max(firstLeaderEpoch, leaderEpoch + 1);
}
