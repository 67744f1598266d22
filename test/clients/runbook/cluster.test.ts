// The sections of the runbook about a cluster. The cases share three brokers, and each leaves them healthy, except the last one.

import assert from 'node:assert/strict';
import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { after, afterEach, before, test } from 'node:test';
import { createTopics } from '../../../client/admin/admin.ts';
import { untilVoters } from '../../../client/admin/quorum-description.ts';
import { commitOffsets, committedOffsets } from '../../../client/groups/group-offsets.ts';
import { partitionForKey } from '../../../common/base/hash/murmur2.ts';
import { type CaudalPeer, caudalPeer } from '../../support/caudal.ts';
import { untilReplicated } from '../../support/caudal-cluster.ts';
import { patienceMs } from '../../support/patience.ts';
import { removeFolder } from '../../support/process.ts';
import { reservePort } from '../../support/reserved-port.ts';
import { fillUp, smallDisk } from '../../support/brokers/small-disk.ts';
import { RawProducer } from '../../support/wire/raw-producer.ts';
import {
  corrupt,
  metricsOf,
  newPath,
  skipWithoutMount,
  untilMetric,
  valuesOf,
  withClient,
  withWire,
} from './faults.ts';
import { eventually, inImage, logOf, RunbookSection, scenario, shell, succeed } from './section.ts';
import { addBystanders, bystanderSettings } from './bystanders.ts';

const settings = {
  ...(await bystanderSettings()),
  'log.wal.file.bytes': '4194304',
  'offsets.topic.num.partitions': '1',
  'offsets.topic.replication.factor': '2',
  'transaction.state.log.num.partitions': '1',
  'transaction.state.log.replication.factor': '1',
  'transaction.state.log.min.isr': '1',
  'min.insync.replicas': '1',
  'broker.machine': 'shared',
  // The cases choose the places of replicas.
  'auto.leader.rebalance.enable': 'false',
  // Otherwise a bystander can move to the brokers 2 and 3, which one case erases together.
  'auto.replica.rebalance.enable': 'false',
  // A broker that only pauses must not be fenced: that would move leaders, and change the places of the internal topics.
  'broker.session.timeout.ms': '30000',
};
const controllers = [
  `127.0.0.1:${await reservePort()}`,
  `127.0.0.1:${await reservePort()}`,
  `127.0.0.1:${await reservePort()}`,
];
/** Its hash would choose the first of two partitions. */
const strayKey = ['a', 'b', 'c', 'd'].find((key) => partitionForKey(Buffer.from(key), 2) === 0)!;
let one: CaudalPeer;
let two: CaudalPeer;
let three: CaudalPeer;
let checkBystanders: () => Promise<void>;

function node(id: number, dataFolder?: string): Promise<CaudalPeer> {
  const args = ['--node-id', String(id), '--controller', controllers[id - 1]!, '--peers', controllers.join()];
  return caudalPeer({ args, settings, program: inImage(), ...(dataFolder && { dataFolder }) });
}

/** Otherwise a restore point might add copies to the kept records that a case counts. */
const uncopied = new Map([['remote.log.copy.disable', 'true']]);

async function untilHealthy(): Promise<void> {
  await withClient(one, (cluster) => untilVoters(cluster, 3, patienceMs));
  await untilReplicated([one, two, three]);
}

const produce = (topic: string, value: string): Promise<string> =>
  succeed(one, `echo ${value} | caudal produce ${topic}`);

async function newTopic(name: string, replicas: number[]): Promise<void> {
  const topic = { name, partitions: -1, replicationFactor: -1, configs: uncopied, assignments: [replicas] };
  const [created] = await withClient(one, (cluster) => createTopics(cluster, [topic]));
  assert.equal(created!.error, undefined);
  await produce(name, 'a');
}

const untilStatus = (page: RunbookSection, pattern: RegExp): Promise<void> =>
  eventually(async () => assert.match(await page.run(one, 'caudal cluster status'), pattern));

before(async () => {
  one = await node(1);
  two = await node(2);
  three = await node(3);
  await Promise.all([one, two, three].map((broker) => broker.start()));
  await untilHealthy();
  // No case erases broker 1.
  const offsets = { replicas: [[1, 2]], configs: { 'cleanup.policy': 'compact' } };
  await withWire(one, (client) => client.createTopic('__consumer_offsets', offsets));
  checkBystanders = await addBystanders(() => [one, two, three], [1, 2]);
});
afterEach(() => checkBystanders());
after(() => Promise.all([one, two, three].map((broker) => broker.remove())));

scenario('A cluster', async (page) => {
  await newTopic('pair', [3, 1]);
  assert.match(await page.run(one, 'caudal cluster status'), /All \d+ partitions are replicated/);
  await eventually(() => page.run(one, 'caudal check recovered'));
  // No stop is safe while the quorum elects a leader, which a pause of two seconds causes.
  await eventually(async () =>
    assert.equal(await page.run(one, 'caudal check stop ID', { ID: 2 }), 'It is safe to stop broker 2.\n'),
  );
  await newTopic('single', [2]);
  assert.match(await page.fail(one, 'caudal check stop ID', { ID: 2 }), /offline-partitions +1 +single-0/);
  await eventually(async () =>
    assert.match(await page.fail(one, 'caudal check stop ID', { ID: 2 }), /2, and waiting does not help/),
  );
  await succeed(one, 'caudal topic delete single');
});

scenario('One rack or machine would stop writes', async (page) => {
  await untilStatus(
    page,
    /\nThe loss of machine shared would stop the metadata quorum, and writes to \d+ partitions? of .*pair.*\.\n/,
  );
  assert.match(await metricsOf(one), /^caudal_cluster_stopping_losses\{avoidable="false"\} 1$/m);
});

scenario('Writes are slow', async (page) => {
  const named = /Broker 3 has been marked by an administrator, and is demoted\.\n/;
  await untilHealthy();
  assert.equal(await succeed(one, 'caudal broker demote 3 --dry-run'), 'Broker 3 would be demoted.\n');
  assert.equal(await page.run(one, 'caudal broker demote ID', { ID: 3 }), 'Broker 3 is demoted.\n');
  await untilStatus(
    page,
    /\n +3 .* demoted [^]*\nBroker 3 has been marked[^]*\npair +0 +under-replicated +1 /,
  );
  assert.match(await page.fail(one, 'caudal check stop ID', { ID: 1 }), named);
  await eventually(() => page.run(one, 'caudal check stop ID', { ID: 3 }));
  const metrics = 'caudal check metrics caudal_fsync caudal_disk_pending caudal_event_loop';
  assert.match(await page.run(one, metrics), /^caudal_disk_pending_seconds/m);

  // The demotion outlasts a restart, and the broker becomes ready although it joins no ISR.
  await three.stop();
  await three.start();
  await eventually(async () => assert.match(await succeed(three, 'caudal check ready'), named));
  assert.equal((await fetch(`http://${three.admin}/livez`)).status, 200);
  await page.run(one, 'caudal broker undemote ID', { ID: 3 });
  await untilHealthy();
});

scenario('Under-replicated for a long time', async (page) => {
  await three.stop();
  await untilStatus(page, /\npair +0 +under-replicated +1 +3,1 +1\n/);
  await produce('pair', 'b');
  assert.match(await page.fail(one, 'caudal check stop ID', { ID: 1 }), /not safe to stop broker 1; wait/);
  await three.start();
  await eventually(() => page.run(one, 'caudal check stop ID', { ID: 1 }));
  await untilHealthy();

  await newTopic('stuck', [2, 3]);
  await three.stop();
  await produce('stuck', 'corrupt-record');
  await produce('stuck', 'last');
  await two.stop();
  await corrupt(join(two.dataFolder, 'stuck-0'), 'corrupt-record');
  await Promise.all([two.start(), three.start()]);
  await eventually(async () => page.sees(await logOf(three), 'a partition cannot be copied'));
  await untilStatus(page, /\nstuck +0 +under-replicated /);
  const deletion = 'caudal topic delete-records TOPIC --partition P --before offset:N';
  await new RunbookSection('Quarantined ranges').run(one, deletion, { TOPIC: 'stuck', P: 0, N: 2 });
  await untilHealthy();
  assert.deepEqual(await valuesOf(one, 'stuck'), ['last']);
  await succeed(one, 'caudal topic delete stuck');
});

scenario('A partition without a leader', async (page) => {
  await newTopic('lonely', [3]);
  await withClient(one, (cluster) =>
    commitOffsets(cluster, 'billing', [{ topic: 'lonely', partition: 0, offset: 1 }]),
  );
  const words = { TOPIC: 'lonely', P: 0 };
  const untilDescribed = (pattern: RegExp): Promise<void> =>
    eventually(async () => assert.match(await page.run(one, 'caudal topic describe TOPIC', words), pattern));
  await three.stop();
  await untilDescribed(/Leader: none.*Elr: 3/);
  await three.start();
  await untilDescribed(/Leader: 3/);
  assert.deepEqual(await valuesOf(one, 'lonely'), ['a']);

  await three.stop();
  await removeFolder(three.dataFolder);
  await three.start();
  // Broker 1 may learn later than broker 3 that the replica is empty, and that its broker is active.
  await untilDescribed(/Leader: none.*\tElr: \t/);
  await eventually(async () => assert.match(await succeed(one, 'caudal cluster status'), /\n +3 .* active /));
  const elect = page.line(one, 'caudal topic elect-leader TOPIC', words);
  assert.match(await succeed(one, elect), /would lead/);
  const elected = await succeed(one, `${elect} ${page.line(one, '--partition P', words)} --accept-loss`);
  assert.match(elected, /billing/);
  // The group goes back to the cut by itself, once its coordinator has learned of the election.
  await eventually(async () => {
    const [committed] = await withClient(one, (cluster) => committedOffsets(cluster, 'billing'));
    assert.equal(committed?.offset, 0);
  });
  await produce('lonely', 'new');
  assert.deepEqual(await valuesOf(one, 'lonely'), ['new']);
  await succeed(one, 'caudal topic delete lonely');
  await untilHealthy();
});

scenario('Records have left a log', async (page, context) => {
  const topic = { name: 'ledger', partitions: -1, replicationFactor: -1, configs: uncopied };
  const assignments = [
    [1, 2],
    [3, 2],
  ];
  const [created] = await withClient(one, (cluster) => createTopics(cluster, [{ ...topic, assignments }]));
  assert.equal(created!.error, undefined);
  const write = (value: string): Promise<string> =>
    succeed(one, `echo ${value} | caudal produce ledger --partition 1 --key ${strayKey}`);
  const read = (): Promise<string> => succeed(one, `caudal consume ledger --from start --exit -f '%p %s,'`);
  await write('a');
  await two.stop();
  await write('lost-1');
  await write('lost-2');
  await three.stop();
  await two.start();
  const elect = 'caudal topic elect-leader ledger --partition 1';
  await eventually(async () =>
    assert.match(await succeed(one, `${elect} 2>&1`), /for 7 days\. See `caudal kept[^]*broker 2 would lead/),
  );
  await succeed(one, `${elect} --accept-loss`);
  await write('new');
  assert.match(await page.fail(one, 'caudal kept list'), /broker 3: it is down\n.*the list is incomplete/);

  await three.start();
  await untilHealthy();
  await untilMetric(
    three,
    /^caudal_kept_entries\{place="disk",reason="unclean-election",routine="false"\} 1$/,
  );
  assert.match(await logOf(three), /caudal kept list/);
  assert.match(await page.run(one, 'caudal cluster status'), /Records have left the logs of 1 topic: ledger/);
  assert.match(await page.run(one, 'caudal kept list'), /\nledger +1 +1-2 .* unclean-election .* broker 3\n/);
  const words = { TOPIC: 'ledger', FILE: await newPath(context) };
  await page.run(one, 'caudal kept export TOPIC --format json > FILE', words);
  const lines = (await readFile(words.FILE, 'utf8')).trim().split('\n');
  assert.deepEqual(
    lines
      .map((line) => JSON.parse(line) as Record<string, unknown>)
      .map(({ partition, offset, value }) => [partition, offset, value]),
    [
      [1, 1, 'lost-1'],
      [1, 2, 'lost-2'],
    ],
  );
  for (const verb of ['produce', 'destroy']) {
    assert.equal((await shell(one, `caudal kept ${verb} ledger`)).code, 2, 'a script needs --yes');
    await succeed(one, `caudal kept ${verb} ledger --dry-run`);
  }
  assert.match(
    await page.run(one, 'caudal kept produce TOPIC --yes', words),
    /writes 2 records[^]*Wrote 2 records/,
  );
  assert.equal(await read(), '1 a,1 new,1 lost-1,1 lost-2,');
  assert.match(await succeed(one, 'caudal kept destroy ledger --partition 0 --yes'), /No kept records/);
  assert.match(await page.run(one, 'caudal kept destroy TOPIC --yes', words), /Destroyed 1 of 1 kept copies/);
  assert.equal(await page.run(one, 'caudal kept list'), 'No kept records were found.\n');
  assert.doesNotMatch(await metricsOf(three), /^caudal_kept_entries\{/m);
  assert.equal(await read(), '1 a,1 new,1 lost-1,1 lost-2,');
  await succeed(one, 'caudal topic delete ledger');
});

scenario('The quorum has no majority', async (page) => {
  await Promise.all([two.kill(), three.kill()]);
  await untilMetric(one, /^kafka_server_raftmetrics_current_leader -1$/);
  assert.match(await succeed(one, 'caudal check ready || true'), /failed .*no leader/);
  const status = await shell(one, page.line(one, 'caudal cluster status'));
  assert.match(status.stderr, /the metadata quorum has no leader/);
  assert.equal(status.stdout.match(/^ +\d +127/gm)?.length, 3);
  await Promise.all([two.start(), three.start()]);
  await untilHealthy();

  await Promise.all([two.kill(), three.kill()]);
  await Promise.all([removeFolder(two.dataFolder), removeFolder(three.dataFolder)]);
  await one.stop();
  assert.match(await page.run(one, 'caudal quorum recover --data-dir DATA'), /Nothing was changed/);
  assert.match(
    await page.run(one, 'caudal quorum recover --data-dir DATA --execute'),
    /Broker 1 is now the only voter/,
  );
  await one.start();
  await Promise.all([two.start(), three.start()]);
  assert.deepEqual(await valuesOf(one, 'pair'), ['a', 'b']);
  await withClient(one, (cluster) => untilVoters(cluster, 3, patienceMs));
  await untilHealthy();
});

scenario(
  'A full disk of one broker',
  async (page, context) => {
    const disk = smallDisk(context, 64)!;
    await three.stop();
    const onLargeDisk = three;
    await succeed(one, `cp -a ${onLargeDisk.dataFolder} ${disk}/data`);
    three = await node(3, join(disk, 'data'));
    await onLargeDisk.remove();
    await three.start();
    await untilHealthy();
    await newTopic('moved', [3, 1]);
    fillUp(join(disk, 'filler'));
    await succeed(one, `node -p '"x".repeat(500000)' | caudal produce moved`);
    await eventually(async () =>
      assert.match(await succeed(one, 'caudal topic describe moved'), /Leader: 1\tReplicas: 3,1\tIsr: 1\t/),
    );
    await untilStatus(page, /\nBroker 3 has a full disk, and is demoted\.\n/);
    assert.equal(await page.run(one, 'caudal broker drain ID', { ID: 3 }), 'Broker 3 is empty.\n');
    assert.equal((await valuesOf(one, 'moved')).length, 2);
    await rm(join(disk, 'filler'));
    await succeed(one, 'caudal broker undrain 3');
    await three.remove();
    three = await node(3);
    await three.start();
    await untilHealthy();
  },
  skipWithoutMount(),
);

test('a transaction whose coordinator is away is not reported as hanging', async () => {
  await withWire(one, (client) => new RawProducer(client, 'payments').findCoordinator());
  const coordinatorId = (await withClient(one, (cluster) => cluster.routeWhenReady('__transaction_state')))
    .partitions[0]!.leaderId;
  const coordinator = [one, two, three][coordinatorId - 1]!;
  const leader = coordinator === one ? two : one;
  await newTopic('paid', [leader === one ? 1 : 2]);
  const identity = await withWire(coordinator, async (client) => {
    const producer = new RawProducer(client, 'payments');
    const own = await producer.init({ timeoutMs: 900_000 });
    await eventually(async () => assert.deepEqual(await producer.add(own, { paid: [0] }), ['NONE']));
    return own;
  });
  const record = { topic: 'paid', value: 'open' };
  assert.equal(
    await withWire(leader, (client) => new RawProducer(client, 'payments').produce(identity, record, 11)),
    'NONE',
  );
  await coordinator.stop();
  // The other broker may still name the stopped one as the leader. The command would then report a refused connection.
  await eventually(async () =>
    assert.match(await succeed(leader, 'caudal topic describe __transaction_state'), /Leader: none/),
  );
  const { code, stdout, stderr } = await shell(leader, 'caudal transaction find-hanging --timeout 5s');
  assert.deepEqual([code, stdout], [1, '']);
  assert.match(stderr, /__transaction_state-0: LEADER_NOT_AVAILABLE/);
  await coordinator.start();
  await untilHealthy();
  assert.equal(await succeed(leader, 'caudal transaction find-hanging'), 'No transaction hangs.\n');
  // The next case erases broker 3, so it must not have the only replica of anything.
  await succeed(one, 'caudal broker drain 3 && caudal broker undrain 3');
});

scenario('A lost disk, or an erased node', async (page) => {
  await newTopic('copied', [3, 2]);
  await three.kill();
  await removeFolder(three.dataFolder);
  await eventually(() => page.fail(one, 'caudal check recovered'));
  await three.start();
  await eventually(() => page.run(one, 'caudal check recovered'));
  assert.match(await succeed(one, 'caudal topic describe copied'), /Isr: (2,3|3,2)\t/);

  assert.match(await page.fail(one, 'caudal broker unregister ID', { ID: 3 }), /broker 3 is active/);
  await three.kill();
  await untilStatus(page, /\n +3 .* fenced /);
  await page.run(one, 'caudal broker alter ID --config broker.absence=volume-lost', { ID: 3 });
  await untilStatus(page, /\n +3 .* fenced +0 +0 +0 +shared\n/);
  assert.equal(await page.run(one, 'caudal broker unregister ID', { ID: 3 }), 'Unregistered broker 3.\n');
  await eventually(async () => assert.doesNotMatch(await page.run(one, 'caudal cluster status'), /fenced/));
  assert.deepEqual(await valuesOf(one, 'copied'), ['a']);
  await eventually(() => page.run(one, 'caudal check recovered'));
});
