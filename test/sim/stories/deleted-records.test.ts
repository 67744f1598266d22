/** Records that were deleted with DeleteRecords do not return when another broker becomes the leader. */
import assert from 'node:assert/strict';
import { test } from 'node:test';

import {
  deleteRecordsApi,
  deleteRecordsRequest,
  type DeleteRecordsResponsePartition,
} from '../../../common/protocol/generated/delete-records.ts';
import { errorName } from '../../../common/protocol/error-codes.ts';
import { batchOf, record } from '../../support/wire/batch.ts';
import { scenario, twoInSync } from '../scenario/scenario.ts';
import { ClusterOfThree } from '../world/cluster-of-three.ts';
import { simEpochMs } from '../world/sim-clock.ts';
import { askBroker } from '../world/sim-request.ts';

const version = 2;
const topic = 'orders';

async function deleteBefore(
  three: ClusterOfThree,
  offset: number,
  timeoutMs = 30_000,
): Promise<DeleteRecordsResponsePartition> {
  const { ports } = three.world.machine('10.0.0.8');
  const topics = [{ name: topic, partitions: [{ partitionIndex: 0, offset }] }];
  const request = deleteRecordsRequest({ topics, timeoutMs });
  const asked = { api: deleteRecordsApi, version, request };
  const answer = await askBroker(ports, `10.0.0.${three.partition(topic).leader}`, asked);
  return answer.topics[0]!.partitions[0]!;
}

const startAt = (three: ClusterOfThree, id: number): number =>
  three.broker(id).replicas.visibleTopicByName(topic)!.replicas[0]!.stored.log.logStartOffset;

test('DeleteRecords responds when the log start offset is durable on all in-sync replicas', async () => {
  const three = new ClusterOfThree(1);
  const { world, client } = three;
  await world.run(async () => {
    await three.startAll();
    await three.create(topic, 1);
    await client.produce(topic, ['a', 'b', 'c', 'd']);
    for (const offset of [1, 3]) {
      const began = world.machine('10.0.0.9').clock.monotonic();
      const { errorCode, lowWatermark } = await deleteBefore(three, offset);
      assert.deepEqual([errorName(errorCode), lowWatermark], ['NONE', offset]);
      assert.deepEqual(
        [1, 2, 3].map((id) => startAt(three, id)),
        [offset, offset, offset],
      );
      // It does not wait for the long poll of the followers, which takes 500 ms.
      assert.ok(world.machine('10.0.0.9').clock.monotonic() - began < 100);
    }
  });
});

test('DeleteRecords responds with REQUEST_TIMED_OUT after its timeout, and a retry waits for the same deletion', async () => {
  const three = new ClusterOfThree(2);
  await three.world.run(async () => {
    await three.startAll();
    await three.create(topic, 1);
    await three.client.produce(topic, ['a', 'b']);
    assert.equal(errorName((await deleteBefore(three, 1, 0)).errorCode), 'REQUEST_TIMED_OUT');
    assert.equal(errorName((await deleteBefore(three, 1)).errorCode), 'NONE');
    assert.deepEqual(
      [1, 2, 3].map((id) => startAt(three, id)),
      [1, 1, 1],
    );
  });
});

test('DeleteRecords does not wait for a replica that was removed from the ISR', async () => {
  const three = new ClusterOfThree(3);
  await three.world.run(async () => {
    await three.startAll();
    await three.create(topic, 1);
    await three.client.produce(topic, ['a', 'b']);
    const { leader } = three.partition(topic);
    three.kill((leader % 3) + 1);
    assert.equal(errorName((await deleteBefore(three, 1)).errorCode), 'NONE');
  });
});

test('a replica that is behind the log start offset catches up, also if that offset is inside a batch', async () => {
  const three = new ClusterOfThree(1);
  await three.world.run(async () => {
    await three.startAll();
    await three.create(topic, [1, 2, 3]);
    three.kill(3);
    const records = ['a', 'b', 'c'].map((value) => record(value, { timestamp: simEpochMs }));
    await three.until(() => three.partition(topic).isr.length === 2);
    const { replicas } = three.broker(1);
    for (let batch = 0; batch < 2; batch++)
      replicas.append(replicas.visibleTopicByName(topic)!.replicas[0]!.leader!, batchOf(records), undefined);
    await three.client.produce(topic, ['d']);
    assert.equal((await deleteBefore(three, 4)).lowWatermark, 4);
    await three.start([3]);
    await three.world.sleep(5_000);
    assert.deepEqual([three.isInSync(topic), startAt(three, 3)], [true, 4]);
  });
});

for (const flushMode of ['durable', 'replicated'])
  scenario(`a confirmed deletion survives a power cut of all replicas: ${flushMode}`, async (actors) => {
    const { cluster, client } = actors;
    await cluster.create(topic, [2, 3], { ...twoInSync, 'flush.mode': flushMode });
    for (const value of ['a', 'b', 'c']) await client.write(2, value);
    assert.deepEqual(await client.at(2).deleteRecords(topic, 2), { errorCode: 0, lowWatermark: 2 });
    cluster.cutPower(2, 3);
    await cluster.start([2, 3]);
    await cluster.untilWhole();
    assert.deepEqual([startAt(cluster, 2), startAt(cluster, 3)], [2, 2]);
  });
