/**
 * Producers that count for each key, and a group that reads from any replica. The group fails if it processes a record before an earlier one
 * of the same key. Repeated records are allowed. Each key has its own producer, which notices new partitions at its own time.
 */
import { Prng } from '../../../common/base/prng.ts';
import { isPeerFailure } from '../../../common/peer/peer-connection.ts';
import { commitOffsets } from '../../../client/groups/group-offsets.ts';
import { KafkaClientError } from '../../../client/errors.ts';
import { readers } from '../scenario/scenario-client.ts';
import type { Actors } from '../scenario/scenario.ts';
import { orders } from '../scenario/scripted-cluster.ts';

const keys = 8;
const refreshMsMax = 4_000;

export class KeyedTraffic {
  /** Each as `key:counter`. */
  readonly inversions: string[] = [];
  /** The consumers of these partitions are slower than the producers. */
  isSlow: (partition: number) => boolean = () => false;
  readonly #actors: Actors;
  readonly #prng: Prng;
  readonly #written = Array.from({ length: keys }, () => 0);
  readonly #processed = Array.from({ length: keys }, () => 0);
  #isWriting = true;
  #isReading = true;
  readonly #writers: Promise<unknown>;
  readonly #readers: Promise<unknown>;

  constructor(actors: Actors, seed: number, partitionsMax: number) {
    this.#actors = actors;
    this.#prng = new Prng(seed);
    this.#writers = Promise.all(this.#written.map((_, key) => this.#write(key)));
    this.#readers = Promise.all(Array.from({ length: partitionsMax }, (_, index) => this.#read(index)));
    actors.cluster.world.watch(Promise.all([this.#writers, this.#readers]));
  }

  /** Resolves when the group has processed all records. */
  async finish(): Promise<void> {
    this.#isWriting = false;
    await this.#writers;
    await this.#actors.cluster.until(() =>
      this.#written.every((count, key) => this.#processed[key]! >= count),
    );
    this.#isReading = false;
    await this.#readers;
  }

  async #write(key: number): Promise<void> {
    const { cluster, client } = this.#actors;
    let count = 0;
    let refreshAt = 0;
    while (this.#isWriting) {
      await cluster.world.sleep(400);
      if (cluster.nowMs >= refreshAt)
        [count, refreshAt] = [cluster.partitions().length, cluster.nowMs + this.#prng.below(refreshMsMax)];
      const partition = key % count;
      const { leader } = cluster.partitions()[partition]!;
      const value = `${key}:${this.#written[key]}`;
      const result = leader > 0 && (await client.write(leader, value, { partition, timeoutMs: 1_000 }));
      if (typeof result === 'number') this.#written[key]!++;
    }
  }

  async #read(partition: number): Promise<void> {
    const { cluster, client, admin } = this.#actors;
    let offset = 0;
    while (this.#isReading) {
      await cluster.world.sleep(200);
      const replicas =
        cluster.partitions()[partition]?.replicas.filter((id) => cluster.brokers.has(id)) ?? [];
      if (replicas.length === 0) continue;
      // A broker without power closes no connection, so the read needs a short timeout.
      const values = await client
        .read(replicas[this.#prng.below(replicas.length)]!, {
          partition,
          fetchOffset: offset,
          timeoutMs: 1_000,
        })
        .catch((error: unknown) => (isPeerFailure(error) ? [] : Promise.reject(error as Error)));
      if (typeof values === 'string' || values.length === 0) continue;
      for (const value of values.slice(0, this.isSlow(partition) ? 6 : undefined)) {
        if (this.isSlow(partition)) await cluster.world.sleep(400);
        this.#process(value);
        offset++;
      }
      await commitOffsets(admin.client, readers, [{ topic: orders, partition, offset }]).catch(
        (error: unknown) => (error instanceof KafkaClientError ? [] : Promise.reject(error as Error)),
      );
    }
  }

  #process(value: string): void {
    const [key, counter] = value.split(':').map(Number) as [number, number];
    if (counter > this.#processed[key]!) this.inversions.push(value);
    this.#processed[key] = Math.max(this.#processed[key]!, counter + 1);
  }
}
