/** The clients of a tiered topic: an idempotent producer, two transactional ones, and readers of old records. */
import assert from 'node:assert/strict';
import { KafkaClientError } from '../../../client/errors.ts';
import type { Producer } from '../../../client/producer.ts';
import type { Prng } from '../../../common/base/prng.ts';
import type { WireIdentity } from '../../process/transactions/requests.ts';
import { type FaultyCluster, orders } from '../cluster/faulty-cluster.ts';
import { SimProducer } from '../transactions/sim-producer.ts';
import type { SimClient } from '../world/sim-client.ts';
import { simEpochMs } from '../world/sim-clock.ts';
import { type ObjectInvariants, replicaOn } from './object-invariants.ts';
import { newestTime, type OldRecordsReader } from './old-records-reader.ts';

interface ClusterWithReader extends FaultyCluster {
  readonly invariants: ObjectInvariants;
  readonly reader: OldRecordsReader;
}

/** Timestamps are not in order. */
const backdatedMsMax = 2_000;

export class TieredTraffic {
  readonly #cluster: ClusterWithReader;
  readonly #client: (at: number) => SimClient;
  readonly #acknowledged: { readonly partition: number; readonly value: string }[] = [];
  #tasks: readonly Promise<void>[] = [];
  #isFinishing = false;
  #count = 0;

  constructor(cluster: ClusterWithReader, client: (at: number) => SimClient) {
    this.#cluster = cluster;
    this.#client = client;
  }

  get progress(): number {
    return this.#acknowledged.length;
  }

  start(): void {
    const read = (prng: Prng): Promise<void> => this.#read(prng);
    this.#tasks = [
      this.#repeat(700, this.#writer(this.#client(0))),
      ...[1, 2].map((at) => this.#repeat(2_000, this.#transactor(this.#client(at), `transaction-${at}`))),
      this.#repeat(800, read),
      this.#repeat(800, read),
    ];
    for (const task of this.#tasks) this.#cluster.world.watch(task);
  }

  async finish(): Promise<void> {
    this.#isFinishing = true;
    await Promise.all(this.#tasks);
  }

  /** Each acknowledged record was committed, and none twice. Returns their number. */
  check(): number {
    for (const [partition, { written }] of this.#cluster.invariants.partitions.entries()) {
      if (written.isUnclean) continue;
      const batches = [...new Set(written.committed)].filter(({ isControl }) => !isControl);
      const values = batches.flatMap(({ records }) =>
        records.map(({ value }) => Buffer.from(value!).toString()),
      );
      assert.equal(new Set(values).size, values.length, `${written.name} has a record twice`);
      for (const { value } of this.#acknowledged.filter((one) => one.partition === partition))
        assert.ok(values.includes(value), `the acknowledged record ${value} is lost`);
    }
    return this.#acknowledged.length;
  }

  /** A step may fail, because a broker is away, a transaction has expired, or an unclean election has lost the state of its producer. */
  async #repeat(pauseMsMax: number, step: (prng: Prng) => Promise<void>): Promise<void> {
    const prng = this.#cluster.prng.fork();
    while (!this.#isFinishing) {
      await step(prng).catch((error: unknown) => {
        if (!(error instanceof KafkaClientError)) throw error;
      });
      await this.#cluster.world.sleep(prng.between(1, pauseMsMax));
    }
  }

  #timestamp(prng: Prng, agoMsMax: number = backdatedMsMax): number {
    return Math.floor(simEpochMs + this.#cluster.world.timers.nowMs) - prng.below(agoMsMax);
  }

  #writer(client: SimClient): (prng: Prng) => Promise<void> {
    let idle: Producer | undefined;
    return async (prng) => {
      const producer = idle ?? (await client.producer(orders.topic));
      idle = undefined;
      const partition = prng.below(orders.partitions);
      const values = Array.from({ length: prng.between(1, 3) }, () => `value-${this.#count++}`);
      for (const value of values)
        await producer.send(partition, {
          key: null,
          value: Buffer.from(value),
          headers: [],
          timestamp: this.#timestamp(prng),
        });
      await producer.flush();
      this.#acknowledged.push(...values.map((value) => ({ partition, value })));
      // Replicas must also remember a producer whose batches are all in the bucket.
      if (prng.chance(0.9)) idle = producer;
    };
  }

  #transactor({ cluster }: SimClient, id: string): (prng: Prng) => Promise<void> {
    const producer = new SimProducer(cluster, id);
    let idle: WireIdentity | undefined;
    return async (prng) => {
      const identity = idle ?? (await producer.init());
      idle = undefined;
      const place = { topic: orders.topic, partition: prng.below(orders.partitions) };
      for (let baseSequence = 0; baseSequence < 2; baseSequence++) {
        await producer.write(identity, {
          ...place,
          baseSequence,
          value: `value-${this.#count++}`,
          timestamp: this.#timestamp(prng),
        });
        await this.#cluster.world.sleep(prng.below(1_000));
      }
      idle = await producer.end(identity, prng.chance(0.5));
    };
  }

  async #read(prng: Prng): Promise<void> {
    const { reader, servers, world } = this.#cluster;
    const [server, partition] = [prng.pick(servers), prng.below(orders.partitions)];
    if (prng.chance(0.25)) {
      await reader.lookUp(
        partition,
        prng.chance(0.2) ? newestTime : this.#timestamp(prng, Math.ceil(world.timers.nowMs)),
      );
      return;
    }
    const log = replicaOn(server, partition)?.stored.log;
    let offset: number | string = prng.between(log?.logStartOffset ?? 0, log?.localStartOffset ?? 0);
    const read = { server, partition, isCommitted: prng.chance(0.7), maxBytes: prng.pick([1, 300, 100_000]) };
    for (let left = 3; left > 0 && typeof offset === 'number'; left--)
      offset = await reader.fetch({ ...read, offset });
  }
}
