/** Whole brokers repair damaged batches from each other and from the bucket. No replica leaves the ISR, and no leader changes. */
import assert from 'node:assert/strict';
import { DiskError } from '../../../common/port/disk.ts';
import { scenario as tieredScenario } from '../remote/tiered-fixture.ts';
import { scenario, twoInSync } from '../scenario/scenario.ts';
import { orders, type ScriptedCluster } from '../scenario/scripted-cluster.ts';

const values = ['first', 'second', 'third', 'fourth'];

/** Flips a bit of a value in the file of a replica. The memory forgets the batches, as it does with old ones. */
function damage(cluster: ScriptedCluster, id: number, value: string): void {
  const log = cluster.log(id);
  const file = log.context.files.use(log.segments[0]!.logPath);
  const bytes = Buffer.alloc(file.size());
  file.readSync(bytes, 0);
  const position = bytes.lastIndexOf(value);
  assert.ok(position > 0);
  file.writeSync([Uint8Array.of(bytes[position]! ^ 1)], position);
  log.tail.clear();
}

async function readAll(read: (offset: number) => Promise<readonly string[] | string>, count: number) {
  const all: string[] = [];
  while (all.length < count) {
    const part = await read(all.length);
    assert.ok(Array.isArray(part), `the reader has got ${String(part)}`);
    all.push(...part);
  }
  return all;
}

scenario(
  'each replica has damage in another batch, and readers notice nothing',
  async ({ cluster, client }) => {
    await cluster.create(orders, [1, 2, 3], twoInSync);
    for (const value of values) await client.write(1, value);
    await cluster.until(() => [2, 3].every((id) => cluster.replica(id).highWatermark === values.length));
    const before = cluster.partition();
    for (const id of [1, 2, 3]) damage(cluster, id, values[id]!);
    for (const id of [1, 2, 3]) {
      assert.deepEqual(
        await readAll((fetchOffset) => client.read(id, { fetchOffset }), values.length),
        values,
      );
      assert.equal(cluster.log(id).quarantined.size, 0);
    }
    assert.equal(await client.write(1, 'later'), values.length);
    assert.deepEqual(cluster.partition(), before);
    assert.deepEqual(cluster.folders(1), ['orders-0']);
  },
);

scenario(
  'the only intact copy is on a stopped broker, and repairs the leader when it returns',
  async ({ cluster, client }) => {
    await cluster.create(orders, [1, 2]);
    for (const value of values) await client.write(1, value);
    await cluster.stop(2);
    assert.equal(await client.write(1, 'later'), values.length);
    damage(cluster, 1, 'first');
    assert.equal(await client.read(1), 'KAFKA_STORAGE_ERROR');
    await cluster.until(() => cluster.warnings.includes('1: damaged records cannot be repaired yet'));
    await cluster.start([2]);
    await cluster.until(() => !cluster.log(1).isDamaged);
    assert.deepEqual(await client.read(1), [...values, 'later']);
  },
);

scenario(
  'a follower repairs the batches that its truncation needs, and keeps its producers',
  async ({ cluster, client }) => {
    await cluster.create(orders, [3, 2, 1]);
    for (const [sequence, value] of values.entries()) await client.write(3, value, { sequence });
    const log = cluster.log(3);
    cluster.cut(3, 1, 2);
    await client.write(3, 'lost', { acks: 1 });
    damage(cluster, 3, 'first');
    await cluster.until(() => cluster.partition().leader === 2);
    await client.write(2, 'later');
    cluster.heal();
    await cluster.untilWhole();
    assert.equal(cluster.log(3), log);
    assert.deepEqual(await cluster.values(3), [...values, 'later']);
    assert.equal(log.producers.get(999_999)?.batches.length, values.length);
  },
);

scenario('a reader that gets an I/O error has its page repaired', async ({ cluster, client }) => {
  await cluster.create(orders, [1, 2]);
  for (const value of values) await client.write(1, value);
  const log = cluster.log(1);
  log.tail.clear();
  const file = log.context.files.use(log.active.logPath);
  const writeSync = file.writeSync.bind(file);
  file.read = () => Promise.reject(new DiskError('io', file.path, 'EIO'));
  file.writeSync = (buffers, position) => {
    Reflect.deleteProperty(file, 'read');
    writeSync(buffers, position);
  };
  assert.deepEqual(await client.read(1), values);
});

tieredScenario('the bucket repairs an only replica', async (fixture) => {
  const { cluster, client } = fixture;
  await cluster.create(orders, [1], { 'remote.storage.enable': 'true' });
  for (const value of values) await client.write(1, value);
  await cluster.broker(1).tiered!.objectManagerOf(cluster.replica(1).leader!)!.untilUploaded(values.length);
  damage(cluster, 1, 'first');
  assert.equal(cluster.log(1).localStartOffset, 0);
  assert.deepEqual(await readAll((fetchOffset) => client.read(1, { fetchOffset }), values.length), values);
});
