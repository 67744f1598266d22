/** Writes the records of one demo topic, from the newest record that the topic has up to a given time. */
import { nodeCrc32c } from '../../../common/os/checksum.ts';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import { endTxnApi, endTxnRequest } from '../../../common/protocol/generated/end-txn.ts';
import {
  initProducerIdApi,
  initProducerIdRequest,
} from '../../../common/protocol/generated/init-producer-id.ts';
import { encodeBatch } from '../../../common/protocol/record.ts';
import { attribute, crcStart, setBatchCrc } from '../../../common/protocol/record-batch.ts';
import type { NewRecord } from '../../../client/batch-encoder.ts';
import type { Cluster } from '../../../client/cluster.ts';
import { ApiError } from '../../../client/errors.ts';
import { atTransactionCoordinator } from '../../../client/groups/coordinator.ts';
import { newestTimestamps } from '../../../client/offsets.ts';
import { sendProduce } from '../../../client/produce-request.ts';
import { type DemoTopic, hourMs, minuteMs } from './shop.ts';

const historyMs = 6 * hourMs;
/** The longest time that one batch covers. Segments and the time index then look as if the history had been written live. */
const batchMs = 5 * minuteMs;

interface Transaction {
  readonly transactionalId: string;
  readonly producerId: number;
  readonly producerEpoch: number;
  /** The next sequence number by partition. */
  readonly sequences: Map<number, number>;
}

function recordsOf(topic: DemoTopic, partition: number, fromMs: number, toMs: number): NewRecord[] {
  const records: NewRecord[] = [];
  // The pauses of a Poisson process.
  const pauseMs = (): number => (-1000 * Math.log(1 - Math.random())) / topic.rate(fromMs, partition);
  for (let timeMs = fromMs + pauseMs(); timeMs < toMs; timeMs += pauseMs())
    records.push(topic.record(Math.floor(timeMs), partition));
  return records;
}

export class TopicWriter {
  readonly #cluster: Cluster;
  readonly #topic: DemoTopic;
  readonly #partitions: readonly number[];
  #writtenUntilMs: number | undefined;

  constructor(cluster: Cluster, topic: DemoTopic) {
    this.#cluster = cluster;
    this.#topic = topic;
    this.#partitions = Array.from({ length: topic.partitions }, (_, partition) => partition);
  }

  /**
   * A marker has the time of the broker, and would hide older records behind it from a search by time. So one call has at most two
   * transactions, which both end after the last record: one commits, and one aborts.
   */
  async writeUntil(nowMs: number): Promise<void> {
    const topic = this.#topic;
    this.#writtenUntilMs ??= Math.max(
      ...(await newestTimestamps(this.#cluster, topic.name, this.#partitions)).values(),
    );
    const startMs = Math.max(this.#writtenUntilMs, nowMs - historyMs);
    // After a failure, the next call leaves a gap.
    this.#writtenUntilMs = nowMs;
    const open = new Map<boolean, Transaction>();
    for (let fromMs = startMs; fromMs < nowMs; fromMs += batchMs) {
      const all = this.#partitions.flatMap((partition) =>
        recordsOf(topic, partition, fromMs, Math.min(fromMs + batchMs, nowMs)).map((record) => ({
          partition,
          record,
        })),
      );
      for (const [commits, placed] of Map.groupBy(all, () => Math.random() >= (topic.abortedShare ?? 0))) {
        if (topic.abortedShare !== undefined && !open.has(commits))
          open.set(commits, await this.#begin(`${topic.name}-${commits ? 0 : 1}`));
        await Promise.all(
          [...Map.groupBy(placed, ({ partition }) => partition)].map(([partition, own]) =>
            this.#send(
              partition,
              own.map(({ record }) => record),
              open.get(commits),
            ),
          ),
        );
      }
    }
    for (const [commits, transaction] of open) await this.#end(transaction, commits);
  }

  /** The coordinator aborts a transaction that an earlier call has left open. */
  #begin(transactionalId: string): Promise<Transaction> {
    const request = initProducerIdRequest({ transactionalId, transactionTimeoutMs: minuteMs });
    return atTransactionCoordinator(this.#cluster, transactionalId, async ({ connection }) => {
      const { producerId, producerEpoch, ...response } = await connection.request(initProducerIdApi, request);
      if (response.errorCode !== errorCode.NONE) throw new ApiError(response.errorCode, transactionalId);
      return { transactionalId, producerId, producerEpoch, sequences: new Map() };
    });
  }

  #end({ transactionalId, producerId, producerEpoch }: Transaction, committed: boolean): Promise<void> {
    const request = endTxnRequest({ transactionalId, producerId, producerEpoch, committed });
    return atTransactionCoordinator(this.#cluster, transactionalId, async ({ connection }) => {
      const response = await connection.request(endTxnApi, request);
      if (response.errorCode !== errorCode.NONE) throw new ApiError(response.errorCode, transactionalId);
    });
  }

  /** The leader adds the partition to the transaction (KIP-890). */
  #send(partition: number, records: readonly NewRecord[], transaction?: Transaction): Promise<void> {
    const baseSequence = transaction?.sequences.get(partition) ?? 0;
    transaction?.sequences.set(partition, baseSequence + records.length);
    const bytes = encodeBatch(
      records.map((record, offset) => ({ ...record, offset })),
      transaction && {
        attributes: attribute.transactional,
        producerId: transaction.producerId,
        producerEpoch: transaction.producerEpoch,
        baseSequence,
      },
    );
    setBatchCrc(bytes, 0, nodeCrc32c(bytes, crcStart, bytes.length));
    return this.#cluster.retry(async () => {
      const route = await this.#cluster.route(this.#topic.name);
      const leaderId = route.partitions[partition]?.leaderId ?? -1;
      const [outcome] = await sendProduce(
        this.#cluster,
        { route, leaderId, acks: -1, transactionalId: transaction?.transactionalId },
        [{ partition, bytes, recordsCount: records.length }],
      );
      if (outcome?.error !== undefined) throw outcome.error;
    });
  }
}
