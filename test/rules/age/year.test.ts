/**
 * Three brokers live for a year in steps of two weeks. Each step has new clients, a new topic, a deleted one and a
 * restart, and ends with a jump of the wall clocks. Only compacted logs may grow between months 6 and 12.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { deleteTopics } from '../../../client/admin/admin.ts';
import { commitOffsets } from '../../../client/groups/group-offsets.ts';
import { takePoint } from '../../sim/remote/restore-fixture.ts';
import { tiered, TieredFixture } from '../../sim/remote/tiered-fixture.ts';
import { frequentSnapshots } from '../../sim/scenario/scenario.ts';
import { orders } from '../../sim/scenario/scripted-cluster.ts';
// A simulation does not wait for files, so this module must be loaded before the first transaction.
import '../../../broker/host/transactions/transaction-coordinator.ts';
import { ClusterClient } from '../../support/wire/cluster-client.ts';
import { RawProducer } from '../../support/wire/raw-producer.ts';
import { bucketLimits } from '../../../broker/limits.ts';

const stepMs = 15 * 86_400_000;
const settings = [
  frequentSnapshots,
  // Otherwise each broker believes a jump at another moment, and a follower may roll its segment a step later.
  'caudal.health.enable=false',
  'log.cleaner.backoff.ms=1000',
  'log.cleaner.min.cleanable.ratio=0.01',
  'log.segment.delete.delay.ms=1000',
  'offsets.retention.check.interval.ms=1000',
  'transaction.remove.expired.transaction.cleanup.interval.ms=1000',
];

/** The allowed growth in half a year, which has 12 steps on 3 brokers. */
function growthMax(name: string): number {
  if (name.startsWith('keys')) return 6;
  if (name.startsWith('files')) return 18;
  // A compacted log keeps an empty batch and an entry for each leader epoch.
  if (/__consumer_offsets|__transaction_state/.test(name)) return 36 * 100;
  // Markers also stay while a broker restarts between any two cleanings (`compaction-progress.ts`).
  if (name.includes('compacted')) return 36 * 300;
  // The checkpoint has those epochs too, and the metadata log is between two snapshots.
  return 36 * 60;
}

async function liveStep(fixture: TieredFixture, step: number): Promise<void> {
  const { cluster, admin } = fixture;
  const name = `step-${100 + step}`;
  await cluster.create(name, 1);
  const defaults = { timeoutMs: 10_000, timestamp: cluster.machine(1).clock.wall() };
  const producer = new RawProducer(new ClusterClient(admin.client), name, defaults);
  let identity = await producer.init();
  for (const commits of [false, true]) {
    for (const topic of [orders, 'plain', 'compacted', name])
      assert.equal(await producer.produce(identity, { topic, key: 'key', value: name }), 'NONE');
    identity = await producer.end(identity, commits);
  }
  assert.deepEqual(await commitOffsets(admin.client, name, [{ topic: orders, partition: 0, offset: 0 }]), []);
  await takePoint(fixture);
  await deleteTopics(admin.client, [name]);
  const id = 1 + (step % 3);
  await cluster.stop(id);
  await cluster.start([id]);
  await cluster.untilWhole();
  for (const { clock } of cluster.machines) clock.skewMs += stepMs;
  await fixture.sleep(6_000);
}

/** The files and bytes of each kind of folder, over all brokers, and the keys in the bucket. */
function stored({ cluster, bucket }: TieredFixture): Map<string, number> {
  const sizes = new Map([['keys in the bucket', bucket.keys().length]]);
  const add = (name: string, amount: number): void => void sizes.set(name, (sizes.get(name) ?? 0) + amount);
  for (const { disk } of cluster.machines)
    for (const { name, directory } of disk.list('/data')) {
      const kind = name.replace(/\d.*/, '');
      const path = `/data/${name}`;
      for (const file of directory ? disk.list(path).map((one) => `${path}/${one.name}`) : [path]) {
        add(`files of ${kind}`, 1);
        add(`bytes of ${kind}`, disk.stat(file)!.size);
      }
    }
  return sizes;
}

test('the second half of a year adds only the leader epochs and markers of compacted logs', async (context) => {
  const { lateRequestMs } = bucketLimits;
  Object.assign(bucketLimits, { lateRequestMs: 5_000 });
  context.after(() => void Object.assign(bucketLimits, { lateRequestMs }));
  const fixture = new TieredFixture(1);
  const { cluster } = fixture;
  cluster.settings.push(...settings);
  const halves: Map<string, number>[] = [];
  await cluster.world.run(async () => {
    await cluster.startAll();
    await cluster.create(orders, 1, tiered);
    await cluster.create('plain', 1);
    await cluster.create('compacted', 1, { 'cleanup.policy': 'compact' });
    for (let step = 1; step <= 24; step++) {
      await liveStep(fixture, step);
      if (step % 12 === 0) halves.push(stored(fixture));
    }
  });
  const sizes = Array.from(halves[1]!, ([name, after]) => ({
    name,
    before: halves[0]!.get(name) ?? 0,
    after,
  }));
  for (const { name, before, after } of sizes)
    if (before !== after) context.diagnostic(`${name}: ${before} and ${after}`);
  assert.deepEqual(
    sizes.filter(({ name, before, after }) => after - before > growthMax(name)),
    [],
  );
});
