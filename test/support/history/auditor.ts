/**
 * Reads partitions to their end, checks every byte of each record, and reports the records to the history. It also collects the
 * writers of each producer id: if two writers have the same id, the broker has assigned it twice.
 */
import { nodeCrc32c } from '../../../common/os/checksum.ts';
import { nodeCompression } from '../../../common/os/compression.ts';
import type { KafkaRecord } from '../../../common/protocol/record.ts';
import { openBatch } from '../../../client/batch-decoder.ts';
import type { Cluster } from '../../../client/cluster.ts';
import { type ConsumedBatch, Consumer } from '../../../client/consumer.ts';
import { earliestTimestamp, latestTimestamp, listOffsets } from '../../../client/offsets.ts';
import type { History } from './history.ts';
import { isIntact, parseKey } from './record-content.ts';

export interface AuditedTopic {
  readonly topic: string;
  readonly partitions: number;
}

/**
 * Number of batches that are decompressed ahead. The thread pool does that, and it is slow on a busy machine. One at a time, the
 * auditor could be slower than the writers, and would never reach the end.
 */
const openedAhead = 64;

interface OpenedBatch extends ConsumedBatch {
  readonly name: string;
  readonly content: Iterable<KafkaRecord>;
}

async function open(topic: string, consumed: ConsumedBatch): Promise<OpenedBatch> {
  const name = `${topic}-${consumed.partition}`;
  return { ...consumed, name, content: await openBatch(consumed.batch, name, nodeCompression) };
}

export class Auditor {
  readonly #history: History;
  readonly #baseTimestamp: number;
  readonly #topics: readonly AuditedTopic[];
  /** Names of the writers with each producer id. */
  readonly producerIds: Map<number, Set<string>> = new Map();

  constructor(history: History, baseTimestamp: number, topics: readonly AuditedTopic[]) {
    this.#history = history;
    this.#baseTimestamp = baseTimestamp;
    this.#topics = topics;
  }

  /** Continues as `reader`, from its last poll to the current end of each log. Returns the number of records. */
  async read(cluster: Cluster, reader: string): Promise<number> {
    let records = 0;
    for (const { topic, partitions } of this.#topics) {
      const numbers = Array.from({ length: partitions }, (_, partition) => partition);
      const ends = await listOffsets(cluster, { topic, partitions: numbers, timestamp: latestTimestamp });
      const starts = await listOffsets(cluster, { topic, partitions: numbers, timestamp: earliestTimestamp });
      const ranges = numbers.map((partition) => {
        const name = `${topic}-${partition}`;
        this.#history.sawLogStart(reader, name, starts.get(partition) ?? 0);
        this.#history.sawHighWatermark(reader, name, ends.get(partition) ?? 0);
        const next = this.#history.lastPolled(reader, name) + 1;
        return {
          partition,
          start: Math.max(next, starts.get(partition) ?? 0),
          end: ends.get(partition) ?? 0,
        };
      });
      const consumer = new Consumer(cluster, await cluster.route(topic), {
        crc32c: nodeCrc32c,
        maxWaitMs: 100,
        readCommitted: false,
        onGap: (partition, _from, to) =>
          this.#history.sawLogStart(`${reader}'s gap`, `${topic}-${partition}`, to),
      });
      const opened: Promise<OpenedBatch>[] = [];
      for await (const batch of consumer.batches(ranges)) {
        opened.push(open(topic, batch));
        if (opened.length > openedAhead) records += this.#report(reader, await opened.shift()!);
      }
      for (const batch of opened) records += this.#report(reader, await batch);
    }
    return records;
  }

  /** Reports the records of a batch that `reader` polled to the history. Returns their number. */
  async take(reader: string, topic: string, batch: ConsumedBatch): Promise<number> {
    return this.#report(reader, await open(topic, batch));
  }

  #report(reader: string, { name, batch, start, end, content }: OpenedBatch): number {
    let records = 0;
    for (const record of content) {
      if (record.offset < start || record.offset >= end) continue;
      const value = parseKey(Buffer.from(record.key ?? []).toString());
      const source = value ?? { writer: 'nobody', sequence: record.offset };
      const intact = value !== undefined && isIntact(record, value, this.#baseTimestamp);
      this.#history.polled(reader, { partition: name, offset: record.offset, intact, ...source });
      this.#noteProducerId(Number(batch.header.producerId), source.writer);
      records++;
    }
    return records;
  }

  #noteProducerId(producerId: number, writer: string): void {
    if (producerId < 0) return;
    const writers = this.producerIds.get(producerId);
    if (writers === undefined) this.producerIds.set(producerId, new Set([writer]));
    else writers.add(writer);
  }
}
