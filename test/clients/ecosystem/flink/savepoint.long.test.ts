/** Flink restores a savepoint after two hours, in which other jobs have filled the budget of transactional ids. */
import assert from 'node:assert/strict';
import { globSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { MemoryLimit, skipWithoutMemoryLimit } from '../../../support/aged/memory-limit.ts';
import { CaudalPeer, caudalCommand } from '../../../support/caudal.ts';
import { RawProducer } from '../../../support/wire/raw-producer.ts';
import { numbered, Pipeline } from '../pipeline.ts';
import { copyJobClassPath } from './copy-job.ts';

const hoursLater = (hours: number): string => `{const{now}=Date;Date.now=()=>now()+${hours * 3_600_000}}`;
/** Long names fill the budget with few requests. Together, these ids are larger than the budget of 256 MiB. */
const otherId = (job: number, checkpoint: number): string => `${'x'.repeat(16_000)}${job}-0-${checkpoint}`;
const otherJobs = 8;
const checkpointsPerHour = 240;

async function knows({ broker }: Pipeline, transactionalId: string): Promise<boolean> {
  return (await new RawProducer(broker.client, transactionalId).describe()).errorCode === 0;
}

async function runOtherJobs({ broker }: Pipeline, hour: number): Promise<void> {
  const run = async (job: number): Promise<void> => {
    const client = await broker.connect();
    const first = (hour - 1) * checkpointsPerHour;
    // These ids are fifty times larger than real ones, and may outrun the expiry. A refused one is asked for again, as in Flink.
    for (let checkpoint = first; checkpoint < hour * checkpointsPerHour; checkpoint++)
      await new RawProducer(client, otherId(job, checkpoint)).init();
    await client.close();
  };
  await Promise.all(Array.from({ length: otherJobs }, (_, job) => run(job)));
}

for (const naming of ['incrementing', 'pooling'])
  test(`Flink with ${naming} ids restores a savepoint after ids have expired early, and copies each record once`, {
    skip: skipWithoutMemoryLimit,
  }, async (context) => {
    const classPath = await copyJobClassPath();
    const pipeline = await Pipeline.start(context);
    const memory = new MemoryLimit(256 * 2 ** 20);
    context.after(() => memory[Symbol.dispose]());
    const { folder, broker } = pipeline;
    const { peer } = broker;
    assert.ok(peer instanceof CaudalPeer);
    if (naming === 'pooling') await writeFile(join(folder, 'pooling'), '');
    const args = [peer.bootstrap, folder];

    // Records flow until the job has ended, so that its savepoint has a transaction.
    const job = await pipeline.startProcessor({ mainClass: 'CopyJob', args, classPath });
    let written = 0;
    const writeOne = (): Promise<void> => pipeline.write('orders', [`order-${written++}`]);
    const commits = async (): Promise<number> => {
      await writeOne();
      const { highWatermark } = await broker.client.fetchPartition('output', { offset: 0, maxWaitMs: 0 });
      // Each marker has an offset.
      return highWatermark - written;
    };
    await job.until(commits, (count) => count >= 12, 300_000);
    await writeFile(join(folder, 'stop'), '');
    await job.until(
      () => writeOne().then(() => job.exitCode),
      (code) => code === 0,
    );

    for (const hour of [1, 2]) {
      const clock = `NODE_OPTIONS=--import=data:text/javascript,${encodeURIComponent(hoursLater(hour))}`;
      peer.program = [...memory.within, 'env', clock, caudalCommand];
      await broker.restart();
      await runOtherJobs(pipeline, hour);
    }
    assert.match(await readFile(peer.logFile, 'utf8'), /transactional ids expire early/);
    assert.equal(await knows(pipeline, otherId(0, 1)), false, 'an id that is newer than the savepoint');
    if (naming === 'incrementing') {
      const early = await Promise.all(numbered('copy-0-', 1, 13).map((id) => knows(pipeline, id)));
      assert.ok(early.includes(false), 'an old id of the job has expired');
    } else assert.equal(await knows(pipeline, 'copy-0-0'), true, 'the first id of the pool');

    const savepoints = globSync(join(folder, 'savepoint-*'));
    assert.equal(savepoints.length, 1);
    await pipeline.startProcessor({ mainClass: 'CopyJob', args: [...args, ...savepoints], classPath });
    await writeOne();
    assert.deepEqual(await pipeline.outputUpTo(`order-${written - 1}`), numbered('order', 0, written));
    assert.equal(memory.kills, 0);
  });
