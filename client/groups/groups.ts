/** Lists and deletes groups. A broker lists only the groups that it coordinates, so the client asks all brokers. */
import { errorCode } from '../../common/protocol/error-codes.ts';
import { deleteGroupsApi, deleteGroupsRequest } from '../../common/protocol/generated/delete-groups.ts';
import { listGroupsApi, listGroupsRequest } from '../../common/protocol/generated/list-groups.ts';
import type { Cluster } from '../cluster.ts';
import { atCoordinator } from './coordinator.ts';
import { ApiError } from '../errors.ts';

export interface GroupListing {
  readonly groupId: string;
  /** Empty if the broker does not return it: before Apache Kafka 2.6. */
  readonly state: string;
  /** classic, consumer, share or streams. Empty if the broker does not return it. */
  readonly type: string;
  /** Protocol type of the members, such as consumer or connect. Empty for a group that has only committed offsets. */
  readonly protocolType: string;
  readonly coordinator: number;
}

/** Returns all groups of all types, sorted by name. Rejects with ApiError if a broker returns an error. */
export async function listGroups(cluster: Cluster): Promise<GroupListing[]> {
  const { brokers } = await cluster.metadata([]);
  const lists = await Promise.all(brokers.map(({ nodeId }) => groupsOf(cluster, nodeId)));
  return lists
    .flat()
    .sort((left, right) => (left.groupId < right.groupId ? -1 : left.groupId > right.groupId ? 1 : 0));
}

function groupsOf(cluster: Cluster, brokerId: number): Promise<GroupListing[]> {
  return cluster.retry(async () => {
    const connection = await cluster.node(brokerId);
    const response = await connection.request(listGroupsApi, listGroupsRequest());
    if (response.errorCode !== errorCode.NONE) {
      throw new ApiError(response.errorCode, `broker ${brokerId}`);
    }
    return response.groups.map(({ groupId, groupState, groupType, protocolType }) => ({
      groupId,
      state: groupState,
      type: groupType.toLowerCase(),
      protocolType,
      coordinator: brokerId,
    }));
  });
}

/** Deletes a group with its committed offsets. Rejects with ApiError, such as NON_EMPTY_GROUP or GROUP_ID_NOT_FOUND. */
export function deleteGroup(cluster: Cluster, groupId: string): Promise<void> {
  return atCoordinator(cluster, groupId, async ({ connection }) => {
    const request = deleteGroupsRequest({ groupsNames: [groupId] });
    const { results } = await connection.request(deleteGroupsApi, request);
    const answer = results.find((one) => one.groupId === groupId);
    const code = answer?.errorCode ?? errorCode.UNKNOWN_SERVER_ERROR;
    if (code !== errorCode.NONE) throw new ApiError(code, `group ${groupId}`);
  });
}

const deletionsPerRequest = 500;

/** Deletes many groups at the coordinators that have listed them. Returns the error codes of the groups that remain. */
export async function deleteListedGroups(
  cluster: Cluster,
  groups: readonly GroupListing[],
): Promise<ReadonlyMap<string, number>> {
  const errors = new Map<string, number>();
  for (const [brokerId, listed] of Map.groupBy(groups, ({ coordinator }) => coordinator))
    for (let from = 0; from < listed.length; from += deletionsPerRequest) {
      const groupsNames = listed.slice(from, from + deletionsPerRequest).map(({ groupId }) => groupId);
      const { results } = await cluster.retry(async () =>
        (await cluster.node(brokerId)).request(deleteGroupsApi, deleteGroupsRequest({ groupsNames })),
      );
      for (const { groupId, errorCode: code } of results)
        if (code !== errorCode.NONE && code !== errorCode.GROUP_ID_NOT_FOUND) errors.set(groupId, code);
    }
  return errors;
}
