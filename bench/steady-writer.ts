/**
 * Writes small batches with acks=all to each partition of some topics, one after the other, and measures the longest time without a
 * success. It retries at once, so the result is the time of the brokers, not a back-off of the client.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { nodeCrc32c } from '../common/os/checksum.ts';
import { encodeProduceBatch } from '../client/batch-encoder.ts';
import type { Cluster } from '../client/cluster.ts';
import { KafkaClientError } from '../client/errors.ts';
import { sendProduce } from '../client/produce-request.ts';
import type { TopicRoute } from '../client/route.ts';
import { ownClient } from '../test/support/own-client.ts';

/** Pause after a success, and after a failure. */
const pauseMs = 5;
/** Longer than each outage. A shorter timeout would add an attempt to the measured time. */
const requestTimeoutMs = 60_000;
const valueBytes = 1000;

export class SteadyWriter {
  readonly #client: Cluster;
  readonly #batch: Uint8Array;
  readonly #loops: Promise<void>[] = [];
  #stopped = false;
  #longestGapMs = 0;

  private constructor(client: Cluster, batch: Uint8Array) {
    this.#client = client;
    this.#batch = batch;
  }

  /**
   * Calls `use` when each partition has accepted a batch, and writes until it has ended and each partition has accepted one more.
   * Returns the longest time without a success in any partition, in milliseconds.
   */
  static async during(
    bootstrap: string,
    topics: readonly string[],
    use: () => Promise<void>,
  ): Promise<number> {
    const client = ownClient(bootstrap, { requestTimeoutMs });
    const record = { key: null, value: new Uint8Array(valueBytes), headers: [], timestamp: Date.now() };
    const codecs = { crc32c: nodeCrc32c, compression: undefined };
    const batch = await encodeProduceBatch([record], { codec: 'none', producer: undefined }, codecs);
    const writer = new SteadyWriter(client, batch);
    try {
      await writer.#start(topics);
      await use();
      return await writer.#stop();
    } finally {
      // Ends the loops that still run after an error.
      client.close();
    }
  }

  async #start(topics: readonly string[]): Promise<void> {
    const firsts: Promise<void>[] = [];
    for (const topic of topics) {
      const route = await this.#client.routeWhenReady(topic);
      for (const { partition } of route.partitions) {
        const first = Promise.withResolvers<void>();
        firsts.push(first.promise);
        this.#loops.push(this.#write(route, partition, first.resolve));
      }
    }
    await Promise.race([Promise.all(firsts), Promise.all(this.#loops)]);
  }

  async #stop(): Promise<number> {
    this.#stopped = true;
    await Promise.all(this.#loops);
    return this.#longestGapMs;
  }

  async #write(found: TopicRoute, partition: number, onFirst: () => void): Promise<void> {
    let route = found;
    let succeededAt: number | undefined;
    for (;;) {
      const isLast = this.#stopped;
      if (await this.#send(route, partition)) {
        const now = performance.now();
        this.#longestGapMs = Math.max(this.#longestGapMs, now - (succeededAt ?? now));
        succeededAt = now;
        onFirst();
        if (isLast) return;
        await sleep(pauseMs);
      } else {
        await sleep(pauseMs);
        route = await this.#refreshed(route);
      }
    }
  }

  async #send(route: TopicRoute, partition: number): Promise<boolean> {
    const leaderId = route.partitions.find((one) => one.partition === partition)?.leaderId ?? -1;
    const batch = { partition, bytes: this.#batch, recordsCount: 1 };
    const [outcome] = await sendProduce(this.#client, { leaderId, route, acks: -1 }, [batch]);
    if (outcome?.error !== undefined && !outcome.error.retriable) throw outcome.error;
    return outcome?.error === undefined;
  }

  /** Returns the current leaders, or `route` if no broker could tell them. */
  async #refreshed(route: TopicRoute): Promise<TopicRoute> {
    try {
      return await this.#client.route(route.topic);
    } catch (error) {
      if (error instanceof KafkaClientError && error.retriable) return route;
      throw error;
    }
  }
}
