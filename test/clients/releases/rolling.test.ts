/**
 * Three brokers of the newest release are replaced by today's, one at a time, and then the other way round. Meanwhile librdkafka writes
 * plain records, and transactions into a compacted topic. No acknowledged record is lost or doubled, and all replicas serve the same.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { librdkafka } from '../../clients/chaos/fleet.ts';
import { ClusterLoad } from '../../clients/cluster/load.ts';
import { CaudalCluster } from '../../support/caudal-cluster.ts';
import { thisMachine } from '../../support/caudal.ts';
import { skipWithout } from '../../support/toolchain.ts';
import { mustHold } from '../../support/violation.ts';
import { Ledger } from '../../process/releases/ledger.ts';
import { buildOf, releases, skipWithoutCommit, today } from '../../process/releases/releases.ts';
import { quickSettings } from '../../process/releases/sample-data.ts';

const release = releases().at(-1)!;
const skip = (await skipWithoutCommit(release)) || (await skipWithout('python'));
const settings = {
  ...quickSettings,
  'log.cleaner.backoff.ms': '500',
  'min.insync.replicas': '2',
  'transaction.state.log.num.partitions': '3',
};
const title = `a cluster under load rolls from ${release.name} to today's code and back`;

test(title, { skip }, async (context) => {
  const old = await buildOf(release.commit);
  const cluster = await CaudalCluster.start(3, settings, () => thisMachine, old);
  context.after(() => cluster.remove());
  const load = await ClusterLoad.start({ cluster, writers: [librdkafka], recordsPerSecond: 50, seed: 1 });
  context.after(() => load.kill());
  const ledger = new Ledger(cluster, load.client);
  context.after(() => ledger.kill());
  await ledger.createTopics();

  for (const { program } of [today, old]) {
    await ledger.start();
    for (const [id, broker] of cluster.brokers) {
      await load.untilWhole();
      await broker.stop();
      // The others take records, tombstones and markers that this broker must copy afterwards.
      await Promise.all([load.untilAllProgress(), ledger.untilProgress()]);
      broker.program = program;
      await broker.start();
      await load.untilWhole();
      // While the releases are mixed, a broker may keep tombstones for the others.
      await ledger.untilCompacted({ removal: id === cluster.brokers.size });
    }
    await ledger.stop();
    await mustHold(title, () => ledger.verify());
  }

  const { anomalies, records } = await load.finish();
  await mustHold(title, () => assert.deepEqual(anomalies, []));
  context.diagnostic(`${records} plain records, ${ledger.committed.length} committed transactions`);
  assert.ok(records > 0);
});
