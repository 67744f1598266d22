/** A producer that writes to all partitions of a topic until it is stopped. A send that fails is an error of `finish`. */
import { setTimeout as sleep } from 'node:timers/promises';
import { nodeCrc32c } from '../../../common/os/checksum.ts';
import type { Cluster } from '../../../client/cluster.ts';
import { Producer } from '../../../client/producer.ts';
import { patienceMs } from '../../support/patience.ts';

const pauseMs = 25;

export class SteadySender {
  readonly #client: Cluster;
  readonly #producer: Producer;
  readonly #running: Promise<void>;
  #isStopped = false;

  private constructor(client: Cluster, producer: Producer) {
    this.#client = client;
    this.#producer = producer;
    this.#running = this.#run();
    this.#running.catch(() => undefined);
  }

  /** `finish` closes the client. */
  static async start(client: Cluster, topic: string): Promise<SteadySender> {
    const codecs = { crc32c: nodeCrc32c, compression: undefined };
    const options = { acks: -1, codec: 'none', codecs, deliveryTimeoutMs: patienceMs } as const;
    return new SteadySender(client, await Producer.open(client, topic, options));
  }

  async #run(): Promise<void> {
    do {
      const record = { key: null, value: new Uint8Array(100), headers: [], timestamp: Date.now() };
      for (const partition of this.#producer.partitions) await this.#producer.send(partition, record);
      await this.#producer.flush();
      await sleep(pauseMs);
    } while (!this.#isStopped);
  }

  /** Returns the number of acknowledged records. */
  async finish(): Promise<number> {
    this.#isStopped = true;
    await this.#running.finally(() => this.#client.close());
    return this.#producer.delivered;
  }
}
