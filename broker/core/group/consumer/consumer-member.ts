// A member of a consumer group (KIP-848), as an immutable value, and its records. For a member that uses the classic protocol,
// `metadata.classicMemberMetadata` has its session timeout and protocols.

import type { TopicId } from '../../../../common/base/brand.ts';
import { zeroUuid } from '../../../../common/base/uuid.ts';
import type {
  ConsumerGroupCurrentMemberAssignmentValue,
  ConsumerGroupCurrentMemberAssignmentValueAssignedPartition,
} from '../../../../common/protocol/generated/record/consumer-group-current-member-assignment-value.ts';
import type {
  ConsumerGroupMemberMetadataValue,
  ConsumerGroupMemberMetadataValueClassicMemberMetadata,
} from '../../../../common/protocol/generated/record/consumer-group-member-metadata-value.ts';
import type { ConsumerRecord } from './consumer-records.ts';
import { initialAssignment, type CurrentAssignment, type MemberState } from './current-assignment.ts';
import { listed, type AssignedPartitions } from './partitions.ts';

/** Special member epochs in requests and records. */
export const leaveEpoch = -1;
export const leaveForAWhileEpoch = -2;
export const joinEpoch = 0;

/** Metadata that the member sends, in the form of its record. */
export type MemberMetadata = Readonly<ConsumerGroupMemberMetadataValue>;
export type ClassicTerms = ConsumerGroupMemberMetadataValueClassicMemberMetadata;

export interface ConsumerMember {
  readonly memberId: string;
  readonly metadata: MemberMetadata;
  readonly current: CurrentAssignment;
}

const emptyMetadata: MemberMetadata = {
  instanceId: null,
  rackId: null,
  clientId: '',
  clientHost: '',
  subscribedTopicNames: [],
  subscribedTopicRegex: '',
  rebalanceTimeoutMs: -1,
  serverAssignor: null,
  classicMemberMetadata: null,
};

export function newConsumerMember(memberId: string): ConsumerMember {
  return { memberId, metadata: emptyMetadata, current: initialAssignment };
}

/** Returns undefined for a member that uses the consumer protocol. */
export function classicTerms(member: ConsumerMember): ClassicTerms | undefined {
  return member.metadata.classicMemberMetadata ?? undefined;
}

export function metadataRecord(groupId: string, { memberId, metadata }: ConsumerMember): ConsumerRecord {
  return { type: 'ConsumerGroupMemberMetadata', key: { groupId, memberId }, value: metadata };
}

export function currentRecord(groupId: string, { memberId, current }: ConsumerMember): ConsumerRecord {
  return {
    type: 'ConsumerGroupCurrentMemberAssignment',
    key: { groupId, memberId },
    value: {
      memberEpoch: current.memberEpoch,
      previousMemberEpoch: current.previousMemberEpoch,
      state: stateNumber[current.state],
      assignedPartitions: stored(current.assigned),
      partitionsPendingRevocation: stored(current.pendingRevocation),
    },
  };
}

const stateNumber: Readonly<Record<MemberState, number>> = { stable: 0, unrevoked: 1, unreleased: 2 };
const stateNames: readonly MemberState[] = ['stable', 'unrevoked', 'unreleased'];

function stored(
  partitions: AssignedPartitions,
): ConsumerGroupCurrentMemberAssignmentValueAssignedPartition[] {
  return listed(partitions).map((one) => {
    const epochs = partitions.get(one.topicId)!;
    return { ...one, assignmentEpochs: one.partitions.map((partition) => epochs.get(partition)!) };
  });
}

/** Older brokers stored no assignment epochs. Their partitions get the member epoch instead. */
export function currentFromValue(value: ConsumerGroupCurrentMemberAssignmentValue): CurrentAssignment {
  const { memberEpoch, previousMemberEpoch } = value;
  const read = (
    topics: readonly ConsumerGroupCurrentMemberAssignmentValueAssignedPartition[],
  ): AssignedPartitions => {
    const result = new Map<TopicId, Map<number, number>>();
    for (const { topicId, partitions, assignmentEpochs } of topics) {
      if (topicId === zeroUuid || partitions.length === 0) continue;
      result.set(
        topicId,
        new Map(partitions.map((partition, at) => [partition, assignmentEpochs?.[at] ?? memberEpoch])),
      );
    }
    return result;
  };
  return {
    state: stateNames[value.state] ?? 'stable',
    memberEpoch,
    previousMemberEpoch,
    assigned: read(value.assignedPartitions),
    pendingRevocation: read(value.partitionsPendingRevocation),
  };
}
