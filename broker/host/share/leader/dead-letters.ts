// Writes the dead letters of one share partition (KIP-1191). A dead letter reports a record that was rejected or has used all its
// deliveries. It has Kafka's headers, and optionally a copy of the key and the value.
//
// A record is archived only when its dead letter is committed. A failed write is retried without limit, so a dead letter may
// exist twice.
//
// `tracker.dead` lists the records whose dead letters are due. `tracker.archive(count)` finishes the first `count` of them.

import type { TimerHandle } from '../../../../common/port/timers.ts';
import { batchHeaderBytes, crcStart, setBatchCrc } from '../../../../common/protocol/record-batch.ts';
import { encodeBatch, type KafkaRecord, type RecordHeader } from '../../../../common/protocol/record.ts';
import type { DeliveryTracker } from '../../../core/share/partition/delivery-tracker.ts';
import type { DeadRange } from '../../../core/share/partition/state-changes.ts';
import type { ShareSettings } from '../../../core/share/share-settings.ts';
import { shareLimits } from '../../../limits.ts';
import { appendLetters, deadLetterTopic, letterBatchBytesMax } from './dead-letter-topic.ts';
import type { ShareLeaderDependencies } from './share-dependencies.ts';
import { releaseChunks, type ShareLog } from './share-log.ts';

export interface DeadLetterCounts {
  deadLetters: number;
  failedDeadLetterWrites: number;
}

export interface DeadLettersOptions {
  readonly dependencies: ShareLeaderDependencies;
  readonly groupId: string;
  readonly tracker: DeliveryTracker;
  readonly log: ShareLog;
  readonly counts: DeadLetterCounts;
  /** Called when records were archived, or when the back-off after a failure has ended. The listener calls `advance` again. */
  readonly onChange: () => void;
}

type DeadLetterSettings = NonNullable<ShareSettings['deadLetters']>;
type RecordContent = Pick<KafkaRecord, 'key' | 'value'>;

/** The keys and values from one read of the log, for the offsets from `first` up to `end`. */
interface RecordContents {
  readonly first: number;
  readonly end: number;
  readonly byOffset: Map<number, RecordContent>;
}

const noContent: RecordContent = { key: null, value: null };
const retryMs = { first: 100, max: 5_000 } as const;
/** Upper bound of the bytes that the length and delta fields of a record and its six headers take. */
const framingBytes = 64;
const encoder = new TextEncoder();

const bytesOf = ({ key, value }: RecordContent): number => (key?.length ?? 0) + (value?.length ?? 0);

export class DeadLetters {
  readonly #options: DeadLettersOptions;
  #isWriting = false;
  #isClosed = false;
  #retry: TimerHandle | undefined;
  /** Number of failed writes in a row. Each doubles the back-off. */
  #failures = 0;
  /** Why the last write has failed. */
  problem: string | undefined;

  constructor(options: DeadLettersOptions) {
    this.#options = options;
  }

  /** Writes the next dead letters, unless a write is in flight or has just failed. */
  advance(settings: DeadLetterSettings | undefined): void {
    const { tracker } = this.#options;
    if (tracker.dead.length === 0 || this.#isWriting || this.#isClosed) return;
    if (settings !== undefined) {
      if (this.#retry === undefined) void this.#write(settings);
      return;
    }
    // The group no longer wants dead letters.
    tracker.archive(tracker.dead.reduce((sum, { first, end }) => sum + end - first, 0));
    this.problem = undefined;
  }

  async #write(settings: DeadLetterSettings): Promise<void> {
    const { dependencies, groupId, tracker, log, counts, onChange } = this.#options;
    this.#isWriting = true;
    const result = await this.#send(settings);
    this.#isWriting = false;
    if (this.#isClosed) return;
    if (typeof result === 'number') {
      this.#failures = 0;
      this.problem = undefined;
      counts.deadLetters += result;
      tracker.archive(result);
      return onChange();
    }
    counts.failedDeadLetterWrites++;
    const { topic, partition: index } = log.leader;
    const fields = {
      group: groupId,
      topic,
      partition: index,
      deadLetterTopic: settings.topicName,
      reason: result,
    };
    if (result !== this.problem)
      dependencies.logger.warn('dead letters cannot be written: their records wait', fields);
    this.problem = result;
    const backoffMs = Math.min(retryMs.first * 2 ** this.#failures, retryMs.max);
    this.#failures++;
    this.#retry = dependencies.timers.after(backoffMs, () => {
      this.#retry = undefined;
      onChange();
    });
  }

  /** Returns the number of committed dead letters, or the reason why there are none. */
  async #send({ topicName, copyRecord }: DeadLetterSettings): Promise<number | string> {
    const { dependencies, log } = this.#options;
    const topic = await deadLetterTopic(dependencies, topicName);
    if (typeof topic === 'string') return topic;
    const letters = await this.#nextLetters(copyRecord, letterBatchBytesMax(topic) - batchHeaderBytes);
    if (letters.length === 0 || this.#isClosed) return 'the record cannot be read';
    const bytes = encodeBatch(letters);
    setBatchCrc(bytes, 0, dependencies.crc32c(bytes, crcStart, bytes.length));
    const hasAllKeys = letters.every(({ key }) => key !== null);
    const batch = { topic, sourcePartition: log.leader.partition, bytes, hasAllKeys };
    return (await appendLetters(dependencies, batch)) ?? letters.length;
  }

  /** Returns the letters of the first dead records, as many as fit into one batch. */
  async #nextLetters(copyRecord: boolean, bytesMax: number): Promise<KafkaRecord[]> {
    const { dependencies, tracker, log } = this.#options;
    const timestamp = dependencies.clock.wall();
    const letters: KafkaRecord[] = [];
    let contents: RecordContents | undefined;
    let bytes = 0;
    for (const range of tracker.dead)
      for (let offset = range.first; offset < range.end; offset++) {
        // A record below the log start offset is deleted, so its dead letter has only headers.
        const isCopied = copyRecord && offset >= log.startOffset;
        if (isCopied && (contents === undefined || offset < contents.first || offset >= contents.end)) {
          contents = await this.#contentsFrom(offset);
          if (contents.end <= offset) return letters;
        }
        const headers = this.#headersOf(range, offset);
        const headerBytes = headers.reduce(
          (sum, { key, value }) => sum + key.length + value!.length,
          framingBytes,
        );
        const whole = contents?.byOffset.get(offset) ?? noContent;
        // A record that is too large for the dead-letter topic is not copied. The headers still tell where to find it.
        const content = headerBytes + bytesOf(whole) > bytesMax ? noContent : whole;
        bytes += headerBytes + bytesOf(content);
        if (letters.length > 0 && bytes > Math.min(bytesMax, shareLimits.deadLetterBatchBytes))
          return letters;
        letters.push({ offset: letters.length, timestamp, ...content, headers });
      }
    return letters;
  }

  async #contentsFrom(first: number): Promise<RecordContents> {
    const { log } = this.#options;
    const byOffset = new Map<number, RecordContent>();
    // A limit of 1 byte reads exactly one batch. More would be wasted, because few records of a log are dead.
    const read = await log.read(first, 1, log.leader.highWatermark);
    for (const batch of read.batches)
      await log.visitRecords(batch, (offset, { bytes, keyStart, keyEnd, valueStart, valueEnd }) => {
        const copy = (start: number, end: number): Uint8Array | null =>
          start < 0 ? null : new Uint8Array(bytes.subarray(start, end));
        if (offset >= first)
          byOffset.set(offset, { key: copy(keyStart, keyEnd), value: copy(valueStart, valueEnd) });
      });
    releaseChunks(read);
    return { first, end: read.end, byOffset };
  }

  #headersOf({ deliveryCount, isRejected }: DeadRange, offset: number): RecordHeader[] {
    const { groupId, log } = this.#options;
    return Object.entries({
      topic: log.leader.topic,
      partition: log.leader.partition,
      offset,
      group: groupId,
      'delivery.count': deliveryCount,
      message: isRejected ? 'Offset rejected by client.' : 'Offset delivery count exceeded the threshold.',
    }).map(([name, value]) => ({ key: `__dlq.errors.${name}`, value: encoder.encode(String(value)) }));
  }

  close(): void {
    this.#isClosed = true;
    this.#retry?.cancel();
  }
}
