// Sends the batches of closed partitions to the leaders of their targets (AppendFolded), and tracks them until the response. All batches
// for one broker share a connection, so they arrive in order.
//
// See `docs/internals/folds.md#writes`.

import type { BrokerId } from '../../../common/base/brand.ts';
import { foldLimits } from '../../limits.ts';
import { isPeerFailure } from '../../../common/peer/peer-connection.ts';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import {
  appendFoldedApi,
  type AppendFoldedRequest,
  type AppendFoldedResponse,
  appendFoldedResponse,
} from '../../../common/protocol/generated/append-folded.ts';
import type { BrokerPeers } from '../../host/broker-peers.ts';
import type { FoldContext } from './fold-context.ts';

/** The origin of a forwarded batch, and the callbacks for it. */
export interface ClientBatch {
  /** Identifies the connection of the client. */
  readonly connection: object;
  /** Appends the batch if this broker leads the target. */
  readonly appendHere: (request: AppendFoldedRequest) => Promise<AppendFoldedResponse>;
  /** Called once, and never before `send` has returned. */
  readonly onResponse: (response: AppendFoldedResponse) => void;
}

interface PendingForward {
  readonly request: AppendFoldedRequest;
  readonly leader: BrokerId | undefined;
  readonly settle: (response: AppendFoldedResponse) => void;
}

/**
 * Added to the timeout of the client, by which the target answers. So the connection is closed only if that broker does not answer at all.
 */
const responseMarginMs = 5_000;

const unreachable = appendFoldedResponse({
  errorCode: errorCode.NOT_LEADER_OR_FOLLOWER,
  errorMessage: 'the partition is closed, and the leader of its target is not available',
});

const keyOf = (topicId: string, closed: number): string => `${topicId}/${closed}`;

export class ForwardedBatches {
  readonly #context: FoldContext;
  readonly #peers: BrokerPeers | undefined;
  readonly #pending = new Set<PendingForward>();
  /** Number of pending batches, by connection and closed partition. */
  readonly #counts = new WeakMap<object, Map<string, number>>();
  #bytes = 0;
  /** The number of batches that targets have acknowledged. */
  acknowledged = 0;

  constructor(context: FoldContext) {
    this.#context = context;
    this.#peers = context.peersFor('folded-batches');
  }

  get isFull(): boolean {
    return this.#bytes > foldLimits.forwardedBytesMax;
  }

  hasPending(connection: object, topicId: string, closed: number): boolean {
    return this.#counts.get(connection)?.has(keyOf(topicId, closed)) === true;
  }

  send(request: AppendFoldedRequest, { connection, appendHere, onResponse }: ClientBatch): void {
    const key = keyOf(request.topicId, request.source);
    const counts = this.#counts.get(connection) ?? new Map<string, number>();
    this.#counts.set(connection, counts.set(key, (counts.get(key) ?? 0) + 1));
    const leader = this.#leaderOf(request);
    const settle = (response: AppendFoldedResponse): void => {
      if (!this.#pending.delete(pending)) return;
      const left = counts.get(key)! - 1;
      if (left === 0) counts.delete(key);
      else counts.set(key, left);
      if (response.errorCode === errorCode.NONE) this.acknowledged++;
      onResponse(response);
    };
    const pending = { request, leader, settle };
    this.#pending.add(pending);
    this.#bytes += request.batch.length;
    const sent = leader === this.#context.brokerId ? appendHere(request) : this.#call(leader, request);
    void sent.then(settle).finally(() => (this.#bytes -= request.batch.length));
  }

  #leaderOf({ topicId, target }: AppendFoldedRequest): BrokerId | undefined {
    return this.#context.replicas.visibleTopicById(topicId)?.image.partitions[target]?.leader;
  }

  async #call(leader: BrokerId | undefined, request: AppendFoldedRequest): Promise<AppendFoldedResponse> {
    if (leader === undefined || this.#peers === undefined) return unreachable;
    try {
      const timeoutMs = request.timeoutMs + responseMarginMs;
      return await this.#peers.call(leader, appendFoldedApi, { request, timeoutMs });
    } catch (error) {
      if (!isPeerFailure(error)) throw error;
      return unreachable;
    }
  }

  /** Fails the batches whose target has a new leader, so that the clients retry them at once. The former leader may never answer. */
  onNewLeaders(): void {
    for (const { request, leader, settle } of this.#pending)
      if (this.#leaderOf(request) !== leader) settle(unreachable);
  }

  close(): void {
    this.#peers?.close();
  }
}
