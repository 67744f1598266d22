// A copy of the data folders changes nothing in the bucket of its original, and no restart or failover is mistaken for a copy.

import assert from 'node:assert/strict';
import type { Broker } from '../../../broker/broker.ts';
import { restoreStateOf } from '../../../broker/core/metadata/feature-records/restore-state.ts';
import { createPartitions } from '../../../client/admin/admin.ts';
import { alterConfigs } from '../../../client/admin/configs.ts';
import { takeRestorePoint } from '../../../client/admin/restore-points.ts';
import { createTopicsApi } from '../../../common/protocol/generated/create-topics.ts';
import { deleteRecordsApi, deleteRecordsRequest } from '../../../common/protocol/generated/delete-records.ts';
import {
  deleteTopicsApi,
  deleteTopicsRequest,
  deleteTopicsRequestTopic,
} from '../../../common/protocol/generated/delete-topics.ts';
import {
  initProducerIdApi,
  initProducerIdRequest,
} from '../../../common/protocol/generated/init-producer-id.ts';
import { createTopicsOf } from '../../support/wire/requests.ts';
import { orders } from '../scenario/scripted-cluster.ts';
import { memberSettings } from '../world/cluster-of-three.ts';
import { startBroker } from '../world/sim-broker.ts';
import { SimClient } from '../world/sim-client.ts';
import type { SimMachine } from '../world/sim-machine.ts';
import { exported } from './invalid-fixture.ts';
import { fill } from './owner-fixture.ts';
import { loseAll, takePoint } from './restore-fixture.ts';
import { scenario, tiered, type TieredFixture } from './tiered-fixture.ts';

/** A cluster of one broker, or of a controller and a broker. */
class Site {
  readonly machines: readonly SimMachine[];
  readonly client: SimClient;
  brokers: Broker[] = [];
  readonly #fixture: TieredFixture;
  readonly #subnet: string;

  constructor(fixture: TieredFixture, subnet: string, nodes: number) {
    const { world } = fixture.cluster;
    this.#fixture = fixture;
    this.#subnet = subnet;
    this.machines = Array.from({ length: nodes }, (_, at) => world.machine(`${subnet}.${at + 1}`));
    this.client = new SimClient(world.machine(`${subnet}.9`), this.machines.at(-1)!);
  }

  get problems(): unknown[] {
    return [...new Set(this.brokers.map((broker) => broker.bucketStatus().problem?.reason))];
  }

  #roleOf(id: number): string[] {
    if (this.machines.length === 1) return [];
    const address = `${this.#subnet}.${id}`;
    const own =
      id === 1
        ? ['process.roles=controller', `listeners=CONTROLLER://${address}:9093`]
        : ['process.roles=broker', `listeners=PLAINTEXT://${address}:9092`];
    const shared = memberSettings(id, { subnet: this.#subnet, ids: [1] });
    return [...shared.filter((setting) => !setting.startsWith('listeners=')), ...own];
  }

  async start(): Promise<void> {
    const { settings } = this.#fixture.cluster;
    this.brokers = await Promise.all(
      this.machines.map((machine, at) =>
        startBroker(machine, { settings: [...settings, ...this.#roleOf(at + 1)] }),
      ),
    );
  }

  kill(): void {
    for (const machine of this.machines) machine.kill();
  }

  /** A graceful stop leaves the leader epochs of a single broker as they are. */
  async stop(): Promise<void> {
    for (const broker of this.brokers.toReversed()) await broker.stop();
    this.kill();
  }

  /** The copy cannot reach the nodes of its original. */
  copy(subnet = '10.0.2'): Site {
    const copy = new Site(this.#fixture, subnet, this.machines.length);
    for (const [at, machine] of copy.machines.entries()) {
      machine.cutPower();
      machine.powerOn('everything', this.machines[at]!.disk);
      for (const { address } of this.machines)
        this.#fixture.cluster.world.network.cut(machine.address, address);
    }
    return copy;
  }

  /** A volume snapshot has the inodes of its original, so only its mount differs, as after a reboot. */
  snapshot(): Site {
    const copy = this.copy();
    for (const { address, disk } of copy.machines) {
      const file = disk.open('/data/bucket-place', 'create');
      file.truncate(0);
      file.writeSync([Buffer.from(`${address} \nanother boot\nend\n`)], 0);
      file.close();
    }
    return copy;
  }

  async createTopic(): Promise<void> {
    const layout = { partitions: 1, replicationFactor: 1, configs: tiered };
    await this.client.cluster.askAdmin(createTopicsApi, createTopicsOf([orders], layout));
  }

  async upload(values: readonly string[], partition = 0): Promise<void> {
    await this.client.produce(orders, values, partition);
    const { log } = this.brokers.at(-1)!.replicas.visibleTopicByName(orders)!.replicas[partition]!.stored;
    await this.#fixture.cluster.until(() => log.localStartOffset === log.logEndOffset);
  }

  /** Deletes all records, and writes others at the next offsets. */
  async misuse(): Promise<void> {
    const topics = [{ name: orders, partitions: [{ partitionIndex: 0, offset: -1 }] }];
    const request = deleteRecordsRequest({ topics, timeoutMs: 10_000 });
    await (await this.client.cluster.any()).request(deleteRecordsApi, request);
    await this.client.produce(orders, ['copy']);
  }
}

/** The records `a` and `b` are only in the bucket. */
async function production(fixture: TieredFixture, nodes = 1): Promise<Site> {
  loseAll(fixture);
  const site = new Site(fixture, '10.0.1', nodes);
  await site.start();
  await site.createTopic();
  await site.upload(['a', 'b']);
  await takeRestorePoint(site.client.cluster);
  return site;
}

async function assertUnharmed(fixture: TieredFixture, original: Site, copy: Site): Promise<void> {
  const { keys } = fixture;
  await copy.misuse();
  await fixture.sleep(60_000);
  assert.deepEqual(fixture.keys, keys, 'the copy has changed the objects');
  assert.deepEqual([original.problems, copy.problems], [[undefined], ['superseded']]);
  await original.upload(['c']);
  await takeRestorePoint(original.client.cluster);
  assert.deepEqual(await original.client.read(orders), ['a', 'b', 'c']);
}

for (const nodes of [1, 2])
  scenario(
    `a snapshot of ${nodes} running nodes changes no object, also after they stop`,
    async (fixture) => {
      const original = await production(fixture, nodes);
      const copy = original.copy();
      await copy.start();
      await assertUnharmed(fixture, original, copy);
      assert.match(copy.brokers[0]!.bucketStatus().problem!.message, /copy.*caudal\.remote\.clone\.url/);
      const { keys } = fixture;
      original.kill();
      copy.kill();
      await copy.start();
      await fixture.sleep(60_000);
      await assert.rejects(takeRestorePoint(copy.client.cluster, true), { message: /cannot adopt/ });
      assert.deepEqual([fixture.keys, copy.problems], [keys, ['superseded']]);
    },
  );

scenario('an original keeps its bucket although its copy starts half a minute earlier', async (fixture) => {
  const original = await production(fixture);
  original.kill();
  const copy = original.copy();
  await copy.start();
  await fixture.sleep(30_000);
  await original.start();
  await assertUnharmed(fixture, original, copy);
});

scenario('a copy from before the last start of its original never gets the bucket', async (fixture) => {
  const original = await production(fixture);
  original.kill();
  const copy = original.copy();
  await original.start();
  await fixture.sleep(5_000);
  original.kill();
  await copy.start();
  await fixture.sleep(60_000);
  await original.start();
  await assertUnharmed(fixture, original, copy);
});

scenario('one of two copies that start at once gets the bucket', async (fixture) => {
  const original = await production(fixture);
  original.kill();
  const copies = [original.copy('10.0.2'), original.copy('10.0.3')];
  await Promise.all(copies.map((copy) => copy.start()));
  await fixture.sleep(120_000);
  const [winner, loser] = copies[0]!.problems[0] === undefined ? copies : copies.toReversed();
  await assertUnharmed(fixture, winner!, loser!);
});

scenario(
  'a copy that replaces a stopped original keeps what it removes for that original',
  async (fixture) => {
    const { bucket, cluster } = fixture;
    const original = await production(fixture);
    const own = new Set(bucket.keys());
    original.kill();
    const copy = original.copy();
    await copy.start();
    await copy.misuse();
    await fixture.sleep(120_000);
    assert.deepEqual([copy.problems, await exported(fixture)], [[undefined], ['a', 'b']]);
    await original.start();
    await original.client.produce(orders, ['c']);
    await fixture.sleep(30_000);
    assert.deepEqual(original.problems, ['superseded']);
    assert.deepEqual(await original.client.read(orders), ['a', 'b', 'c']);

    // The steps of the runbook.
    copy.kill();
    for (const key of bucket.keys()) if (!own.has(key)) bucket.objects.delete(key);
    await takeRestorePoint(original.client.cluster, true);
    await cluster.until(() => original.problems[0] === undefined);
    await original.upload(['d']);
    assert.deepEqual(await original.client.read(orders), ['a', 'b', 'c', 'd']);
  },
);

scenario('a copy of a folder after a graceful stop keeps the objects of its last epoch', async (fixture) => {
  const original = await production(fixture);
  await original.stop();
  const copy = original.copy();
  await copy.start();
  await copy.misuse();
  await copy.upload(['own']);
  await copy.misuse();
  await fixture.sleep(180_000);
  assert.deepEqual(await exported(fixture), ['a', 'b']);
});

const removals: Record<string, (site: Site) => Promise<unknown>> = {
  'shortens the retention': (site) =>
    alterConfigs(
      site.client.cluster,
      { type: 'topic', name: orders },
      { set: new Map([['retention.ms', '1000']]), remove: [] },
    ),
  'deletes the topic': (site) =>
    site.client.cluster.askAdmin(
      deleteTopicsApi,
      deleteTopicsRequest({ topics: [deleteTopicsRequestTopic({ name: orders })], timeoutMs: 10_000 }),
    ),
};

for (const [title, remove] of Object.entries(removals))
  scenario(`a copy that ${title} while it asks for its original keeps the objects`, async (fixture) => {
    const original = await production(fixture);
    original.kill();
    const copy = original.copy();
    await copy.start();
    await remove(copy);
    await fixture.sleep(5_000);
    copy.kill();
    await copy.start();
    await fixture.sleep(180_000);
    assert.deepEqual([copy.problems, await exported(fixture)], [[undefined], ['a', 'b']]);
  });

for (const kind of ['copy', 'snapshot'] as const) {
  scenario(`a ${kind} takes no object of a later election of its original for its own`, async (fixture) => {
    const { network } = fixture.cluster.world;
    const original = await production(fixture, 2);
    const copy = original[kind]();
    const link = [original.machines[1]!.address, original.machines[0]!.address] as const;
    network.cut(...link);
    await fixture.sleep(30_000);
    network.restore(...link);
    await fixture.sleep(20_000);
    await original.upload(['c']);
    original.kill();
    // The broker serves while the controller still opens its own write-ahead log.
    const { disk } = copy.machines[0]!.ports;
    const syncDirectory = disk.syncDirectory.bind(disk);
    const written = copy.client.produce(orders, ['copy']);
    disk.syncDirectory = async (path) => {
      if (path.includes('wal')) await written;
      return syncDirectory(path);
    };
    await copy.start();
    await written;
    await copy.upload(['later']);
    assert.deepEqual(await copy.client.read(orders), ['a', 'b', 'copy', 'later']);
    assert.deepEqual(await exported(fixture), ['c']);
  });

  scenario(`a ${kind} takes no object of a later partition of its original for its own`, async (fixture) => {
    const original = await production(fixture);
    const copy = original[kind]();
    const addPartition = async (site: Site, value: string): Promise<void> => {
      await createPartitions(site.client.cluster, new Map([[orders, 2]]));
      await site.upload([value], 1);
    };
    await addPartition(original, 'c');
    original.kill();
    await copy.start();
    await addPartition(copy, 'copy');
    assert.deepEqual(await copy.client.read(orders, 1), ['copy']);
    assert.deepEqual(await exported(fixture, orders, 1), ['c']);
  });
}

scenario('a copy gives no producer the id of a later one of its original', async (fixture) => {
  const original = await production(fixture);
  await original.stop();
  await original.start();
  const copy = original.copy();
  const newId = async ({ client }: Site): Promise<unknown> => {
    const request = initProducerIdRequest({ transactionalId: null });
    const response = await (await client.cluster.any()).request(initProducerIdApi, request);
    assert.equal(response.errorCode, 0);
    return response.producerId;
  };
  const later = await newId(original);
  original.kill();
  await copy.start();
  assert.notEqual(await newId(copy), later);
});

scenario('restarts, reboots and failovers are never mistaken for a copy', async (fixture) => {
  const { cluster } = fixture;
  await fill(fixture);
  const assertOwner = async (limitMs: number): Promise<void> => {
    await cluster.untilWhole();
    await fixture.untilLeads(fixture.leader);
    const sinceMs = cluster.nowMs;
    await fixture.writeObjects(1, 1, 2, 3);
    await takePoint(fixture);
    assert.ok(cluster.nowMs - sinceMs < limitMs, `the bucket was unused for ${cluster.nowMs - sinceMs} ms`);
  };
  // Each controller in turn comes back on a machine that has booted again.
  for (let round = 0; round < 3; round++) {
    const id = cluster.controller;
    cluster.cutPower(id);
    await cluster.start([id]);
    await assertOwner(15_000);
  }
  cluster.kill(1, 2, 3);
  await cluster.startAll();
  await assertOwner(15_000);
  cluster.cutPower(1, 2, 3);
  await cluster.startAll();
  await assertOwner(55_000);
  await fixture.deleteBefore(fixture.values.length);
  await cluster.until(() => fixture.keys.length === 0);
  assert.deepEqual(
    cluster.warnings.filter((line) => /no longer owns|copied/.test(line)),
    [],
  );
});

scenario(
  'a cluster whose metadata has lost its last term goes on when the terms are deleted',
  async (fixture) => {
    const { bucket, cluster } = fixture;
    const lost = await production(fixture);
    lost.kill();
    const recovered = lost.copy();
    await lost.start();
    await fixture.sleep(5_000);
    lost.kill();
    await recovered.start();
    await cluster.until(() => recovered.problems[0] === 'superseded');
    for (const key of bucket.keys()) if (key.includes('/points/term-')) bucket.objects.delete(key);
    await recovered.upload(['c']);
    assert.deepEqual(await recovered.client.read(orders), ['a', 'b', 'c']);
  },
);

scenario('a broker uploads although its controller has no bucket', async (fixture) => {
  loseAll(fixture);
  const site = new Site(fixture, '10.0.1', 2);
  site.machines[0]!.hasBucket = false;
  await site.start();
  await site.createTopic();
  await site.upload(['a', 'b']);
  assert.deepEqual(await site.client.read(orders), ['a', 'b']);
});

scenario(
  'a controller that returns does not hold a term that is older than that of its successor',
  async (fixture) => {
    const { cluster, bucket } = fixture;
    await fill(fixture);
    const first = cluster.controller;
    const othersOf = (id: number): number[] => [1, 2, 3].filter((other) => other !== id);
    const { metadata } = cluster.broker(first);
    const [restarted] = othersOf(first) as [number];
    await cluster.stop(restarted);
    const started = cluster.start([restarted]);
    // Only the put of the next term is slow.
    const { latencyMs } = bucket;
    let isDelayed = false;
    metadata.subscribe(() => {
      if (isDelayed || restoreStateOf(metadata.image()).openTerms === '') return;
      isDelayed = true;
      bucket.latencyMs = 40_000;
      void fixture.sleep(1).then(() => (bucket.latencyMs = latencyMs));
    });
    await started;
    await cluster.until(() => isDelayed);
    const { term } = restoreStateOf(metadata.image());
    do {
      const deposed = cluster.controller;
      cluster.cut(deposed, ...othersOf(deposed));
      await cluster.until(() => othersOf(deposed).some((id) => cluster.broker(id).quorum!.isHere));
      cluster.heal();
      await cluster.until(() => !cluster.broker(deposed).quorum!.isHere);
      await fixture.sleep(1_000);
    } while (cluster.controller !== first);
    const later = restoreStateOf(metadata.image()).term;
    assert.ok(later > term + 1, 'a successor has held a term during the put');
    await fixture.sleep(60_000);
    assert.deepEqual([fixture.problem(first), restoreStateOf(metadata.image()).term], [undefined, later]);
    await takePoint(fixture);
  },
);

scenario('a follower skips to no object that was listed while the folders may be a copy', async (fixture) => {
  const { cluster, admin } = fixture;
  await cluster.create(orders, [1, 2], { ...tiered, 'min.insync.replicas': '1' });
  await fixture.writeObjects(1, 1, 2);
  await admin.set('topic', 'local.retention.ms', -2);
  await fixture.write(2);
  await cluster.broker(1).tiered!.objectManagerOf(cluster.replica(1).leader!)!.untilUploaded(4);
  await takePoint(fixture);
  // Otherwise the order of the fencing decides if the partition waits for broker 2, as the last member of its ISR.
  cluster.cutPower(2);
  await cluster.until(() => cluster.partition().isr.join() === '1');
  cluster.cutPower(1, 3);
  cluster.erase(2);
  await cluster.start([1, 3]);
  await fixture.untilLeads(1);
  const { tiered: storage } = cluster.broker(1);
  await cluster.until(() => storage!.uploadedOffset(cluster.replica(1).leader!) === 4);
  await cluster.start([2]);
  await cluster.untilWhole();
  assert.equal(storage!.bucket.link.ownership.mayChange, false, 'the cluster still asks for its original');
  // In a copy, the object with the offsets 2 and 3 may have the records of the original.
  assert.equal(cluster.log(2).localStartOffset, 2);
});
