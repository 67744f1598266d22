/** Java workers while brokers are killed. In the long form, these tests have their full size. */
import assert from 'node:assert/strict';
import { afterEach, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { describeTopics } from '../../../client/admin/topics.ts';
import { eventually } from '../../support/brokers/peer-fixture.ts';
import type { CaudalCluster } from '../../support/caudal-cluster.ts';
import { isLongForm } from '../../support/length.ts';
import { ownClient } from '../../support/own-client.ts';
import { assertAcceptedOnce, assertBackoff, earlyDeliveries } from './deliveries.ts';
import type { Delivery } from './share-driver.ts';
import { numbersBelow, type Fixture } from './fixture.ts';

const sizes = {
  small: {
    kills: { kills: 3, recordsPerKill: 1200 },
    retries: { count: 6000, failing: 10, backoffMs: 100, offlineMs: 1000 },
    order: { count: 1500, keys: 50, workers: 6, workMs: 2 },
  },
  full: {
    kills: { kills: 15, recordsPerKill: 6000 },
    retries: { count: 100_000, failing: 100, backoffMs: 1000, offlineMs: 120_000 },
    order: { count: 30_000, keys: 1000, workers: 50, workMs: 20 },
  },
}[isLongForm ? 'full' : 'small'];

export function testWorkers(fixture: () => Fixture<CaudalCluster>): void {
  const killed: number[] = [];

  async function kill(id: number): Promise<void> {
    killed.push(id);
    await fixture().cluster.broker(id).kill();
  }

  async function killLeaderOf(topic: string): Promise<void> {
    const client = ownClient(fixture().cluster.bootstrap);
    const [described] = await describeTopics(client, [topic]).finally(() => client.close());
    await kill(described!.topic!.partitions[0]!.leader);
  }

  async function restart(): Promise<void> {
    const { cluster } = fixture();
    for (const id of killed.splice(0)) await cluster.broker(id).start();
    await cluster.untilReplicated();
  }

  afterEach(restart);

  test('while each broker is killed in turn, no record is lost, and no confirmed record returns', async () => {
    const { kills, recordsPerKill } = sizes.kills;
    const replicas = [1, 2, 3].map((leader) => [leader, (leader % 3) + 1, ((leader + 1) % 3) + 1]);
    const queue = await fixture().java.createQueue('kills', replicas);
    const workers = await queue.workers({
      workers: 4,
      workMs: 2,
      releaseEvery: 20,
      config: { 'max.poll.records': 20 },
    });
    for (let round = 0; round < kills; round++) {
      const from = round * recordsPerKill;
      await workers.pause(true);
      await queue.produce({ from, count: recordsPerKill, partitions: 3, config: { 'batch.size': 500 } });
      await workers.pause(false);
      await workers.untilAccepted(from + recordsPerKill / 4);
      await kill((round % 3) + 1);
      await workers.untilAccepted(from + recordsPerKill);
      await restart();
    }
    await queue.untilFinished(kills * recordsPerKill);
    assertAcceptedOnce(await workers.stop(), numbersBelow(kills * recordsPerKill));
  });

  test('failing records wait between their deliveries, block no others, and outlast an outage of the dead-letter topic', async () => {
    const { count, failing, backoffMs, offlineMs } = sizes.retries;
    const { java } = fixture();
    const failEvery = count / failing;
    const isFailing = (number: number): boolean => number % failEvery === failEvery / 2;
    // The only replica of the dead letters is on the leader of the queue.
    await java.createDeadLetterTopic('dlq.retries', [1]);
    const queue = await java.createQueue('retries', [[1, 2, 3]], {
      'caudal.share.backoff.ms': backoffMs,
      'errors.deadletterqueue.topic.name': 'dlq.retries',
    });
    const workers = await queue.workers({ workers: 4, failEvery });
    await queue.produce({ count: failEvery / 2 });
    await workers.untilAccepted(failEvery / 2);
    await kill(1);
    const outage = sleep(offlineMs);
    await queue.produce({ from: failEvery / 2, count: count - failEvery / 2 });
    await workers.until(
      ({ accepted, lastAttempts }) => accepted === count - failing && lastAttempts >= failing,
    );
    await outage;
    await eventually(
      () => queue.offsets(),
      ([offsets]) => offsets?.start === failEvery / 2 && offsets.lag === failing,
    );
    await restart();
    await queue.untilFinished(count);

    const deliveries = await workers.stop();
    assertAcceptedOnce(
      deliveries,
      numbersBelow(count).filter((number) => !isFailing(number)),
    );
    assert.ok(assertBackoff(deliveries, backoffMs) >= 3 * failing);
    const letters = (await java.read('dlq.retries')).map(({ headers }) =>
      Number(headers['__dlq.errors.offset']),
    );
    assert.deepEqual(new Set(letters), new Set(numbersBelow(count).filter(isFailing)));
  });

  async function workOnKeys(
    ordering: 'key' | 'none',
    interrupt?: (topic: string) => Promise<void>,
  ): Promise<Delivery[]> {
    const { count, keys, ...options } = sizes.order;
    const queue = await fixture().java.createQueue(`order-${ordering}`, [[2, 3, 1]], {
      'caudal.share.ordering': ordering,
    });
    const workers = await queue.workers({
      ...options,
      releaseEvery: 100,
      config: { 'max.poll.records': 10 },
    });
    await queue.produce({ count, keys });
    await workers.untilAccepted(count / 3);
    await interrupt?.(queue.topic);
    await workers.untilAccepted(count);
    await queue.untilFinished(count);
    const deliveries = await workers.stop();
    assertAcceptedOnce(deliveries, numbersBelow(count));
    return earlyDeliveries(deliveries, keys);
  }

  test('with order per key, no record is delivered before its predecessor was accepted, although the leader is killed', async () => {
    assert.deepEqual((await workOnKeys('key', killLeaderOf)).slice(0, 5), []);
  });

  test('without that setting, records overtake their predecessors', async () => {
    assert.notEqual((await workOnKeys('none')).length, 0);
  });
}
