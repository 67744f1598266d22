// A share group (KIP-932) in the group coordinator, as an immutable value. Only records of `__consumer_offsets` change it
// (`withShareRecord`), both live and in a replay.
//
// The group coordinator decides only which member fetches from which partitions. Partition leaders lock the records
// (`broker/features/share-groups/rules/partition`), and share coordinators store the progress (`broker/features/share-groups/rules/state`). A partition is assigned
// only when a share coordinator has state for it:
//
//   a member subscribes to a topic                          share-heartbeat.ts
//       |
//       v
//   its partitions are `initializing`                       share-topics.ts, share-state-work.ts
//       |   the host sends InitializeShareGroupState        broker/features/share-groups/group/state-worker.ts
//       v
//   they are `initialized`
//       |   the next heartbeat raises the group epoch       share-assignment.ts
//       v
//   each member has a new target assignment
//       |   the member's own heartbeat                      share-heartbeat.ts
//       v
//   the target is the member's current assignment
//
// The epochs follow each other as in a consumer group (KIP-848): group epoch, target epoch, member epoch. But several members may
// have the same partition, so no member has to revoke one first. The group is therefore only Empty or Stable. It has no committed
// offsets, and does not expire.
//
// Each decision collects its records in a `ShareDraft`. A reset or a deletion of offsets needs an empty group
// (`share-offsets.ts`), and also reaches the share coordinators through the host.

import { SortedMap } from '../../../../../common/base/sorted-map.ts';
import type { TopicPartitions } from '../../../../core/group/assignors/assignment.ts';
import { countsAfter, firstEpoch } from '../../../../core/group/consumer/consumer-group.ts';
import { joinEpoch } from '../../../../core/group/consumer/consumer-member.ts';
import { listed, noPartitions, partitionsOf } from '../../../../core/group/consumer/partitions.ts';
import type { ShareRecord } from './share-records.ts';
import { noShareTopics, type ShareTopics, topicsFromValue, topicsRecord } from './share-topics.ts';
import type { ShareGroupOutline, ShareMemberOutline } from '../../../../core/group/share-outline.ts';
import type { GroupView } from '../../../../core/group/group-view.ts';

export interface ShareAssignment {
  readonly memberEpoch: number;
  readonly previousMemberEpoch: number;
  readonly assigned: TopicPartitions;
}

export interface ShareMember extends ShareMemberOutline {
  readonly current: ShareAssignment;
}

export interface ShareGroup extends ShareGroupOutline {
  /** The group epoch. It is also the state epoch of the partitions that the group initializes. */
  readonly epoch: number;
  /** Hash of the subscribed topics and their initialized partitions when the epoch was last raised. */
  readonly metadataHash: number;
  readonly members: SortedMap<ShareMember>;
  /** The group epoch for which `targets` were computed. While it is below `epoch`, a new assignment is due. */
  readonly targetEpoch: number;
  /** Time at which `targets` were computed. In a group without members, it is the time of the last leave or reset. */
  readonly targetTimestamp: number;
  /** The target assignment of each member, by member id. */
  readonly targets: SortedMap<TopicPartitions>;
  readonly topics: ShareTopics;
}

/** The state of the group coordinator, with all fields of its share groups. */
export type ShareView = GroupView<ShareGroup>;

export const emptyShareGroup = (groupId: string): ShareGroup => ({
  groupId,
  epoch: firstEpoch,
  metadataHash: 0,
  members: SortedMap.empty(),
  subscribers: SortedMap.empty(),
  targetEpoch: firstEpoch,
  targetTimestamp: 0,
  targets: SortedMap.empty(),
  topics: noShareTopics,
});

/** Maximum number of deleted groups whose epochs are remembered. */
const deletionsMax = 1_000;

/**
 * Remembers the last epoch of a deleted group. Partition leaders are not told of the deletion, and may still write the old state.
 * A new group with the same id continues from this epoch, so its state epoch fences those writes. Compaction may later remove the
 * epoch from the log. That is harmless, because leaders drop the old state within minutes.
 */
export function rememberDeletion(epochs: Map<string, number>, { groupId, epoch }: ShareGroup): void {
  epochs.delete(groupId);
  epochs.set(groupId, epoch);
  if (epochs.size > deletionsMax) epochs.delete(epochs.keys().next().value!);
}

const unassigned: ShareAssignment = {
  memberEpoch: joinEpoch,
  previousMemberEpoch: -1,
  assigned: noPartitions,
};

export const newShareMember = (memberId: string): ShareMember => ({
  memberId,
  metadata: { rackId: null, clientId: '', clientHost: '', subscribedTopicNames: [] },
  current: unassigned,
});

/** Returns the group after the record, or undefined if the group does not exist then. */
export function withShareRecord(
  before: ShareGroup | undefined,
  { type, key, value }: ShareRecord,
): ShareGroup | undefined {
  if (before === undefined && value === null) return undefined;
  const group = before ?? emptyShareGroup(key.groupId);
  const { members, targets } = group;
  switch (type) {
    case 'ShareGroupMetadata':
      return value === null ? undefined : { ...group, epoch: value.epoch, metadataHash: value.metadataHash };
    case 'ShareGroupMemberMetadata': {
      const member = members.get(key.memberId) ?? newShareMember(key.memberId);
      const names = member.metadata.subscribedTopicNames;
      return {
        ...group,
        members:
          value === null
            ? members.without(key.memberId)
            : members.with(key.memberId, { ...member, metadata: value }),
        subscribers: countsAfter(group.subscribers, names, value?.subscribedTopicNames),
      };
    }
    case 'ShareGroupTargetAssignmentMetadata':
      return {
        ...group,
        targetEpoch: value?.assignmentEpoch ?? firstEpoch,
        targetTimestamp: value?.assignmentTimestamp ?? 0,
      };
    case 'ShareGroupTargetAssignmentMember':
      if (value === null) return { ...group, targets: targets.without(key.memberId) };
      return { ...group, targets: targets.with(key.memberId, partitionsOf(value.topicPartitions)) };
    case 'ShareGroupCurrentMemberAssignment': {
      if (value === null && !members.has(key.memberId)) return group;
      const member = members.get(key.memberId) ?? newShareMember(key.memberId);
      const { memberEpoch, previousMemberEpoch } = value ?? unassigned;
      const assigned = partitionsOf(value?.assignedPartitions ?? []);
      const current = { memberEpoch, previousMemberEpoch, assigned };
      return { ...group, members: members.with(key.memberId, { ...member, current }) };
    }
    case 'ShareGroupStatePartitionMetadata':
      return { ...group, topics: value === null ? noShareTopics : topicsFromValue(value) };
  }
}

export const epochRecord = ({ groupId, epoch, metadataHash }: ShareGroup): ShareRecord => ({
  type: 'ShareGroupMetadata',
  key: { groupId },
  value: { epoch, metadataHash },
});

export const targetEpochRecord = ({ groupId, targetEpoch, targetTimestamp }: ShareGroup): ShareRecord => ({
  type: 'ShareGroupTargetAssignmentMetadata',
  key: { groupId },
  value: { assignmentEpoch: targetEpoch, assignmentTimestamp: targetTimestamp },
});

export const targetRecord = (groupId: string, memberId: string, target: TopicPartitions): ShareRecord => ({
  type: 'ShareGroupTargetAssignmentMember',
  key: { groupId, memberId },
  value: { topicPartitions: listed(target) },
});

export const metadataRecord = (groupId: string, { memberId, metadata }: ShareMember): ShareRecord => ({
  type: 'ShareGroupMemberMetadata',
  key: { groupId, memberId },
  value: metadata,
});

export function currentRecord(groupId: string, { memberId, current }: ShareMember): ShareRecord {
  const { memberEpoch, previousMemberEpoch, assigned } = current;
  return {
    type: 'ShareGroupCurrentMemberAssignment',
    key: { groupId, memberId },
    value: { memberEpoch, previousMemberEpoch, state: 0, assignedPartitions: listed(assigned) },
  };
}

/** Returns the records from which a replay rebuilds the whole group. */
export function shareRecordsOf(group: ShareGroup): ShareRecord[] {
  const { groupId } = group;
  const members = [...group.members.values()];
  return [
    ...members.map((member) => metadataRecord(groupId, member)),
    epochRecord(group),
    ...Array.from(group.targets.entries(), ([memberId, target]) => targetRecord(groupId, memberId, target)),
    targetEpochRecord(group),
    ...members.map((member) => currentRecord(groupId, member)),
    topicsRecord(groupId, group.topics),
  ];
}

export const memberTombstones = (groupId: string, memberId: string): ShareRecord[] => [
  { type: 'ShareGroupCurrentMemberAssignment', key: { groupId, memberId }, value: null },
  { type: 'ShareGroupTargetAssignmentMember', key: { groupId, memberId }, value: null },
  { type: 'ShareGroupMemberMetadata', key: { groupId, memberId }, value: null },
];

/** Returns the tombstones that delete a group without members, in the order that Kafka's replay requires. */
export const shareGroupTombstones = (groupId: string): ShareRecord[] => [
  { type: 'ShareGroupTargetAssignmentMetadata', key: { groupId }, value: null },
  { type: 'ShareGroupStatePartitionMetadata', key: { groupId }, value: null },
  { type: 'ShareGroupMetadata', key: { groupId }, value: null },
];
