/** Writes exact batches and transactions through our client, to any broker from Apache Kafka 2.0 on. It works in simulations too. */
import assert from 'node:assert/strict';
import { createTopics } from '../../client/admin/admin.ts';
import type { Cluster } from '../../client/cluster.ts';
import { ApiError } from '../../client/errors.ts';
import { atTransactionCoordinator } from '../../client/groups/coordinator.ts';
import { latestTimestamp, listOffsets } from '../../client/offsets.ts';
import { errorCode } from '../../common/protocol/error-codes.ts';
import {
  addPartitionsToTxnApi,
  addPartitionsToTxnRequest,
} from '../../common/protocol/generated/add-partitions-to-txn.ts';
import { endTxnApi } from '../../common/protocol/generated/end-txn.ts';
import {
  initProducerIdApi,
  initProducerIdRequest,
} from '../../common/protocol/generated/init-producer-id.ts';
import {
  produceApi,
  produceRequest,
  produceRequestTopicData,
} from '../../common/protocol/generated/produce.ts';
import { attribute } from '../../common/protocol/record-batch.ts';
import type { KafkaRecord } from '../../common/protocol/record.ts';
import { batchOf, record } from './wire/batch.ts';

/** A record with a fixed timestamp, so that two clusters can get the same one. */
export const fixedRecord = (
  key: string | null,
  value: string | null,
  fields: Partial<KafkaRecord> = {},
): KafkaRecord => record(value, { key: key === null ? null : Buffer.from(key), timestamp: 1_000, ...fields });

/** The records with the keys `key-FROM` to before `key-TO`. */
export const numberedRecords = (from: number, to: number): KafkaRecord[] =>
  Array.from({ length: to - from }, (_, at) => fixedRecord(`key-${from + at}`, `value-${from + at}`));

/** A busy coordinator asks for a retry with CONCURRENT_TRANSACTIONS. */
function throwOnError(code: number, resource: string): void {
  if (code === errorCode.CONCURRENT_TRANSACTIONS)
    throw new ApiError(errorCode.COORDINATOR_NOT_AVAILABLE, resource);
  if (code !== errorCode.NONE) throw new ApiError(code, resource);
}

export class LogWriter {
  readonly cluster: Cluster;

  constructor(cluster: Cluster) {
    this.cluster = cluster;
  }

  /** The topic has no retention by time, because the records are from 1970. Resolves when its leaders serve. */
  async create(
    name: string,
    configs: Readonly<Record<string, string>> = {},
    { partitions = 1, replicationFactor = 1 }: { partitions?: number; replicationFactor?: number } = {},
  ): Promise<void> {
    const settings = new Map(Object.entries({ 'retention.ms': '-1', ...configs }));
    const [created] = await createTopics(this.cluster, [
      { name, partitions, replicationFactor, configs: settings },
    ]);
    assert.equal(created!.error, undefined);
    const all = Array.from({ length: partitions }, (_, partition) => partition);
    await listOffsets(this.cluster, { topic: name, partitions: all, timestamp: latestTimestamp });
  }

  append(topic: string, records: readonly KafkaRecord[], partition = 0): Promise<number> {
    return this.appendBatch(topic, batchOf(records), { partition });
  }

  /** Returns the offset of the first record. */
  appendBatch(
    name: string,
    records: Uint8Array,
    { partition = 0, transactionalId = null }: { partition?: number; transactionalId?: string | null } = {},
  ): Promise<number> {
    const topicData = [produceRequestTopicData({ name, partitionData: [{ index: partition, records }] })];
    const request = produceRequest({ transactionalId, acks: -1, timeoutMs: 60_000, topicData });
    return this.cluster.retry(async () => {
      const { partitions } = await this.cluster.route(name);
      const leader = await this.cluster.node(partitions[partition]!.leaderId);
      const { responses } = await leader.request(produceApi, request, { versionMax: 9 });
      const answer = responses[0]!.partitionResponses[0]!;
      throwOnError(answer.errorCode, name);
      return answer.baseOffset;
    });
  }

  /** Writes records to partition 0 in a new transaction. The returned function ends it, and resolves when the log has the marker. */
  async begin(
    transactionalId: string,
    topic: string,
    records: readonly KafkaRecord[],
  ): Promise<(outcome: 'commit' | 'abort') => Promise<void>> {
    const { cluster } = this;
    const producer = await atTransactionCoordinator(cluster, transactionalId, async ({ connection }) => {
      const request = initProducerIdRequest({ transactionalId, transactionTimeoutMs: 600_000 });
      const {
        errorCode: code,
        producerId,
        producerEpoch,
      } = await connection.request(initProducerIdApi, request);
      throwOnError(code, transactionalId);
      return { producerId, producerEpoch };
    });
    await atTransactionCoordinator(cluster, transactionalId, async ({ connection }) => {
      const request = addPartitionsToTxnRequest({
        v3AndBelowTransactionalId: transactionalId,
        v3AndBelowProducerId: producer.producerId,
        v3AndBelowProducerEpoch: producer.producerEpoch,
        v3AndBelowTopics: [{ name: topic, partitions: [0] }],
      });
      const response = await connection.request(addPartitionsToTxnApi, request, { versionMax: 3 });
      throwOnError(response.resultsByTopicV3AndBelow[0]!.resultsByPartition[0]!.partitionErrorCode, topic);
    });
    const batch = batchOf(records, { ...producer, baseSequence: 0, attributes: attribute.transactional });
    await this.appendBatch(topic, batch, { transactionalId });
    return async (outcome) => {
      const endBefore = await this.end(topic);
      await atTransactionCoordinator(cluster, transactionalId, async ({ connection }) => {
        const request = { transactionalId, ...producer, committed: outcome === 'commit' };
        throwOnError(
          (await connection.request(endTxnApi, request, { versionMax: 3 })).errorCode,
          transactionalId,
        );
      });
      await cluster.retry(async () => {
        if ((await this.end(topic)) === endBefore)
          throw new ApiError(errorCode.REQUEST_TIMED_OUT, 'the marker');
      });
    };
  }

  /** The end of partition 0. */
  async end(topic: string): Promise<number> {
    return (await listOffsets(this.cluster, { topic, partitions: [0], timestamp: latestTimestamp })).get(0)!;
  }
}
