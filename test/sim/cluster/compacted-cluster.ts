/**
 * A cluster with a compacted topic, which gets values, tombstones and transactions. Tombstones, markers, producers and transactional ids
 * expire sooner than most faults end. The invariant: all replicas serve the same committed records, also after compaction.
 */
import assert from 'node:assert/strict';
import type { Replica } from '../../../broker/host/replication/replica.ts';
import { createTopics } from '../../../client/admin/admin.ts';
import { KafkaClientError } from '../../../client/errors.ts';
import { Violation } from '../../support/violation.ts';
import { servedRecords, tableOf } from '../world/served-records.ts';
import type { SimMachine } from '../world/sim-machine.ts';
import type { SimWorld } from '../world/sim-world.ts';
import { simProducer } from '../transactions/sim-producer.ts';
import { FaultyCluster, orders } from './faulty-cluster.ts';

const shortExpiries = [
  'log.cleaner.backoff.ms=300',
  'log.cleaner.max.compaction.lag.ms=500',
  'log.cleaner.delete.retention.ms=500',
  'log.retention.check.interval.ms=500',
  'producer.id.expiration.ms=1000',
  'transactional.id.expiration.ms=1000',
  'transaction.remove.expired.transaction.cleanup.interval.ms=500',
];
const writePauseMsMax = 150;
const transactionMsMax = 1_500;
const abortedValue = 'aborted';

export class CompactedCluster extends FaultyCluster {
  /** Keys that have a value, each with its partition. */
  readonly #keys: { readonly key: string; readonly partition: number }[] = [];
  readonly #reader: SimMachine = this.clientMachine(11);
  #clients: readonly Promise<void>[] = [];
  #isFinishing = false;
  #acknowledgements = 0;

  constructor(world: SimWorld, brokers: number) {
    super(world, brokers, 1, shortExpiries);
  }

  async begin(): Promise<void> {
    await this.untilFormed();
    const configs = new Map([['cleanup.policy', 'compact']]);
    const topic = { name: orders.topic, partitions: orders.partitions, replicationFactor: 3, configs };
    const [created] = await createTopics(this.admin.cluster, [topic]);
    assert.equal(created!.error, undefined);
    this.#clients = [this.#write(), this.#transact()];
    for (const client of this.#clients) this.world.watch(client);
  }

  /** Adds, replaces and deletes keys. Most keys are written only twice, so that no later record hides a missing one. */
  async #write(): Promise<void> {
    const prng = this.prng.fork();
    const client = this.client(12);
    const producer = await client.cluster.retry(() => client.producer(orders.topic));
    for (let count = 0; !this.#isFinishing; count++) {
      const [known] = prng.chance(0.5) ? this.#keys.splice(prng.below(this.#keys.length + 1), 1) : [];
      const { key, partition } = known ?? { key: `key-${count}`, partition: prng.below(orders.partitions) };
      const value = known !== undefined && prng.chance(0.7) ? null : Buffer.from(`value-${count}`);
      const timestamp = this.#reader.clock.wall();
      await producer.send(partition, { key: Buffer.from(key), value, headers: [], timestamp });
      await producer.flush();
      this.#acknowledgements++;
      if (value !== null) this.#keys.push({ key, partition });
      await this.world.sleep(prng.below(writePauseMsMax));
    }
  }

  async #transact(): Promise<void> {
    const prng = this.prng.fork();
    const { cluster } = this.client(13);
    for (let count = 0; !this.#isFinishing; count++) {
      const producer = simProducer(cluster, `transaction-${count}`);
      const commits = prng.chance(0.5);
      const written = { key: producer.transactionalId, partition: prng.below(orders.partitions) };
      try {
        const identity = await producer.init();
        await producer.produce(identity, {
          ...orders,
          ...written,
          value: commits ? 'committed' : abortedValue,
        });
        await this.world.sleep(prng.below(transactionMsMax));
        await producer.end(identity, commits);
        if (commits) this.#keys.push(written);
      } catch (error) {
        // The transaction or its id has expired.
        if (!(error instanceof KafkaClientError)) throw error;
      }
    }
  }

  async settle(): Promise<number> {
    this.endFaults();
    await this.until('all brokers serve', () => this.brokers.length === this.servers.length);
    const before = this.#acknowledgements;
    await this.until('the writer makes progress', () => this.#acknowledgements > before);
    this.#isFinishing = true;
    await Promise.all(this.#clients);
    await this.untilWhole();
    for (const { name, partitions } of this.topics)
      for (const index of partitions.keys()) await this.#compareReplicas(name, index);
    return this.#acknowledgements;
  }

  async #compareReplicas(topic: string, partition: number): Promise<void> {
    const name = `${topic}-${partition}`;
    const copies = (): { address: string; replica: Replica }[] =>
      this.servers.flatMap(({ serving, machine: { address } }) => {
        const replica = serving?.replicas.visibleTopicByName(topic)?.replicas[partition];
        return replica === undefined ? [] : [{ address, replica }];
      });
    const ends = (): ReadonlySet<number> =>
      new Set(copies().flatMap(({ replica }) => [replica.lastStableOffset, replica.stored.log.logEndOffset]));
    for (;;) {
      await this.until(`all transactions end on all replicas of ${name}`, () => ends().size === 1);
      const before = ends();
      const served = await Promise.all(
        copies().map(({ address, replica }) => servedRecords(this.#reader.ports, address, replica)),
      );
      // A coordinator has written meanwhile, so the replicas may have been read at different ends.
      if (!before.isSupersetOf(ends())) continue;
      if (served.flat().some(([, value]) => value === abortedValue))
        throw new Violation(`a replica of ${name} serves an aborted record`);
      for (const records of served)
        assert.deepEqual(
          tableOf(records),
          tableOf(served[0]!),
          `the replicas of ${name} serve different records`,
        );
      return;
    }
  }
}
