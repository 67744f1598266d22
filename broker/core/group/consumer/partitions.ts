// Sets of partitions by topic, as in the records and messages of consumer groups. Partitions of a member also have the member epoch
// in which they were assigned (KIP-1251). Lists are sorted, so that equal sets give equal bytes.

import type { TopicId } from '../../../../common/base/brand.ts';
import type { TopicPartitions } from '../assignors/assignment.ts';

/** Maps each partition to the member epoch of its assignment. */
export type AssignedPartitions = ReadonlyMap<TopicId, ReadonlyMap<number, number>>;

export interface ListedPartitions {
  readonly topicId: TopicId;
  readonly partitions: readonly number[];
}

export const noPartitions: TopicPartitions = new Map();
export const nothingAssigned: AssignedPartitions = new Map();

/** `TopicPartitions` or `AssignedPartitions`. */
export type AnyPartitions = ReadonlyMap<
  TopicId,
  { has(partition: number): boolean; keys(): Iterable<number>; readonly size: number }
>;

export function partitionsOf(listed: readonly ListedPartitions[]): TopicPartitions {
  const result = new Map<TopicId, Set<number>>();
  for (const { topicId, partitions } of listed) {
    if (partitions.length === 0) continue;
    const known = result.get(topicId);
    result.set(topicId, known === undefined ? new Set(partitions) : known.union(new Set(partitions)));
  }
  return result;
}

export function listed(partitions: AnyPartitions): { topicId: TopicId; partitions: number[] }[] {
  return [...partitions.keys()]
    .sort()
    .map((topicId) => ({ topicId, partitions: inOrder(partitions.get(topicId)!.keys()) }));
}

const inOrder = (numbers: Iterable<number>): number[] => [...numbers].sort((one, other) => one - other);

export function* each(partitions: AnyPartitions): Generator<readonly [TopicId, number]> {
  for (const [topicId, ofTopic] of partitions) {
    for (const partition of ofTopic.keys()) yield [topicId, partition];
  }
}

export function hasPartition(partitions: AnyPartitions, topicId: TopicId, partition: number): boolean {
  return partitions.get(topicId)?.has(partition) === true;
}

export function isSubset(some: AnyPartitions, all: AnyPartitions): boolean {
  for (const [topicId, partition] of each(some)) if (!hasPartition(all, topicId, partition)) return false;
  return true;
}

export function samePartitions(one: AnyPartitions, other: AnyPartitions): boolean {
  return one === other || (isSubset(one, other) && isSubset(other, one));
}

export function filtered(
  partitions: TopicPartitions,
  isKept: (topicId: TopicId, partition: number) => boolean,
): TopicPartitions {
  return partitionsOf(
    Array.from(partitions, ([topicId, ofTopic]) => ({
      topicId,
      partitions: [...ofTopic].filter((partition) => isKept(topicId, partition)),
    })),
  );
}

export const difference = (one: TopicPartitions, other: TopicPartitions): TopicPartitions =>
  filtered(one, (topicId, partition) => !hasPartition(other, topicId, partition));

export const merged = (one: TopicPartitions, other: TopicPartitions): TopicPartitions =>
  partitionsOf([...listed(one), ...listed(other)]);

export function union(one: AssignedPartitions, other: AssignedPartitions): AssignedPartitions {
  if (other.size === 0) return one;
  const result = new Map(one);
  for (const [topicId, ofTopic] of other) {
    result.set(topicId, new Map([...(result.get(topicId) ?? []), ...ofTopic]));
  }
  return result;
}

/** Marks all partitions as assigned in `epoch`. */
export function assignedSince(partitions: AnyPartitions, epoch: number): AssignedPartitions {
  const ofEpoch = ([topicId, ofTopic]: [TopicId, { keys(): Iterable<number> }]): [
    TopicId,
    Map<number, number>,
  ] => [topicId, new Map([...ofTopic.keys()].map((partition) => [partition, epoch]))];
  return new Map([...partitions].map(ofEpoch));
}
