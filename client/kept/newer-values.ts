/**
 * Finds the kept records that would replace a newer value or a tombstone in a compacted log. Offsets and leader epochs
 * decide which record is newer, because clients choose the timestamps. In doubt, the record of the log is newer.
 *
 * One object serves a limited *window* of the kept records of one partition, and reads the log once for it.
 */
import type { KafkaRecord } from '../../common/protocol/record.ts';
import { openBatch } from '../batch-decoder.ts';
import { Consumer } from '../consumer.ts';
import { earliestTimestamp, latestTimestamp, listOffsets } from '../offsets.ts';
import type { TopicRoute } from '../route.ts';
import type { KeptReader, KeptRecord } from './kept-export.ts';

/** `absent`: the log lacks the key, and compaction may have removed a newer tombstone. */
export type KeyVerdict = 'write' | 'outdated' | 'absent';

export interface TargetLog {
  readonly route: TopicRoute;
  readonly partition: number;
  /** The first offset of the lost records of the partition. */
  readonly cutOffset: number;
  readonly tombstoneMs: number;
  /** The producer that has written the earlier windows. */
  readonly ownProducerId: number | undefined;
}

/** The last record of a key in the log. */
interface LastOfKey {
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
  readonly #log: TargetLog;
  readonly #last = new Map<string, LastOfKey | undefined>();
  /** The highest offset at which the log has shown no record. */
  #lastHole = -1;

  private constructor(reader: KeptReader, log: TargetLog) {
    this.#reader = reader;
    this.#log = log;
  }

  /** Rejects with a KafkaClientError. */
  static async read(reader: KeptReader, log: TargetLog, window: readonly KeptRecord[]): Promise<NewerValues> {
    const values = new NewerValues(reader, log);
    for (const { record } of window) if (record.key !== null) values.#last.set(textOf(record.key), undefined);
    if (values.#last.size === 0) return values;
    let next = await values.#offsetAt(earliestTimestamp, false);
    values.#lastHole = next - 1;
    // The second pass gets the records that came during the first, and the third those of open transactions.
    for (const readCommitted of [true, true, false]) next = await values.#readFrom(next, readCommitted);
    return values;
  }

  /** Call it in the order of the window. */
  verdictOn(kept: KeptRecord): KeyVerdict {
    const { record } = kept;
    if (record.key === null) return 'write';
    const last = this.#last.get(textOf(record.key));
    if (last === undefined) return record.value !== null && this.#mayLackTombstone(kept) ? 'absent' : 'write';
    if (last.isRewritten || this.#isBefore(last, kept)) return 'write';
    // An earlier run may have stopped here. The later kept records of the key must still follow.
    last.isRewritten = last.content === this.#contentOf(record);
    return 'outdated';
  }

  /** Offsets cannot be compared after a fold, or in a new topic with the same name. */
  #isSameLog({ entry }: KeptRecord): boolean {
    return entry.topicId === this.#log.route.topicId && entry.partition === this.#log.partition;
  }

  #isBefore({ offset, leaderEpoch }: LastOfKey, kept: KeptRecord): boolean {
    if (!this.#isSameLog(kept) || offset >= kept.record.offset) return false;
    // A mirror may have copied the records below its cut again, in a later epoch.
    return (
      leaderEpoch <= kept.leaderEpoch || (kept.entry.reason === 'mirror-cut' && offset < this.#log.cutOffset)
    );
  }

  #mayLackTombstone(kept: KeptRecord): boolean {
    const { entry, record } = kept;
    const ageMs = this.#reader.cluster.ports.clock.wall() - Math.min(entry.keptAtMs, record.timestamp);
    const from = this.#isSameLog(kept) ? Math.min(this.#log.cutOffset, record.offset) : 0;
    return this.#lastHole >= from && ageMs >= this.#log.tombstoneMs;
  }

  #contentOf({ timestamp, value }: KafkaRecord): string {
    return `${timestamp} ${value === null ? '' : this.#reader.crc32c(value, 0, value.length)}`;
  }

  async #offsetAt(timestamp: number, readCommitted: boolean): Promise<number> {
    const { route, partition } = this.#log;
    const query = { topic: route.topic, partitions: [partition], timestamp, readCommitted };
    return (await listOffsets(this.#reader.cluster, query)).get(partition)!;
  }

  /** Resolves to the offset at which it has stopped. */
  async #readFrom(start: number, readCommitted: boolean): Promise<number> {
    const { cluster, crc32c, compression } = this.#reader;
    const { route, partition, ownProducerId } = this.#log;
    const end = Math.max(start, await this.#offsetAt(latestTimestamp, readCommitted));
    const consumer = new Consumer(cluster, route, {
      crc32c,
      maxWaitMs: 500,
      readCommitted,
      passesBarrier: true,
    });
    let next = start;
    for await (const { batch } of consumer.batches([{ partition, start, end }])) {
      const { leaderEpoch, producerId } = batch.header;
      const isRewritten = producerId === ownProducerId;
      for (const record of await openBatch(batch, `${route.topic}-${partition}`, compression)) {
        const { offset } = record;
        if (offset < next) continue;
        if (offset > next) this.#lastHole = offset - 1;
        next = offset + 1;
        const key = record.key === null ? undefined : textOf(record.key);
        if (key !== undefined && this.#last.has(key))
          this.#last.set(key, { offset, leaderEpoch, content: this.#contentOf(record), isRewritten });
      }
    }
    if (next < end) this.#lastHole = end - 1;
    return end;
  }
}
