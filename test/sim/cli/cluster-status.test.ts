/** What `caudal cluster status` shows of three simulated brokers, while one is missing and afterwards; and the text of moves. */
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { durationText, statusText } from '../../../cli/cluster/status-text.ts';
import { clusterStatus, type ClusterStatus } from '../../../client/admin/cluster-status.ts';
import { alterConfigs } from '../../../client/admin/configs.ts';
import { type Move, remainingMs } from '../../../client/admin/moves.ts';
import { createTopicsApi } from '../../../common/protocol/generated/create-topics.ts';
import { seedOfRun } from '../../support/seed.ts';
import { createTopicsOf } from '../../support/wire/requests.ts';
import { ClusterOfThree } from '../world/cluster-of-three.ts';

test('shows the quorum, the brokers and the partitions that lack a replica', async () => {
  const cluster = new ClusterOfThree(seedOfRun(1));
  await cluster.world.run(async () => {
    await cluster.startAll();
    await cluster.create('orders', 6);
    const status = (): Promise<ClusterStatus> => clusterStatus(cluster.client.cluster);
    const healthy = await status();
    assert.equal(healthy.partitions, 6);
    assert.deepEqual(healthy.weakPartitions, []);
    assert.deepEqual(
      healthy.brokers.map(({ id, rack, isFenced, replicas, inSync }) => [
        id,
        rack,
        isFenced,
        replicas,
        inSync,
      ]),
      [1, 2, 3].map((id) => [id, `zone-${id}`, false, 6, 6]),
    );
    assert.equal(
      healthy.brokers.reduce((sum, { leaders }) => sum + leaders, 0),
      6,
    );
    const { leaderId, nodes } = healthy.quorum!;
    assert.deepEqual([nodes[0]!.id, nodes[0]!.role, nodes.length], [leaderId, 'leader', 3]);
    assert.match(
      statusText(healthy),
      /\nAll 6 partitions are replicated\.\n\nWrites survive the loss of each known rack and machine\.\nBrokers whose machine is unknown: 1, 2, 3\n$/,
    );

    const dead = nodes[1]!.id;
    cluster.kill(dead);
    let weak = await status();
    while (!weak.brokers[dead - 1]!.isFenced) weak = await status();
    assert.deepEqual(
      weak.weakPartitions.map(({ partition, state }) => [partition, state]),
      [0, 1, 2, 3, 4, 5].map((partition) => [partition, 'under-replicated']),
    );
    assert.deepEqual(
      weak.brokers.filter(({ isFenced }) => isFenced).map(({ id, leaders, inSync }) => [id, leaders, inSync]),
      [[dead, 0, 0]],
    );
    assert.match(statusText(weak), /\nPartitions that need attention: 6 of 6\nTOPIC /);
  });
});

test('names the topics with one copy, and does not call them replicated', async () => {
  const cluster = new ClusterOfThree(seedOfRun(2));
  await cluster.world.run(async () => {
    await cluster.startAll();
    await cluster.create('pair', [1, 2]);
    await cluster.create('solo', [3]);
    const status = await clusterStatus(cluster.client.cluster);
    assert.match(
      statusText(status),
      /\nAll 2 partitions are available\.\n\nTopics with only one copy: solo\n.*--replication-factor 3/,
    );
    assert.doesNotMatch(statusText({ ...status, brokers: status.brokers.slice(1) }), /one copy|replicated/);
  });
});

test('names the first replicated topics that can acknowledge from one disk, until its advice is followed', async () => {
  const cluster = new ClusterOfThree(seedOfRun(3), ['min.insync.replicas=1']);
  const client = cluster.client.cluster;
  await cluster.world.run(async () => {
    await cluster.startAll();
    const names = Array.from({ length: 102 }, (_, at) => `t${100 + at}`);
    await client.askAdmin(createTopicsApi, createTopicsOf(names.toReversed(), { replicationFactor: 3 }));
    await cluster.create('pair', [1, 2]);
    await cluster.create('safe', 1, { 'min.insync.replicas': '2' });
    const status = await clusterStatus(client);
    assert.deepEqual(status.oneDiskTopics, { count: 102, names: names.slice(0, 100) });
    assert.match(
      statusText(status),
      /from one disk: t100, .* t119 and 82 more\n.*`caudal broker alter default --config min.insync.replicas=2`/,
    );
    const set = new Map([['min.insync.replicas', '2']]);
    await alterConfigs(client, { type: 'broker', name: '' }, { set, remove: [] });
    await cluster.world.sleep(1_000);
    assert.doesNotMatch(statusText(await clusterStatus(client)), /one disk/);
  });
});

const move: Move = {
  topic: 'orders',
  partition: 4,
  adding: [3],
  removing: [1],
  copiedBytes: 500,
  totalBytes: 2_000,
  remainingMs: 200_000,
  first: { atMs: 0, copiedBytes: 0 },
};

test('shows moves with their progress and the remaining time, at most 20 of them', () => {
  const moves = Array.from({ length: 22 }, () => move);
  const status = {
    clusterId: 'a',
    quorum: undefined,
    brokers: [],
    partitions: 30,
    internalPartitions: 0,
    singleCopyTopics: [],
    weakPartitions: [],
    moves,
  };
  const lines = statusText(status).split('\n');
  assert.ok(lines.includes('Partitions that are moved to other brokers: 22'));
  assert.equal(lines.filter((line) => /^orders +4 +1 +3 +25% +3m 20s$/.test(line)).length, 20);
  assert.ok(lines.includes('and 2 more'));
});

test('the worst partitions come first, so that the limit of rows never hides them', () => {
  const replicas = [1, 2, 3];
  const behind = {
    partition: 0,
    isInternal: false,
    state: 'under-replicated',
    leader: 1,
    replicas,
    isr: [1, 2],
  } as const;
  const weakPartitions = [
    ...Array.from({ length: 50 }, (_, partition) => ({
      ...behind,
      topic: '__consumer_offsets',
      isInternal: true,
      partition,
    })),
    { ...behind, topic: 'orders' },
    { ...behind, topic: 'last-copy', isr: [1] },
    { ...behind, topic: 'solo', state: 'offline', leader: -1, replicas: [3], isr: [3] } as const,
  ];
  const status = {
    clusterId: 'a',
    quorum: undefined,
    brokers: [],
    partitions: 60,
    internalPartitions: 55,
    singleCopyTopics: [],
    weakPartitions,
    moves: [],
  };
  assert.match(
    statusText(status),
    /ISR\nsolo +0 +offline .*\nlast-copy .*\norders .*\n__consumer_offsets +0 [^]*and 33 more\nInternal topics have 50 of these partitions, and 55 of all/,
  );
});

test('writes are said to survive only the loss of what the cluster knows', () => {
  const conclusion = (racks: readonly (string | null)[], voters: readonly number[]): string | undefined => {
    const rest = { host: 'h', port: 1, isFenced: false, leaders: 0, replicas: 0, inSync: 0 };
    const nodes = voters.map((id) => ({ id, role: 'voter' as const, lag: 0, lagMs: 0 }));
    const status = {
      clusterId: 'a',
      quorum: { leaderId: voters[0]!, epoch: 1, highWatermark: 1, nodes },
      brokers: racks.map((rack, at) => ({ ...rest, id: at + 1, rack, machine: `machine-${at}` })),
      partitions: 0,
      internalPartitions: 0,
      singleCopyTopics: [],
      weakPartitions: [],
      moves: [],
      stoppingLosses: [],
    };
    return statusText(status).split('\n\n').at(-1);
  };
  assert.equal(conclusion(['a', 'b', 'c'], [1, 2, 3]), 'Writes survive the loss of each rack and machine.\n');
  assert.equal(conclusion([null, null, null], [1, 2, 3]), 'Writes survive the loss of each machine.\n');
  assert.equal(
    conclusion(['a', null, null], [1, 2, 3]),
    'Writes survive the loss of each known rack and machine.\nBrokers without a rack: 2, 3\n',
  );
  assert.equal(
    conclusion(['a', 'b', 'c'], [100]),
    'Writes survive the loss of each rack and machine that has no controller.\nControllers whose rack and machine are unknown: 100\n',
  );
});

test('the remaining time follows from the speed of the copies, and is unknown while they stand still', () => {
  const first = { atMs: 1_000, copiedBytes: 100 };
  assert.equal(remainingMs(first, { atMs: 3_000, copiedBytes: 300 }, 1_300), 10_000);
  assert.equal(remainingMs(first, { atMs: 3_000, copiedBytes: 100 }, 1_300), undefined);
  assert.equal(remainingMs(first, first, 1_300), undefined);
  assert.deepEqual([900, 61_000, 7_260_000].map(durationText), ['1s', '1m 1s', '2h 1m']);
});
