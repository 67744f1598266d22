// Real brokers under more wide Produce requests than they can write. The test judges memory and records. It judges neither speed nor the
// leaders: on a busy machine, heartbeats are late without any overload.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LimitedCluster, skipWithoutLimits } from '../../support/accidents/accident.ts';
import { Backfill } from '../../support/accidents/backfill.ts';
import { collectingOnScrape, type MemoryTruth, memoryTruthOf } from '../../support/accidents/memory-truth.ts';

const memoryMiB = 256;
/** On a busy machine, the brokers would fence each other and shrink their ISRs, until no write succeeds. */
const settings = {
  'broker.session.timeout.ms': '120000',
  'controller.quorum.fetch.timeout.ms': '60000',
  'replica.lag.time.max.ms': '120000',
  'caudal.health.enable': 'false',
};
const producers = 8;
/** The forced collections could prevent a kill. So they begin only after this load. */
const unwatchedMiB = 200;
const samples = 3;
/** An idle broker has 7 MiB without an owner. Write groups that are partly filled add to that. */
const slackMiB = 16;

/** Returns the samples of each broker, which are all taken under load. */
async function overload(cluster: LimitedCluster, backfill: Backfill): Promise<MemoryTruth[][]> {
  const truths = cluster.brokers.map((): MemoryTruth[] => []);
  const measure = async (): Promise<void> => {
    for (let sample = 0; sample < samples; sample++) {
      await backfill.untilWritten(Math.max(unwatchedMiB << 20, backfill.bytes + (10 << 20)));
      for (const [at, { peer }] of cluster.brokers.entries())
        truths[at]!.push(await memoryTruthOf(peer, memoryMiB));
    }
  };
  try {
    await Promise.all([backfill.run(producers), measure().finally(() => backfill.stop())]);
  } finally {
    backfill.stop();
    // A kill explains any other error.
    cluster.assertNoKills();
  }
  return truths;
}

const medianOf = (values: readonly number[]): number => values.toSorted((a, b) => a - b)[values.length >> 1]!;

test('a backfill ends no broker, loses no record, and keeps no memory that nothing counts', {
  skip: await skipWithoutLimits(),
}, async (context) => {
  const cluster = await LimitedCluster.start({ memoryMiB, settings, environment: collectingOnScrape });
  context.after(() => cluster.remove());
  const backfill = await Backfill.prepare(cluster);
  const truths = await overload(cluster, backfill);
  const retried = JSON.stringify(Object.fromEntries(backfill.retried));
  context.diagnostic(
    `${backfill.bytes >> 20} MiB written, a peak of ${cluster.peakMiB} MiB, retried: ${retried}`,
  );
  // A scrape takes several turns, in which buffers come and go. A leak shows in most samples.
  for (const ofBroker of truths) {
    const uncharged = medianOf(ofBroker.map(({ live, charged }) => live - charged));
    const unowned = medianOf(ofBroker.map(({ live, owned }) => live - owned));
    assert.ok(uncharged <= 0, `${uncharged.toFixed()} MiB more are live than charged`);
    assert.ok(unowned <= slackMiB, `${unowned.toFixed()} MiB of live buffers have no owner`);
  }
  await backfill.assertStored();
  await cluster.assertUnharmed();
});
