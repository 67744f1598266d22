/**
 * Flink restores a savepoint after a failover that has lost records which it had read. The savepoint has no leader epochs. The run without an
 * offset gap shows what the gap prevents.
 */
import assert from 'node:assert/strict';
import { globSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { alterConfigs } from '../../../../client/admin/configs.ts';
import { removeFolder, temporaryFolder } from '../../../support/process.ts';
import { committedValues } from '../../../support/wire/committed-values.ts';
import {
  changeMirror,
  copyTopics,
  removeStandby,
  type Side,
  startStandby,
  write,
} from '../../mirror/failover/standby.ts';
import { Jvm } from '../jvm.ts';
import { numbered } from '../pipeline.ts';
import { copyJobClassPath } from './copy-job.ts';

const runs = [
  { title: 'skips no new record', gap: '-1', isLimited: false, skipped: 0 },
  { title: 'with a rate limit skips no new record', gap: '-1', isLimited: true, skipped: 0 },
  // The reset marker has offset 60, so 39 new records are below the position.
  { title: 'skips new records without an offset gap', gap: '0', isLimited: false, skipped: 39 },
];

for (const { title, gap, isLimited, skipped } of runs)
  test(`after a failover, Flink ${title}`, async (context) => {
    const classPath = await copyJobClassPath();
    const standby = await startStandby();
    const { source, target } = standby;
    const folder = await temporaryFolder('flink');
    let job: Jvm | undefined;
    context.after(async () => {
      await job?.kill();
      await removeStandby(standby);
      await removeFolder(folder);
    });
    const copyUpTo = async (last: string, { peer, cluster }: Side, state: string[]): Promise<string[]> => {
      const args = [peer.bootstrap, folder, ...state];
      job = await Jvm.start({ mainClass: 'CopyJob', args, classPath, logFile: join(folder, 'log') });
      return job.untilRecords(
        () => committedValues(cluster, 'output', 0),
        (found) => found.includes(last),
      );
    };
    if (isLimited) await writeFile(join(folder, 'limited'), '');
    await write(source, 'output', ['first']);
    await write(source, 'orders', numbered('old', 0, 60));
    await copyTopics(standby, ['orders', 'output']);
    await changeMirror(standby, 'pause');
    await write(source, 'orders', numbered('old', 60, 100));
    await copyUpTo('old-99', source, []);
    await writeFile(join(folder, 'stop'), '');
    await job!.until(
      () => Promise.resolve(job!.exitCode),
      (code) => code === 0,
    );

    const set = new Map([['caudal.offset.gap', gap]]);
    await alterConfigs(target.cluster, { type: 'topic', name: 'orders' }, { set, remove: [] });
    await changeMirror(standby, 'stop');
    await write(target, 'orders', numbered('new', 0, 100));
    // The transactions of the old sink are in the other cluster.
    const state = [...globSync(join(folder, 'savepoint-*')), 'new-output'];
    assert.deepEqual(await copyUpTo('new-99', target, state), ['first', ...numbered('new', skipped, 100)]);
  });
