/**
 * A cluster with a tiered topic, an idempotent producer, transactions, and readers of old records. After the faults, it must work during an
 * outage of the bucket, report a missing object, serve all records from each replica, and keep no object that it does not need.
 */
import assert from 'node:assert/strict';
import type { Replica } from '../../../broker/host/replication/replica.ts';
import { createTopics } from '../../../client/admin/admin.ts';
import { takeRestorePoint } from '../../../client/admin/restore-points.ts';
import { KafkaClientError } from '../../../client/errors.ts';
import { deleteRecordsApi, deleteRecordsRequest } from '../../../common/protocol/generated/delete-records.ts';
import { clockJumpMsMax } from '../cluster/faults.ts';
import { FaultyCluster, orders } from '../cluster/faulty-cluster.ts';
import type { SimBucket } from '../world/sim-bucket.ts';
import type { SimWorld } from '../world/sim-world.ts';
import { hasOffset, isNeededBy, ObjectInvariants, replicaOn } from './object-invariants.ts';
import { newestTime, type OldRead, OldRecordsReader } from './old-records-reader.ts';
import { restoring } from './restore-stage.ts';
import { change, usualSettings } from './tiered-faults.ts';
import { TieredTraffic } from './tiered-traffic.ts';

const settings = [
  'log.retention.check.interval.ms=1000',
  'log.flush.offset.checkpoint.interval.ms=5000',
  'caudal.remote.election.wait.ms=4000',
  'caudal.remote.invalid.keep.ms=5000',
];
const lateMs = 6_000;
const patienceMs = 60_000;
const partitions = Array.from({ length: orders.partitions }, (_, at) => at);

export class TieredCluster extends FaultyCluster {
  readonly bucket: SimBucket;
  readonly invariants: ObjectInvariants;
  readonly reader: OldRecordsReader;
  readonly #traffic: TieredTraffic;
  readonly #restores: boolean;
  readonly #configs: ReadonlyMap<string, string>;

  /** `configs` are settings of the topic. With `restores`, restore points are frequent, and the cluster loses all disks in the end. */
  constructor(world: SimWorld, configs: Readonly<Record<string, string>>, restores: boolean) {
    const bucket = world.addBucket();
    super(world, 3, 1, restores ? [...settings, 'caudal.remote.interval.ms=4000'] : settings);
    this.#restores = restores;
    this.bucket = bucket;
    bucket.lateMs = lateMs;
    bucket.ignoresChecksums = this.prng.chance(0.5);
    this.#configs = new Map(Object.entries({ ...usualSettings, 'file.delete.delay.ms': '500', ...configs }));
    this.invariants = new ObjectInvariants(this.servers, bucket);
    this.reader = new OldRecordsReader(this.client(11).cluster, this.invariants);
    this.#traffic = new TieredTraffic(this, (at) => this.client(12 + at));
    world.afterEachEvent = () => {
      this.agreement.check();
      this.invariants.check();
    };
  }

  async begin(): Promise<void> {
    await this.untilFormed();
    const configs = this.#configs;
    // With two replicas, a majority of the voters survives an unclean election.
    const replicationFactor = configs.has('unclean.leader.election.enable') ? 2 : 3;
    const topic = { name: orders.topic, partitions: orders.partitions, replicationFactor, configs };
    const [created] = await createTopics(this.admin.cluster, [topic]);
    assert.equal(created!.error, undefined);
    this.#traffic.start();
    await this.world.sleep(3_000);
  }

  /** Removes or damages an object, by default at any byte. Returns a function that undoes it. */
  harm(key: string, firstByte = 0): () => void {
    const { bucket, prng } = this;
    const { harmed } = this.invariants;
    if (harmed.has(key)) return () => {};
    const bytes = bucket.objects.get(key)!;
    harmed.set(key, bytes);
    bucket.objects.set(key, Uint8Array.from(bytes));
    if (prng.chance(0.5)) bucket.objects.delete(key);
    else bucket.flipBit(key, prng.between(firstByte, bytes.length - 1));
    return () => void (harmed.delete(key) && bucket.objects.set(key, bytes));
  }

  /** The request may fail. */
  async deleteBefore(partition: number, offset: number): Promise<void> {
    const watched = this.invariants.partitions[partition]!;
    const leader = this.invariants.leaderOf(partition)?.serving;
    if (leader === undefined) return;
    watched.deletedBelow = Math.max(watched.deletedBelow, offset);
    const topics = [{ name: orders.topic, partitions: [{ partitionIndex: partition, offset }] }];
    const { cluster } = this.admin;
    await cluster.retry(async () => {
      const connection = await cluster.node(leader.storage.identity.nodeId);
      await connection.request(deleteRecordsApi, deleteRecordsRequest({ topics, timeoutMs: 0 }));
    });
  }

  /** `work` are the faults that have not ended yet. */
  async settle(_: boolean, work: readonly Promise<void>[] = []): Promise<number> {
    const { bucket, world } = this;
    this.endFaults();
    bucket.heal();
    bucket.refusal = 'denied';
    for (const server of this.servers) server.startAtOnce();
    await Promise.all(work);
    await change(this, {});
    await this.#checkOutage();
    bucket.heal();
    await this.#traffic.finish();
    // A marker may have the time of a clock that was ahead.
    if (this.machines.some(({ clock }) => clock.skewMs !== 0))
      for (const { clock } of this.machines) clock.skewMs = clockJumpMsMax;
    // New leaders find the objects of late requests at once, and not after an hour.
    await world.sleep(lateMs);
    for (const server of this.servers) server.cutPower(0);
    await this.#untilQuiet();
    await this.#checkMissingObject();
    for (const partition of partitions) await this.#checkReplicas(partition);
    this.reader.checkTransactions();
    if (this.#restores) await this.#checkRestore();
    await this.#checkAtRest();
    return this.#traffic.check();
  }

  #replicasOf(partition: number): Replica[] {
    return this.servers.flatMap((server) => replicaOn(server, partition) ?? []);
  }

  /** Throws unless the partition has a leader. */
  #led(partition: number): Replica {
    return replicaOn(this.invariants.leaderOf(partition)!, partition)!;
  }

  async #untilQuiet(): Promise<void> {
    const isQuiet = (partition: number): boolean =>
      this.invariants.leaderOf(partition) !== undefined &&
      this.#replicasOf(partition).every(
        ({ highWatermark }) => highWatermark === this.#led(partition).stored.log.logEndOffset,
      );
    await this.until('all replicas have all records', () => this.hasAllCopies && partitions.every(isQuiet));
  }

  async #checkOutage(): Promise<void> {
    const { progress } = this.#traffic;
    await this.until(
      'during an outage, all brokers serve with all replicas in sync',
      () => this.hasAllCopies,
    );
    await this.until('during an outage, producers go on', () => this.#traffic.progress > progress);
  }

  /** Reads up to `end`, or until it gets KAFKA_STORAGE_ERROR. Returns true in the first case. */
  async #read(read: OldRead, end: number): Promise<boolean> {
    const { timers } = this.world;
    const endMs = timers.nowMs + patienceMs;
    for (let { offset } = read; ; ) {
      offset = Math.max(offset, replicaOn(read.server, read.partition)?.stored.log.logStartOffset ?? 0);
      if (offset >= end) return true;
      assert.ok(timers.nowMs < endMs, `a reader stays at offset ${offset} of partition ${read.partition}`);
      const next = await this.reader.fetch({ ...read, offset }).catch((error: unknown) => {
        if (!(error instanceof KafkaClientError)) throw error;
        return error.message;
      });
      if (next === 'KAFKA_STORAGE_ERROR') return false;
      if (typeof next === 'number') offset = next;
      else await this.world.sleep(100);
    }
  }

  /** The brokers have just started, so they have nothing in memory. */
  async #checkMissingObject(): Promise<void> {
    const partition = this.prng.pick(partitions);
    const server = this.invariants.leaderOf(partition)!;
    const { log } = this.#led(partition).stored;
    if (!log.hasRemoteRecords) return;
    const offset = this.prng.chance(0.5)
      ? log.logStartOffset
      : this.prng.between(log.logStartOffset, log.localStartOffset - 1);
    const objects = this.invariants.objectsOf(partition).filter((object) => hasOffset(object, log, offset));
    // Each read needs the trailer, but not each block.
    const repairs = objects.map(({ key, dataBytes }) => this.harm(key, dataBytes));
    const isRead = await this.#read({ server, partition, offset }, offset + 1);
    const reason = server.serving!.bucketStatus().problem?.reason;
    if (offset >= log.logStartOffset)
      assert.deepEqual(
        [isRead, reason],
        [false, 'damaged'],
        'a missing or damaged object causes no error or no alert',
      );
    for (const repair of repairs) repair();
    // The failure stays for the other fetches that have waited.
    await this.world.sleep(200);
  }

  async #checkReplicas(partition: number): Promise<void> {
    const { written, highestStart } = this.invariants.partitions[partition]!;
    // Objects that a former leader has deleted are missing until retention or DeleteRecords passes them.
    if (written.isUnclean)
      await this.deleteBefore(partition, Math.min(highestStart, this.#led(partition).highWatermark));
    else for (const { stored } of this.#replicasOf(partition)) written.checkProducers(stored.log);
    await this.#checkRecords(partition);
  }

  async #checkRecords(partition: number): Promise<void> {
    const { stored, lastStableOffset, highWatermark } = this.#led(partition);
    for (const server of this.servers) {
      const replica = replicaOn(server, partition);
      if (replica === undefined) continue;
      const read = { server, partition, offset: stored.log.logStartOffset };
      const isWhole =
        (await this.#read(
          { ...read, isCommitted: true },
          Math.min(lastStableOffset, replica.lastStableOffset),
        )) &&
        (await this.#read(
          { ...read, offset: Math.max(read.offset, Math.min(lastStableOffset, replica.lastStableOffset)) },
          highWatermark,
        ));
      assert.ok(isWhole, `a replica of ${stored.log.name} cannot read the intact bucket`);
    }
    await this.admin.cluster.retry(() => this.reader.lookUp(partition, newestTime));
  }

  /** A restored cluster has all records. It does not know their producers. */
  async #checkRestore(): Promise<void> {
    const { cluster } = this.admin;
    await this.until('no broker has a problem with the bucket', () =>
      this.brokers.every((broker) => broker.bucketStatus().problem === null),
    );
    assert.equal((await cluster.retry(() => takeRestorePoint(cluster))).failedPartitions, 0);
    const ends = partitions.map((partition) => this.#led(partition).highWatermark);
    for (const server of this.servers) {
      server.settings = [...server.settings, restoring];
      server.erase(0);
    }
    await this.#untilQuiet();
    for (const partition of partitions) {
      assert.ok(this.#led(partition).highWatermark >= ends[partition]!, 'a restore has lost records');
      await this.#checkRecords(partition);
    }
    this.reader.checkTransactions();
  }

  async #checkAtRest(): Promise<void> {
    for (const partition of partitions) {
      const { logStartOffset, logEndOffset } = this.#led(partition).stored.log;
      await this.deleteBefore(partition, this.prng.between(logStartOffset, logEndOffset));
    }
    await this.until('at rest, the disks have no old records', () =>
      partitions
        .flatMap((partition) => this.#replicasOf(partition))
        .every(
          ({ stored: { log }, lastStableOffset, highWatermark }) =>
            log.size === 0 || lastStableOffset < highWatermark,
        ),
    );
    await this.until('at rest, each object is within retention', () =>
      partitions.every((partition) => {
        const { log } = this.#led(partition).stored;
        return this.invariants.objectsOf(partition).every((one) => isNeededBy(one, log, log.logStartOffset));
      }),
    );
  }
}
