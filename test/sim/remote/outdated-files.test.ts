// Restore points add the new records of a compacted log to its older copies. That must be cheap, and must change no key's last value.

import assert from 'node:assert/strict';
import { orders } from '../scenario/scripted-cluster.ts';
import { simProducer } from '../transactions/sim-producer.ts';
import { keysIn, loseAll, restore, served, takePoint } from './restore-fixture.ts';
import { scenario, type TieredFixture } from './tiered-fixture.ts';
import { dayMs, Days, hourMs } from './window-fixture.ts';

const onRequestOnly = ({ cluster }: TieredFixture): unknown =>
  cluster.settings.push(`caudal.remote.interval.ms=${100 * dayMs}`, 'log.cleaner.backoff.ms=500');
const prompt = { 'cleanup.policy': 'compact', 'max.compaction.lag.ms': '1000' };

/** Each value begins with its key and a space. */
async function write(
  { cluster }: TieredFixture,
  values: readonly (readonly [string, string | null])[],
): Promise<void> {
  const producer = await cluster.client.producer(orders);
  const timestamp = cluster.machine(1).clock.wall();
  for (const [key, value] of values) {
    const record = { key: Buffer.from(key), value: value === null ? null : Buffer.from(`${key} ${value}`) };
    await producer.send(0, { ...record, headers: [], timestamp });
  }
  await producer.flush();
}

/** Resolves when all running replicas have compacted the present records. */
async function compact(fixture: TieredFixture): Promise<void> {
  const { cluster } = fixture;
  const end = cluster.log(fixture.leader).logEndOffset;
  await cluster.until(() => cluster.partition().isr.every((id) => cluster.log(id).cleanedOffset >= end));
}

const tableOf = async (fixture: TieredFixture): Promise<Map<string, string>> =>
  new Map(
    (await served(fixture)).flatMap((value) => (value ? [[value.split(' ')[0]!, value.slice(0, 20)]] : [])),
  );

async function requireSameAfterRestore(fixture: TieredFixture): Promise<void> {
  const before = await tableOf(fixture);
  loseAll(fixture);
  await restore(fixture);
  assert.deepEqual(await tableOf(fixture), before);
}

const copiesOf = (fixture: TieredFixture): Uint8Array[] =>
  keysIn(fixture, 'copies').map((key) => fixture.bucket.objects.get(key)!);

for (const [title, keys, changed, configs] of [
  ['1 % of the keys change, with a lag of an hour', 600, 6, { 'max.compaction.lag.ms': String(hourMs) }],
  [
    '1 % of the keys change, with a dirty ratio of 0.01',
    600,
    6,
    { 'min.cleanable.dirty.ratio': '0.01', 'segment.ms': '1000' },
  ],
  ['a third of the keys change', 30, 10, prompt],
] as const)
  scenario(
    `a compacted topic uploads at most five bytes for each written one, and one full copy a day: ${title}`,
    async (fixture) => {
      const { cluster, bucket } = fixture;
      const valueBytes = 20_000;
      const days = new Days(fixture);
      await cluster.create(orders, [1], { 'cleanup.policy': 'compact', ...configs });
      const names = Array.from({ length: keys }, (_, at) => `key-${at}`);
      const change = (some: readonly string[], hour: number): Promise<void> =>
        write(
          fixture,
          some.map((key) => [key, `hour-${hour}`.padEnd(valueBytes, '.')]),
        );
      await change(names, 0);
      await takePoint(fixture);
      const uploads: number[] = [];
      for (let hour = 1; hour <= 24; hour++) {
        await change(cluster.world.prng.shuffle([...names]).slice(0, changed), hour);
        await days.pass(hourMs);
        const keysPut: string[] = [];
        bucket.onRequest = (operation, key) =>
          void (operation === 'put' && key.includes('/copies/') && keysPut.push(key));
        await takePoint(fixture);
        uploads.push(keysPut.reduce((sum, key) => sum + bucket.objects.get(key)!.length, 0));
      }
      assert.ok(cluster.log(1).size < (keys + 3 * changed) * (valueBytes + 100), 'compaction has kept up');
      const ratio =
        (uploads.reduce((sum, bytes) => sum + bytes) - Math.max(...uploads)) / (24 * changed * valueBytes);
      console.log(`${title}: ${ratio.toFixed(1)} uploaded bytes for each written one`);
      assert.ok(ratio <= 5);
      await fixture.sleep(2_000);
      const storedBytes = copiesOf(fixture).reduce((sum, { length }) => sum + length, 0);
      assert.ok(storedBytes < 4 * keys * valueBytes, `the two points have ${storedBytes} bytes`);
      await requireSameAfterRestore(fixture);
    },
    onRequestOnly,
  );

/** The ballast keeps the outdated files below twice the size of the log. */
async function begin(
  fixture: TieredFixture,
  replicas: readonly number[],
  retentionMs: number,
): Promise<void> {
  await fixture.cluster.create(orders, replicas, { ...prompt, 'delete.retention.ms': String(retentionMs) });
  await write(fixture, [
    ['ballast', '.'.repeat(50_000)],
    ['ada', 'lovelace'],
  ]);
}

/** A tombstone or marker goes with a later compaction than its records. */
async function expireAll(fixture: TieredFixture): Promise<void> {
  for (let left = 4; left > 0; left--) {
    await write(fixture, [['filler', String(left)]]);
    await compact(fixture);
  }
}

scenario(
  'a deleted value stays in new points for up to a day, or until the lag is 0',
  async (fixture) => {
    await begin(fixture, [1], 100 * dayMs);
    const staysAfter = async (key: string, wait: () => Promise<void>): Promise<boolean> => {
      await write(fixture, [[key, 'secret']]);
      await takePoint(fixture);
      await write(fixture, [[key, null]]);
      await compact(fixture);
      await wait();
      for (let left = 2; left > 0; left--) await takePoint(fixture);
      await fixture.sleep(2_000);
      return copiesOf(fixture).some((bytes) => Buffer.from(bytes).includes(`${key} secret`));
    };
    assert.equal(await staysAfter('one', () => fixture.sleep(0)), true);
    assert.equal(await staysAfter('two', () => new Days(fixture).pass(dayMs)), false);
    assert.equal(
      await staysAfter('three', () => fixture.admin.set('broker', 'caudal.remote.compaction.lag.ms', 0)),
      false,
    );
  },
  onRequestOnly,
);

const changes: Readonly<Record<string, (fixture: TieredFixture) => Promise<void>>> = {
  'the same leader': async () => {},
  'a restarted leader': async ({ cluster }) => {
    await cluster.stop(1);
    await cluster.start([1]);
  },
  'a leader that has copied the compacted log': ({ admin }) => admin.move([2]),
};

for (const [leader, change] of Object.entries(changes))
  scenario(
    `a key stays deleted if its tombstone has expired between two points, with ${leader}`,
    async (fixture) => {
      await begin(fixture, [1], 100);
      await takePoint(fixture);
      await write(fixture, [['ada', null]]);
      await expireAll(fixture);
      await change(fixture);
      await fixture.untilLeads(fixture.cluster.partition().replicas[0]!);
      assert.ok(!(await served(fixture)).includes(null), 'the tombstone has expired');
      await takePoint(fixture);
      await requireSameAfterRestore(fixture);
    },
    onRequestOnly,
  );

scenario(
  'a transaction stays aborted if its marker has expired between two points',
  async (fixture) => {
    await begin(fixture, [1], 100);
    const producer = simProducer(fixture.admin.client, 'payments');
    let identity = await producer.init({ timeoutMs: 600_000 });
    await producer.produce(identity, { topic: orders, key: 'aborted', value: 'aborted value' });
    await takePoint(fixture);
    identity = await producer.end(identity, false);
    await producer.produce(identity, { topic: orders, key: 'committed', value: 'committed value' });
    await producer.end(identity, true);
    await expireAll(fixture);
    await takePoint(fixture);
    await requireSameAfterRestore(fixture);
  },
  onRequestOnly,
);
