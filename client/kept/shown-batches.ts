/**
 * The first records of a transaction stay in the log when a cut removes its marker. They are kept too, because the log may abort them. If it has
 * committed them again, an export leaves them out, so that consumers do not get them twice.
 */
import type { Crc32c } from '../../common/port/checksum.ts';
import type { FetchedBatch } from '../batch-decoder.ts';
import type { Cluster } from '../cluster.ts';
import { Consumer } from '../consumer.ts';
import { ClientClosedError, KafkaClientError } from '../errors.ts';
import { latestTimestamp, listOffsets } from '../offsets.ts';
import type { ListedKeptEntry } from './kept-list.ts';

const placeOf = ({ header }: FetchedBatch): string => `${header.leaderEpoch} ${header.baseOffset}`;

/** The batches of one entry below its cut that consumers with read_committed get from the log. */
export class ShownBatches {
  readonly #cluster: Cluster;
  readonly #crc32c: Crc32c;
  readonly #entry: ListedKeptEntry;
  #places: Set<string> | undefined;

  constructor(cluster: Cluster, crc32c: Crc32c, entry: ListedKeptEntry) {
    this.#cluster = cluster;
    this.#crc32c = crc32c;
    this.#entry = entry;
  }

  /** Call it in the order of the offsets. It is false if the log cannot be read: a duplicate is better than a missing record. */
  async has(batch: FetchedBatch, cutOffset: number): Promise<boolean> {
    if (batch.lastOffset >= cutOffset) return false;
    this.#places ??= await this.#read(batch.header.baseOffset, cutOffset).catch((error: unknown) => {
      if (!(error instanceof KafkaClientError) || error instanceof ClientClosedError) throw error;
      return new Set<string>();
    });
    return this.#places.has(placeOf(batch));
  }

  async #read(start: number, cutOffset: number): Promise<Set<string>> {
    const cluster = this.#cluster;
    const { topic, topicId, partition } = this.#entry;
    const places = new Set<string>();
    const route = await cluster.route(topic);
    if (route.topicId !== topicId || (route.partitions[partition]?.leaderId ?? -1) < 0) return places;
    const query = { topic, partitions: [partition], timestamp: latestTimestamp, readCommitted: true };
    const end = Math.min(cutOffset, (await listOffsets(cluster, query)).get(partition) ?? 0);
    const options = { crc32c: this.#crc32c, maxWaitMs: 500, readCommitted: true, passesBarrier: true };
    for await (const { batch } of new Consumer(cluster, route, options).batches([{ partition, start, end }]))
      places.add(placeOf(batch));
    return places;
  }
}
