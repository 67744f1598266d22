// Input and output of the assignors of consumer groups (KIP-848). The input is the members with their subscriptions and previous
// targets, and the partition count of each topic. An assignor is a pure function of this input.

import type { TopicId } from '../../../../common/base/brand.ts';

/** Partitions by topic, without empty topics. */
export type TopicPartitions = ReadonlyMap<TopicId, ReadonlySet<number>>;

export interface AssignorMember {
  readonly memberId: string;
  readonly instanceId: string | null;
  readonly topics: ReadonlySet<TopicId>;
  readonly target: TopicPartitions;
}

export interface AssignorInput {
  readonly members: readonly AssignorMember[];
  /** Topics that do not exist are missing here. */
  readonly partitionCounts: ReadonlyMap<TopicId, number>;
}

/** Partitions by member id. Every member has an entry. */
export type Assignment = ReadonlyMap<string, TopicPartitions>;

export type Assignor = (input: AssignorInput) => Assignment;

/** An assignment under construction. */
export class AssignmentDraft {
  readonly #members = new Map<string, Map<TopicId, Set<number>>>();

  constructor(members: readonly { readonly memberId: string }[]) {
    for (const { memberId } of members) this.#members.set(memberId, new Map());
  }

  add(memberId: string, topicId: TopicId, partition: number): void {
    const topics = this.#members.get(memberId)!;
    const partitions = topics.get(topicId);
    if (partitions === undefined) topics.set(topicId, new Set([partition]));
    else partitions.add(partition);
  }

  get result(): Assignment {
    return this.#members;
  }
}

/**
 * Sorts static members by instance id, then the others by member id, so that restarts of static members do not change the order.
 */
export function inStableOrder(members: readonly AssignorMember[]): AssignorMember[] {
  return members.toSorted((one, other) => {
    if ((one.instanceId === null) !== (other.instanceId === null)) return one.instanceId === null ? 1 : -1;
    const a = one.instanceId ?? one.memberId;
    const b = other.instanceId ?? other.memberId;
    return a < b ? -1 : Number(a > b);
  });
}
