/** Replicas that have compacted differently stay different when the topic is no longer compacted. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { record } from '../../support/wire/batch.ts';
import { orders } from '../scenario/scripted-cluster.ts';
import { play } from './scrub-cluster.ts';

/** Compaction removes `x` from the batches on both sides of `c`. */
const batches = [['a'], ['x', 'b'], ['c'], ['x', 'd'], ['e'], ['x']];

test('the last copy of a batch is used, although it lies between two damaged ones', () =>
  play(['caudal.scrub.period.ms=60000'], async (cluster) => {
    await cluster.startAll();
    await cluster.create(orders, [1, 2], { 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': '0' });
    for (const keys of batches) {
      const timestamp = cluster.machine(1).clock.wall();
      await cluster.raw.append(
        orders,
        keys.map((key) => record(key, { key: Buffer.from(key), timestamp })),
      );
    }
    await cluster.until(() => cluster.replica(2).highWatermark === 8);
    cluster.log(2).roll();
    await cluster.until(() => cluster.log(2).cleanedOffset === 8);
    await cluster.raw.alterTopic(orders, { 'cleanup.policy': 'delete' });
    await cluster.world.sleep(1_000);

    await cluster.damage(2, 3, { at: 65 });
    // Without a base offset and a last offset, a batch cannot confirm its neighbour.
    for (const offset of [4, 1]) for (const at of [6, 25]) await cluster.damage(1, offset, { at });
    await cluster.world.sleep(200_000);
    for (const id of [1, 2]) assert.deepEqual((await cluster.scrubStatus(id)).quarantinedPartitions, []);
    for (const id of [1, 2]) assert.deepEqual(await cluster.values(id), ['a', 'b', 'c', 'd', 'e', 'x']);
  }));
