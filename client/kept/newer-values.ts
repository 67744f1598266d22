/**
 * Finds the kept records that would replace a newer value or a tombstone in a compacted log. Offsets and leader epochs
 * decide which record is newer, because clients choose the timestamps. In doubt, the record of the log is newer.
 *
 * A growth moves keys to other partitions. Only timestamps can order those records.
 *
 * One object serves a limited *window* of kept records, and reads the topic once for it.
 */
import type { KafkaRecord } from '../../common/protocol/record.ts';
import { openBatch } from '../batch-decoder.ts';
import { Consumer } from '../consumer.ts';
import { earliestTimestamp, latestTimestamp, listOffsets } from '../offsets.ts';
import type { TopicRoute } from '../route.ts';
import type { KeptReader, KeptRecord } from './kept-export.ts';

/** `absent`: the log lacks the key, and compaction may have removed a newer tombstone. */
export type KeyVerdict = 'write' | 'outdated' | 'absent';

export interface TargetTopic {
  readonly route: TopicRoute;
  /** The partitions with the keys of a kept partition. During a fold, its target comes first. */
  readonly homesOf: (partition: number) => readonly number[];
  /** The first offset of the lost records, by partition. */
  readonly cutOffsets: ReadonlyMap<number, number>;
  readonly tombstoneMs: number;
  /** The producer that has written the earlier windows. */
  readonly ownProducerId: number | undefined;
}

/** The last record of a key in one partition. */
interface LastOfKey {
  readonly partition: number;
  readonly timestamp: number;
  readonly offset: number;
  readonly leaderEpoch: number;
  readonly content: string;
  /** It is an earlier kept record that was written again. */
  isRewritten: boolean;
}

const argumentsMax = 8_192;

function textOf(key: Uint8Array): string {
  let text = '';
  for (let at = 0; at < key.length; at += argumentsMax)
    text += String.fromCharCode(...key.subarray(at, at + argumentsMax));
  return text;
}

export class NewerValues {
  readonly #reader: KeptReader;
  readonly #topic: TargetTopic;
  readonly #last = new Map<string, LastOfKey[]>();
  /** The highest offset at which each partition has shown no record. */
  readonly #lastHoles = new Map<number, number>();
  /** The offset at which the read of each partition goes on. */
  readonly #next = new Map<number, number>();

  private constructor(reader: KeptReader, topic: TargetTopic) {
    this.#reader = reader;
    this.#topic = topic;
  }

  /** Rejects with a KafkaClientError. */
  static async read(
    reader: KeptReader,
    topic: TargetTopic,
    window: readonly KeptRecord[],
  ): Promise<NewerValues> {
    const values = new NewerValues(reader, topic);
    for (const { record } of window) if (record.key !== null) values.#last.set(textOf(record.key), []);
    if (values.#last.size === 0) return values;
    await values.#findStarts(window);
    // The second pass gets the records that came during the first, and the third those of open transactions.
    for (const readCommitted of [true, true, false]) await values.#readOn(readCommitted);
    return values;
  }

  /** Call it in the order of the window. */
  verdictOn(kept: KeptRecord): KeyVerdict {
    const { entry, record } = kept;
    if (record.key === null) return 'write';
    const homes = this.#topic.homesOf(entry.partition);
    const found = this.#last.get(textOf(record.key))!;
    const elsewhere = found.filter((one) => !homes.includes(one.partition) && !one.isRewritten);
    if (elsewhere.some(({ timestamp }) => timestamp >= record.timestamp)) return 'outdated';
    const [last] = homes.flatMap((home) => found.filter(({ partition }) => partition === home));
    if (last === undefined)
      return record.value !== null && homes.some((home) => this.#mayLackTombstone(home, kept))
        ? 'absent'
        : 'write';
    if (last.isRewritten || this.#isBefore(last, kept)) return 'write';
    // An earlier run may have stopped here. The later kept records of the key must still follow.
    last.isRewritten = last.content === this.#contentOf(record);
    return 'outdated';
  }

  /** Offsets cannot be compared after a fold, or in a new topic with the same name. */
  #isSameLog(partition: number, { entry }: KeptRecord): boolean {
    return entry.topicId === this.#topic.route.topicId && entry.partition === partition;
  }

  #cutOffset(partition: number): number {
    return this.#topic.cutOffsets.get(partition) ?? Infinity;
  }

  #isBefore({ partition, offset, leaderEpoch }: LastOfKey, kept: KeptRecord): boolean {
    if (!this.#isSameLog(partition, kept) || offset >= kept.record.offset) return false;
    // A mirror may have copied the records below its cut again, in a later epoch.
    return (
      leaderEpoch <= kept.leaderEpoch ||
      (kept.entry.reason === 'mirror-cut' && offset < this.#cutOffset(partition))
    );
  }

  #mayLackTombstone(partition: number, kept: KeptRecord): boolean {
    const { entry, record } = kept;
    const ageMs = this.#reader.cluster.ports.clock.wall() - Math.min(entry.keptAtMs, record.timestamp);
    const from = this.#isSameLog(partition, kept) ? Math.min(this.#cutOffset(partition), record.offset) : 0;
    return this.#lastHoles.get(partition)! >= from && ageMs >= this.#topic.tombstoneMs;
  }

  #contentOf({ timestamp, value }: KafkaRecord): string {
    return `${timestamp} ${value === null ? '' : this.#reader.crc32c(value, 0, value.length)}`;
  }

  #offsetsAt(partitions: number[], timestamp: number, readCommitted = false): Promise<Map<number, number>> {
    const { topic } = this.#topic.route;
    return listOffsets(this.#reader.cluster, { topic, partitions, timestamp, readCommitted });
  }

  /** The partitions of the window are read whole, and the others from its oldest timestamp. */
  async #findStarts(window: readonly KeptRecord[]): Promise<void> {
    const { route, homesOf } = this.#topic;
    const homes = new Set(window.flatMap(({ entry }) => homesOf(entry.partition)));
    for (const [partition, start] of await this.#offsetsAt([...homes], earliestTimestamp)) {
      this.#next.set(partition, start);
      this.#lastHoles.set(partition, start - 1);
    }
    const others = [...route.partitions.keys()].filter((partition) => !homes.has(partition));
    const oldest = window.reduce((time, { record }) => Math.min(time, record.timestamp), Infinity);
    const ends = await this.#offsetsAt(others, latestTimestamp);
    for (const [partition, start] of await this.#offsetsAt(others, Math.max(0, oldest)))
      this.#next.set(partition, start < 0 ? ends.get(partition)! : start);
  }

  async #readOn(readCommitted: boolean): Promise<void> {
    const { cluster, crc32c, compression } = this.#reader;
    const { route, ownProducerId } = this.#topic;
    const ends = await this.#offsetsAt([...this.#next.keys()], latestTimestamp, readCommitted);
    const ranges = Array.from(this.#next, ([partition, start]) => ({
      partition,
      start,
      end: ends.get(partition)!,
    }));
    const consumer = new Consumer(cluster, route, {
      crc32c,
      maxWaitMs: 500,
      readCommitted,
      passesBarrier: true,
    });
    for await (const { partition, batch } of consumer.batches(ranges)) {
      const { leaderEpoch, producerId } = batch.header;
      const isRewritten = producerId === ownProducerId;
      for (const record of await openBatch(batch, `${route.topic}-${partition}`, compression)) {
        const { offset, timestamp } = record;
        if (offset < this.#next.get(partition)!) continue;
        this.#skipTo(partition, offset);
        this.#next.set(partition, offset + 1);
        const found = record.key === null ? undefined : this.#last.get(textOf(record.key));
        if (found === undefined) continue;
        const at = found.findIndex((one) => one.partition === partition);
        const content = this.#contentOf(record);
        found[at < 0 ? found.length : at] = {
          partition,
          timestamp,
          offset,
          leaderEpoch,
          content,
          isRewritten,
        };
      }
    }
    for (const { partition, end } of ranges) this.#skipTo(partition, end);
  }

  #skipTo(partition: number, offset: number): void {
    if (offset <= this.#next.get(partition)!) return;
    this.#lastHoles.set(partition, offset - 1);
    this.#next.set(partition, offset);
  }
}
