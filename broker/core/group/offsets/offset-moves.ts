// Offsets are stored by topic name. When a deletion or an undelete renames a topic, its offsets move to the new name, together with the
// pending offsets of open transactions and the marks of losses. The topic id in each offset says where it belongs. So a coordinator that has
// missed any number of renames finds the same result when it loads.
//
// Two topics may swap their names, and a crash may keep only the first records of a decision. So all offsets first go to the hidden name of
// their topic, which no other topic has, and each tombstone follows the copy.

import type { TopicId } from '../../../../common/base/brand.ts';
import { hiddenName } from '../../../../common/protocol/hidden-name.ts';
import { zeroUuid } from '../../../../common/base/uuid.ts';
import type { OffsetCommitValue } from '../../../../common/protocol/generated/record/offset-commit-value.ts';
import { answered, type GroupDecision } from '../group-decision.ts';
import type { GroupRecord, OffsetCommitRecord, PendingOffsetRecord } from '../group-records.ts';
import type { GroupView } from '../group-view.ts';
import { offsetTombstone } from './committed-offsets.ts';
import { lossMarkIn, lossMarkName, topicOfLossMark } from './loss-mark.ts';

export interface TopicsRenamedCommand {
  /** The names that topics have lost. Null: any name. */
  readonly names: readonly string[] | null;
}

type Offset = (OffsetCommitRecord & { readonly value: OffsetCommitValue }) | PendingOffsetRecord;

/** An offset that is stored under another name than it should be. */
interface Misplaced {
  readonly offset: Offset;
  /** The names in its key: on the way, and in the end. They are equal for a deleted topic. */
  readonly hidden: string;
  readonly final: string;
}

export function decideTopicsRenamed(view: GroupView, { names }: TopicsRenamedCommand): GroupDecision<void> {
  const hiding: GroupRecord[] = [];
  const showing: GroupRecord[] = [];
  const found = offsetsUnder(view, names && new Set(names)).flatMap((offset) => misplaced(view, offset));
  const byPartition = Map.groupBy(
    found,
    ({ hidden, offset: { key } }) => `${key.partition}/${hidden}/${key.group}`,
  );
  for (const all of byPartition.values()) {
    const {
      hidden,
      final,
      offset: {
        key: { group, partition },
      },
    } = all[0]!;
    // After a crash, one name may have only the first records of a copy.
    const copies = Map.groupBy(
      all.map(({ offset }) => offset),
      ({ key }) => key.topic,
    );
    const whole = copies
      .values()
      .reduce((most, one) => (one.length > most.length ? one : most), copies.get(hidden) ?? []);
    const under = (topic: string): Offset[] =>
      whole.map((offset) => ({ ...offset, key: { group, topic, partition } }));
    if (whole !== copies.get(hidden)) hiding.push(...under(hidden));
    for (const topic of copies.keys())
      if (topic !== hidden) hiding.push(offsetTombstone(group, topic, partition));
    if (final !== hidden) showing.push(...under(final), offsetTombstone(group, hidden, partition));
  }
  return answered(undefined, [...hiding, ...showing]);
}

function misplaced(view: GroupView, offset: Offset): Misplaced[] {
  const markedTopic = topicOfLossMark(offset.key.topic);
  const topicId = lossMarkIn(offset.value)?.topicId ?? ownerOf(view, offset);
  const name = view.catalog.renamedTo(topicId);
  if (name === undefined) return [];
  const keyed = (topic: string): string => (markedTopic === undefined ? topic : lossMarkName(topic));
  const hidden = keyed(hiddenName(name, topicId));
  const final = keyed(name);
  // An offset under the hidden name may be the better copy of a misplaced one.
  if (offset.key.topic === final && final !== hidden) return [];
  // The format with an expiry time has no topic id.
  const value = markedTopic === undefined ? { ...offset.value, topicId, expireTimestamp: -1 } : offset.value;
  return [{ offset: { ...offset, value }, hidden, final }];
}

/** Committed offsets come first, because they replace the pending ones of their key. */
function* offsetsUnder(
  { offsets, pending }: GroupView,
  names: ReadonlySet<string> | null,
): Generator<Offset> {
  const isWanted = (topic: string): boolean => names?.has(topicOfLossMark(topic) ?? topic) ?? true;
  for (const group of offsets.groupIds())
    for (const [topic, partitions] of offsets.topics(group))
      for (const [partition, value] of isWanted(topic) ? partitions : [])
        yield { type: 'OffsetCommit', key: { group, topic, partition }, value };
  for (const record of pending.recordsInOrder()) if (isWanted(record.key.topic)) yield record;
}

/** An offset without a topic id belongs to the topic that had the name at its commit. */
const ownerOf = ({ catalog }: GroupView, { key, value }: Offset): TopicId =>
  value.topicId === zeroUuid
    ? (catalog.formerOwner(key.topic, Number(value.commitTimestamp)) ?? zeroUuid)
    : value.topicId;
