/**
 * One of three real brokers is sick, while librdkafka writes. All partitions take writes while the sickness lasts, the
 * status names the broker and the cause, and the broker returns by itself. The benchmark measures the pauses.
 * CI has one sickness each of the disk, the network and the clock. test/sim/sickness simulates the others.
 */
import assert from 'node:assert/strict';
import { after, afterEach, before, describe, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { isLongForm } from '../../support/length.ts';
import { SickCluster, skipWithoutSickMachines } from '../../support/sickness/sick-cluster.ts';
import {
  badLink,
  clockAhead,
  clockBehind,
  lossyLinks,
  narrowLinks,
  type Sickness,
  slowDisk,
  stalledDisk,
  unreachable,
  unreachableAfterRestart,
} from '../../support/sickness/sicknesses.ts';
import { untilPasses } from '../../support/until.ts';
import { problemsOf } from './problems.ts';

const polling = { pauseMs: 500 };

describe('one sick broker of three', { skip: await skipWithoutSickMachines() }, () => {
  let cluster: SickCluster;
  // Kafka's rule for lagging followers must not be the cure.
  before(
    async () => (cluster = await SickCluster.start({ settings: { 'replica.lag.time.max.ms': '3600000' } })),
  );
  after(() => cluster?.remove());
  afterEach(() => cluster.heal());

  const untilNamed = (id: number, cause: string): Promise<void> =>
    untilPasses(async () => {
      const problems = await problemsOf(cluster, cluster.others(id)[1]!);
      assert.deepEqual(
        problems.map((one) => [one.broker, one.cause]),
        [[id, cause]],
      );
    }, polling);

  async function recover(): Promise<void> {
    await cluster.heal();
    await cluster.untilWhole();
    await untilPasses(async () => assert.deepEqual(await problemsOf(cluster, 1), []), polling);
  }

  function testDemotion(what: string, sickness: Sickness, cause: string): void {
    test(`the controller ${what}: it leaves all in-sync sets, and returns after the cure`, async () => {
      const id = await cluster.controllerId();
      await sickness(cluster, id);
      await untilNamed(id, cause);
      await untilPasses(async () => {
        for (const { isr } of await cluster.placements(cluster.others(id)[0]!))
          assert.deepEqual(new Set(isr), new Set(cluster.others(id)));
      }, polling);
      await cluster.writer.untilAllProgress();
      await recover();
    });
  }

  if (isLongForm) testDemotion('has a slow disk', slowDisk, 'slow-disk');
  testDemotion('has a stalled disk', stalledDisk, 'stalled-disk');
  testDemotion('is not reached by its followers', unreachable, 'unreachable');
  if (isLongForm) testDemotion('is not reached after a restart', unreachableAfterRestart, 'unreachable');

  for (const sickness of isLongForm ? [badLink, lossyLinks, narrowLinks] : [])
    test(`${sickness.name}: writes stop waiting for some replica, and go on`, async () => {
      const id = await cluster.controllerId();
      await sickness(cluster, id);
      await untilPasses(async () => {
        const partitions = await cluster.placements(cluster.others(id)[1]!);
        assert.ok(
          partitions.some(({ isr }) => isr.length === 2),
          JSON.stringify(partitions),
        );
      }, polling);
      await cluster.writer.untilAllProgress();
      await recover();
    });

  for (const sickness of isLongForm ? [clockAhead, clockBehind] : [clockAhead])
    test(`${sickness.name}: the status names the broker, and writes go on`, async () => {
      const id = await cluster.controllerId();
      await sickness(cluster, id);
      await untilNamed(id, 'wrong-clock');
      // Two passes of retention.
      await sleep(4_000);
      await cluster.writer.untilAllProgress();
      await recover();
    });

  test('each record was acknowledged, and is at its offset once', async () => {
    const { acknowledged, ...faults } = await cluster.writer.audit();
    assert.ok(acknowledged > 0);
    assert.deepEqual(faults, { lost: 0, moved: 0, repeated: 0, errors: [] });
  });
});
