// With `caudal.topic.undelete.ms`, a deletion only renames a topic to its hidden name, and an undelete renames it again. The topic keeps its
// id and its partitions. So it is replicated and moved like any other, but it is not in the indexes that requests of clients use.
//
// KRaft has no record for this. A rename writes the TopicRecord again, with the former names in a tagged field.

import {
  readTopicRenames,
  type TopicRenames,
  writeTopicRenames,
} from '../../../common/protocol/generated/record/topic-renames.ts';
import { Reader, type UnknownTag } from '../../../common/protocol/reader.ts';
import { Writer } from '../../../common/protocol/writer.ts';

const renamesTag = 10_002;

export const notDeleted = -1;

/** The part of a topic that these functions need. */
interface RenamedTopic {
  readonly renames?: TopicRenames;
}

export interface Deletion {
  /** The name before the deletion. */
  readonly name: string;
  readonly deletedAtMs: number;
  readonly expiresAtMs: number;
}

export const isDeleted = ({ renames }: RenamedTopic): boolean =>
  renames !== undefined && renames.expiresAtMs !== notDeleted;

/** `topic` must be deleted. */
export function deletionOf({ renames }: RenamedTopic): Deletion {
  const { name, untilMs } = renames!.formerNames.at(-1)!;
  return { name, deletedAtMs: untilMs, expiresAtMs: renames!.expiresAtMs };
}

export const oldestFirst = <Topic extends RenamedTopic>(deleted: Iterable<Topic>): Topic[] =>
  [...deleted].sort((left, right) => deletionOf(left).deletedAtMs - deletionOf(right).deletedAtMs);

export function renamesField(renames: TopicRenames): UnknownTag {
  const writer = new Writer();
  writeTopicRenames(writer, renames, 0);
  return { tag: renamesTag, bytes: writer.toBytes() };
}

export function renamesIn(tags: readonly UnknownTag[] | undefined): TopicRenames | undefined {
  const field = tags?.find(({ tag }) => tag === renamesTag);
  return field && readTopicRenames(new Reader(field.bytes), 0);
}
