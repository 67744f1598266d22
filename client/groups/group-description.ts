/**
 * Describes a group with its members. The client first sends ConsumerGroupDescribe, for groups of the consumer protocol (KIP-848).
 * If the broker does not support it, or the group is not of this type, the client sends DescribeGroups, for classic groups.
 */
import { errorCode } from '../../common/protocol/error-codes.ts';
import {
  consumerGroupDescribeApi,
  consumerGroupDescribeRequest,
  type ConsumerGroupDescribeResponseGroup,
} from '../../common/protocol/generated/consumer-group-describe.ts';
import {
  describeGroupsApi,
  describeGroupsRequest,
  type DescribeGroupsResponseGroup,
} from '../../common/protocol/generated/describe-groups.ts';
import { consumerProtocolAssignmentSchema } from '../../common/protocol/generated/record/consumer-protocol-assignment.ts';
import { ProtocolError } from '../../common/protocol/protocol-error.ts';
import { Reader } from '../../common/protocol/reader.ts';
import type { Cluster } from '../cluster.ts';
import type { Connection } from '../connection.ts';
import { atCoordinator } from './coordinator.ts';
import { ApiError } from '../errors.ts';

export interface AssignedTopic {
  readonly topic: string;
  readonly partitions: readonly number[];
}

export interface GroupMember {
  readonly memberId: string;
  /** Null for a dynamic member. */
  readonly instanceId: string | null;
  readonly clientId: string;
  /** As in the response: an address after a slash, such as `/10.0.0.7`. */
  readonly host: string;
  /** Undefined if its bytes have an unknown format: classic groups that are not consumer groups choose their own. */
  readonly assignment: readonly AssignedTopic[] | undefined;
}

export interface GroupDescription {
  readonly groupId: string;
  readonly type: 'classic' | 'consumer';
  readonly state: string;
  /** Name of the assignor. Undefined until the group has chosen one. */
  readonly protocol: string | undefined;
  /** Epoch of a consumer group (KIP-848). Undefined for a classic group, because no API returns its generation. */
  readonly generation: number | undefined;
  readonly coordinator: number;
  readonly members: readonly GroupMember[];
}

/** Rejects with ApiError, such as GROUP_ID_NOT_FOUND. */
export function describeGroup(cluster: Cluster, groupId: string): Promise<GroupDescription> {
  return atCoordinator(
    cluster,
    groupId,
    async ({ connection, brokerId }) =>
      (await describeConsumerGroup(connection, groupId, brokerId)) ??
      (await describeClassicGroup(connection, groupId, brokerId)),
  );
}

async function describeConsumerGroup(
  connection: Connection,
  groupId: string,
  coordinator: number,
): Promise<GroupDescription | undefined> {
  if (!connection.serves(consumerGroupDescribeApi)) return undefined;
  const request = consumerGroupDescribeRequest({ groupIds: [groupId] });
  const { groups } = await connection.request(consumerGroupDescribeApi, request);
  const answer = groups.find((one) => one.groupId === groupId);
  const code = answer?.errorCode ?? errorCode.GROUP_ID_NOT_FOUND;
  if (answer === undefined || code === errorCode.GROUP_ID_NOT_FOUND || code === errorCode.UNSUPPORTED_VERSION)
    return undefined;
  if (code !== errorCode.NONE) throw new ApiError(code, `group ${groupId}`, answer.errorMessage);
  return consumerGroupOf(answer, coordinator);
}

const consumerGroupOf = (
  answer: ConsumerGroupDescribeResponseGroup,
  coordinator: number,
): GroupDescription => ({
  groupId: answer.groupId,
  type: 'consumer',
  state: answer.groupState,
  protocol: answer.assignorName === '' ? undefined : answer.assignorName,
  generation: answer.groupEpoch,
  coordinator,
  members: answer.members.map((member) => ({
    memberId: member.memberId,
    instanceId: member.instanceId,
    clientId: member.clientId,
    host: member.clientHost,
    assignment: member.assignment.topicPartitions.map(({ topicName, partitions }) => ({
      topic: topicName,
      partitions,
    })),
  })),
});

/** State that DescribeGroups returns for a missing group before version 6. Later versions return GROUP_ID_NOT_FOUND (KIP-1043). */
const deadState = 'Dead';

async function describeClassicGroup(
  connection: Connection,
  groupId: string,
  coordinator: number,
): Promise<GroupDescription> {
  const request = describeGroupsRequest({ groups: [groupId] });
  const { groups } = await connection.request(describeGroupsApi, request);
  const answer = groups.find((one) => one.groupId === groupId);
  const code = answer?.errorCode ?? errorCode.UNKNOWN_SERVER_ERROR;
  if (answer === undefined || code !== errorCode.NONE)
    throw new ApiError(code, `group ${groupId}`, answer?.errorMessage);
  if (answer.groupState === deadState) {
    throw new ApiError(errorCode.GROUP_ID_NOT_FOUND, `group ${groupId}`);
  }
  return classicGroupOf(answer, coordinator);
}

const classicGroupOf = (answer: DescribeGroupsResponseGroup, coordinator: number): GroupDescription => ({
  groupId: answer.groupId,
  type: 'classic',
  state: answer.groupState,
  protocol: answer.protocolData === '' ? undefined : answer.protocolData,
  generation: undefined,
  coordinator,
  members: answer.members.map((member) => ({
    memberId: member.memberId,
    instanceId: member.groupInstanceId,
    clientId: member.clientId,
    host: member.clientHost,
    assignment: answer.protocolType === 'consumer' ? classicAssignment(member.memberAssignment) : undefined,
  })),
});

/**
 * Decodes the assignment of a member of a classic consumer group. Empty before the first assignment; undefined if it is invalid.
 */
export function classicAssignment(bytes: Uint8Array): readonly AssignedTopic[] | undefined {
  if (bytes.length === 0) return [];
  const schema = consumerProtocolAssignmentSchema;
  try {
    const reader = new Reader(bytes);
    // Newer versions only append fields, so an unknown version is read as the newest known one.
    const version = Math.min(reader.int16(), schema.maxVersion);
    return schema.read(reader, version).assignedPartitions;
  } catch (error) {
    if (error instanceof ProtocolError) return undefined;
    throw error;
  }
}
