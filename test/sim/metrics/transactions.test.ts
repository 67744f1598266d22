// The metrics that alerts for transactions use, on simulated brokers.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MetricRegistry } from '../../../common/base/metrics.ts';
import type { Broker } from '../../../broker/broker.ts';
import { observeTransactions } from '../../../broker/observe/transaction-gauges.ts';
import type { Clock } from '../../../common/port/clock.ts';
import { transactionMetrics } from '../../../broker/observe/tables/transaction-metrics.ts';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import { prometheusText } from '../../../common/telemetry/prometheus.ts';
import { startBroker } from '../world/sim-broker.ts';
import { SimClient } from '../world/sim-client.ts';
import { SimWorld } from '../world/sim-world.ts';
import { Fixture } from '../transactions/fixture.ts';
import { RawProducer } from '../../support/wire/raw-producer.ts';
import { rawClientAt } from '../world/sim-request.ts';

function gaugesOf(broker: Broker, clock: Clock): (key: keyof typeof transactionMetrics) => number {
  const registry = new MetricRegistry(1000);
  observeTransactions(broker, registry, clock);
  return (key) => {
    const text = [...prometheusText(registry)].join('');
    return Number(new RegExp(`^${transactionMetrics[key].name} (.+)$`, 'm').exec(text)?.[1]);
  };
}

test('a transaction is open and its marker waits while its partition has no leader', () =>
  Fixture.play(1, async (fixture) => {
    const { coordinator, producer } = fixture;
    const gauge = gaugesOf(fixture.broker(coordinator), fixture.machines[coordinator - 1]!.clock);
    const other = (coordinator % 3) + 1;
    await fixture.create('single', [other]);
    const identity = await producer.init();
    await producer.produce(identity, { topic: 'single', value: 'a' });
    fixture.kill(other);
    await producer.end(identity, true);
    await fixture.world.sleep(3_000);
    assert.equal(gauge('markersWaiting'), 1);
    assert.ok(gauge('openSeconds') >= 3);
    await fixture.start([other]);
    await fixture.until(() => gauge('markersWaiting') === 0);
    assert.equal(gauge('openSeconds'), 0);
  }));

test('a partition is late 5 minutes after the longest timeout of its oldest transaction', async () => {
  const world = new SimWorld(1);
  const server = world.machine('10.0.0.1');
  const producer = new RawProducer(rawClientAt(world.machine('10.0.0.8').ports, server.address), 'payments');
  const topic = 'orders';
  await world.run(async () => {
    const broker = await startBroker(server, { settings: ['transaction.max.timeout.ms=10000'] });
    const gauge = gaugesOf(broker, server.clock);
    await new SimClient(world.machine('10.0.0.9'), server).produce(topic, ['before']);
    // No coordinator knows these transactions.
    broker.partitionVerifier.ask = () => Promise.resolve(() => errorCode.NONE);
    const batch = { topic, value: 'a' };
    await producer.produce({ producerId: 1000, producerEpoch: 0 }, batch);
    for (const [afterMs, late] of [
      [0, 0],
      [309_000, 0],
      [2_000, 1],
    ] as const) {
      await world.sleep(afterMs);
      assert.equal(gauge('latePartitions'), late);
    }
    const next = { producerId: 1000, producerEpoch: 1 };
    await producer.writeMarker({ topic }, { ...next, commit: false });
    assert.equal(await producer.produce(next, batch), 'NONE');
    assert.equal(gauge('latePartitions'), 0, 'the next transaction has its own age');
  });
});
