// Guards of the APIs for groups and their offsets.

import { errorCode, type ErrorCode } from '../../../common/protocol/error-codes.ts';
import {
  type ConsumerGroupDescribeRequest,
  type ConsumerGroupDescribeResponse,
  consumerGroupDescribeResponseGroup,
} from '../../../common/protocol/generated/consumer-group-describe.ts';
import type {
  DeleteGroupsRequest,
  DeleteGroupsResponse,
} from '../../../common/protocol/generated/delete-groups.ts';
import type {
  DescribeGroupStatusRequest,
  DescribeGroupStatusResponse,
} from '../../../common/protocol/generated/describe-group-status.ts';
import type {
  DescribeGroupsRequest,
  DescribeGroupsResponse,
} from '../../../common/protocol/generated/describe-groups.ts';
import type {
  FindCoordinatorRequest,
  FindCoordinatorResponse,
} from '../../../common/protocol/generated/find-coordinator.ts';
import type {
  ListGroupsRequest,
  ListGroupsResponse,
} from '../../../common/protocol/generated/list-groups.ts';
import type {
  OffsetCommitRequest,
  OffsetCommitResponse,
} from '../../../common/protocol/generated/offset-commit.ts';
import type {
  OffsetDeleteRequest,
  OffsetDeleteResponse,
} from '../../../common/protocol/generated/offset-delete.ts';
import type {
  OffsetFetchRequest,
  OffsetFetchResponse,
} from '../../../common/protocol/generated/offset-fetch.ts';
import type {
  ResetGroupOffsetsRequest,
  ResetGroupOffsetsResponse,
} from '../../../common/protocol/generated/reset-group-offsets.ts';
import { topicIdsVersion } from '../api/groups/group-dependencies.ts';
import {
  after,
  type Checker,
  type Denial,
  denial,
  each,
  audited,
  edited,
  type Guard,
  onGroup,
  open,
  succeeded,
  topicDenial,
  whole,
} from './guard.ts';

const transactionKeyType = 1;
const shareKeyType = 2;

const mayKnow = (call: Checker, topic: string): boolean => call.allows('Describe', 'Topic', topic);
const describeDenial = (groupId: string, call: Checker): Denial => denial(call, 'Describe', 'Group', groupId);

type FindGuard = Guard<FindCoordinatorRequest, FindCoordinatorResponse>;

/** Only brokers talk to share coordinators. */
const findShareCoordinator: FindGuard = whole((_, call) => denial(call, 'ClusterAction', 'Cluster'));

export const findCoordinator =
  (severalKeysVersion: number): FindGuard =>
  (request, call) => {
    if (request.keyType === shareKeyType) return findShareCoordinator(request, call);
    const type = request.keyType === transactionKeyType ? 'TransactionalId' : 'Group';
    const denialOf = (key: string): Denial => denial(call, 'Describe', type, key);
    const guard: FindGuard =
      call.apiVersion >= severalKeysVersion
        ? each(['coordinatorKeys', 'coordinators'], denialOf)
        : whole(({ key }) => denialOf(key));
    return guard(request, call);
  };

/** For consumer groups and share groups. The coordinator limits a subscription by pattern to the topics that the client may describe. */
export const groupHeartbeat = <
  Request extends { readonly groupId: string; readonly subscribedTopicNames: readonly string[] | null },
  Response,
>(): Guard<Request, Response> =>
  onGroup(
    'Read',
    whole(({ subscribedTopicNames }, call) =>
      (subscribedTopicNames ?? []).every((name) => call.check('Describe', 'Topic', name))
        ? undefined
        : errorCode.TOPIC_AUTHORIZATION_FAILED,
    ),
  );

export const consumerGroupDescribe: Guard<ConsumerGroupDescribeRequest, ConsumerGroupDescribeResponse> =
  after(each(['groupIds', 'groups'], describeDenial), (response, call) => {
    response.groups = response.groups.map((group) => {
      const topics = group.members.flatMap(({ assignment, targetAssignment }) => [
        ...assignment.topicPartitions,
        ...targetAssignment.topicPartitions,
      ]);
      if (topics.every(({ topicName }) => call.check('Describe', 'Topic', topicName))) return group;
      return consumerGroupDescribeResponseGroup({
        groupId: group.groupId,
        errorCode: errorCode.TOPIC_AUTHORIZATION_FAILED,
        errorMessage: 'The group reads topics that the client may not describe.',
      });
    });
  });

export const describeGroups: Guard<DescribeGroupsRequest, DescribeGroupsResponse> = each(
  ['groups', 'groups'],
  describeDenial,
);

export const listGroups: Guard<ListGroupsRequest, ListGroupsResponse> = after(open, (response, call) => {
  if (call.allows('Describe', 'Cluster')) return;
  response.groups = response.groups.filter(({ groupId }) => call.allows('Describe', 'Group', groupId));
});

export const deleteGroups: Guard<DeleteGroupsRequest, DeleteGroupsResponse> = after(
  each(['groupsNames', 'results'], (groupId, call) => denial(call, 'Delete', 'Group', groupId)),
  ({ results }, call) => {
    for (const { groupId } of succeeded(results)) call.onChanged(`Group:${groupId}`);
  },
);

export const offsetCommit: Guard<OffsetCommitRequest, OffsetCommitResponse> = onGroup(
  'Read',
  each(['topics', 'topics'], (topic, call) =>
    topicDenial(call, 'Read', topic, call.apiVersion >= topicIdsVersion),
  ),
);

type FetchOffsetsGuard = Guard<OffsetFetchRequest, OffsetFetchResponse>;
type FetchedOffset = OffsetFetchResponse['topics'][number]['partitions'][number];

const ofOneGroup: FetchOffsetsGuard = onGroup('Describe');
const ofSeveralGroups: FetchOffsetsGuard = each(['groups', 'groups'], ({ groupId }, call) =>
  describeDenial(groupId, call),
);

/** Topics are checked in the response, which has their names also if the request has ids or asks for all topics. */
export const offsetFetch =
  (
    severalGroupsVersion: number,
    withoutOffset: (partition: number, code: ErrorCode) => FetchedOffset,
  ): FetchOffsetsGuard =>
  (request, call) => {
    const hide = (answer: Pick<OffsetFetchResponse, 'topics'>, isForAll: boolean): void => {
      if (isForAll) answer.topics = answer.topics.filter(({ name }) => mayKnow(call, name));
      for (const topic of answer.topics) {
        const isUnknownId = call.apiVersion >= topicIdsVersion && topic.name === '';
        if (isUnknownId || call.check('Describe', 'Topic', topic.name)) continue;
        topic.partitions = topic.partitions.map(({ partitionIndex, errorCode: code }) =>
          withoutOffset(
            partitionIndex,
            code === errorCode.GROUP_AUTHORIZATION_FAILED ? code : errorCode.TOPIC_AUTHORIZATION_FAILED,
          ),
        );
      }
    };
    if (call.apiVersion < severalGroupsVersion)
      return edited(ofOneGroup(request, call), (response) => hide(response, request.topics === null));
    const forAll = new Set(
      request.groups.filter(({ topics }) => topics === null).map(({ groupId }) => groupId),
    );
    return edited(ofSeveralGroups(request, call), ({ groups }) => {
      for (const group of groups) hide(group, forAll.has(group.groupId));
    });
  };

export const offsetDelete: Guard<OffsetDeleteRequest, OffsetDeleteResponse> = onGroup(
  'Delete',
  (request, call) => {
    const { allowed = [], denied = [] } = Object.groupBy(request.topics, ({ name }) =>
      call.check('Read', 'Topic', name) ? 'allowed' : 'denied',
    );
    return audited(call, call.pass({ ...request, topics: allowed }), (response) => {
      if (response.errorCode !== errorCode.NONE) return;
      for (const { name, partitions } of response.topics)
        if (succeeded(partitions).length > 0)
          call.onChanged(`Group:${request.groupId}`, `offsets of ${name}`);
      const code = errorCode.TOPIC_AUTHORIZATION_FAILED;
      for (const { name, partitions } of denied)
        response.topics.push({ name, partitions: partitions.map((one) => ({ ...one, errorCode: code })) });
    });
  },
);

export const resetGroupOffsets: Guard<ResetGroupOffsetsRequest, ResetGroupOffsetsResponse> = after(
  onGroup(
    'Read',
    whole(({ offsets }, call) =>
      [...new Set(offsets.map(({ topic }) => topic))].every((name) => call.check('Read', 'Topic', name))
        ? undefined
        : errorCode.TOPIC_AUTHORIZATION_FAILED,
    ),
  ),
  ({ offsets }, call, { groupId }) => {
    for (const name of new Set(offsets.map(({ topic }) => topic)))
      call.onChanged(`Group:${groupId}`, `offsets of ${name}`);
  },
);

export const describeGroupStatus: Guard<DescribeGroupStatusRequest, DescribeGroupStatusResponse> = after(
  onGroup('Describe'),
  (response, call) => {
    response.commits = response.commits.filter(({ topic }) => mayKnow(call, topic));
  },
);
