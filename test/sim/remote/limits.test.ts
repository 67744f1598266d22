/** Limits of time and memory for readers of the bucket, and the feature that allows uploads. */
import assert from 'node:assert/strict';
import type { RegisterBrokerCommand } from '../../../broker/core/controller/brokers/broker-registration.ts';
import { supportedFeatures } from '../../../broker/core/metadata/features.ts';
import { brokerId } from '../../../common/base/brand.ts';
import { errorName } from '../../../common/protocol/error-codes.ts';
import { listOffsetsApi, listOffsetsRequest } from '../../../common/protocol/generated/list-offsets.ts';
import { unregisterBrokerApi } from '../../../common/protocol/generated/unregister-broker.ts';
import { FoldingTopic } from '../fold/folding-topic.ts';
import { assertWithin } from '../scenario/scenario.ts';
import { orders } from '../scenario/scripted-cluster.ts';
import { scenario, tiered } from './tiered-fixture.ts';
import { registration } from '../metadata/images.ts';
import { ampleLimits, budgetTable } from '../../../broker/budget/budget-table.ts';

scenario(
  'a fetch without a wait gets its records from the bucket, and a lookup ends at its timeout',
  async (fixture) => {
    const { cluster, bucket, client, admin } = fixture;
    const topic = await FoldingTopic.create(fixture, [[1, 2]], tiered);
    await fixture.writeObjects(1, 1);
    await admin.set('broker', 'remote.fetch.max.wait.ms', 1_000);
    bucket.refusal = 'unavailable';
    const began = cluster.nowMs;
    assert.deepEqual((await topic.read(0, 0, 0)).records, []);
    assert.equal(Math.round((cluster.nowMs - began) / 1_000), 1);
    await assertWithin(
      cluster,
      100,
      topic.read(0, 2, 0).then(() => {}),
    );

    const lookUp = async (timeoutMs: number): Promise<void> => {
      const partitions = [1, -1].map((timestamp) => ({
        partitionIndex: 0,
        currentLeaderEpoch: -1,
        timestamp,
      }));
      const request = listOffsetsRequest({
        replicaId: -1,
        timeoutMs,
        topics: [{ name: orders, partitions }],
      });
      const { topics } = await client.ask(1, { api: listOffsetsApi, version: 11, request });
      assert.deepEqual(
        topics[0]!.partitions.map(({ errorCode }) => errorName(errorCode)),
        ['REQUEST_TIMED_OUT', 'NONE'],
      );
    };
    await assertWithin(cluster, 400, lookUp(300));
    await admin.set('broker', 'remote.list.offsets.request.timeout.ms', 300);
    await assertWithin(cluster, 400, lookUp(0));
    bucket.heal();
    await fixture.sleep(35_000);
    assert.equal(cluster.broker(1).tiered!.buffers.bytes, 0);
    assert.equal((await topic.read(0, 0, 0)).records.length, 2);
  },
);

scenario(
  'readers of twelve partitions share a memory for three of them, and all get their records',
  async (fixture) => {
    const { cluster } = fixture;
    const { buffers } = cluster.broker(1).tiered!;
    const partitions = [...Array(12).keys()];
    const replicas = partitions.map(() => [1]);
    const topic = await FoldingTopic.create(fixture, replicas, { ...tiered, 'min.insync.replicas': 1 });
    const valueOf = (partition: number): string => String(partition).padEnd(250_000, '.');
    for (const partition of partitions) await topic.send({ partition, value: valueOf(partition) });
    await cluster.until(() => partitions.every((one) => cluster.log(1, orders, one).localStartOffset === 1));
    let most = 0;
    let done = 0;
    const readers = partitions.map(async (partition) => {
      assert.ok((await topic.read(partition, 0, 2_000)).records[0]?.value === valueOf(partition));
      done++;
    });
    const watch = cluster.until(() => {
      most = Math.max(most, buffers.bytes);
      return done === partitions.length;
    });
    await Promise.all([...readers, watch]);
    assert.ok(most > 500_000 && most <= 800_000, `${most} bytes`);
  },
  ({ cluster }) => void (cluster.machine(1).budgetTable = budgetTable(ampleLimits, { downloads: 800_000 })),
);

scenario('nothing is uploaded or dropped while an older node is registered', async (fixture) => {
  const { cluster, admin } = fixture;
  const command = registration(cluster.world.prng, brokerId(9)).command as RegisterBrokerCommand;
  await cluster.broker(cluster.controller).cluster.controller.propose('registerBroker', {
    ...command,
    features: supportedFeatures,
    joining: { previousMayRun: false },
  });
  await cluster.create(orders, [1, 2], tiered);
  await fixture.write(2);
  await fixture.sleep(15_000);
  assert.deepEqual([fixture.problem(), fixture.keys, cluster.log(1).localStartOffset], ['feature', [], 0]);
  assert.match(cluster.broker(1).bucketStatus().problem!.message, /Broker 9 does not support/);
  await admin.client.askAdmin(unregisterBrokerApi, { brokerId: 9 });
  await fixture.untilRemote(1, 2);
  assert.equal(fixture.problem(), undefined);
  await fixture.assertWhole();
});
