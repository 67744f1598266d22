/**
 * A member of a consumer group, with the consumer protocol (KIP-848). The coordinator computes the assignments.
 *
 * Invariants:
 * - The caller makes one call at a time, so a commit always has the current epoch.
 * - A heartbeat confirms the assignment that the previous one returned. Before it, the caller must stop reading the partitions that it
 *   has lost, and commit their offsets.
 */
import { errorCode } from '../../common/protocol/error-codes.ts';
import {
  consumerGroupHeartbeatApi,
  type ConsumerGroupHeartbeatRequest,
  consumerGroupHeartbeatRequest,
  type ConsumerGroupHeartbeatRequestTopicPartition,
  type ConsumerGroupHeartbeatResponse,
} from '../../common/protocol/generated/consumer-group-heartbeat.ts';
import type { Cluster } from '../cluster.ts';
import { atCoordinator } from './coordinator.ts';
import { ApiError } from '../errors.ts';
import { commitOffsets, type OffsetToCommit } from './group-offsets.ts';

const joinEpoch = 0;
const leaveEpoch = -1;
/** The default of max.poll.interval.ms. */
const rebalanceTimeoutMs = 300_000;

const isFenced = (error: unknown): boolean =>
  error instanceof ApiError &&
  (error.code === errorCode.UNKNOWN_MEMBER_ID || error.code === errorCode.FENCED_MEMBER_EPOCH);

export class GroupMembership {
  readonly groupId: string;
  readonly #cluster: Cluster;
  readonly #memberId: string;
  #epoch = joinEpoch;
  #assignment: ConsumerGroupHeartbeatRequestTopicPartition[] = [];
  #heartbeatIntervalMs = 0;

  /** `memberId` must be unique, such as a random UUID. */
  constructor(cluster: Cluster, groupId: string, memberId: string) {
    this.#cluster = cluster;
    this.groupId = groupId;
    this.#memberId = memberId;
  }

  get heartbeatIntervalMs(): number {
    return this.#heartbeatIntervalMs;
  }

  /** Joins the group or stays in it. Returns the assignment. It is empty if the member was fenced; the next call joins again. */
  async heartbeat(
    topics: readonly string[],
  ): Promise<readonly ConsumerGroupHeartbeatRequestTopicPartition[]> {
    try {
      const response = await this.#send({
        memberEpoch: this.#epoch,
        rebalanceTimeoutMs,
        subscribedTopicNames: [...topics],
        topicPartitions: this.#assignment,
      });
      this.#epoch = response.memberEpoch;
      this.#heartbeatIntervalMs = response.heartbeatIntervalMs;
      this.#assignment = response.assignment?.topicPartitions ?? this.#assignment;
    } catch (error) {
      if (!isFenced(error)) throw error;
      this.#epoch = joinEpoch;
      this.#assignment = [];
    }
    return this.#assignment;
  }

  /** Commits nothing for a fenced member: other members have its partitions. */
  async commit(offsets: readonly OffsetToCommit[]): Promise<void> {
    if (this.#epoch === joinEpoch || offsets.length === 0) return;
    const member = { memberId: this.#memberId, generationIdOrMemberEpoch: this.#epoch };
    try {
      const errors = await commitOffsets(this.#cluster, this.groupId, offsets, member);
      // A deleted topic has no offsets.
      for (const error of errors) if (error.code !== errorCode.UNKNOWN_TOPIC_OR_PARTITION) throw error;
    } catch (error) {
      if (!isFenced(error)) throw error;
    }
  }

  async leave(): Promise<void> {
    if (this.#epoch === joinEpoch) return;
    this.#epoch = joinEpoch;
    try {
      await this.#send({ memberEpoch: leaveEpoch });
    } catch (error) {
      if (!isFenced(error)) throw error;
    }
  }

  #send(fields: Partial<ConsumerGroupHeartbeatRequest>): Promise<ConsumerGroupHeartbeatResponse> {
    const { groupId } = this;
    const request = consumerGroupHeartbeatRequest({ groupId, memberId: this.#memberId, ...fields });
    return atCoordinator(this.#cluster, groupId, async ({ connection }) => {
      const response = await connection.request(consumerGroupHeartbeatApi, request);
      if (response.errorCode === errorCode.NONE) return response;
      throw new ApiError(response.errorCode, `group ${groupId}`, response.errorMessage);
    });
  }
}
