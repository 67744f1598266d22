// Lists the groups of a source cluster, and finds their coordinators.
//
// FindCoordinator creates `__consumer_offsets` if it is missing, and so does a Metadata request that names the topic in Kafka 2.0. A mirror
// must not change its source cluster. So it sends these only when it has seen a group or that topic.

import type { Cluster } from '../../../../client/cluster.ts';
import { ApiError, KafkaClientError } from '../../../../client/errors.ts';
import { coordinatorOf } from '../../../../client/groups/coordinator.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import {
  listGroupsApi,
  listGroupsRequest,
  type ListGroupsResponseGroup,
} from '../../../../common/protocol/generated/list-groups.ts';
import { offsetsTopicName } from '../../../host/coordinator/internal-topics.ts';
import { fetchesSeveralGroups } from './source-offsets.ts';

export interface SourceListing {
  readonly groups: ReadonlyMap<string, ListGroupsResponseGroup>;
  /** Undefined if every coordinator has listed its groups. Otherwise a group that is not listed may still exist. */
  readonly gap: KafkaClientError | undefined;
  readonly fetchesSeveralGroups: boolean;
}

export const isListedAsShare = ({ groups }: SourceListing, groupId: string): boolean =>
  groups.get(groupId)?.groupType.toLowerCase() === 'share';

/** Returns the error of a request to the source cluster, and throws all others again. */
export function clientErrorIn(error: unknown): KafkaClientError {
  if (error instanceof KafkaClientError) return error;
  throw error;
}

export class SourceCoordinators {
  readonly cluster: Cluster;
  /** The broker that has last listed the group, or was named as its coordinator. */
  #brokerOf = new Map<string, number>();
  #hasOffsetsTopic = false;

  constructor(cluster: Cluster) {
    this.cluster = cluster;
  }

  /** Rejects with a KafkaClientError if the source cluster does not answer at all. */
  async list(): Promise<SourceListing> {
    const before = await this.cluster.metadata(this.#hasOffsetsTopic ? [offsetsTopicName] : []);
    const groups = new Map<string, ListGroupsResponseGroup>();
    const brokerOf = new Map<string, number>();
    let gap: KafkaClientError | undefined;
    const listAt = async (brokerId: number): Promise<void> => {
      const connection = await this.cluster.node(brokerId);
      const response = await connection.request(listGroupsApi, listGroupsRequest());
      if (response.errorCode !== errorCode.NONE) gap = new ApiError(response.errorCode, 'the list of groups');
      for (const group of response.groups) {
        groups.set(group.groupId, group);
        brokerOf.set(group.groupId, brokerId);
      }
    };
    await Promise.all(
      before.brokers.map(({ nodeId }) => listAt(nodeId).catch((error) => void (gap = clientErrorIn(error)))),
    );
    this.#brokerOf = brokerOf;
    if (groups.size > 0) this.#hasOffsetsTopic = true;
    // No broker lists the groups of a partition without a leader, and no error says so.
    const leaders = before.topics.flatMap(({ partitions }) => partitions.map(({ leaderId }) => leaderId));
    if (leaders.some((leaderId) => leaderId < 0))
      gap ??= new ApiError(errorCode.COORDINATOR_NOT_AVAILABLE, 'the list of groups');
    return { groups, gap, fetchesSeveralGroups: fetchesSeveralGroups(await this.cluster.any()) };
  }

  /** Like `list`, but `gap` is reliable also for the first listing. That costs the metadata of all topics while no group is known. */
  async listCompletely(): Promise<SourceListing> {
    if (!this.#hasOffsetsTopic) {
      const { topics } = await this.cluster.metadata(null);
      if (topics.some(({ name }) => name === offsetsTopicName)) this.#hasOffsetsTopic = true;
    }
    return this.list();
  }

  /** Resolves to undefined if the source cluster has never had a group. Rejects with a KafkaClientError. */
  async brokerOf(groupId: string): Promise<number | undefined> {
    if (!this.#hasOffsetsTopic) {
      const { gap } = await this.listCompletely();
      if (!this.#hasOffsetsTopic && gap !== undefined) throw gap;
      if (!this.#hasOffsetsTopic) return undefined;
    }
    const brokerId = this.#brokerOf.get(groupId) ?? (await coordinatorOf(this.cluster, groupId));
    this.#brokerOf.set(groupId, brokerId);
    return brokerId;
  }

  /** Call it after an error, because the coordinator may have moved. */
  forget(groupId: string): void {
    this.#brokerOf.delete(groupId);
  }
}
