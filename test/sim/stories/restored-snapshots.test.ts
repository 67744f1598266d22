// Three brokers are restored from snapshots of their disks that are seconds apart, while records were written and topics created. They
// form one cluster with equal replicas, which has all records that were acknowledged before the first snapshot.
// CAUDAL_SEED sets the first seed, and TEST_SCALE multiplies their number.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Auditor } from '../../support/history/auditor.ts';
import { History } from '../../support/history/history.ts';
import { seedCount } from '../../support/length.ts';
import { seedOfRun } from '../../support/seed.ts';
import { contentOf } from '../metadata/images.ts';
import { SimWriter } from '../world/sim-writer.ts';
import { ClusterOfThree } from '../world/cluster-of-three.ts';
import { wholeLog } from '../world/whole-log.ts';
import { simEpochMs } from '../world/sim-clock.ts';
import type { SimDisk } from '../world/sim-disk.ts';

const orders = { topic: 'orders', partitions: 3 };
const seeds = Array.from({ length: seedCount(4) }, (_, at) => seedOfRun(1) + at);

for (const seed of seeds)
  test(`snapshots from different moments restore to one cluster, seed ${seed}`, async () => {
    const cluster = new ClusterOfThree(seed);
    const { world, machines } = cluster;
    const { prng } = world;
    const writerOf = (name: string, address: string, history: History): SimWriter =>
      new SimWriter({
        ...orders,
        name,
        history,
        machine: world.machine(address),
        broker: machines,
        baseTimestamp: simEpochMs,
        prng: prng.fork(),
      });
    await world.run(async () => {
      await cluster.startAll();
      await cluster.create(orders.topic, orders.partitions, { 'min.insync.replicas': '2' });
      const history = new History({ exactlyOnce: () => true });
      const writer = writerOf('before', '10.0.0.10', history);
      await cluster.until(() => history.acknowledgedUntil().size === orders.partitions);
      history.expectWholeLog('restored', history.acknowledgedUntil());
      const snapshots = new Map<number, SimDisk>();
      for (const id of prng.shuffle([1, 2, 3])) {
        snapshots.set(id, machines[id - 1]!.disk.survivor(prng));
        if (prng.chance(0.5)) await cluster.create(`after-${id}`, 1);
        await world.sleep(prng.below(5_000));
      }
      await writer.finish();

      for (const machine of machines) machine.cutPower();
      await Promise.all(
        Array.from(snapshots, async ([id, snapshot]) => {
          await world.sleep(prng.below(prng.pick([100, 20_000])));
          machines[id - 1]!.powerOn(undefined, snapshot);
          await cluster.start([id]);
        }),
      );
      await new Auditor(history, simEpochMs, [orders]).read(cluster.client.cluster, 'restored');
      assert.deepEqual(history.check(), []);

      const next = writerOf('after', '10.0.0.11', new History({ exactlyOnce: () => true }));
      await cluster.until(() => next.acknowledgements > 50);
      await next.finish();
      await cluster.create('new', 1);
      await cluster.until(() => cluster.isInSync(orders.topic));
      await world.sleep(2_000);
      const [first, ...others] = await Promise.all(
        Array.from(cluster.brokers.values(), async ({ metadata, replicas }) => ({
          metadata: contentOf(metadata.image()),
          logs: await Promise.all(
            replicas
              .visibleTopicByName(orders.topic)!
              .replicas.map((replica) => wholeLog(replica!.stored.log, replica!.stored.log.logEndOffset)),
          ),
        })),
      );
      for (const other of others) assert.deepEqual(other, first);
    });
  });
