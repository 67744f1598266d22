/** A repair or a lost file may cost records. Groups must then skip no new ones, and other logs must not change. */
import assert from 'node:assert/strict';
import { mock } from 'node:test';
import { BrokerSessions } from '../../../broker/host/controller/broker-sessions.ts';
import { flushModeField } from '../../../broker/host/controller/flush-mode-tag.ts';
import { readShortened } from '../../../broker/host/membership/shortened-note.ts';
import { exportFolder } from '../../../broker/offline/folder-export.ts';
import { planPartitionRepair } from '../../../broker/repair/partition-repair.ts';
import type { RepairContext, RepairPlan } from '../../../broker/repair/repair.ts';
import { planStrayRepair } from '../../../broker/repair/stray-repair.ts';
import { planWalRepair } from '../../../broker/repair/wal-repair.ts';
import { stagedRepairName } from '../../../broker/log/recovery/staged-repair.ts';
import { segmentName } from '../../../broker/log/segment/segment.ts';
import { DiskError, type OpenMode } from '../../../common/port/disk.ts';
import type { BrokerRegistrationRequest } from '../../../common/protocol/generated/broker-registration.ts';
import { batchBytes } from '../../../common/protocol/record-batch.ts';
import { ledgerBystander, valuesFrom } from '../../support/wire/bystanders.ts';
import { RawProducer } from '../../support/wire/raw-producer.ts';
import { Administrator } from '../scenario/administrator.ts';
import { orders } from '../scenario/scripted-cluster.ts';
import { SimDisk } from '../world/sim-disk.ts';
import { type RepairFixture, type RepairLayout, repairStory } from './repair-fixture.ts';

const both: readonly RepairLayout[] = ['alone', 'in a cluster'];
const cutOrders = (context: RepairContext): Promise<RepairPlan> => planPartitionRepair(context, 'orders-0');
const fromBackup = (context: RepairContext): Promise<RepairPlan> =>
  planPartitionRepair(context, 'orders-0', '/backup');

const create = (fixture: RepairFixture, replicas = [1], configs = {}): Promise<unknown> =>
  fixture.client
    .at(1)
    .createTopic(orders, { replicas: [replicas], configs: { 'min.insync.replicas': 1, ...configs } });

/** Returns the text of the plan. */
async function repairAndStart(fixture: RepairFixture, planOf: typeof cutOrders): Promise<string> {
  const { lines, execute } = await planOf(fixture.context());
  await execute!();
  await fixture.start();
  return lines.join('\n');
}

async function damagePartition(fixture: RepairFixture): Promise<void> {
  await create(fixture, [1], { 'segment.ms': 1 });
  await fixture.write('a', 'b', 'corrupt', 'd');
  await fixture.cluster.stop(1);
  await fixture.corrupt('/data/orders-0', 'corrupt');
}

/** The commit of the group has reached its segment, but the last records have not. */
async function damageWal(fixture: RepairFixture, replicas = [1]): Promise<void> {
  // With a lower minimum, the replica that is fenced first would not stay eligible.
  await create(fixture, replicas, { 'min.insync.replicas': replicas.length });
  await fixture.write('a', 'b');
  await fixture.cluster.broker(1).storage.checkpointer.run();
  await fixture.write('corrupt', 'd', 'e');
  fixture.cluster.kill(1);
  for (const folder of ['/data/wal', '/data/orders-0']) await fixture.corrupt(folder, 'corrupt');
}

repairStory('a partition from a backup has the only loss', both, async (fixture) => {
  await create(fixture);
  await fixture.write('a', 'b');
  await fixture.backUp();
  await fixture.write('c', 'd');
  await fixture.cluster.stop(1);
  assert.match(
    await repairAndStart(fixture, fromBackup),
    /Lost.*: offsets 2 to 3\n.*caudal kept list.*\n.*Spark or Flink.*\nWithout --from/,
  );
  await fixture.assertContinuesAfter('a', 'b');
  await fixture.cluster.stop(1);
  await fixture.start();
  const { losses, leaderRecoveryState } = fixture.cluster.partition();
  assert.deepEqual([losses?.length, leaderRecoveryState], [1, 0]);
  assert.equal(fixture.cluster.partition(ledgerBystander).losses, undefined);
});

for (const [source, planOf] of Object.entries({ 'from a backup': fromBackup, 'without a folder': cutOrders }))
  repairStory(`a tiered partition ${source} continues after its objects`, both, async (fixture) => {
    await create(fixture, [1], { 'remote.storage.enable': 'true', 'local.retention.ms': 1 });
    await fixture.write('a');
    await fixture.untilUploaded(orders);
    await fixture.backUp();
    await fixture.write('b', 'c');
    await fixture.untilUploaded(orders);
    await fixture.cluster.stop(1);
    fixture.disk.removeDirectory('/data/orders-0');
    await repairAndStart(fixture, planOf);
    await fixture.assertContinuesAfter('a', 'b', 'c');
  });

repairStory(
  'a plan that moves the log start warns of the stray directories',
  ['without a bucket'],
  async (fixture) => {
    await damagePartition(fixture);
    const planText = async (): Promise<string> => (await cutOrders(fixture.context())).lines.join('\n');
    assert.doesNotMatch(await planText(), /last copy/);
    fixture.disk.remove(`/data/orders-0/${segmentName(0)}.log`);
    assert.match(
      await planText(),
      /deletes the offsets below 1 from its stray directories of orders-0.*last copy/,
    );
  },
);

repairStory('a repaired partition still hides its aborted records', ['alone'], async (fixture) => {
  await create(fixture, [1], { 'segment.ms': 1 });
  const producer = new RawProducer(fixture.leaderOf(), 'payments');
  await producer.findCoordinator();
  const identity = await producer.init();
  await producer.add(identity, { [orders]: [0] });
  await producer.produce(identity, { topic: orders, value: 'aborted' }, 11);
  await producer.end(identity, false, 4);
  await fixture.cluster.world.sleep(1_000);
  await fixture.write('a', 'b', 'corrupt');
  await fixture.cluster.stop(1);
  await fixture.corrupt('/data/orders-0', 'corrupt');
  await repairAndStart(fixture, cutOrders);
  for (let round = 0; round < 2; round++) {
    const first = await fixture.leaderOf().fetchPartition(orders, { offset: 0, isolationLevel: 1 });
    assert.deepEqual([first.abortedTransactions?.length, first.lastStableOffset], [1, 4]);
    await fixture.cluster.broker(1).storage.checkpointer.run();
    fixture.cluster.cutPower(1);
    await fixture.start();
  }
});

repairStory(
  'a repaired follower keeps an open transaction when it truncates',
  ['in a cluster'],
  async (fixture) => {
    const { cluster } = fixture;
    await create(fixture, [1, 2]);
    await new RawProducer(fixture.leaderOf(), 'payments').findCoordinator();
    const producer = new RawProducer(fixture.leaderOf('__transaction_state'), 'payments');
    const identity = await producer.init();
    await producer.add(identity, { [orders]: [0] });
    await new RawProducer(fixture.leaderOf(), 'payments').produce(
      identity,
      { topic: orders, value: 'open' },
      11,
    );
    await cluster.stop(2);
    await fixture.write('a', 'corrupt');
    await cluster.stop(1);
    await fixture.corrupt('/data/orders-0', 'corrupt');
    await cluster.start([2]);
    await new Administrator(cluster).elect('unclean');
    await repairAndStart(fixture, cutOrders);
    assert.equal(cluster.log(1).truncations, 1);
    const open = Array.from(cluster.log(1).producers.entries(), (entry) => entry.currentTxnFirstOffset);
    assert.deepEqual(open, [0]);
  },
);

repairStory(
  'a repair finds a base offset that has moved within a gap',
  ['without a bucket'],
  async (fixture) => {
    const { cluster } = fixture;
    await create(fixture, [1], { 'cleanup.policy': 'compact', 'segment.ms': 5_000 });
    await fixture.write('a', 'b', 'b', 'c');
    await cluster.world.sleep(6_000);
    await fixture.write('d');
    await cluster.until(() => cluster.log(1).cleanedOffset >= 4);
    const { logPath } = cluster.log(1).segments[0]!;
    await cluster.stop(1);
    const secondBatch = batchBytes(fixture.disk.readFile(logPath), 0);
    const file = fixture.disk.open(logPath, 'write');
    file.writeSync([Uint8Array.of(1)], secondBatch + 7);
    file.close();
    await repairAndStart(fixture, cutOrders);
    await fixture.assertContinuesAfter('a');
  },
);

repairStory('groups follow the loss of a write-ahead log', both, async (fixture) => {
  await damageWal(fixture);
  await repairAndStart(fixture, planWalRepair);
  await fixture.assertContinuesAfter('a', 'b');
});

repairStory('a deletion since the checkpoint outlasts the write-ahead log', ['alone'], async (fixture) => {
  await create(fixture);
  await fixture.write('a', 'b');
  await fixture.cluster.broker(1).storage.checkpointer.run();
  await fixture.write('corrupt', 'd');
  await fixture.leaderOf().deleteRecords(orders, 1);
  fixture.cluster.kill(1);
  await fixture.corrupt('/data/wal', 'corrupt');
  await repairAndStart(fixture, planWalRepair);
  assert.equal(await fixture.leaderOf().logStart(orders), 1);
  assert.deepEqual(await valuesFrom(fixture.leaderOf(), orders, 1), ['b', 'corrupt', 'd']);
});

repairStory(
  'a replica without its write-ahead log waits for a whole one',
  ['in a cluster'],
  async (fixture) => {
    await damageWal(fixture, [1, 2]);
    fixture.cluster.kill(2);
    await assert.rejects(cutOrders(fixture.context()), /broker 2 has all records/);
    await repairAndStart(fixture, planWalRepair);
    assert.equal(fixture.cluster.partition().leader, -1);
    await fixture.cluster.start([2]);
    await fixture.cluster.untilWhole();
    await fixture.cluster.world.sleep(5_000);
    await fixture.assertContinuesAfter('a', 'b', 'corrupt', 'd', 'e');
  },
);

repairStory(
  'the last whole replica needs an election after its repair',
  ['in a cluster'],
  async (fixture) => {
    const { cluster } = fixture;
    await create(fixture, [1, 2]);
    await fixture.write('a', 'corrupt');
    await cluster.stop(2);
    await fixture.write('c');
    await cluster.stop(1);
    await fixture.corrupt('/data/orders-0', 'corrupt');
    assert.match(await repairAndStart(fixture, cutOrders), /elect-leader orders/);
    await cluster.start([2]);
    assert.equal(cluster.partition().leader, -1);
    await new Administrator(cluster).elect('unclean');
    await cluster.world.sleep(10_000);
    await fixture.assertContinuesAfter('a', 'corrupt');
  },
);

const lostFiles = {
  'its write-ahead log': /^wal$/,
  'that log and its checkpoint': /^(wal|caudal-recovery-checkpoint)$/,
  'that log and all checkpoints': /^wal$|-checkpoint$/,
};
for (const [files, pattern] of Object.entries(lostFiles))
  repairStory(`a start without ${files} notes the loss`, ['alone'], async (fixture) => {
    await damageWal(fixture);
    for (const { name, directory } of fixture.disk.list('/data'))
      if (pattern.test(name)) fixture.disk[directory ? 'removeDirectory' : 'remove'](`/data/${name}`);
    await fixture.start();
    await fixture.assertContinuesAfter('a', 'b');
  });

/** Runs a repair. Returns the disks that a power cut or a kill could have left at each of its syncs. */
async function interrupted(fixture: RepairFixture, planOf: typeof cutOrders): Promise<SimDisk[]> {
  const { disk } = fixture;
  const disks: SimDisk[] = [];
  const { execute } = await planOf(fixture.context());
  disk.onDurableEffect(() => {
    for (const kept of ['pages', 'everything'] as const) disks.push(disk.survivor(disk.prng, {}, kept));
    return 'go-on';
  });
  await execute!();
  disk.onDurableEffect(undefined);
  return disks;
}

const opensInOldRelease = (disk: SimDisk): boolean =>
  /^version=1$/m.test(Buffer.from(disk.readFile('/data/meta.properties')).toString());

for (const [subject, damage, planOf] of [
  ['a partition', damagePartition, cutOrders],
  ['the write-ahead log', damageWal, planWalRepair],
] as const)
  repairStory(
    `the repair of ${subject} survives a crash at each step`,
    ['without a bucket'],
    async (fixture) => {
      await damage(fixture);
      const machine = fixture.cluster.machine(1);
      const disks = await interrupted(fixture, planOf);
      assert.ok(disks.length > 20);
      for (const disk of disks) {
        machine.cutPower();
        machine.powerOn('everything', disk);
        const isChanged = disk.list('/data').some(({ name }) => /^caudal-repair$|-stray$/.test(name));
        assert.ok(!(isChanged && opensInOldRelease(disk)), 'release 0.3.0 would ignore the repair');
        // The start completes a committed repair. Otherwise the administrator repeats the command.
        if (!disk.exists(`/data/${stagedRepairName}`)) await (await planOf(fixture.context())).execute?.();
        await fixture.start();
        assert.ok(opensInOldRelease(fixture.disk));
        await fixture.assertContinuesAfter('a', 'b');
      }
    },
  );

repairStory(
  'a start admits old releases after an abandoned repair',
  ['without a bucket'],
  async (fixture) => {
    await damagePartition(fixture);
    const disk = (await interrupted(fixture, cutOrders)).find((one) => !opensInOldRelease(one))!;
    assert.ok(!disk.exists(`/data/${stagedRepairName}`));
    const machine = fixture.cluster.machine(1);
    machine.cutPower();
    machine.powerOn('everything', disk);
    await fixture.start();
    assert.ok(opensInOldRelease(fixture.disk));
    assert.equal(fixture.cluster.partition().losses, undefined);
  },
);

/** The disk has no space for a new `meta.properties` during `work`. */
async function withoutSpace(work: () => Promise<unknown>): Promise<void> {
  const open = Reflect.get(SimDisk.prototype, 'open');
  function refusing(this: SimDisk, path: string, mode: OpenMode): unknown {
    if (path === '/data/meta.properties.tmp') throw new DiskError('no-space', path, 'ENOSPC');
    return open.call(this, path, mode);
  }
  const replaced = mock.method(SimDisk.prototype, 'open', refusing);
  await work().finally(() => replaced.mock.restore());
}

repairStory('a repair on a full disk hides no later loss', ['without a bucket'], async (fixture) => {
  await damageWal(fixture);
  await assert.rejects(
    withoutSpace(() => repairAndStart(fixture, planWalRepair)),
    /ENOSPC/,
  );
  fixture.disk.removeDirectory('/data/wal');
  await fixture.start();
  assert.equal(fixture.cluster.partition().losses?.length, 1);
  await fixture.assertContinuesAfter('a', 'b');
});

repairStory('a start on a full disk reports a repair only once', ['without a bucket'], async (fixture) => {
  await damagePartition(fixture);
  await (await cutOrders(fixture.context())).execute!();
  await withoutSpace(() => fixture.start());
  await fixture.cluster.stop(1);
  await fixture.start();
  assert.deepEqual(fixture.cluster.broker(1).storage.shortened, []);
  assert.ok(opensInOldRelease(fixture.disk));
  await fixture.assertContinuesAfter('a', 'b');
});

repairStory('a lost checkpoint is reported only once', ['without a bucket'], async (fixture) => {
  const { cluster } = fixture;
  await cluster.stop(1);
  fixture.disk.remove('/data/caudal-recovery-checkpoint');
  await fixture.start();
  cluster.kill(1);
  await fixture.start();
  assert.equal(cluster.broker(1).storage.shortened, undefined);
  assert.equal(cluster.partition(ledgerBystander).losses?.length, 1);
  await fixture.bystanders.assertUnchanged();
});

/** Controllers skip the field with the shortened logs, as those of release 0.3.0 do. */
async function withOldControllers(work: () => Promise<unknown>): Promise<void> {
  const register = Reflect.get(BrokerSessions.prototype, 'register');
  function withoutField(this: BrokerSessions, request: BrokerRegistrationRequest): unknown {
    const unknownTags = request.unknownTags?.filter(({ tag }) => tag === flushModeField.tag) ?? [];
    return register.call(this, { ...request, unknownTags });
  }
  const replaced = mock.method(BrokerSessions.prototype, 'register', withoutField);
  await work().finally(() => replaced.mock.restore());
  assert.ok(replaced.mock.callCount() > 0);
}

repairStory('an old controller notes the loss of a repair', ['in a cluster'], async (fixture) => {
  await damagePartition(fixture);
  await withOldControllers(() => repairAndStart(fixture, cutOrders));
  await fixture.assertContinuesAfter('a', 'b');
});

repairStory('an old controller notes no loss if there was none', ['in a cluster'], async (fixture) => {
  await create(fixture);
  await fixture.write('corrupt', 'b', 'c');
  await fixture.cluster.stop(1);
  await fixture.corrupt('/data/wal', 'corrupt');
  await withOldControllers(async () =>
    assert.match(await repairAndStart(fixture, planWalRepair), /no record is lost/),
  );
  assert.equal(fixture.cluster.partition().losses, undefined);
  await fixture.assertContinuesAfter('corrupt', 'b', 'c');
});

repairStory('a folder that has never served has lost nothing', ['in a cluster'], async ({ cluster }) => {
  const machine = cluster.machine(4);
  const { disk } = machine;
  let early: SimDisk | undefined;
  disk.onDurableEffect(() => {
    if (disk.exists('/data/wal')) early ??= disk.survivor(disk.prng, {}, 'everything');
    return 'go-on';
  });
  await cluster.start([4]);
  machine.cutPower();
  machine.powerOn('everything', early);
  const order = { directory: '/data', topic: ledgerBystander, fromOffset: 0, flushMode: 'durable' };
  await exportFolder(machine.ports, {
    ...order,
    isKept: false,
    onKeptLeftOut() {},
    print: () => Promise.resolve(),
  });
  assert.equal(readShortened(machine.disk, '/data'), undefined);
});

repairStory('a repair refuses to do harm', ['without a bucket'], async (fixture) => {
  await create(fixture);
  await fixture.write('a');
  await fixture.backUp();
  await fixture.leaderOf().deleteTopic(orders);
  await create(fixture);
  await fixture.write('b');
  fixture.cluster.kill(1);
  await assert.rejects(cutOrders(fixture.context()), /needs a graceful shutdown/);
  assert.equal((await planWalRepair(fixture.context())).execute, undefined);
  await fixture.start();
  await fixture.cluster.stop(1);
  const context = fixture.context();
  for (const name of ['orders-0', 'witness-empty-0', 'witness-compacted-0'])
    assert.equal((await planPartitionRepair(context, name)).execute, undefined, name);
  await assert.rejects(fromBackup(context), /another topic of that name/);
  await assert.rejects(planPartitionRepair(context, 'orders-0', '/typo'), /copy of the whole data folder/);
  await assert.rejects(planPartitionRepair(context, 'orders-1'), /has no partition/);
  for (const name of ['orders-0', 'wal', '__cluster_metadata-0', '../backup'])
    assert.throws(() => planStrayRepair(context, [name]), /not a stray folder/);
});
