/**
 * Judges a cluster by the requests and responses of its clients. It reads nothing from a broker.
 *
 * - A record that is read was sent to this partition, with this content. An offset has one record, and a
 *   record has one offset.
 * - The records of a writer are acknowledged in their order.
 * - A transaction has one outcome for all clients. It is committed only if its producer has asked for that.
 * - A record is missing only with an excuse of `seen-partition.ts`.
 */
import { AbortedFilter } from '../../../../client/aborted.ts';
import { splitBatches } from '../../../../client/batch-decoder.ts';
import { nodeCrc32c } from '../../../../common/os/checksum.ts';
import type { FetchResponsePartition } from '../../../../common/protocol/generated/fetch.ts';
import type { KafkaRecord } from '../../../../common/protocol/record.ts';
import { wholeRecordBytes } from '../../../../common/protocol/writer.ts';
import { Violation } from '../../../support/violation.ts';
import { recordsIn } from '../../../support/wire/responses.ts';
import type { SimTime } from '../../world/sim-clock.ts';
import { SeenPartition } from './seen-partition.ts';
import {
  nameOf,
  type RecordContent,
  type SentBatch,
  type SentRecord,
  type SentTransaction,
  type TopicPlace,
  type TopicPromise,
} from './sent-records.ts';

export interface ClientHistoryOptions {
  readonly time: SimTime;
  readonly promiseOf: (topic: string) => TopicPromise;
  /** `producer.id.expiration.ms` */
  readonly producerMs: number;
  readonly count: (name: string, times?: number) => void;
}

export interface FetchQuestion {
  readonly place: TopicPlace;
  readonly offset: number;
  readonly readsCommitted: boolean;
}

export interface FetchOutcome {
  /** The offset for the next fetch. */
  readonly next: number;
  /** The offsets of the records that the application gets. */
  readonly shown: readonly number[];
}

const textOf = (bytes: Uint8Array | null | undefined): string | null =>
  bytes ? Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('latin1') : null;

export class ClientHistory {
  /** Number of acknowledged records. */
  acknowledgements = 0;
  readonly #options: ClientHistoryOptions;
  readonly #partitions = new Map<string, SeenPartition>();
  readonly #records = new Map<string, SentRecord>();
  /** By writer and partition. */
  readonly #lastOffsets = new Map<string, number>();

  constructor(options: ClientHistoryOptions) {
    this.#options = options;
  }

  of(place: TopicPlace): SeenPartition {
    const name = nameOf(place);
    if (!this.#partitions.has(name))
      this.#partitions.set(
        name,
        new SeenPartition(name, this.#options.promiseOf(place.topic), this.#options.producerMs),
      );
    return this.#partitions.get(name)!;
  }

  /** Call it before the first request with these records. */
  send(
    { place, writer, transaction }: Pick<SentBatch, 'place' | 'writer' | 'transaction'>,
    contents: readonly RecordContent[],
  ): SentBatch {
    const records: SentRecord[] = [];
    const sentAtMs = this.#options.time.nowMs;
    const batch = {
      place,
      writer,
      transaction,
      records,
      sentAtMs,
      bytes: 0,
      attempts: 0,
      brokers: new Set<string>(),
    };
    for (const content of contents) {
      const record = { ...content, id: `${writer}/${this.#records.size}`, batch, offsets: [] };
      records.push(record);
      this.#records.set(record.id, record);
    }
    this.of(place).batches.push(batch);
    return batch;
  }

  acknowledged({ place, writer, records }: SentBatch, baseOffset: number): void {
    const partition = this.of(place);
    for (const [index, record] of records.entries()) this.#place(partition, record, baseOffset + index);
    const lane = `${writer} in ${partition.name}`;
    const last = this.#lastOffsets.get(lane) ?? -1;
    if (baseOffset <= last)
      throw new Violation(`the records of ${lane} are out of order: offset ${baseOffset} follows ${last}`);
    this.#lastOffsets.set(lane, baseOffset + records.length - 1);
    this.acknowledgements += records.length;
  }

  sawStart(place: TopicPlace, start: number): void {
    this.of(place).sawStart(start, this.#options.time.nowMs);
  }

  /** `evidence` says how a client has learned of the outcome. */
  sawOutcome(transaction: SentTransaction, isCommitted: boolean, evidence: string): void {
    const { name, commitSentAtMs } = transaction;
    if (isCommitted && commitSentAtMs === Infinity)
      throw new Violation(`${name} has no commit, but ${evidence}`);
    const known = (transaction.outcome ??= { isCommitted, evidence });
    if (known.isCommitted !== isCommitted)
      throw new Violation(`${name} has two outcomes: ${known.evidence}, and ${evidence}`);
  }

  /** Takes a Fetch response without an error. */
  fetched({ place, offset, readsCommitted }: FetchQuestion, answer: FetchResponsePartition): FetchOutcome {
    const partition = this.of(place);
    const { nowMs } = this.#options.time;
    const filter = new AbortedFilter(answer.abortedTransactions ?? []);
    const shown: number[] = [];
    let next = offset;
    partition.sawStart(answer.logStartOffset, nowMs);
    partition.end = Math.max(partition.end, answer.highWatermark);
    for (const batch of splitBatches(wholeRecordBytes(answer.records), partition.name, nodeCrc32c)) {
      const isShown = filter.accepts(batch);
      if (batch.lastOffset < next) throw new Violation(`a fetch of ${partition.name} goes back from ${next}`);
      if (batch.lastOffset >= (readsCommitted ? answer.lastStableOffset : answer.highWatermark))
        throw new Violation(`offset ${batch.lastOffset} of ${partition.name} is read before it is committed`);
      const { baseOffset, leaderEpoch, recordsCount } = batch.header;
      if (recordsCount > 0) partition.sawLeaderEpoch(baseOffset, leaderEpoch);
      for (const read of batch.isControl ? [] : recordsIn(batch)) {
        if (read.offset < offset) continue;
        const { id, batch: sent } = this.#identify(partition, read);
        if (readsCommitted && sent.transaction !== undefined)
          this.sawOutcome(sent.transaction, isShown, `read_committed ${isShown ? 'shows' : 'hides'} ${id}`);
        if (isShown) shown.push(read.offset);
        partition.sawGap(next, read.offset, nowMs);
        next = read.offset + 1;
      }
      partition.sawGap(next, batch.lastOffset + 1, nowMs);
      next = batch.lastOffset + 1;
    }
    return { next, shown };
  }

  /** Takes a read of a whole replica with read_committed, after the last write. */
  readWhole(place: TopicPlace, { start, next, shown }: FetchOutcome & { readonly start: number }): void {
    const partition = this.of(place);
    const { name, records, confirmedStart } = partition;
    if (next < records.length)
      throw new Violation(
        `${records.at(-1)!.id} at offset ${records.length - 1} of ${name} is lost: the log ends at ${next}`,
      );
    if (start < confirmedStart)
      throw new Violation(
        `a replica of ${name} starts at ${start}, after a deletion up to ${confirmedStart}`,
      );
    for (const [key, offset] of new Map(shown.map((at) => [records[at]!.key, at]))) {
      const successor = partition.successorOf(offset, Infinity);
      if (successor !== undefined)
        throw new Violation(`a replica of ${name} serves an old value of ${key}, without ${successor.id}`);
    }
  }

  /** Call it at the end of the run. */
  judge(): void {
    for (const partition of this.#partitions.values())
      partition.judge((excuse) => this.#options.count(`excuse: ${excuse}`));
  }

  #identify(partition: SeenPartition, { offset, key, value, timestamp, headers }: KafkaRecord): SentRecord {
    const record = this.#records.get(textOf(headers[0]?.value) ?? '');
    const isEqual =
      record?.key === textOf(key) && record.value === textOf(value) && record.timestamp === timestamp;
    if (!isEqual || nameOf(record.batch.place) !== partition.name)
      throw new Violation(`no client has sent the record at offset ${offset} of ${partition.name}`);
    this.#place(partition, record, offset);
    return record;
  }

  #place(partition: SeenPartition, record: SentRecord, offset: number): void {
    const { id, offsets, batch } = record;
    if (offsets.includes(offset)) return;
    if (offsets.length > 0) {
      const excuse = offsets.length < batch.attempts ? this.#excuseOfRetry(partition, record) : undefined;
      if (excuse === undefined)
        throw new Violation(`${partition.name} has ${id} twice: at ${offsets.join(', ')} and ${offset}`);
      this.#options.count(`excuse: ${excuse}`);
    }
    partition.put(record, offset);
  }

  /** Why a leader may not know the earlier attempt. A replica that was copied after its deletion has never seen it. */
  #excuseOfRetry({ start }: SeenPartition, record: SentRecord): string | undefined {
    const { time, producerMs } = this.#options;
    const { records, transaction, sentAtMs, brokers } = record.batch;
    if (transaction === undefined && time.nowMs - sentAtMs >= producerMs)
      return 'retry after producer.id.expiration.ms';
    const batchEnd = record.offsets.at(-1)! + records.length - records.indexOf(record);
    return brokers.size > 1 && batchEnd <= start ? 'retry of a deleted batch' : undefined;
  }
}
