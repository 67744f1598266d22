/** A stray directory is deleted when its records are deleted or verified elsewhere. It stays while it may have the only copy of one. */
import assert from 'node:assert/strict';
import { mock } from 'node:test';
import { replaceFile } from '../../../broker/log/files/atomic-file.ts';
import { segmentName } from '../../../broker/log/segment/segment.ts';
import { MetricRegistry } from '../../../common/base/metrics.ts';
import { prometheusText } from '../../../common/telemetry/prometheus.ts';
import { keyed } from '../../support/wire/bystanders.ts';
import { type Actors, frequentSnapshots, scenarioWith } from '../scenario/scenario.ts';
import { orders, type ScriptedCluster } from '../scenario/scripted-cluster.ts';

const story = scenarioWith(
  'log.retention.check.interval.ms=1000',
  'log.cleaner.backoff.ms=1000',
  'log.message.timestamp.type=LogAppendTime',
  frequentSnapshots,
);
const manyPassesMs = 30_000;
const folder = '/data/orders-0';
const stray = '/data/orders-0.older-stray';

/** The values among `candidates` that the stray and deleted directories of broker 3 have. */
function leftOver(cluster: ScriptedCluster, candidates = ['first', 'second', 'third']): string[] {
  const files = cluster.machine(3).disk.inspect((path) => /-(stray|delete)\//.test(path));
  return candidates.filter((value) => files.some((bytes) => Buffer.from(bytes).includes(value)));
}

async function assertLeft(cluster: ScriptedCluster, ...values: readonly string[]): Promise<void> {
  await cluster.world.sleep(manyPassesMs);
  assert.deepEqual(leftOver(cluster), values);
}

/** Each value gets a segment of its own. */
async function write({ cluster, client }: Actors, ...values: readonly string[]): Promise<void> {
  for (const value of values) {
    await cluster.world.sleep(10);
    await client.at(cluster.partition().leader).append(orders, [keyed(value)]);
  }
}

async function begin(actors: Actors, replicas: readonly number[], configs = {}): Promise<void> {
  await actors.cluster.create(orders, replicas, {
    'segment.ms': '1',
    'file.delete.delay.ms': '0',
    ...configs,
  });
  await write(actors, 'first', 'second', 'third');
}

/** Copies the directory of broker 3. The returned function restarts that broker with the copy as a stray, as an older release leaves it. */
function copyFolder(cluster: ScriptedCluster): (meanwhile?: () => Promise<unknown>) => Promise<void> {
  const { disk: before } = cluster.machine(3);
  const files = before.list(folder).map(({ name }) => [name, before.readFile(`${folder}/${name}`)] as const);
  return async (meanwhile) => {
    await cluster.stop(3);
    const { disk } = cluster.machine(3);
    disk.makeDirectory(stray);
    for (const [name, bytes] of files) await replaceFile(disk, `${stray}/${name}`, bytes);
    await disk.syncDirectory('/data');
    await meanwhile?.();
    await cluster.start([3]);
  };
}

/** Broker 3 gets a stray directory whose last record an unclean election has removed from the partition. */
async function loseThird(actors: Actors): Promise<void> {
  const { cluster, admin } = actors;
  await cluster.create(orders, [3, 2], { 'segment.ms': '1' });
  await write(actors, 'first', 'second');
  await cluster.stop(2);
  await write(actors, 'third');
  cluster.cut(2, 3);
  await cluster.start([2]);
  await copyFolder(cluster)(async () => {
    await admin.elect('unclean');
    cluster.heal();
  });
  await cluster.untilWhole();
}

async function flipByte(cluster: ScriptedCluster, id: number, value: string): Promise<void> {
  const { disk } = cluster.machine(id);
  const paths = cluster.log(id).segments.map(({ logPath }) => logPath);
  const path = paths.find((one) => Buffer.from(disk.readFile(one)).includes(value))!;
  const file = disk.open(path, 'write');
  file.writeSync([Uint8Array.of(0)], Buffer.from(disk.readFile(path)).indexOf(value));
  await file.sync().finally(() => file.close());
}

story(
  'a stray directory is deleted only after the moved partition has its last intact batch',
  async (actors) => {
    const { cluster, admin } = actors;
    await begin(actors, [3]);
    const leaveStray = copyFolder(cluster);
    await admin.move([2]);
    await cluster.world.sleep(manyPassesMs);
    await flipByte(cluster, 2, 'third');
    await leaveStray();
    await assertLeft(cluster);
    assert.deepEqual(await cluster.values(2), ['first', 'second', 'third']);
  },
);

story('a damaged base offset does not hide the earlier segments of a stray directory', async (actors) => {
  const { cluster, admin } = actors;
  await begin(actors, [3]);
  const leaveStray = copyFolder(cluster);
  await admin.move([2]);
  await cluster.world.sleep(manyPassesMs);
  await flipByte(cluster, 2, 'second');
  await leaveStray(async () => {
    const { disk } = cluster.machine(3);
    const path = `${stray}/${segmentName(2)}.log`;
    await replaceFile(disk, path, disk.readFile(path).fill(0, 0, 8));
  });
  await assertLeft(cluster);
  assert.deepEqual(await cluster.values(2), ['first', 'second', 'third']);
});

story('the metric counts a stray directory without a call to a stalled disk', async (actors) => {
  const { cluster } = actors;
  await loseThird(actors);
  const registry = new MetricRegistry(1000);
  cluster.broker(3).observe(registry);
  const { disk } = cluster.broker(3).storage.store.context;
  const stall = mock.method(disk as Required<typeof disk>, 'untilResponsive', () => new Promise(() => {}));
  const list = mock.method(disk, 'list');
  assert.match([...prometheusText(registry)].join(''), /^caudal_stray_directories 1$/m);
  assert.equal(list.mock.callCount(), 0);
  stall.mock.restore();
  list.mock.restore();
});

story('the directory of a replaced replica stays until its successor is in the ISR', async (actors) => {
  const { cluster } = actors;
  await begin(actors, [2, 3]);
  const { logPath } = cluster.log(3).segments.findLast(({ size }) => size > 0)!;
  await cluster.stop(3);
  cluster.machine(3).disk.remove(logPath);
  cluster.machine(3).disk.removeDirectory('/data/wal');
  cluster.cut(3, 2);
  await cluster.start([3]);
  await assertLeft(cluster, 'first', 'second');
  cluster.heal();
  await cluster.untilWhole();
  await assertLeft(cluster);
  assert.deepEqual(cluster.folders(3), ['orders-0']);
});

story('a stray directory is deleted although its last record was never committed', async (actors) => {
  const { cluster, client } = actors;
  await begin(actors, [3, 2]);
  cluster.cut(2, 3);
  cluster.cut(3, 2);
  await client.write(3, 'uncommitted', { acks: 1 });
  const leaveStray = copyFolder(cluster);
  await leaveStray(async () => {
    assert.deepEqual(leftOver(cluster, ['uncommitted']), ['uncommitted']);
    cluster.heal();
  });
  await assertLeft(cluster);
  assert.deepEqual(await cluster.values(3), ['first', 'second', 'third']);
});

story(
  'a value that a tombstone has erased leaves the stray directory of a compacted topic',
  async (actors) => {
    const { cluster, client, admin } = actors;
    await begin(actors, [2, 3], { 'cleanup.policy': 'compact', 'max.compaction.lag.ms': '1000' });
    const leaveStray = copyFolder(cluster);
    await admin.move([2]);
    for (const value of ['first', 'second', 'third'])
      await client.at(2).append(orders, [{ ...keyed(value), value: null }]);
    await cluster.world.sleep(manyPassesMs);
    await leaveStray();
    await assertLeft(cluster);
  },
);

story(
  'a stray directory stays while the moved partition is damaged, and DeleteRecords reaches it',
  async (actors) => {
    const { cluster, client, admin } = actors;
    await begin(actors, [3]);
    await admin.move([3, 2]);
    await flipByte(cluster, 3, 'second');
    const leaveStray = copyFolder(cluster);
    await admin.move([2]);
    await cluster.world.sleep(manyPassesMs);
    await flipByte(cluster, 2, 'second');
    await leaveStray();
    await assertLeft(cluster, 'first', 'third');
    await client.at(2).deleteRecords(orders, 1);
    await assertLeft(cluster, 'third');
    await client.at(2).deleteRecords(orders, 3);
    await assertLeft(cluster);
  },
);

story(
  'a stray directory with a lost record stays and is reported, until retention reaches it',
  async (actors) => {
    const { cluster, admin } = actors;
    await loseThird(actors);
    await write(actors, 'replacement');
    await assertLeft(cluster, 'first', 'second', 'third');
    assert.equal(cluster.warnings.filter((line) => line === '3: a stray directory stays').length, 1);
    await admin.set('topic', 'retention.ms', 1);
    await assertLeft(cluster);
  },
);

for (const [name, replicas] of Object.entries({ 'the same broker': [3], 'another broker': [2] }))
  story(`a stray directory stays if the only replica has begun again, and is on ${name}`, async (actors) => {
    const { cluster, admin } = actors;
    await cluster.create(orders, [3]);
    // The same broker writes other records in the same leader epoch. The other one gets an empty log.
    if (replicas[0] === 3) await write(actors, 'other', 'other', 'other', 'other');
    else await admin.move(replicas).then(() => write(actors, 'other', 'other', 'other', 'other'));
    await cluster.create('donor', [3]);
    for (const value of ['first', 'second', 'third'])
      await actors.client.at(3).append('donor', [keyed(value)]);
    const segment = `${segmentName(0)}.log`;
    const { id } = cluster.image.topics.visibleByName.get(orders)!;
    await cluster.stop(3);
    const { disk } = cluster.machine(3);
    disk.makeDirectory(stray);
    await replaceFile(disk, `${stray}/${segment}`, disk.readFile(`/data/donor-0/${segment}`));
    await replaceFile(disk, `${stray}/partition.metadata`, `version: 0\ntopic_id: ${id}`);
    await cluster.start([3]);
    await assertLeft(cluster, 'first', 'second', 'third');
    await admin.deleteTopic();
    await assertLeft(cluster);
  });

story('the deletion of a topic reaches the stray directory of a broker that was down', async (actors) => {
  const { cluster, admin } = actors;
  await loseThird(actors);
  await admin.trimMetadataLog();
  await cluster.stop(3);
  await admin.deleteTopic();
  await cluster.start([3]);
  await assertLeft(cluster);
});

story('a stray directory of a deleted topic stays until the purge', async (actors) => {
  const { cluster, admin } = actors;
  await loseThird(actors);
  await admin.set('broker', 'caudal.topic.undelete.ms', 1.5 * manyPassesMs);
  await admin.deleteTopic();
  await assertLeft(cluster, 'first', 'second', 'third');
  await cluster.world.sleep(manyPassesMs);
  await assertLeft(cluster);
});

story('a stray directory stays and is reported if the cluster does not know its topic', async (actors) => {
  const { cluster, admin } = actors;
  await begin(actors, [2, 3]);
  await copyFolder(cluster)(async () => {
    await admin.deleteTopic();
    await admin.trimMetadataLog();
    await cluster.create(orders, [2]);
    await write(actors, 'a', 'b', 'c', 'd');
    await actors.client.at(2).deleteRecords(orders, 4);
  });
  await assertLeft(cluster, 'first', 'second', 'third');
  assert.ok(cluster.warnings.includes('3: a stray directory stays'));
});

story('a directory whose topic id a power cut has lost is deleted', async (actors) => {
  const { cluster } = actors;
  await begin(actors, [2, 3]);
  assert.equal(cluster.log(3).checkpoints.durable, undefined);
  cluster.kill(3);
  await replaceFile(cluster.machine(3).disk, `${folder}/partition.metadata`, '');
  await cluster.start([3]);
  await assertLeft(cluster);
  assert.deepEqual(await cluster.values(3), ['first', 'second', 'third']);
});

story('a stray directory without a topic id stays if a checkpoint has covered it', async (actors) => {
  const { cluster } = actors;
  await begin(actors, [2, 3]);
  await cluster.broker(3).storage.checkpointer.run();
  await copyFolder(cluster)(() => replaceFile(cluster.machine(3).disk, `${stray}/partition.metadata`, ''));
  await assertLeft(cluster, 'first', 'second', 'third');
});

story(
  'segments without a partition.metadata stay, as an old Kafka or a person leaves them',
  async (actors) => {
    const { cluster } = actors;
    await begin(actors, [2, 3]);
    await copyFolder(cluster)(async () => {
      const { disk } = cluster.machine(3);
      for (const { name } of disk.list(stray)) if (!name.endsWith('.log')) disk.remove(`${stray}/${name}`);
    });
    await assertLeft(cluster, 'first', 'second', 'third');
  },
);

const headerByteOf = { baseOffset: 6, signOfEpoch: 12, leaderEpoch: 14 };

/** Sets the highest bit of a byte in the last batch in the stray directory, which has a segment of its own. */
async function damageLast(cluster: ScriptedCluster, field: keyof typeof headerByteOf): Promise<void> {
  const file = cluster.machine(3).disk.open(`${stray}/${segmentName(2)}.log`, 'write');
  file.writeSync([Uint8Array.of(0x80)], headerByteOf[field]);
  await file.sync().finally(() => file.close());
}

story('a damaged leader epoch in its last batch does not keep a stray directory', async (actors) => {
  const { cluster } = actors;
  await begin(actors, [2, 3]);
  await copyFolder(cluster)(() => damageLast(cluster, 'leaderEpoch'));
  await assertLeft(cluster);
});

for (const [name, field] of [
  ['raised', 'leaderEpoch'],
  ['negative', 'signOfEpoch'],
] as const)
  story(`a ${name} leader epoch does not end a stray directory whose last batch is lost`, async (actors) => {
    const { cluster } = actors;
    await loseThird(actors);
    await write(actors, 'fourth');
    await cluster.stop(3);
    await damageLast(cluster, field);
    await cluster.start([3]);
    await assertLeft(cluster, 'first', 'second', 'third');
  });

story('a raised base offset in its last batch does not keep a stray directory', async (actors) => {
  const { cluster } = actors;
  await begin(actors, [2, 3]);
  await copyFolder(cluster)(() => damageLast(cluster, 'baseOffset'));
  await assertLeft(cluster);
});

story('a negative leader epoch does not keep a stray directory whose records are deleted', async (actors) => {
  const { cluster, client } = actors;
  await begin(actors, [2, 3]);
  await copyFolder(cluster)(async () => {
    await damageLast(cluster, 'signOfEpoch');
    // The end of the file is damaged too.
    const { disk } = cluster.machine(3);
    const path = `${stray}/${segmentName(2)}.log`;
    await replaceFile(disk, path, Buffer.concat([disk.readFile(path), Buffer.alloc(100, 1)]));
    await cluster.until(() => cluster.partition().isr.length === 1);
    await client.at(2).deleteRecords(orders, 3);
  });
  await assertLeft(cluster);
});

scenarioWith('metadata.log.max.record.bytes.between.snapshots=1', 'log.message.timestamp.type=LogAppendTime')(
  'a power cut after a snapshot of the metadata leaves no directory of a deleted topic',
  async (actors) => {
    const { cluster, admin } = actors;
    await begin(actors, [2, 3], { 'file.delete.delay.ms': '20000' });
    await cluster.broker(3).storage.checkpointer.run();
    await cluster.world.sleep(manyPassesMs);
    const { log } = cluster.broker(3).quorum!;
    const before = log.endOffset;
    // The write-ahead log notes the deletion too. Its write is slower than the snapshot.
    mock.method(cluster.broker(3).storage.store.wal, 'commit', () => undefined);
    const deletion = admin.deleteTopic();
    while (log.snapshot!.endOffset <= before) await cluster.world.sleep(1);
    cluster.cutPower(3);
    await deletion;
    await cluster.start([3]);
    await assertLeft(cluster);
    assert.deepEqual(cluster.folders(3), []);
  },
);
