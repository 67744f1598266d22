/**
 * What clients with read_committed see during the run: the records of the topic in the order of a consumer, and the offsets that
 * producers commit in their transactions.
 */
import { crc32c } from '../../../common/base/hash/crc32c.ts';
import { nodeCompression } from '../../../common/os/compression.ts';
import { sleep } from '../../../common/port/timers.ts';
import { openBatch } from '../../../client/batch-decoder.ts';
import type { Cluster } from '../../../client/cluster.ts';
import { Consumer } from '../../../client/consumer.ts';
import { KafkaClientError } from '../../../client/errors.ts';
import { SimClient } from '../world/sim-client.ts';
import type { SimMachine } from '../world/sim-machine.ts';
import { ClusterClient } from '../../support/wire/cluster-client.ts';

export interface CommittedViewOptions {
  readonly machine: SimMachine;
  readonly brokers: readonly SimMachine[];
  readonly topic: string;
  readonly partitions: number;
  /** Each producer has a group with its name. */
  readonly producers: readonly string[];
  /** Pauses are longer by this factor. */
  readonly calmness: number;
}

const pauseMs = 200;
const maxWaitMs = 2_000;

/** The offset that the group has committed, or 0. Waits while a transaction with offsets of the group is open. */
export async function stableOffset(cluster: Cluster, groupId: string, topic: string): Promise<number> {
  const [offset] = await new ClusterClient(cluster).committed(groupId, topic, [0], { version: 9 });
  return Math.max(Number(offset), 0);
}

export class CommittedView {
  readonly #options: CommittedViewOptions;
  readonly #cluster: Cluster;
  /** The values of each partition. */
  readonly values: readonly string[][];
  /** All offsets that were seen for each producer. */
  readonly offsets: ReadonlyMap<string, Set<number>>;

  constructor(options: CommittedViewOptions) {
    this.#options = options;
    this.#cluster = new SimClient(options.machine, options.brokers).cluster;
    this.values = Array.from({ length: options.partitions }, () => []);
    this.offsets = new Map(options.producers.map((name) => [name, new Set<number>()]));
  }

  /** Never ends. */
  async follow(): Promise<void> {
    await Promise.all([this.#readRecords(), this.#readOffsets()]);
  }

  async #readRecords(): Promise<never> {
    const { topic } = this.#options;
    const following = this.values.map(() => 0);
    return this.#forever(async () => {
      const route = await this.#cluster.routeWhenReady(topic);
      const consumer = new Consumer(this.#cluster, route, { crc32c, maxWaitMs, readCommitted: true });
      const ranges = following.map((start, partition) => ({ partition, start }));
      for await (const { partition, batch } of consumer.batches(ranges)) {
        for (const { value } of await openBatch(batch, topic, nodeCompression))
          this.values[partition]!.push(Buffer.from(value ?? []).toString());
        following[partition] = batch.lastOffset + 1;
      }
    });
  }

  #readOffsets(): Promise<never> {
    const { topic } = this.#options;
    return this.#forever(async () => {
      for (const [name, seen] of this.offsets) seen.add(await stableOffset(this.#cluster, name, topic));
    });
  }

  async #forever(work: () => Promise<void>): Promise<never> {
    for (;;) {
      try {
        await work();
      } catch (error) {
        if (!(error instanceof KafkaClientError && error.retriable)) throw error;
      }
      const { machine, calmness } = this.#options;
      await sleep(machine.ports.timers, pauseMs * calmness);
    }
  }
}
