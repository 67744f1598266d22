/** Share consumers in place of the pods of a Deployment. The topic, the group and the Deployment have the same name. */
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { ShareConsumer } from '../../../client/share/share-consumer.ts';
import { nodeCrc32c } from '../../../common/os/checksum.ts';
import { nodeCompression } from '../../../common/os/compression.ts';
import { ownClient } from '../../support/own-client.ts';
import { patienceMs } from '../../support/patience.ts';
import type { GroupCluster } from './group-cluster.ts';

/** Each look starts kubectl. */
const lookMs = 1_000;

export class ShareWorkers {
  /** The offsets whose acceptance the broker has confirmed, in that order. */
  readonly accepted: number[] = [];
  /** Each size that the Deployment has had. */
  readonly sizes: number[] = [];
  /** The workers that have accepted a record. */
  readonly productive: Set<string> = new Set();
  /** Time for one record. */
  recordMs = 10;
  readonly #cluster: GroupCluster;
  readonly #name: string;
  readonly #running: AbortController[] = [];
  readonly #tasks: Promise<void>[] = [];
  readonly #failures: unknown[] = [];
  #isStopped = false;

  constructor(cluster: GroupCluster, name: string) {
    this.#cluster = cluster;
    this.#name = name;
    this.#run(this.#follow());
  }

  #run(task: Promise<void>): void {
    this.#tasks.push(task.catch((error: unknown) => void this.#failures.push(error)));
  }

  async #follow(): Promise<void> {
    for (;;) {
      const replicas = await this.#cluster.replicas(this.#name);
      if (this.#isStopped) return;
      if (replicas !== this.sizes.at(-1)) this.sizes.push(replicas);
      for (const worker of this.#running.splice(replicas)) worker.abort();
      while (this.#running.length < replicas) {
        const worker = new AbortController();
        this.#running.push(worker);
        this.#run(this.#work(worker.signal));
      }
      await sleep(lookMs);
    }
  }

  /** Finishes its records before it stops, as a pod does within its grace period. */
  async #work(signal: AbortSignal): Promise<void> {
    const kafka = ownClient(this.#cluster.broker.bootstrap, {
      connectTimeoutMs: patienceMs,
      requestTimeoutMs: patienceMs,
    });
    const memberId = randomUUID();
    const options = {
      groupId: this.#name,
      memberId,
      crc32c: nodeCrc32c,
      compression: nodeCompression,
      maxWaitMs: 500,
    };
    let consumer: ShareConsumer | undefined;
    try {
      consumer = new ShareConsumer(kafka, await kafka.route(this.#name), options);
      while (!signal.aborted) {
        const delivery = await consumer.poll(25);
        await sleep(this.recordMs * delivery.records.length);
        await delivery.acknowledge(() => 'accept');
        this.accepted.push(...delivery.records.map(({ record }) => record.offset));
        if (delivery.records.length > 0) this.productive.add(memberId);
      }
    } finally {
      await consumer?.close();
      kafka.close();
    }
  }

  /** Rejects if a worker has failed. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    for (const worker of this.#running.splice(0)) worker.abort();
    await Promise.all(this.#tasks);
    if (this.#failures.length > 0) throw new AggregateError(this.#failures, 'workers have failed');
  }
}
