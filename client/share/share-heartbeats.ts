/** Keeps one member in a share group: joins, sends heartbeats, joins again after it was removed, and leaves. */
import type { TopicId } from '../../common/base/brand.ts';
import type { TimerHandle } from '../../common/port/timers.ts';
import { errorCode } from '../../common/protocol/error-codes.ts';
import {
  shareGroupHeartbeatApi,
  shareGroupHeartbeatRequest,
} from '../../common/protocol/generated/share-group-heartbeat.ts';
import type { Cluster } from '../cluster.ts';
import type { Connection } from '../connection.ts';
import { ApiError, KafkaClientError } from '../errors.ts';
import { atCoordinator } from '../groups/coordinator.ts';

export interface ShareMemberName {
  readonly groupId: string;
  /** Chosen by the client: unique, and at most 36 characters. A random UUID fits. */
  readonly memberId: string;
}

const memberEpochs = { join: 0, leave: -1 } as const;
/** The interval without partitions. Apache Kafka asks for seconds, although the first assignment is ready sooner. */
const unassignedIntervalMs = 500;
/** A member that ends waits this long for each of its last requests. */
export const lastRequestTimeoutMs = 3_000;

export class ShareHeartbeats {
  readonly #cluster: Cluster;
  readonly #name: ShareMemberName;
  readonly #topic: string;
  #epoch: number = memberEpochs.join;
  #coordinator: Connection | undefined;
  #timer: TimerHandle | undefined;
  #hasLeft = false;
  assignment: readonly { readonly topicId: TopicId; readonly partitions: readonly number[] }[] = [];
  /** The error that has ended the heartbeats. */
  failure: KafkaClientError | undefined;

  constructor(cluster: Cluster, { groupId, memberId }: ShareMemberName, topic: string) {
    this.#cluster = cluster;
    this.#name = { groupId, memberId };
    this.#topic = topic;
  }

  /** Resolves after the first heartbeat, or with `failure` set. */
  async join(): Promise<void> {
    try {
      const intervalMs = await atCoordinator(this.#cluster, this.#name.groupId, ({ connection }) =>
        this.#beat(connection),
      );
      if (this.#hasLeft) return;
      const waitMs = this.assignment.length === 0 ? Math.min(intervalMs, unassignedIntervalMs) : intervalMs;
      this.#timer = this.#cluster.ports.timers.after(waitMs, () => void this.join());
    } catch (error) {
      if (!(error instanceof KafkaClientError)) throw error;
      this.failure = error;
    }
  }

  /** Returns the time until the next heartbeat. */
  async #beat(coordinator: Connection): Promise<number> {
    if (this.#hasLeft) return 0;
    this.#coordinator = coordinator;
    // A heartbeat with the subscription gets the whole assignment, also if the last response was lost.
    const request = shareGroupHeartbeatRequest({
      ...this.#name,
      memberEpoch: this.#epoch,
      subscribedTopicNames: [this.#topic],
    });
    const response = await coordinator.request(shareGroupHeartbeatApi, request);
    const code = response.errorCode;
    const isRemoved = code === errorCode.UNKNOWN_MEMBER_ID || code === errorCode.FENCED_MEMBER_EPOCH;
    if (isRemoved && this.#epoch !== memberEpochs.join) {
      this.#epoch = memberEpochs.join;
      this.assignment = [];
      return 0;
    }
    if (code !== errorCode.NONE)
      throw new ApiError(code, `group ${this.#name.groupId}`, response.errorMessage);
    this.#epoch = response.memberEpoch;
    this.assignment = response.assignment?.topicPartitions ?? this.assignment;
    return response.heartbeatIntervalMs;
  }

  /** Makes one attempt. If it fails, the session timeout removes the member. */
  async leave(): Promise<void> {
    this.#hasLeft = true;
    this.#timer?.cancel();
    if (this.#coordinator?.isOpen !== true || !this.#coordinator.serves(shareGroupHeartbeatApi)) return;
    const request = shareGroupHeartbeatRequest({ ...this.#name, memberEpoch: memberEpochs.leave });
    try {
      await this.#coordinator.request(shareGroupHeartbeatApi, request, { timeoutMs: lastRequestTimeoutMs });
    } catch (error) {
      if (!(error instanceof KafkaClientError)) throw error;
    }
  }
}
