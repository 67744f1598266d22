// Sends requests about share groups to a coordinator, real or simulated. Results name topics instead of ids.

import type { TopicId } from '../../../common/base/brand.ts';
import { errorName } from '../../../common/protocol/error-codes.ts';
import { alterShareGroupOffsetsApi } from '../../../common/protocol/generated/alter-share-group-offsets.ts';
import { deleteGroupsApi } from '../../../common/protocol/generated/delete-groups.ts';
import { deleteShareGroupOffsetsApi } from '../../../common/protocol/generated/delete-share-group-offsets.ts';
import { describeShareGroupOffsetsApi } from '../../../common/protocol/generated/describe-share-group-offsets.ts';
import { shareGroupDescribeApi } from '../../../common/protocol/generated/share-group-describe.ts';
import {
  shareGroupHeartbeatApi,
  type ShareGroupHeartbeatRequest,
  shareGroupHeartbeatRequest,
} from '../../../common/protocol/generated/share-group-heartbeat.ts';
import type { Api } from '../../../common/protocol/schema.ts';

export interface ShareLink {
  readonly ask: <Request, Response>(
    api: Api<Request, Response>,
    version: number,
    request: Request,
  ) => Promise<Response>;
  readonly nameOf: (topicId: TopicId) => string;
  readonly sleep: (ms: number) => Promise<unknown>;
}

export interface ShareBeat {
  readonly error: string;
  readonly epoch: number;
  /** Partitions, such as `orders-0`. Undefined: unchanged. */
  readonly assigned: readonly string[] | undefined;
}

type ByTopic = Readonly<Record<string, readonly number[]>>;

/** The name of the error, and its message if the broker has written one. */
export const errorOf = ({
  errorCode,
  errorMessage,
}: {
  errorCode: number;
  errorMessage?: string | null;
}): string => (errorCode === 0 ? 'NONE' : `${errorName(errorCode)} ${errorMessage ?? ''}`.trim());

export class ShareSide {
  readonly #link: ShareLink;
  readonly #groupId: string;
  readonly #epochs = new Map<string, number>();

  constructor(link: ShareLink, groupId: string) {
    this.#link = link;
    this.#groupId = groupId;
  }

  /** By default, the member sends the epoch of its last response. */
  async beat(memberId: string, fields: Partial<ShareGroupHeartbeatRequest> = {}): Promise<ShareBeat> {
    const memberEpoch = this.#epochs.get(memberId) ?? 0;
    const request = shareGroupHeartbeatRequest({ groupId: this.#groupId, memberId, memberEpoch, ...fields });
    const response = await this.#link.ask(shareGroupHeartbeatApi, 1, request);
    if (response.errorCode === 0) this.#epochs.set(memberId, response.memberEpoch);
    const assigned = response.assignment?.topicPartitions
      .flatMap(({ topicId, partitions }) => partitions.map((one) => `${this.#link.nameOf(topicId)}-${one}`))
      .sort();
    return { error: errorOf(response), epoch: response.memberEpoch, assigned };
  }

  join(memberId: string, subscribedTopicNames: string[]): Promise<ShareBeat> {
    return this.beat(memberId, { memberEpoch: 0, subscribedTopicNames });
  }

  leave(memberId: string): Promise<ShareBeat> {
    return this.beat(memberId, { memberEpoch: -1 });
  }

  /** Sends heartbeats until a response assigns `count` partitions. */
  async untilAssigned(memberId: string, count: number): Promise<ShareBeat> {
    for (;;) {
      const beat = await this.beat(memberId);
      if (beat.error !== 'NONE' || beat.assigned?.length === count) return beat;
      await this.#link.sleep(100);
    }
  }

  async describe(): Promise<Readonly<Record<string, unknown>>> {
    const request = { groupIds: [this.#groupId], includeAuthorizedOperations: true };
    const group = (await this.#link.ask(shareGroupDescribeApi, 1, request)).groups[0]!;
    const { groupState, groupEpoch, assignmentEpoch, assignorName, authorizedOperations } = group;
    const members = group.members.map(({ assignment, ...member }) => ({
      ...member,
      partitions: assignment.topicPartitions
        .map(({ topicName, partitions }) => `${topicName} ${partitions.length}`)
        .sort(),
    }));
    members.sort((one, other) => one.memberId.localeCompare(other.memberId));
    return {
      error: errorOf(group),
      groupState,
      groupEpoch,
      assignmentEpoch,
      assignorName,
      authorizedOperations,
      members,
    };
  }

  /** Returns `partition start lag` for each partition. */
  async offsets(asked?: ByTopic, version = 1): Promise<readonly string[] | string> {
    const topics =
      asked && Object.entries(asked).map(([topicName, all]) => ({ topicName, partitions: [...all] }));
    const request = { groups: [{ groupId: this.#groupId, topics: topics ?? null }] };
    const group = (await this.#link.ask(describeShareGroupOffsetsApi, version, request)).groups[0]!;
    if (group.errorCode !== 0) return errorOf(group);
    return group.topics
      .flatMap(({ topicName, partitions }) =>
        partitions.map(
          (one) =>
            `${topicName}-${one.partitionIndex} ${one.errorCode === 0 ? `${one.startOffset} ${one.lag}` : errorOf(one)}`,
        ),
      )
      .sort();
  }

  /** `offsets` has the start offsets of each topic by partition. */
  async alter(
    offsets: Readonly<Record<string, Readonly<Record<number, number>>>>,
  ): Promise<readonly string[] | string> {
    const topics = Object.entries(offsets).map(([topicName, all]) => ({
      topicName,
      partitions: Object.entries(all).map(([index, startOffset]) => ({
        partitionIndex: Number(index),
        startOffset,
      })),
    }));
    const response = await this.#link.ask(alterShareGroupOffsetsApi, 0, { groupId: this.#groupId, topics });
    if (response.errorCode !== 0) return errorOf(response);
    return response.responses
      .flatMap(({ topicName, partitions }) =>
        partitions.map((one) => `${topicName}-${one.partitionIndex} ${errorOf(one)}`),
      )
      .sort();
  }

  async deleteOffsets(...names: readonly string[]): Promise<readonly string[] | string> {
    const request = { groupId: this.#groupId, topics: names.map((topicName) => ({ topicName })) };
    const response = await this.#link.ask(deleteShareGroupOffsetsApi, 0, request);
    if (response.errorCode !== 0) return errorOf(response);
    return response.responses.map((one) => `${one.topicName} ${errorOf(one)}`).sort();
  }

  async delete(): Promise<string> {
    const { results } = await this.#link.ask(deleteGroupsApi, 2, { groupsNames: [this.#groupId] });
    return errorOf(results[0]!);
  }
}
