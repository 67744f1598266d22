/**
 * Writes records to one topic, in rounds. Records are buffered while a round is in flight. The next round sends them as one batch
 * per partition and one request per leader. So if the cluster is slow, batches become larger, not more numerous.
 *
 * Invariants:
 * - Each partition has at most one batch in flight, so records keep their order.
 * - The buffer is bounded. `send` returns a promise when the caller must wait.
 * - A batch that is too large for the topic is split. The producer needs no right to read the limit.
 * - The first error that cannot be retried ends the producer. All later calls reject with it.
 * - With acks=all, the producer is idempotent (KIP-98): a retried batch is stored once.
 */
import { sleep } from '../common/port/timers.ts';
import { errorCode } from '../common/protocol/error-codes.ts';
import { initProducerIdApi, initProducerIdRequest } from '../common/protocol/generated/init-producer-id.ts';
import type { CompressionName } from '../common/port/compression.ts';
import { type BatchCodecs, encodeProduceBatch, type NewRecord, recordBytesBound } from './batch-encoder.ts';
import type { Cluster } from './cluster.ts';
import { ApiError, KafkaClientError } from './errors.ts';
import { type Acks, type OutgoingBatch, type ProduceOutcome, sendProduce } from './produce-request.ts';
import { retryPauseMs } from './retry.ts';
import { byLeader, type TopicRoute } from './route.ts';

/** Maximum uncompressed size of a batch, below the default max.message.bytes of 1048588. A larger record gets its own batch. */
const batchBytesMax = 900_000;
/** Size of the buffer for records, in bytes. */
const bufferBytesMax = 16 * 1024 * 1024;

/** Tried in this order. All consumers can read gzip, and zstd often makes a record smaller. */
export const largeRecordCodecs = ['gzip', 'zstd'] as const;

export interface ProducerOptions {
  readonly acks: Acks;
  readonly codec: CompressionName;
  readonly codecs: BatchCodecs;
  /** A single record that is too large is sent again with the `largeRecordCodecs`. */
  readonly compressesLargeRecords?: boolean;
  /** Timeout of a batch, including retries. */
  readonly deliveryTimeoutMs: number;
  readonly allowAutoTopicCreation?: boolean;
  /** Called for each acknowledged batch, in the order of its partition. */
  readonly onDelivered?: (delivered: DeliveredBatch) => void;
}

export interface DeliveredBatch {
  readonly partition: number;
  /** Offset of the first record. -1 if the response does not contain it. */
  readonly baseOffset: number;
  readonly recordsCount: number;
}

interface Queue {
  records: NewRecord[];
  bytes: number[];
  /** Base sequence of the next batch. */
  sequence: number;
  /** The records of the batch in flight. */
  sent: NewRecord[];
  /** How often the first record was too large on its own. */
  refusals: number;
}

const isTooLarge = (error: KafkaClientError | undefined): boolean =>
  error instanceof ApiError &&
  (error.code === errorCode.MESSAGE_TOO_LARGE || error.code === errorCode.RECORD_LIST_TOO_LARGE);

export class Producer {
  readonly #cluster: Cluster;
  readonly #options: ProducerOptions;
  readonly #identity: { readonly producerId: number; readonly producerEpoch: number } | undefined;
  readonly #queues = new Map<number, Queue>();
  #route: TopicRoute;
  #batchBytesMax = batchBytesMax;
  #bufferedBytes = 0;
  #delivered = 0;
  readonly #failed = new AbortController();
  #failure: unknown;
  /** Resolves when the buffer is empty. Undefined while no round is running. */
  #rounds: Promise<void> | undefined;
  /** Resolves when the buffer has space again. Undefined while no caller waits. */
  #space: PromiseWithResolvers<void> | undefined;

  private constructor(
    cluster: Cluster,
    options: ProducerOptions,
    state: { readonly route: TopicRoute; readonly identity: Producer['identity'] },
  ) {
    this.#cluster = cluster;
    this.#options = options;
    this.#route = state.route;
    this.#identity = state.identity;
  }

  static async open(cluster: Cluster, topic: string, options: ProducerOptions): Promise<Producer> {
    const { allowAutoTopicCreation = false } = options;
    const route = await cluster.routeWhenReady(topic, { allowAutoTopicCreation });
    const identity = options.acks === -1 ? await initProducerId(cluster) : undefined;
    return new Producer(cluster, options, { route, identity });
  }

  /** Partition numbers of the topic. */
  get partitions(): readonly number[] {
    return this.#route.partitions.map(({ partition }) => partition);
  }

  get identity(): { readonly producerId: number; readonly producerEpoch: number } | undefined {
    return this.#identity;
  }

  /** Number of acknowledged records. With acks=0, the number of sent records. */
  get delivered(): number {
    return this.#delivered;
  }

  /** Is aborted when the producer fails. A caller can use it to stop other work, such as reading input. */
  get failed(): AbortSignal {
    return this.#failed.signal;
  }

  /** Buffers a record. If the buffer is full, it returns a promise that the caller must await before the next record. */
  send(partition: number, record: NewRecord): Promise<void> | undefined {
    if (this.#failure !== undefined) return Promise.reject(this.#failure as Error);
    let queue = this.#queues.get(partition);
    if (queue === undefined) {
      queue = { records: [], bytes: [], sequence: 0, sent: [], refusals: 0 };
      this.#queues.set(partition, queue);
    }
    const bytes = recordBytesBound(record);
    queue.records.push(record);
    queue.bytes.push(bytes);
    this.#bufferedBytes += bytes;
    this.#rounds ??= this.#run();
    if (this.#bufferedBytes <= bufferBytesMax) return undefined;
    this.#space ??= Promise.withResolvers();
    return this.#space.promise;
  }

  /** Waits until all buffered records are delivered. Rejects if the producer has failed. */
  async flush(): Promise<void> {
    while (this.#rounds !== undefined) await this.#rounds;
    if (this.#failure !== undefined) throw this.#failure;
  }

  /** Runs rounds until the buffer is empty. Never rejects: `send` and `flush` reject with the stored error. */
  async #run(): Promise<void> {
    try {
      // Wait for the end of the turn, so that the first round has all records of this turn.
      await new Promise<void>((resolve) => this.#cluster.ports.timers.atEndOfTurn(resolve));
      while (this.#bufferedBytes > 0) {
        await this.#round();
        this.#resumeCallers();
      }
    } catch (error) {
      this.#failure = error;
      this.#bufferedBytes = 0;
      this.#queues.clear();
      this.#space?.reject(error);
      this.#space = undefined;
      this.#failed.abort();
    } finally {
      this.#rounds = undefined;
    }
  }

  #resumeCallers(): void {
    if (this.#bufferedBytes > bufferBytesMax / 2) return;
    this.#space?.resolve();
    this.#space = undefined;
  }

  async #round(): Promise<void> {
    const { codecs } = this.#options;
    let pending: OutgoingBatch[] = [];
    for (const [partition, queue] of this.#queues) {
      if (queue.records.length === 0) continue;
      const records = this.#takeBatch(queue);
      const producer =
        this.#identity === undefined ? undefined : { ...this.#identity, baseSequence: queue.sequence };
      const codec = largeRecordCodecs[queue.refusals - 1] ?? this.#options.codec;
      const bytes = await encodeProduceBatch(records, { codec, producer }, codecs);
      pending.push({ partition, bytes, recordsCount: records.length });
    }
    const { clock, timers } = this.#cluster.ports;
    const deadline = clock.monotonic() + this.#options.deliveryTimeoutMs;
    for (let attempt = 1; ; attempt++) {
      const outcomes = await this.#sendAll(pending);
      const failed: ProduceOutcome[] = [];
      for (const outcome of outcomes) {
        if (outcome.error === undefined) this.#onDelivered(outcome);
        else if (!isTooLarge(outcome.error) || !this.#putBack(outcome.batch)) failed.push(outcome);
      }
      if (failed.length === 0) return;
      const fatal = failed.find(({ error }) => error?.retriable === false);
      const pauseMs = retryPauseMs(attempt);
      if (fatal !== undefined) throw fatal.error;
      if (clock.monotonic() + pauseMs > deadline) throw failed[0]?.error;
      pending = failed.map(({ batch }) => batch);
      await sleep(timers, pauseMs);
      await this.#refreshRoute();
    }
  }

  #onDelivered({ batch: { partition, recordsCount }, baseOffset }: ProduceOutcome): void {
    const queue = this.#queues.get(partition)!;
    queue.sequence = (queue.sequence + recordsCount) % 2 ** 31;
    queue.sent = [];
    queue.refusals = 0;
    this.#delivered += recordsCount;
    this.#options.onDelivered?.({ partition, baseOffset, recordsCount });
  }

  /** Buffers the records of a batch that was too large again. Returns false if no batch can be smaller. */
  #putBack({ partition }: OutgoingBatch): boolean {
    const queue = this.#queues.get(partition)!;
    const bytes = queue.sent.map(recordBytesBound);
    const total = bytes.reduce((sum, one) => sum + one, 0);
    if (bytes.length > 1) this.#batchBytesMax = Math.min(this.#batchBytesMax, total / 2);
    else if (this.#options.compressesLargeRecords === true && queue.refusals < largeRecordCodecs.length)
      queue.refusals++;
    else return false;
    queue.records = queue.sent.concat(queue.records);
    queue.bytes = bytes.concat(queue.bytes);
    this.#bufferedBytes += total;
    return true;
  }

  /** Removes the records of the next batch from the buffer: at least one, and at most `#batchBytesMax`. */
  #takeBatch(queue: Queue): NewRecord[] {
    let count = 0;
    let total = 0;
    for (const bytes of queue.bytes) {
      if (count > 0 && (queue.refusals > 0 || total + bytes > this.#batchBytesMax)) break;
      total += bytes;
      count++;
    }
    this.#bufferedBytes -= total;
    queue.sent = queue.records.slice(0, count);
    queue.records = queue.records.slice(count);
    queue.bytes = queue.bytes.slice(count);
    return queue.sent;
  }

  async #sendAll(batches: readonly OutgoingBatch[]): Promise<ProduceOutcome[]> {
    const byPartition = new Map(batches.map((batch) => [batch.partition, batch]));
    const requests = [...byLeader(this.#route, byPartition.keys())].map(([leaderId, partitions]) => {
      const group = partitions.flatMap((partition) => byPartition.get(partition) ?? []);
      return sendProduce(this.#cluster, { leaderId, route: this.#route, acks: this.#options.acks }, group);
    });
    return (await Promise.all(requests)).flat();
  }

  /** Requests the leaders again. A retriable error is ignored, because the next attempt will fail too. */
  async #refreshRoute(): Promise<void> {
    try {
      this.#route = await this.#cluster.route(this.#route.topic);
    } catch (error) {
      if (!(error instanceof KafkaClientError && error.retriable)) throw error;
    }
  }
}

/** Requests a producer ID for idempotence. Undefined if the broker does not support it. */
function initProducerId(cluster: Cluster): Promise<Producer['identity']> {
  return cluster.retry(() => askProducerId(cluster));
}

async function askProducerId(cluster: Cluster): Promise<Producer['identity']> {
  const connection = await cluster.any();
  if (!connection.serves(initProducerIdApi)) return undefined;
  const request = initProducerIdRequest({ transactionalId: null, transactionTimeoutMs: 60_000 });
  const response = await connection.request(initProducerIdApi, request);
  if (response.errorCode !== errorCode.NONE) throw new ApiError(response.errorCode, 'the producer ID');
  const { producerId, producerEpoch } = response;
  return { producerId, producerEpoch };
}
