/** A cluster does not warn of what only the source of a mirror decides: the end of a transaction, and the expiry of records. */
import assert from 'node:assert/strict';
import { commitOffsets } from '../../../../client/groups/group-offsets.ts';
import { groupRetention } from '../../../../client/groups/group-retention.ts';
import { MetricRegistry } from '../../../../common/base/metrics.ts';
import { prometheusText } from '../../../../common/telemetry/prometheus.ts';
import { orders } from '../../scenario/scripted-cluster.ts';
import { mirrorStory } from '../two-clusters.ts';
import { simProducer } from '../../transactions/sim-producer.ts';
import { failOver, startCopy } from './steps.ts';

mirrorStory(
  'a copied open transaction does not count as a late one',
  async (clusters) => {
    const { source, target, world } = clusters;
    await source.create(orders, 1);
    const producer = simProducer(source.cluster, 'payments');
    await producer.produce(await producer.init({ timeoutMs: 600_000 }), { topic: orders, value: 'open' });
    await startCopy(clusters);
    const registry = new MetricRegistry(10_000);
    target.broker(1).observe(registry);
    const latePartitions = (): string | undefined =>
      /^\w+partitionswithlatetransactionscount (\d+)$/m.exec([...prometheusText(registry)].join(''))?.[1];
    assert.equal(latePartitions(), '0');
    await world.sleep(310_000);
    assert.equal(target.replica(1).lastStableOffset, 0);
    assert.equal(latePartitions(), '0');
  },
  { target: { settings: ['transaction.max.timeout.ms=1000'] } },
);

mirrorStory(
  'a group gets a forecast for its unread records only after the failover',
  async (clusters) => {
    const { source, target, world } = clusters;
    await source.create(orders, 1, { 'retention.ms': '3600000' });
    await source.raw.write(1, 'unread');
    await startCopy(clusters);
    const offsets = [{ topic: orders, partition: 0, offset: 0 }];
    assert.deepEqual(await commitOffsets(target.cluster, 'readers', offsets), []);
    const hasForecast = async (): Promise<boolean> =>
      (await groupRetention(target.cluster, 'readers')).some(({ expiresInSeconds }) => expiresInSeconds >= 0);
    for (let waitedMs = 0; waitedMs < 90_000; waitedMs += 10_000) {
      assert.equal(await hasForecast(), false);
      await world.sleep(10_000);
    }
    await failOver(clusters);
    await target.eventually('the group has a forecast', hasForecast, 90_000);
  },
  { target: { settings: ['log.retention.check.interval.ms=1000'] } },
);
