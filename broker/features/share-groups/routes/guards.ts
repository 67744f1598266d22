// Guards of the APIs of share groups. Each checks the group first, and then its topics. The parts are from `broker/server/access/guard.ts`:
//
//   whole, onGroup   Refuse the whole request.
//   each             Refuses single items. It takes the names of their list in the request and in the response.
//   after, audited   Edit the response of the handler. `call.pass` runs that handler, and `call.onChanged` writes to the audit log.
//
// `call.check` and `call.allows` test the same right. Only `check` writes a denial to the audit log, so filters use `allows`.

import { zeroUuid } from '../../../../common/base/uuid.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import type {
  AlterShareGroupOffsetsRequest,
  AlterShareGroupOffsetsResponse,
} from '../../../../common/protocol/generated/alter-share-group-offsets.ts';
import type {
  DeleteShareGroupOffsetsRequest,
  DeleteShareGroupOffsetsResponse,
} from '../../../../common/protocol/generated/delete-share-group-offsets.ts';
import type {
  DescribeShareGroupOffsetsRequest,
  DescribeShareGroupOffsetsResponse,
  DescribeShareGroupOffsetsResponsePartition,
} from '../../../../common/protocol/generated/describe-share-group-offsets.ts';
import type {
  ShareGroupDescribeRequest,
  ShareGroupDescribeResponse,
  ShareGroupDescribeResponseGroup,
} from '../../../../common/protocol/generated/share-group-describe.ts';
import type { Checker, Guard } from '../../../server/access/guard.ts';
import type { Guards } from '../../../server/access/guard-catalog.ts';

const topicDenied = { errorCode: errorCode.TOPIC_AUTHORIZATION_FAILED, errorMessage: null };

export const shareGroupDescribeGuard = (
  { after, each, denial }: Guards,
  failed: (groupId: string, code: number) => ShareGroupDescribeResponseGroup,
): Guard<ShareGroupDescribeRequest, ShareGroupDescribeResponse> =>
  after(
    each(['groupIds', 'groups'], (groupId, call) => denial(call, 'Describe', 'Group', groupId)),
    (response, call) => {
      response.groups = response.groups.map((group) => {
        const topics = group.members.flatMap(({ assignment }) => assignment.topicPartitions);
        if (topics.every(({ topicName }) => call.check('Describe', 'Topic', topicName))) return group;
        const errorMessage = 'The group reads topics that the client may not describe.';
        return { ...failed(group.groupId, topicDenied.errorCode), errorMessage };
      });
    },
  );

/** Topics are checked in the response. If the request asks for all topics, those that the client may not describe are left out. */
export const describeShareGroupOffsetsGuard = (
  { after, each, denial }: Guards,
  withoutOffset: (partition: number, code: number) => DescribeShareGroupOffsetsResponsePartition,
): Guard<DescribeShareGroupOffsetsRequest, DescribeShareGroupOffsetsResponse> =>
  after(
    each(['groups', 'groups'], ({ groupId }, call) => denial(call, 'Describe', 'Group', groupId)),
    (response, call, request) => {
      const forAll = new Set(
        request.groups.filter(({ topics }) => topics === null).map(({ groupId }) => groupId),
      );
      for (const group of response.groups) {
        if (forAll.has(group.groupId))
          group.topics = group.topics.filter(({ topicName }) => call.allows('Describe', 'Topic', topicName));
        for (const topic of group.topics) {
          if (call.check('Describe', 'Topic', topic.topicName)) continue;
          topic.topicId = zeroUuid;
          topic.partitions = topic.partitions.map((one) =>
            withoutOffset(one.partitionIndex, topicDenied.errorCode),
          );
        }
      }
    },
  );

const byReadRight = <Topic extends { topicName: string }>(
  topics: readonly Topic[],
  call: Checker,
): Partial<Record<'allowed' | 'denied', Topic[]>> =>
  Object.groupBy(topics, ({ topicName }) => (call.check('Read', 'Topic', topicName) ? 'allowed' : 'denied'));

export const alterShareGroupOffsetsGuard = ({
  onGroup,
  audited,
  succeeded,
}: Guards): Guard<AlterShareGroupOffsetsRequest, AlterShareGroupOffsetsResponse> =>
  onGroup('Read', (request, call) => {
    const { allowed = [], denied = [] } = byReadRight(request.topics, call);
    return audited(call, call.pass({ ...request, topics: allowed }), (response) => {
      if (response.errorCode !== errorCode.NONE) return;
      for (const { topicName, partitions } of response.responses)
        if (succeeded(partitions).length > 0)
          call.onChanged(`Group:${request.groupId}`, `offsets of ${topicName}`);
      for (const { topicName, partitions } of denied)
        response.responses.push({
          topicName,
          topicId: zeroUuid,
          partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, ...topicDenied })),
        });
    });
  });

export const deleteShareGroupOffsetsGuard = ({
  onGroup,
  audited,
  succeeded,
}: Guards): Guard<DeleteShareGroupOffsetsRequest, DeleteShareGroupOffsetsResponse> =>
  onGroup('Delete', (request, call) => {
    const { allowed = [], denied = [] } = byReadRight(request.topics, call);
    return audited(call, call.pass({ ...request, topics: allowed }), (response) => {
      if (response.errorCode !== errorCode.NONE) return;
      for (const { topicName } of succeeded(response.responses))
        call.onChanged(`Group:${request.groupId}`, `offsets of ${topicName}`);
      for (const { topicName } of denied)
        response.responses.push({ topicName, topicId: zeroUuid, ...topicDenied });
    });
  });

/** For ShareFetch and ShareAcknowledge. Their handler checks the topics, and refuses a request without a group. */
export const shareMemberGuard = <Request extends { readonly groupId: string | null }, Response>({
  whole,
  denial,
}: Guards): Guard<Request, Response> =>
  whole(({ groupId }, call) => denial(call, 'Read', 'Group', groupId ?? ''));
