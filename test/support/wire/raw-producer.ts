// A transactional producer that sends single requests, in any version and order, and returns the names of the error codes.
// The caller keeps producer id and epoch, so it can also send the requests of an earlier transaction.

import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { errorName } from '../../../common/protocol/error-codes.ts';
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
import type { RawClient } from './raw-client.ts';
import {
  type Destination,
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

interface ProducerDefaults {
  /** Of a transaction. */
  readonly timeoutMs: number;
  /** Of a record. */
  readonly timestamp: number;
}

type InitSpec = Partial<WireIdentity> & { readonly version?: number; readonly timeoutMs?: number };

/** A later request may find the markers of the transaction before. Clients then try again. */
const busy = 'CONCURRENT_TRANSACTIONS';
const starting: readonly string[] = [
  'COORDINATOR_NOT_AVAILABLE',
  'COORDINATOR_LOAD_IN_PROGRESS',
  'NOT_COORDINATOR',
];

const producerResponse = (answer: WireIdentity & { errorCode: number }): ProducerResponse => ({
  code: errorName(answer.errorCode),
  producerId: answer.producerId,
  producerEpoch: answer.producerEpoch,
});

export class RawProducer {
  readonly #client: RawClient;
  readonly #defaults: ProducerDefaults;
  readonly transactionalId: string;

  constructor(
    client: RawClient,
    transactionalId: string,
    defaults: ProducerDefaults = { timeoutMs: 60_000, timestamp: -1 },
  ) {
    this.#client = client;
    this.#defaults = defaults;
    this.transactionalId = transactionalId;
  }

  /** Waits until the coordinator serves the transactional id. */
  async findCoordinator(version = 6): Promise<void> {
    const key = this.transactionalId;
    const request = findCoordinatorRequest({
      keyType: 1,
      ...(version < 4 ? { key } : { coordinatorKeys: [key] }),
    });
    const ask = async (): Promise<string> => {
      const answer = await this.#client.request(findCoordinatorApi, version, request);
      return errorName(version < 4 ? answer.errorCode : answer.coordinators[0]!.errorCode);
    };
    assert.equal(await this.#client.repeat(ask, (code) => starting.includes(code)), 'NONE');
  }

  /** Repeats `initOnce` while the coordinator starts. */
  init(spec: InitSpec = {}): Promise<ProducerResponse> {
    return this.#client.repeat(
      () => this.initOnce(spec),
      ({ code }) => starting.includes(code),
    );
  }

  async initOnce({
    version = 5,
    timeoutMs = this.#defaults.timeoutMs,
    ...current
  }: InitSpec): Promise<ProducerResponse> {
    const { transactionalId } = this;
    const request = initProducerIdRequest({ transactionalId, transactionTimeoutMs: timeoutMs, ...current });
    return producerResponse(await this.#client.request(initProducerIdApi, version, request));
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
    const answer = await this.#client.request(addPartitionsToTxnApi, version, request);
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
    const answer = await this.#client.request(addOffsetsToTxnApi, version, request);
    return errorName(answer.errorCode);
  }

  async produce(producer: WireIdentity, written: TransactionalRecord, version = 12): Promise<string> {
    const { timestamp } = this.#defaults;
    const request = recordRequest(this.transactionalId, producer, { timestamp, ...written });
    const { responses } = await this.#client.request(produceApi, version, request);
    return errorName(responses[0]!.partitionResponses[0]!.errorCode);
  }

  async commitOffset(producer: WireIdentity, offset: TransactionalOffset, version = 5): Promise<string> {
    const request = offsetRequest(this.transactionalId, producer, offset);
    const { topics } = await this.#client.request(txnOffsetCommitApi, version, request);
    return errorName(topics[0]!.partitions[0]!.errorCode);
  }

  /** Sends a marker past the coordinator. */
  async writeMarker(to: Destination, marker: Marker, version = 2): Promise<string> {
    const request = markerRequest(to, marker);
    const { markers } = await this.#client.request(writeTxnMarkersApi, version, request);
    return errorName(markers[0]!.topics[0]!.partitions[0]!.errorCode);
  }

  /** From version 5 on, it returns the identity for the next transaction. */
  async end(
    { producerId, producerEpoch }: WireIdentity,
    committed: boolean,
    version = 5,
  ): Promise<ProducerResponse> {
    const { transactionalId } = this;
    const request = endTxnRequest({ transactionalId, producerId, producerEpoch, committed });
    return producerResponse(await this.#client.request(endTxnApi, version, request));
  }

  async describe(): Promise<DescribeTransactionsResponseTransactionState> {
    const request = describeTransactionsRequest({ transactionalIds: [this.transactionalId] });
    const answer = await this.#client.request(describeTransactionsApi, 0, request);
    return answer.transactionStates[0]!;
  }

  /** Waits until all markers of the last transaction are written. */
  settled(): Promise<string> {
    const ask = async (): Promise<string> => (await this.describe()).transactionState;
    return this.#client.repeat(ask, (state) => state.startsWith('Prepare'));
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
