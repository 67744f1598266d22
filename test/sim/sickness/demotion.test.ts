// The life of a cluster while one broker is demoted: failovers, restarts, and the loss of a second broker.

import assert from 'node:assert/strict';
import test from 'node:test';
import { brokerStateOf } from '../../../broker/core/metadata/brokers.ts';
import { clusterStatus } from '../../../client/admin/cluster-status.ts';
import { alterConfigs } from '../../../client/admin/configs.ts';
import { Cluster } from '../../../client/cluster.ts';
import { brokerId } from '../../../common/base/brand.ts';
import { ClusterClient } from '../../support/wire/cluster-client.ts';
import { brokerPort } from '../world/sim-broker.ts';
import { SimWorld } from '../world/sim-world.ts';
import { longestMs, lostRecords } from './checks.ts';
import { SickCluster } from './sick-cluster.ts';
import { sicknesses } from './sicknesses.ts';
import { TimedWriter } from './timed-writer.ts';

/** Broker 1 is the demoted one. The grace is short, so that a replacement of its replicas would show. */
class DemotedCluster extends SickCluster {
  writers: TimedWriter[] = [];

  constructor(brokers: number) {
    super(new SimWorld(1), { brokers, racks: 0, settings: ['broker.gone.grace.ms=15000'] });
  }

  get state(): string {
    return brokerStateOf(this.server(2).serving!.metadata.image().brokers, brokerId(1));
  }

  get isOut(): boolean {
    return this.state === 'shutting-down' && this.partitions.every(({ isr }) => !isr.includes(brokerId(1)));
  }

  async expect(what: string, limitMs: number, isTrue: () => boolean): Promise<void> {
    assert.ok(await this.within(limitMs, isTrue), `${what}\n${this.timeline.join('\n')}`);
  }

  /** Returns the cure. */
  async #demote(cause: string): Promise<() => unknown> {
    const { world, servers } = this;
    if (cause !== 'manual')
      return sicknesses[cause]!.begin({ world, server: servers[0]!, peers: servers.slice(1), severity: 0 });
    const mark = (value: string): Promise<void> =>
      alterConfigs(
        this.newClient().cluster,
        { type: 'broker', name: '1' },
        { set: new Map([['broker.demoted', value]]), remove: [] },
      );
    await mark('true');
    return () => mark('false');
  }

  play(cause: string, story: () => Promise<void>): Promise<void> {
    return this.world.run(async () => {
      await this.begin();
      this.writers = [0, 1].map((partition) => new TimedWriter(this, partition, 700));
      await this.world.sleep(2_000);
      const cure = await this.#demote(cause);
      await this.expect('it is demoted', 10_000, () => this.isOut);
      await this.world.sleep(2_000);
      await story();
      for (const writer of this.writers) writer.isFinishing = true;
      await cure();
      await this.expect('it gets its roles back', 90_000, () => this.isWhole);
      assert.deepEqual(await lostRecords(this, this.writers), []);
    }, 600_000);
  }
}

for (const cause of ['slow-disk', 'unreachable-leader', 'manual'])
  test(`a demotion (${cause}) outlasts a failover, a fencing and a restart, and no replica is replaced`, async () => {
    const cluster = new DemotedCluster(4);
    const { world } = cluster;
    const sick = cluster.server(1);
    await cluster.play(cause, async () => {
      let wasActive = false;
      const stayDemoted = async (what: string, ms: number): Promise<void> => {
        await world.sleep(ms);
        await cluster.expect(what, 0, () => cluster.isOut && !wasActive);
      };
      cluster.server(2).serving!.metadata.subscribe(() => (wasActive ||= cluster.state === 'active'));
      assert.ok(cause === 'manual' || cluster.controller !== 1, 'a sick controller resigns');
      assert.ok(cluster.server(cluster.controller!).serving!.quorum!.resign());
      await stayDemoted('after a failover', 18_000);
      sick.machine.pause();
      await cluster.expect('it is fenced', 6_000, () => cluster.isFenced(1));
      sick.machine.resume();
      await stayDemoted('after a pause', 5_000);
      await sick.keepDown();
      sick.startAtOnce();
      await sick.untilItServes();
      await stayDemoted('after a restart', 3_000);
      assert.deepEqual(cluster.partitions[0]!.replicas, [1, 2, 3]);
    });
  });

for (const [cause, end] of [
  ['slow-disk', 'kill'],
  ['manual', 'stop'],
] as const)
  test(`a demoted broker (${cause}) serves again from the ${end} of another broker until its return`, async () => {
    const cluster = new DemotedCluster(3);
    await cluster.play(cause, async () => {
      await new ClusterClient(cluster.newClient().cluster).createTopic('new');
      cluster.server(3)[end](12_000);
      await cluster.world.sleep(10_000);
      await cluster.expect('writes go on', 0, () => cluster.partitions.every(({ isr }) => isr.length === 2));
      await cluster.expect('it is demoted again', 20_000, () => cluster.isOut);
      await cluster.expect('no write waits long', 2_000, () => longestMs(cluster.writers) < 5_000);
    });
  });

test('a broker stops at once beside a stalled one, which applies no metadata', async () => {
  const cluster = new DemotedCluster(5);
  await cluster.play('stalled-disk', async () => {
    cluster.server(4).stop(3_000);
    await cluster.expect('it has stopped', 2_000, () => cluster.isFenced(4));
  });
});

test('the only voter goes on answering heartbeats while its disk stalls', async () => {
  const cluster = new SickCluster(new SimWorld(1), { brokers: 2, racks: 0, settings: [] });
  await cluster.world.run(async () => {
    for (const server of cluster.servers) await server.untilItServes();
    const id = cluster.controller!;
    const client = new ClusterClient(cluster.newClient().cluster);
    await client.createTopic('orders', { replicas: [[id]] });
    await cluster.world.sleep(2_000);
    const { device } = cluster.server(id).machine;
    device.stall();
    await assert.rejects(client.createTopic('waiting', { replicas: [[id]] }), /did not answer CreateTopics/);
    await cluster.world.sleep(3_000);
    const log = cluster.timeline.join('\n');
    assert.match(log, /cause=stalled-disk outcome=reported/);
    assert.doesNotMatch(log, /no controller answers/);
  });
});

test('a stalled controller that cannot fence a dead voter resigns, so the status shows no leader', async () => {
  const cluster = new SickCluster(new SimWorld(1), { brokers: 3, racks: 0, settings: [] });
  const { world } = cluster;
  await world.run(async () => {
    await cluster.begin();
    await world.sleep(2_000);
    assert.equal(cluster.controller, 1);
    const { device } = cluster.server(1).machine;
    device.stall();
    cluster.server(3).kill(60_000);
    await world.sleep(7_000);
    // The broker first waits for an election.
    const client = new Cluster(cluster.newMachine().ports, {
      bootstrap: [{ host: cluster.server(2).machine.address, port: brokerPort }],
      clientId: 'status',
      connectTimeoutMs: 1_000,
      requestTimeoutMs: 30_000,
      retryTimeoutMs: 0,
    });
    assert.equal((await clusterStatus(client)).quorum, undefined);
    device.cure();
    assert.ok(await cluster.within(8_000, () => cluster.isFenced(3)));
  });
});

test('an election succeeds although a needed voter takes longer for its ballot than the timeout', async () => {
  const cluster = new SickCluster(new SimWorld(1), { brokers: 3, racks: 0, settings: [] });
  const { world } = cluster;
  await world.run(async () => {
    await cluster.begin();
    await world.sleep(2_000);
    assert.equal(cluster.controller, 1);
    // Broker 3 misses a topic, so only broker 2 can win.
    const { machine } = cluster.server(3);
    world.network.links.add([{ from: cluster.server(1).machine.address, to: machine.address, kind: 'cut' }]);
    await new ClusterClient(cluster.newImpatientClient([1])).createTopic('new', { replicas: [[1]] });
    machine.device.flushMs = 1_200;
    cluster.server(1).cutPower(60_000);
    assert.ok(await cluster.within(30_000, () => cluster.controller === 2), cluster.timeline.join('\n'));
  });
});

test('a restarted broker with a bad link gets its leadership back only after the cure', async () => {
  const cluster = new SickCluster(new SimWorld(1), { brokers: 3, racks: 0, settings: [] });
  const { world } = cluster;
  await world.run(async () => {
    await cluster.begin();
    const server = cluster.server(3);
    server.kill(500);
    const link = { from: cluster.server(2).machine.address, to: server.machine.address };
    const cure = world.network.links.add([{ ...link, kind: 'blocked', port: brokerPort }]);
    await world.sleep(40_000);
    assert.equal(cluster.partitions[2]!.leader, 1);
    cure();
    assert.ok(await cluster.within(35_000, () => cluster.isWhole));
  }, 600_000);
});

test('the follower that meets a shared stall first stays in sync', async () => {
  const cluster = new SickCluster(new SimWorld(1), { brokers: 3, racks: 0, settings: [] });
  const { world, servers } = cluster;
  await world.run(async () => {
    await cluster.begin();
    await world.sleep(2_000);
    cluster.server(3).machine.device.stall();
    const writer = new TimedWriter(cluster, 0, 700);
    await world.sleep(150);
    for (const id of [1, 2]) cluster.server(id).machine.device.stall();
    await world.sleep(3_500);
    for (const { machine } of servers) machine.device.cure();
    await world.sleep(2_000);
    assert.ok(longestMs([writer]) > 3_000);
    assert.deepEqual(cluster.lostRoles, []);
  });
});
