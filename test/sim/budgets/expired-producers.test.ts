/** A replica that reads old batches must not bring back expired producers, and must keep all others. */
import assert from 'node:assert/strict';
import { ampleLimits, budgetTable } from '../../../broker/budget/budget-table.ts';
import { isReassigning } from '../../../broker/core/metadata/partition-image.ts';
import {
  alterPartitionReassignmentsApi,
  alterPartitionReassignmentsRequest,
} from '../../../common/protocol/generated/alter-partition-reassignments.ts';
import { produceApi } from '../../../common/protocol/generated/produce.ts';
import { batchOf, record } from '../../support/wire/batch.ts';
import { produceOf } from '../../support/wire/requests.ts';
import { offsetOrError } from '../../support/wire/responses.ts';
import { orders } from '../scenario/scripted-cluster.ts';
import { askBroker } from '../world/sim-request.ts';
import {
  type LeakCluster,
  leaker,
  minuteMs,
  noRoom,
  other,
  story as scenario,
  tiny,
} from './leak-cluster.ts';

const dayMs = 1_440 * minuteMs;
const ample = budgetTable(ampleLimits);
/** The first answer of a new leader to an unknown producer that continues its sequence. */
const retryOnce = 'NOT_ENOUGH_REPLICAS';

/** One request writes the same batch to all partitions, which have one leader. Returns the distinct results. */
async function writeAll(
  cluster: LeakCluster,
  producerId: number,
  { baseSequence = 0, timestamp = cluster.machine(other).clock.wall() as number } = {},
): Promise<(number | string)[]> {
  const records = batchOf([record('x', { timestamp })], { producerId, producerEpoch: 0, baseSequence });
  const partitions = cluster.partitions();
  const request = produceOf(
    orders,
    partitions.map((_, index) => ({ index, records })),
  );
  const { address } = cluster.machine(partitions[0]!.leader);
  const { responses } = await askBroker(cluster.machine(other).ports, address, {
    api: produceApi,
    version: 12,
    request,
  });
  return [...new Set(responses[0]!.partitionResponses.map(offsetOrError))];
}

async function moveTo(cluster: LeakCluster, id: number): Promise<void> {
  const partitions = cluster.partitions().map((_, partitionIndex) => ({ partitionIndex, replicas: [id] }));
  const request = alterPartitionReassignmentsRequest({ topics: [{ name: orders, partitions }] });
  await cluster.client.cluster.askAdmin(alterPartitionReassignmentsApi, request);
  await cluster.until(() => cluster.partitions().every((one) => one.leader === id && !isReassigning(one)));
  await cluster.world.sleep(1_000);
}

/** The retention notes the idle times before the pause, and acts on them after it. */
async function idleFor(cluster: LeakCluster, ms: number): Promise<void> {
  await cluster.restart(cluster.partitions()[0]!.leader);
  await cluster.world.sleep(21_000);
  await cluster.switchOff(ms);
  await cluster.world.sleep(25_000);
}

const idsOn = (cluster: LeakCluster, id: number, partition = 0): number[] =>
  Array.from(cluster.log(id, orders, partition).producers.entries(), ({ producerId }) => producerId).sort(
    (a, b) => a - b,
  );

scenario(
  'a moved topic brings back no expired producer, and serves a quiet one',
  [ample, tiny],
  async (cluster) => {
    cluster.settings.push(`producer.id.expiration.ms=${20 * minuteMs}`);
    await cluster.clientAt(other, 1).createTopic(orders, { replicas: [[1], [1], [1]] });
    await cluster.untilWhole();
    const quiet = 1;
    assert.deepEqual(await writeAll(cluster, quiet), [0]);
    for (let id = 100; id < 300; id++) await writeAll(cluster, id);
    await idleFor(cluster, 25 * minuteMs);
    // A backfill has old timestamps, and its id is among those of the expired producers.
    const backfill = { timestamp: cluster.machine(other).clock.wall() - 3 * dayMs };
    for (const baseSequence of [1, 2, 3]) await writeAll(cluster, 200, { ...backfill, baseSequence });
    // The leader has only its snapshot then.
    await cluster.restart(1);
    await moveTo(cluster, 2);
    for (const partition of [0, 1, 2]) assert.deepEqual(idsOn(cluster, 2, partition), [200]);
    assert.deepEqual(await writeAll(cluster, quiet, { baseSequence: 1 }), [retryOnce]);
    assert.deepEqual(await writeAll(cluster, quiet, { baseSequence: 1 }), [204]);
    assert.deepEqual(await writeAll(cluster, 200, { ...backfill, baseSequence: 1 }), [201], 'a retry');
    await cluster.world.sleep(2_000);
    await cluster.switchOff(0);
    await cluster.world.sleep(5_000);
    assert.deepEqual(idsOn(cluster, 2), [quiet, 200], 'after a crash');
    await moveTo(cluster, 3);
    assert.deepEqual(idsOn(cluster, 3), [quiet, 200], 'after a second move');
    assert.deepEqual(
      cluster.warnings.filter((line) => line.includes('lack of memory')),
      [],
    );
  },
);

scenario('a follower that returns drops the producers that have expired meanwhile', [], async (cluster) => {
  cluster.settings.push('producer.id.expiration.ms=1000');
  await cluster.create(orders, [1, 2], { 'min.insync.replicas': '1' });
  await cluster.restart(1);
  await cluster.stop(2);
  await cluster.until(() => cluster.replica(1).leader !== undefined);
  assert.equal(await cluster.leakProducers(20), 20);
  await cluster.until(() => cluster.log(1).producers.size === 0);
  assert.equal(await cluster.write(other, 5, 1), retryOnce);
  assert.equal(await cluster.write(other, 5, 1), 20);
  await cluster.start([2]);
  await cluster.untilWhole();
  assert.deepEqual(idsOn(cluster, 2), [5]);
});

scenario('a new replica keeps the producers that its leader has evicted', [tiny], async (cluster) => {
  await cluster.create(orders, [2, 1]);
  assert.equal(await cluster.leakProducers(300), 300);
  await moveTo(cluster, 1);
  assert.equal(await cluster.write(leaker, 0), noRoom);
  await moveTo(cluster, 3);
  assert.equal(await cluster.write(leaker, 0), 0, 'a retry');
});

scenario(
  'a follower expires the idle producers of other logs before it evicts one',
  [tiny],
  async (cluster) => {
    await cluster.create(orders, [1]);
    assert.equal(await cluster.leakProducers(120), 120);
    await idleFor(cluster, 11 * minuteMs);
    await cluster.create('events', [2]);
    for (let producerId = 1_000; producerId < 1_100; producerId++) {
      const batch = batchOf([record('x', { timestamp: -1 })], {
        producerId,
        producerEpoch: 0,
        baseSequence: 0,
      });
      await cluster.clientAt(other, 2).append('events', batch);
    }
    const partitions = [{ partitionIndex: 0, replicas: [2, 1] }];
    const request = alterPartitionReassignmentsRequest({ topics: [{ name: 'events', partitions }] });
    await cluster.client.cluster.askAdmin(alterPartitionReassignmentsApi, request);
    await cluster.until(() => cluster.partition('events').isr.length === 2);
    assert.equal(cluster.log(1, 'events').producers.active().length, 100);
    assert.ok(cluster.log(1).producers.size < 120);
    assert.equal(await cluster.write(other, 0, 1), 120, 'an expired producer goes on');
  },
);
