// Sends operations on share state to other brokers. Calls of one turn with the same broker, operation and group share a request. So do
// those that wait because enough requests are in flight.

import type { BrokerId } from '../../../../common/base/brand.ts';
import { isPeerFailure } from '../../../../common/peer/peer-connection.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import {
  coordinatorKeyOf,
  type StateCommand,
  stateFailure,
  type StateOperation,
  type StateResponse,
} from '../../../core/share/state/share-state.ts';
import { shareStateLimits } from '../../../limits.ts';
import type { BrokerPeers } from '../../broker-peers.ts';
import { stateApis, type StateRequest } from './state-apis.ts';

/** One attempt of an operation. */
export interface StateAttempt {
  readonly to: BrokerId;
  readonly name: StateOperation;
  readonly command: StateCommand<StateOperation>;
  /** Only the first call counts. */
  readonly settle: (response: StateResponse<StateOperation>) => void;
  isSettled: boolean;
}

interface Lane {
  waiting: StateAttempt[];
  /** Loops that send the waiting attempts. */
  senders: number;
  /** A new sender waits for the other calls of this turn. */
  isGathering: boolean;
}

/** Removes the first attempt of each share partition, because a request names each one only once. */
function takeNext(lane: Lane): Map<string, StateAttempt> {
  const next = new Map<string, StateAttempt>();
  lane.waiting = lane.waiting.filter((attempt) => {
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
    // The request for a summary has a leader epoch that no coordinator reads.
    partitions: ofTopic.map(({ command }) => ({ leaderEpoch: 0, ...command })),
  }));
  return { groupId, topics };
}

export class RemoteStates {
  readonly #peers: Pick<BrokerPeers, 'call'>;
  readonly #timeoutMs: number;
  readonly #lanes = new Map<string, Lane>();

  constructor(peers: Pick<BrokerPeers, 'call'>, timeoutMs: number) {
    this.#peers = peers;
    this.#timeoutMs = timeoutMs;
  }

  send(attempt: StateAttempt): void {
    const { to } = attempt;
    const id = `${to} ${attempt.name} ${attempt.command.groupId}`;
    const lane = this.#lanes.get(id) ?? { waiting: [], senders: 0, isGathering: false };
    this.#lanes.set(id, lane);
    lane.waiting.push(attempt);
    if (lane.isGathering || lane.senders >= shareStateLimits.requestsInFlightMax) return;
    lane.senders++;
    lane.isGathering = true;
    void Promise.resolve().then(async () => {
      lane.isGathering = false;
      while (lane.waiting.length > 0) await this.#request(to, takeNext(lane));
      if (--lane.senders === 0) this.#lanes.delete(id);
    });
  }

  async #request(to: BrokerId, attempts: ReadonlyMap<string, StateAttempt>): Promise<void> {
    const [first] = attempts.values();
    if (first === undefined) return;
    const { groupId } = first.command;
    // Kafka 4.1 has only version 0 of two of these APIs.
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
    for (const attempt of attempts.values()) attempt.settle(failure);
  }
}
