/** Flink keeps its splits for partitions that no longer exist. It reads on after a fold, and restores a savepoint by the advice of the manual. */
import assert from 'node:assert/strict';
import { globSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { caudalFor, succeeds } from '../../../support/package/caudal-command.ts';
import { until } from '../../../support/until.ts';
import { record } from '../../../support/wire/batch.ts';
import { numbered, Pipeline } from '../pipeline.ts';
import { copyJobClassPath } from './copy-job.ts';

for (const hasUnreadPartition of [false, true])
  test(`Flink copies each record once through a fold, and restores a savepoint ${hasUnreadPartition ? 'with a new source after it has never read a removed partition' : 'that has the removed partitions'}`, async (context) => {
    const classPath = await copyJobClassPath();
    const pipeline = await Pipeline.start(context);
    const { folder, broker } = pipeline;
    const caudal = (line: string): Promise<string> =>
      succeeds(caudalFor(broker.peer.bootstrap), line.split(' '));
    let written = 0;
    const assertCopies = async (partition: number): Promise<void> => {
      await broker.client.append('orders', [record(`order-${written++}`)], partition);
      assert.deepEqual(await pipeline.outputUpTo(`order-${written - 1}`), numbered('order', 0, written));
    };
    await caudal('topic alter orders --partitions 3 --config caudal.fold.grace.ms=1000');
    await broker.client.untilServed('orders', 3);
    const args = [broker.peer.bootstrap, folder];
    const job = await pipeline.startProcessor({ mainClass: 'CopyJob', args, classPath });
    await assertCopies(0);
    await assertCopies(1);
    if (!hasUnreadPartition) await assertCopies(2);

    assert.match(await caudal('topic alter orders --partitions 1 --yes'), /without a group: KafkaSource-/);
    await caudal('topic alter orders --partitions 1 --drain-until 2020-01-01 --yes');
    await until('the fold ends', async () => !/Fold from/.test(await caudal('topic describe orders')), {
      pauseMs: 500,
    });
    await assertCopies(0);

    await writeFile(join(folder, 'stop'), '');
    await job.until(
      () => Promise.resolve(job.exitCode),
      (code) => code === 0,
    );
    // The old source would wait for the position of partition 2, and fail after a minute.
    if (hasUnreadPartition) await writeFile(join(folder, 'position'), '2');
    const savepoints = globSync(join(folder, 'savepoint-*'));
    await pipeline.startProcessor({ mainClass: 'CopyJob', args: [...args, ...savepoints], classPath });
    await assertCopies(0);
  });
