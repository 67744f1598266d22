/**
 * Three brokers of the newest release are replaced by today's, one at a time. Meanwhile librdkafka writes plain records, and transactions
 * into a compacted topic. No acknowledged record is lost or doubled, and all replicas serve the same. A queue goes on after each step.
 * The long form also rolls back. In CI, test/process/releases/rollback.test.ts does that without load.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { librdkafka } from '../../clients/chaos/fleet.ts';
import { ClusterLoad } from '../../clients/cluster/load.ts';
import { CaudalCluster } from '../../support/caudal-cluster.ts';
import { thisMachine } from '../../support/caudal.ts';
import { isLongForm } from '../../support/length.ts';
import { fillQueue, QueueWorker } from '../../support/queue.ts';
import { skipWithout } from '../../support/toolchain.ts';
import { mustHold } from '../../support/violation.ts';
import { skipWithoutCommit } from '../../support/release-commit.ts';
import { textOf } from '../../process/releases/contents.ts';
import { Ledger } from '../../process/releases/ledger.ts';
import { buildOf, releases, today } from '../../process/releases/releases.ts';
import { quickSettings } from '../../process/releases/sample-data.ts';

const release = releases().at(-1)!;
const skip = (await skipWithoutCommit(release)) || (await skipWithout('python'));
const settings = {
  ...quickSettings,
  'log.cleaner.backoff.ms': '500',
  'min.insync.replicas': '2',
  'transaction.state.log.num.partitions': '3',
  'share.coordinator.state.topic.num.partitions': '1',
};
const title = `a cluster under load rolls from ${release.name} to today's code${isLongForm ? ' and back' : ''}`;

/** Accepts the next record of the queue, and returns its value with its delivery count. */
async function nextJob({ bootstrap }: CaudalCluster): Promise<string> {
  const worker = await QueueWorker.start(bootstrap, 'jobs');
  const [job] = await worker.take(['accept']).finally(() => worker.close());
  return `${textOf(job!.record.value)}#${job!.deliveryCount}`;
}

test(title, { skip }, async (context) => {
  const old = await buildOf(release.commit);
  const cluster = await CaudalCluster.start(3, settings, () => thisMachine, old);
  context.after(() => cluster.remove());
  const load = await ClusterLoad.start({ cluster, writers: [librdkafka], recordsPerSecond: 50, seed: 1 });
  context.after(() => load.kill());
  const ledger = new Ledger(cluster, load.client);
  context.after(() => ledger.kill());
  await ledger.createTopics();
  await fillQueue(load.client, 'jobs', { values: ['a', 'b', 'c', 'd', 'e', 'f', 'g'] });
  const jobs = [await nextJob(cluster)];

  for (const { program } of isLongForm ? [today, old] : [today]) {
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
      jobs.push(await nextJob(cluster));
    }
    await ledger.stop();
    await mustHold(title, () => ledger.verify());
  }

  const { anomalies, records } = await load.finish();
  await mustHold(title, () => assert.deepEqual(anomalies, []));
  const expectedJobs = isLongForm ? 'a#1 b#1 c#1 d#1 e#1 f#1 g#1' : 'a#1 b#1 c#1 d#1';
  await mustHold(title, () => assert.equal(jobs.join(' '), expectedJobs));
  context.diagnostic(`${records} plain records, ${ledger.committed.length} committed transactions`);
  assert.ok(records > 0);
});
