// A group of the consumer protocol (KIP-848), as an immutable value. A change creates a new value that shares the unchanged parts.
// Only records change a group (`withRecord`), live and in a replay, so its whole state is in the log, except for deadlines.
//
//   Empty         no members
//   Assigning     the epoch of the group is higher than that of the target assignment
//   Reconciling   members are still moving to their target
//   Stable        every member has its target
//
// Invariants:
// - `owners` has exactly the partitions that members have or must still revoke, each once
// - `staticMembers` has exactly the instance ids of the members
// - `subscribers` counts the members per topic name, `patternUsers` the members per pattern
// - epochs never decrease

import type { TopicId } from '../../../../common/base/brand.ts';
import { SortedMap } from '../../../../common/base/sorted-map.ts';
import type { ConsumerGroupCurrentMemberAssignmentValue } from '../../../../common/protocol/generated/record/consumer-group-current-member-assignment-value.ts';
import type { ConsumerGroupRegularExpressionValue } from '../../../../common/protocol/generated/record/consumer-group-regular-expression-value.ts';
import type { ConsumerGroupTargetAssignmentMetadataValue } from '../../../../common/protocol/generated/record/consumer-group-target-assignment-metadata-value.ts';
import type { TopicPartitions } from '../assignors/assignment.ts';
import {
  classicTerms,
  currentFromValue,
  newConsumerMember,
  type ConsumerMember,
  type MemberMetadata,
} from './consumer-member.ts';
import type { ConsumerRecord } from './consumer-records.ts';
import { initialAssignment, isReconciledTo } from './current-assignment.ts';
import { each, partitionsOf } from './partitions.ts';

export type ConsumerGroupState = 'Empty' | 'Assigning' | 'Reconciling' | 'Stable';

export interface ConsumerGroup {
  readonly groupId: string;
  readonly epoch: number;
  /** Hash of the subscribed topics when the epoch was last raised; 0: must be recomputed. */
  readonly metadataHash: number;
  readonly members: SortedMap<ConsumerMember>;
  /** Member ids by instance id. */
  readonly staticMembers: SortedMap<string>;
  readonly targetEpoch: number;
  /** Time at which the target was computed; 0: never. */
  readonly targetTimestamp: number;
  readonly targets: SortedMap<TopicPartitions>;
  /** Topics that each pattern matched when it was last resolved. */
  readonly patterns: SortedMap<Readonly<ConsumerGroupRegularExpressionValue>>;
  /** Owner of each partition: member ids by `partitionKey`. */
  readonly owners: SortedMap<string>;
  readonly subscribers: SortedMap<number>;
  readonly patternUsers: SortedMap<number>;
  readonly classicMembers: number;
}

/** Epoch of a group without an epoch record, as in Kafka. */
export const firstEpoch = 1;

export function emptyConsumerGroup(groupId: string): ConsumerGroup {
  return {
    groupId,
    epoch: firstEpoch,
    metadataHash: 0,
    members: SortedMap.empty(),
    staticMembers: SortedMap.empty(),
    targetEpoch: firstEpoch,
    targetTimestamp: 0,
    targets: SortedMap.empty(),
    patterns: SortedMap.empty(),
    owners: SortedMap.empty(),
    subscribers: SortedMap.empty(),
    patternUsers: SortedMap.empty(),
    classicMembers: 0,
  };
}

export const partitionKey = (topicId: TopicId, partition: number): string => `${topicId}${partition}`;

export function consumerGroupState(group: ConsumerGroup): ConsumerGroupState {
  if (group.members.size === 0) return 'Empty';
  if (group.epoch > group.targetEpoch) return 'Assigning';
  for (const { current } of group.members.values()) {
    if (!isReconciledTo(current, group.targetEpoch)) return 'Reconciling';
  }
  return 'Stable';
}

/** Returns the group after the record, or undefined if the group does not exist then. */
export function withRecord(
  before: ConsumerGroup | undefined,
  record: ConsumerRecord,
): ConsumerGroup | undefined {
  if (record.type === 'ConsumerGroupPartitionMetadata') return before;
  if (before === undefined && record.value === null) return undefined;
  const group = before ?? emptyConsumerGroup(record.key.groupId);
  switch (record.type) {
    case 'ConsumerGroupMetadata':
      if (record.value === null) return undefined;
      return { ...group, epoch: record.value.epoch, metadataHash: record.value.metadataHash };
    case 'ConsumerGroupMemberMetadata':
      return withMetadata(group, record.key.memberId, record.value);
    case 'ConsumerGroupTargetAssignmentMetadata':
      return withTargetEpoch(group, record.value);
    case 'ConsumerGroupTargetAssignmentMember': {
      const { memberId } = record.key;
      if (record.value === null) return { ...group, targets: group.targets.without(memberId) };
      const target = partitionsOf(record.value.topicPartitions);
      return { ...group, targets: group.targets.with(memberId, target) };
    }
    case 'ConsumerGroupCurrentMemberAssignment':
      return withCurrent(group, record.key.memberId, record.value);
    case 'ConsumerGroupRegularExpression': {
      const { regularExpression } = record.key;
      const { patterns } = group;
      return {
        ...group,
        patterns:
          record.value === null
            ? patterns.without(regularExpression)
            : patterns.with(regularExpression, record.value),
      };
    }
  }
}

function withTargetEpoch(
  group: ConsumerGroup,
  value: ConsumerGroupTargetAssignmentMetadataValue | null,
): ConsumerGroup {
  return {
    ...group,
    targetEpoch: value?.assignmentEpoch ?? firstEpoch,
    targetTimestamp: value?.assignmentTimestamp ?? 0,
  };
}

function withMetadata(
  group: ConsumerGroup,
  memberId: string,
  metadata: MemberMetadata | null,
): ConsumerGroup {
  const before = group.members.get(memberId);
  if (before === undefined && metadata === null) return group;
  const after = metadata === null ? undefined : { ...(before ?? newConsumerMember(memberId)), metadata };
  const withoutOwn = metadata === null && before !== undefined ? released(group, before) : group;
  return {
    ...withoutOwn,
    members: after === undefined ? group.members.without(memberId) : group.members.with(memberId, after),
    staticMembers: staticMembersAfter(group.staticMembers, before, after),
    subscribers: countsAfter(
      group.subscribers,
      before?.metadata.subscribedTopicNames,
      metadata?.subscribedTopicNames,
    ),
    patternUsers: countsAfter(group.patternUsers, patternOf(before), patternOf(after)),
    classicMembers: group.classicMembers + classicCount(after) - classicCount(before),
  };
}

const classicCount = (member: ConsumerMember | undefined): number =>
  member === undefined || classicTerms(member) === undefined ? 0 : 1;

function patternOf(member: ConsumerMember | undefined): readonly string[] {
  const pattern = member?.metadata.subscribedTopicRegex ?? '';
  return pattern === '' ? [] : [pattern];
}

function staticMembersAfter(
  names: SortedMap<string>,
  before: ConsumerMember | undefined,
  after: ConsumerMember | undefined,
): SortedMap<string> {
  const old = before?.metadata.instanceId ?? undefined;
  const now = after?.metadata.instanceId ?? undefined;
  let result = names;
  if (old !== undefined && old !== now && names.get(old) === before!.memberId) result = result.without(old);
  return now === undefined ? result : result.with(now, after!.memberId);
}

export function countsAfter(
  counts: SortedMap<number>,
  before: readonly string[] = [],
  after: readonly string[] = [],
): SortedMap<number> {
  let result = counts;
  const old = new Set(before);
  const now = new Set(after);
  for (const name of now.difference(old)) result = result.with(name, (result.get(name) ?? 0) + 1);
  for (const name of old.difference(now)) {
    const left = (result.get(name) ?? 0) - 1;
    result = left > 0 ? result.with(name, left) : result.without(name);
  }
  return result;
}

function withCurrent(
  group: ConsumerGroup,
  memberId: string,
  value: ConsumerGroupCurrentMemberAssignmentValue | null,
): ConsumerGroup {
  const known = group.members.get(memberId);
  if (known === undefined && value === null) return group;
  const before = known ?? newConsumerMember(memberId);
  const current = value === null ? initialAssignment : currentFromValue(value);
  const after = { ...before, current };
  let { owners } = released(group, before);
  for (const set of [current.assigned, current.pendingRevocation]) {
    for (const [topicId, partition] of each(set))
      owners = owners.with(partitionKey(topicId, partition), memberId);
  }
  return { ...group, owners, members: group.members.with(memberId, after) };
}

/** Removes the member's partitions from `owners`. */
function released(group: ConsumerGroup, { memberId, current }: ConsumerMember): ConsumerGroup {
  let { owners } = group;
  for (const set of [current.assigned, current.pendingRevocation]) {
    for (const [topicId, partition] of each(set)) {
      const key = partitionKey(topicId, partition);
      if (owners.get(key) === memberId) owners = owners.without(key);
    }
  }
  return { ...group, owners };
}
