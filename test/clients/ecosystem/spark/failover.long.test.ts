/**
 * Spark Structured Streaming continues from its checkpoint after a failover that has lost records which it had read. Its checkpoint has no
 * leader epochs. The topic without an offset gap shows what the gap prevents.
 */
import { test } from 'node:test';
import { alterConfigs } from '../../../../client/admin/configs.ts';
import { removeFolder, temporaryFolder } from '../../../support/process.ts';
import {
  changeMirror,
  copyTopics,
  removeStandby,
  startStandby,
  write,
} from '../../mirror/failover/standby.ts';
import { numbered } from '../pipeline.ts';
import { ReadJobs } from './read-jobs.ts';

const queries = {
  unlimited: { subscribe: 'orders' },
  // It needs 20 micro-batches for the smallest gap.
  limited: { subscribe: 'orders', maxOffsetsPerTrigger: '500' },
  unprotected: { subscribe: 'gapless' },
};

test('Spark skips no new record after a failover, with and without maxOffsetsPerTrigger, unless the offset gap is off', async (context) => {
  const standby = await startStandby();
  const { source, target } = standby;
  const folder = await temporaryFolder('spark');
  let spark: ReadJobs | undefined;
  context.after(async () => {
    await spark?.kill();
    await removeStandby(standby);
    await removeFolder(folder);
  });
  const topics = ['orders', 'gapless'];
  const copied = numbered('old', 0, 60);
  const lost = numbered('old', 60, 100);
  const fresh = numbered('new', 0, 100);
  for (const topic of topics) await write(source, topic, copied);
  await copyTopics(standby, topics);
  await changeMirror(standby, 'pause');
  for (const topic of topics) await write(source, topic, lost);
  spark = await ReadJobs.start(source.peer.bootstrap, folder);
  for (const [name, options] of Object.entries(queries)) await spark.run(name, options);
  for (const name of Object.keys(queries)) await spark.assertReads(name, [...copied, ...lost]);

  const off = { set: new Map([['caudal.offset.gap', '0']]), remove: [] };
  await alterConfigs(target.cluster, { type: 'topic', name: 'gapless' }, off);
  await changeMirror(standby, 'stop');
  // This query meets the log while the gap is its end, and the others when new records follow the gap.
  const atTarget = { 'kafka.bootstrap.servers': target.peer.bootstrap };
  await spark.run('early', { subscribe: 'orders', startingOffsets: '{"orders":{"0":100}}', ...atTarget });
  await spark.run('early', { subscribe: 'orders', ...atTarget });
  for (const topic of topics) await write(target, topic, fresh);
  for (const [name, options] of Object.entries(queries)) await spark.run(name, { ...options, ...atTarget });

  await spark.assertReads('early', fresh);
  for (const name of ['unlimited', 'limited']) await spark.assertReads(name, [...copied, ...lost, ...fresh]);
  // The reset marker has offset 60, so 39 new records are below the checkpoint.
  await spark.assertReads('unprotected', [...copied, ...lost, ...fresh.slice(39)]);
});
