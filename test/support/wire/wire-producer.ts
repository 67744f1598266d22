// A transactional producer that sends single requests, in any version and order, and returns the names of the error codes.

import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { errorCode, errorName } from '../../../common/protocol/error-codes.ts';
import {
  addOffsetsToTxnApi,
  addOffsetsToTxnRequest,
} from '../../../common/protocol/generated/add-offsets-to-txn.ts';
import {
  addPartitionsToTxnApi,
  addPartitionsToTxnRequest,
} from '../../../common/protocol/generated/add-partitions-to-txn.ts';
import {
  describeTransactionsApi,
  describeTransactionsRequest,
  type DescribeTransactionsResponseTransactionState,
} from '../../../common/protocol/generated/describe-transactions.ts';
import { endTxnApi, endTxnRequest } from '../../../common/protocol/generated/end-txn.ts';
import {
  findCoordinatorApi,
  findCoordinatorRequest,
} from '../../../common/protocol/generated/find-coordinator.ts';
import {
  initProducerIdApi,
  initProducerIdRequest,
} from '../../../common/protocol/generated/init-producer-id.ts';
import { produceApi } from '../../../common/protocol/generated/produce.ts';
import { txnOffsetCommitApi } from '../../../common/protocol/generated/txn-offset-commit.ts';
import { writeTxnMarkersApi } from '../../../common/protocol/generated/write-txn-markers.ts';
import type { WireClient } from './client.ts';
import {
  type Marker,
  markerRequest,
  offsetRequest,
  recordRequest,
  type TransactionalOffset,
  type TransactionalRecord,
  type WireIdentity,
} from './transaction-requests.ts';

export interface ProducerResponse extends WireIdentity {
  readonly code: string;
}

const noIdentity: WireIdentity = { producerId: -1, producerEpoch: -1 };
/** A later request may find the markers of the transaction before. Clients then try again. */
const busy = errorName(errorCode.CONCURRENT_TRANSACTIONS);
const starting: readonly number[] = [
  errorCode.COORDINATOR_NOT_AVAILABLE,
  errorCode.COORDINATOR_LOAD_IN_PROGRESS,
  errorCode.NOT_COORDINATOR,
];

export class WireProducer {
  readonly #client: WireClient;
  readonly transactionalId: string;

  constructor(client: WireClient, transactionalId: string) {
    this.#client = client;
    this.transactionalId = transactionalId;
  }

  /** Waits until the coordinator serves the transactional id. */
  async findCoordinator(version = 6): Promise<void> {
    const key = this.transactionalId;
    const request = findCoordinatorRequest({
      keyType: 1,
      ...(version < 4 ? { key } : { coordinatorKeys: [key] }),
    });
    for (let tries = 0; tries < 400; tries++) {
      const answer = await this.#client.connection.request(findCoordinatorApi, version, request);
      const code = version < 4 ? answer.errorCode : answer.coordinators[0]!.errorCode;
      if (code === errorCode.NONE) return;
      assert.ok(starting.includes(code), errorName(code));
      await sleep(25);
    }
    assert.fail('there is no coordinator');
  }

  async init(
    how: Partial<WireIdentity> & { version?: number; timeoutMs?: number } = {},
  ): Promise<ProducerResponse> {
    const { version = 5, timeoutMs: transactionTimeoutMs = 60_000, ...current } = how;
    const { transactionalId } = this;
    const request = initProducerIdRequest({
      transactionalId,
      transactionTimeoutMs,
      ...noIdentity,
      ...current,
    });
    for (let tries = 0; ; tries++) {
      const answer = await this.#client.connection.request(initProducerIdApi, version, request);
      const { errorCode: code, producerId, producerEpoch } = answer;
      if (tries > 400 || !starting.includes(code))
        return { code: errorName(code), producerId, producerEpoch };
      await sleep(25);
    }
  }

  /** The code of each partition. Versions from 4 on are sent by brokers. */
  async add(
    producer: WireIdentity,
    partitions: Readonly<Record<string, readonly number[]>>,
    { version = 3, verifyOnly = false }: { version?: number; verifyOnly?: boolean } = {},
  ): Promise<string[]> {
    const { transactionalId } = this;
    const { producerId, producerEpoch } = producer;
    const topics = Object.entries(partitions).map(([name, ids]) => ({ name, partitions: [...ids] }));
    const request = addPartitionsToTxnRequest(
      version < 4
        ? {
            v3AndBelowTransactionalId: transactionalId,
            v3AndBelowProducerId: producerId,
            v3AndBelowProducerEpoch: producerEpoch,
            v3AndBelowTopics: topics,
          }
        : { transactions: [{ transactionalId, producerId, producerEpoch, verifyOnly, topics }] },
    );
    const answer = await this.#client.connection.request(addPartitionsToTxnApi, version, request);
    const results =
      version < 4 ? answer.resultsByTopicV3AndBelow : answer.resultsByTransaction[0]!.topicResults;
    // Kafka answers in any order.
    const codes = results.flatMap(({ name, resultsByPartition }) =>
      resultsByPartition.map((one) => [`${name}-${one.partitionIndex}`, errorName(one.partitionErrorCode)]),
    );
    return codes.sort().map(([, code]) => code!);
  }

  async addOffsets(
    { producerId, producerEpoch }: WireIdentity,
    groupId: string,
    version = 4,
  ): Promise<string> {
    const { transactionalId } = this;
    const request = addOffsetsToTxnRequest({ transactionalId, producerId, producerEpoch, groupId });
    const answer = await this.#client.connection.request(addOffsetsToTxnApi, version, request);
    return errorName(answer.errorCode);
  }

  async produce(producer: WireIdentity, written: TransactionalRecord, version = 12): Promise<string> {
    const request = recordRequest(this.transactionalId, producer, written);
    const { responses } = await this.#client.connection.request(produceApi, version, request);
    return errorName(responses[0]!.partitionResponses[0]!.errorCode);
  }

  async commitOffset(producer: WireIdentity, offset: TransactionalOffset, version = 5): Promise<string> {
    const request = offsetRequest(this.transactionalId, producer, offset);
    const { topics } = await this.#client.connection.request(txnOffsetCommitApi, version, request);
    return errorName(topics[0]!.partitions[0]!.errorCode);
  }

  /** Sends a marker past the coordinator. */
  async writeMarker(topic: string, marker: Marker, version: number): Promise<string> {
    const request = markerRequest({ topic }, marker);
    const { markers } = await this.#client.connection.request(writeTxnMarkersApi, version, request);
    return errorName(markers[0]!.topics[0]!.partitions[0]!.errorCode);
  }

  async end(
    { producerId, producerEpoch }: WireIdentity,
    committed: boolean,
    version = 5,
  ): Promise<ProducerResponse> {
    const { transactionalId } = this;
    const request = endTxnRequest({ transactionalId, producerId, producerEpoch, committed });
    const answer = await this.#client.connection.request(endTxnApi, version, request);
    const next = { producerId: answer.producerId, producerEpoch: answer.producerEpoch };
    return { code: errorName(answer.errorCode), ...next };
  }

  async describe(): Promise<DescribeTransactionsResponseTransactionState> {
    const request = describeTransactionsRequest({ transactionalIds: [this.transactionalId] });
    const answer = await this.#client.connection.request(describeTransactionsApi, 0, request);
    return answer.transactionStates[0]!;
  }

  /** Waits until all markers of the last transaction are written. */
  async settled(): Promise<string> {
    for (let tries = 0; tries < 400; tries++) {
      const { transactionState } = await this.describe();
      if (!transactionState.startsWith('Prepare')) return transactionState;
      await sleep(10);
    }
    return assert.fail('the markers are not written');
  }
}

/** Repeats a request as clients do, while the transaction before still ends. */
export async function untilFree<Answer extends string | readonly string[] | ProducerResponse>(
  ask: () => Promise<Answer>,
): Promise<Answer> {
  for (let tries = 0; ; tries++) {
    const answer = await ask();
    const code = Array.isArray(answer)
      ? answer[0]
      : typeof answer === 'object'
        ? (answer as ProducerResponse).code
        : answer;
    if (code !== busy || tries > 400) return answer;
    await sleep(10);
  }
}
