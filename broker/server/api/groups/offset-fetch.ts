// OffsetFetch (key 9), versions 0-10. Without a committed offset, a partition gets offset -1 and no error. While the group is
// loading, the response is an error instead, since -1 would make consumers reset their position.
//
// Version 0 may go to any broker (offset-relay.ts). In it, a partition without a committed offset gets UNKNOWN_TOPIC_OR_PARTITION.
//
// Changes by version: v2 null for all partitions, error code of the whole response · v3 throttle time · v5 leader epochs · v6
// flexible · v7 requireStable · v8 several groups · v9 member id and epoch, checked only in consumer groups (STALE_MEMBER_EPOCH) ·
// v10 topic ids; an unknown one gets UNKNOWN_TOPIC_ID

import type { TopicFetchResult, TopicFetch } from '../../../host/coordinator/commands.ts';
import { zeroUuid } from '../../../../common/base/uuid.ts';
import { CoordinatorRefusal } from '../../../host/coordinator/held-answers.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import {
  offsetFetchApi,
  offsetFetchResponse,
  offsetFetchResponseGroup,
  type OffsetFetchRequest,
  type OffsetFetchRequestGroup,
  type OffsetFetchResponse,
  type OffsetFetchResponseGroup,
  type OffsetFetchResponsePartition,
  type OffsetFetchResponseTopic,
} from '../../../../common/protocol/generated/offset-fetch.ts';
import { topicIdsVersion, topicNameOf, type GroupDependencies } from './group-dependencies.ts';
import { stepsAtOnce } from '../../request-slicer.ts';
import { route, type AnyRoute } from '../../route.ts';

const wholeErrorVersion = 2;
export const severalGroupsVersion = 8;
const memberVersion = 9;

export function offsetFetchRoute(dependencies: GroupDependencies): AnyRoute {
  return route(offsetFetchApi, {
    guard: (guards) => guards.offsetFetch(severalGroupsVersion, withoutOffset),
    quota: { kind: 'request' },
    cost: { kind: 'listing', subjectOf: listingOf },
    async handle(request, { apiVersion }) {
      const groups = await dependencies.groups.inTurns(groupsOf(request, apiVersion), (group) =>
        fetchGroup(dependencies, group, { apiVersion, requireStable: request.requireStable }),
      );
      return responseOf(request, groups, apiVersion);
    },
    failure: (request, code, { apiVersion }) =>
      responseOf(
        request,
        groupsOf(request, apiVersion).map(({ groupId }) =>
          offsetFetchResponseGroup({ groupId, errorCode: code }),
        ),
        apiVersion,
      ),
  });
}

/** A named partition has 4 bytes in the request, so many of them are like a request for all. */
function listingOf(request: OffsetFetchRequest): string | undefined {
  let partitions = 0;
  for (const { groupId, topics } of [request, ...request.groups]) {
    for (const { partitionIndexes } of topics ?? []) partitions += partitionIndexes.length;
    if (topics === null || partitions > stepsAtOnce) return groupId;
  }
  return undefined;
}

function groupsOf(request: OffsetFetchRequest, version: number): readonly OffsetFetchRequestGroup[] {
  if (version >= severalGroupsVersion) return request.groups;
  const { groupId } = request;
  const topics =
    request.topics?.map((topic) => ({
      name: topic.name,
      topicId: zeroUuid,
      partitionIndexes: topic.partitionIndexes,
    })) ?? null;
  return [{ groupId, memberId: null, memberEpoch: -1, topics }];
}

async function fetchGroup(
  { groups, image }: GroupDependencies,
  { groupId, memberId, memberEpoch, topics: asked }: OffsetFetchRequestGroup,
  { apiVersion: version, requireStable }: { readonly apiVersion: number; readonly requireStable: boolean },
): Promise<OffsetFetchResponseGroup> {
  const byId = version >= topicIdsVersion;
  const known: TopicFetch[] = [];
  const unknown: OffsetFetchResponseTopic[] = [];
  for (const { name, topicId, partitionIndexes } of asked ?? []) {
    const topicName = byId ? topicNameOf(image(), topicId) : name;
    if (topicName !== undefined) known.push({ name: topicName, topicId, partitions: partitionIndexes });
    else unknown.push(unknownTopic(topicId, partitionIndexes));
  }
  const answer = await groups.ask(groupId, 'fetchOffsets', {
    groupId,
    ...(version >= memberVersion ? { member: { memberId, memberEpoch } } : {}),
    topics: asked === null ? null : known,
    requireStable,
  });
  if (answer instanceof CoordinatorRefusal || answer.errorCode !== errorCode.NONE) {
    return offsetFetchResponseGroup({ groupId, errorCode: answer.errorCode });
  }
  // Topics without an id are left out, because the response has no names in these versions.
  const named = byId ? answer.topics.filter(({ topicId }) => topicId !== zeroUuid) : answer.topics;
  return offsetFetchResponseGroup({ groupId, topics: [...named.map(topicOf), ...unknown] });
}

function unknownTopic(
  topicId: OffsetFetchResponseTopic['topicId'],
  partitions: readonly number[],
): OffsetFetchResponseTopic {
  const code = errorCode.UNKNOWN_TOPIC_ID;
  return { name: '', topicId, partitions: partitions.map((index) => withoutOffset(index, code)) };
}

export const withoutOffset = (partitionIndex: number, code: number): OffsetFetchResponsePartition => ({
  partitionIndex,
  committedOffset: -1,
  committedLeaderEpoch: -1,
  metadata: '',
  errorCode: code,
});

const topicOf = ({ name, topicId, partitions }: TopicFetchResult): OffsetFetchResponseTopic => ({
  name,
  topicId,
  partitions: partitions.map(({ partition, errorCode: code, offset, leaderEpoch, metadata }) => ({
    partitionIndex: partition,
    committedOffset: offset,
    committedLeaderEpoch: leaderEpoch,
    metadata,
    errorCode: code,
  })),
});

function responseOf(
  request: OffsetFetchRequest,
  groups: OffsetFetchResponseGroup[],
  version: number,
): OffsetFetchResponse {
  if (version >= severalGroupsVersion) return offsetFetchResponse({ groups });
  const { topics, errorCode: code } = groups[0]!;
  if (code === errorCode.NONE) return offsetFetchResponse({ topics });
  if (version >= wholeErrorVersion) return offsetFetchResponse({ errorCode: code });
  return offsetFetchResponse({
    topics: (request.topics ?? []).map(({ name, partitionIndexes }) => ({
      name,
      partitions: partitionIndexes.map((index) => withoutOffset(index, code)),
    })),
  });
}
