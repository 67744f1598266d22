// Sends operations on share state to share coordinators on other brokers.
//
// Simultaneous calls with the same broker, operation and group share one request. If the limit of requests in flight is reached,
// further calls queue up and share the next request.
//
// Calls count as simultaneous until the next microtask. `StateRouter` does the retries.

import type { BrokerId } from '../../../../common/base/brand.ts';
import { isPeerFailure } from '../../../../common/peer/peer-connection.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import {
  coordinatorKeyOf,
  type StateCommand,
  stateFailure,
  type StateOperation,
  type StateResponse,
} from '../rules/state/share-state.ts';
import { shareStateLimits } from '../../../limits.ts';
import type { BrokerPeers } from '../../../host/broker-peers.ts';
import { stateApis, type StateRequest } from './state-apis.ts';

/** One attempt of an operation. */
export interface StateAttempt {
  readonly to: BrokerId;
  readonly name: StateOperation;
  readonly command: StateCommand<StateOperation>;
  /** Completes the attempt. Only the first call has an effect. */
  readonly settle: (response: StateResponse<StateOperation>) => void;
  isSettled: boolean;
}

/** The queue of the attempts that can share a request: those with the same broker, operation and group. */
interface AttemptQueue {
  waiting: StateAttempt[];
  /** Number of running loops that send the waiting attempts. Each has one request in flight. */
  senders: number;
  /** True while a new loop waits for simultaneous calls, before its first request. */
  isGathering: boolean;
}

/** Takes the attempts for the next request out of the queue: the first of each share partition, because a request names each only once. */
function takeNext(queue: AttemptQueue): Map<string, StateAttempt> {
  const next = new Map<string, StateAttempt>();
  queue.waiting = queue.waiting.filter((attempt) => {
    if (attempt.isSettled) return false;
    const key = coordinatorKeyOf(attempt.command);
    if (next.has(key)) return true;
    next.set(key, attempt);
    return false;
  });
  return next;
}

function requestOf(groupId: string, attempts: Iterable<StateAttempt>): StateRequest<StateOperation> {
  const byTopic = Map.groupBy(attempts, ({ command }) => command.topicId);
  const topics = Array.from(byTopic, ([topicId, ofTopic]) => ({
    topicId,
    // ReadShareGroupStateSummary needs a leader epoch, although no coordinator reads it. A command that has one overrides the 0.
    partitions: ofTopic.map(({ command }) => ({ leaderEpoch: 0, ...command })),
  }));
  return { groupId, topics };
}

export class ShareStateClient {
  readonly #peers: Pick<BrokerPeers, 'call'>;
  readonly #timeoutMs: number;
  readonly #queues = new Map<string, AttemptQueue>();

  constructor(peers: Pick<BrokerPeers, 'call'>, timeoutMs: number) {
    this.#peers = peers;
    this.#timeoutMs = timeoutMs;
  }

  send(attempt: StateAttempt): void {
    const { to } = attempt;
    const id = `${to} ${attempt.name} ${attempt.command.groupId}`;
    const queue = this.#queues.get(id) ?? { waiting: [], senders: 0, isGathering: false };
    this.#queues.set(id, queue);
    queue.waiting.push(attempt);
    if (queue.isGathering || queue.senders >= shareStateLimits.requestsInFlightMax) return;
    queue.senders++;
    queue.isGathering = true;
    void Promise.resolve().then(async () => {
      queue.isGathering = false;
      while (queue.waiting.length > 0) await this.#request(to, takeNext(queue));
      queue.senders--;
      if (queue.senders === 0) this.#queues.delete(id);
    });
  }

  async #request(to: BrokerId, attempts: ReadonlyMap<string, StateAttempt>): Promise<void> {
    const [first] = attempts.values();
    if (first === undefined) return;
    const { groupId } = first.command;
    // The call negotiates its version, because Kafka 4.1 has only version 0 of two of these APIs.
    const call = {
      request: requestOf(groupId, attempts.values()),
      timeoutMs: this.#timeoutMs,
      negotiates: true,
    };
    let failure = stateFailure(errorCode.UNKNOWN_SERVER_ERROR, 'The response lacks this partition.');
    try {
      const api = stateApis[first.name] as (typeof stateApis)['delete'];
      for (const { topicId, partitions } of (await this.#peers.call(to, api, call)).results)
        for (const { partition, ...result } of partitions)
          attempts.get(coordinatorKeyOf({ groupId, topicId, partition }))?.settle(result);
    } catch (error) {
      if (!isPeerFailure(error)) throw error;
      failure = stateFailure(errorCode.COORDINATOR_NOT_AVAILABLE, (error as Error).message);
    }
    // This affects only the attempts that the response has not settled.
    for (const attempt of attempts.values()) attempt.settle(failure);
  }
}
