/** A single broker has no second clock. It compares the time of its start with the last time of its folder. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Broker } from '../../../broker/broker.ts';
import type { PartitionLog } from '../../../broker/log/partition-log.ts';
import { brokerProblemsIn } from '../../../broker/observe/broker-problems.ts';
import { statusText } from '../../../cli/cluster/status-text.ts';
import { clusterStatus } from '../../../client/admin/cluster-status.ts';
import { createTopicsApi } from '../../../common/protocol/generated/create-topics.ts';
import { produceApi } from '../../../common/protocol/generated/produce.ts';
import { batchOf, record } from '../../support/wire/batch.ts';
import { createTopicsOf, produceOf } from '../../support/wire/requests.ts';
import { startBroker } from '../world/sim-broker.ts';
import { SimClient } from '../world/sim-client.ts';
import { askBroker } from '../world/sim-request.ts';
import { SimWorld } from '../world/sim-world.ts';

const monthMs = 30 * 86_400_000;

class SingleBroker {
  readonly world = new SimWorld(1);
  readonly machine = this.world.machine('10.0.0.1');
  readonly client = this.world.machine('10.0.0.9');
  broker!: Broker;

  get log(): PartitionLog {
    return this.broker.replicas.visibleTopicByName('orders')!.replicas[0]!.stored.log;
  }

  async start(skewMs: number, settings: readonly string[] = []): Promise<void> {
    this.machine.clock.skewMs = skewMs;
    this.broker = await startBroker(this.machine, {
      settings: ['log.retention.check.interval.ms=200', ...settings],
    });
    await this.world.sleep(3_000);
  }

  async restart(skewMs: number, settings: readonly string[] = []): Promise<void> {
    await this.broker.stop();
    await this.start(skewMs, settings);
  }

  /** The record has no timestamp, so the broker dates it. */
  async write(): Promise<void> {
    const request = produceOf('orders', batchOf([record('value', { timestamp: -1 })]));
    await askBroker(this.client.ports, this.machine.address, { api: produceApi, version: 12, request });
  }

  async status(): Promise<string> {
    return statusText(await clusterStatus(new SimClient(this.client, this.machine).cluster));
  }

  assertRecords(count: number): void {
    assert.equal(this.log.logEndOffset - this.log.logStartOffset, count);
  }
}

function story(title: string, play: (single: SingleBroker) => Promise<void>): void {
  test(title, () => {
    const single = new SingleBroker();
    const request = createTopicsOf(['orders'], { partitions: 1, replicationFactor: 1 });
    return single.world.run(async () => {
      await single.start(0);
      await askBroker(single.client.ports, single.machine.address, {
        api: createTopicsApi,
        version: 7,
        request,
      });
      await single.write();
      await play(single);
    });
  });
}

story(
  'a start that is a month ahead expires nothing and raises no alarm, until the next start',
  async (single) => {
    await single.restart(monthMs);
    single.assertRecords(1);
    assert.deepEqual(brokerProblemsIn(single.broker), []);
    await single.restart(monthMs);
    single.assertRecords(0);
  },
);

story('a start that is a month behind dates no new record too early', async (single) => {
  await single.restart(-monthMs);
  await single.write();
  single.machine.clock.skewMs = 0;
  await single.restart(0);
  single.assertRecords(2);
});

story('a start that is a month behind dates no recovered record too early', async (single) => {
  await single.restart(0);
  const { logPath, size } = single.log.active;
  await single.write();
  single.machine.kill();
  // Only the write-ahead log has the second record, as after a power cut.
  const file = single.machine.disk.open(logPath, 'write');
  file.truncate(size);
  file.close();
  await single.start(-monthMs);
  assert.ok(single.log.active.lastWriteTime > single.client.clock.wall() - 60_000);
  single.assertRecords(2);
});

story('a single broker names a jump of its clock as a problem', async ({ machine, broker, world }) => {
  machine.clock.skewMs = monthMs;
  await world.sleep(1_000);
  assert.equal(
    brokerProblemsIn(broker)[0]?.detail,
    'The clock is 30 days ahead. Data expires by it again in 60 minutes.',
  );
});

story(
  'a single broker whose machine has slept expires records at once, and has no problem',
  async (single) => {
    await single.restart(0);
    single.machine.clock.suspendedMs = monthMs;
    await single.world.sleep(3_000);
    single.assertRecords(0);
    assert.deepEqual(brokerProblemsIn(single.broker), []);
  },
);

story('caudal.clock.check.enable=false believes a late start and a jump', async (single) => {
  await single.restart(monthMs, ['caudal.clock.check.enable=false']);
  single.assertRecords(0);
  await single.write();
  single.machine.clock.skewMs = 2 * monthMs;
  await single.world.sleep(3_000);
  single.assertRecords(0);
  assert.deepEqual(brokerProblemsIn(single.broker), []);
});

story('the status of a single broker names a jump of its clock, and its full disk', async (single) => {
  const { clock, disk } = single.machine;
  assert.doesNotMatch(await single.status(), /Broker 1|loss/);
  clock.skewMs = monthMs;
  assert.match(
    await single.status(),
    /^The clock of broker 1 has jumped\. The clock is 30 days ahead\. Data expires/m,
  );
  disk.capacityBytes = 0;
  await single.write();
  assert.match(await single.status(), /^Broker 1 has a full disk\.$/m);
});
