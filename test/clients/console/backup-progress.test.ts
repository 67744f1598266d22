/** The progress of a restore point, of the restore of a topic and of the restore of a cluster, in the command and in the console. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { rm } from 'node:fs/promises';
import { after, before, test } from 'node:test';

import { alterConfigs } from '../../../client/admin/configs.ts';
import type { BackupProgress } from '../../../common/admin-api/backup-progress.ts';
import { caudalCommand, type CaudalPeer, startCaudal } from '../../support/caudal.ts';
import { startConsole } from '../../support/console/console.ts';
import { ownClient } from '../../support/own-client.ts';
import { run } from '../../support/process.ts';
import { assertAccessible, newPage, startBrowser } from '../../support/programs/browser.ts';
import { BucketProxy } from '../../support/programs/s3/bucket-proxy.ts';
import { skipWithoutGarage, startGarage } from '../../support/programs/s3/garage.ts';
import { until } from '../../support/until.ts';

const skip = await skipWithoutGarage();
const ends: (() => unknown)[] = [];
const records = 400;
let proxy: BucketProxy;
let broker: CaudalPeer;

/** Resolves to the exit code, followed by all output. */
async function caudal(words: string, input = ''): Promise<string> {
  const env = { CAUDAL_BOOTSTRAP_SERVERS: broker.bootstrap };
  const { code, stdout, stderr } = await run(caudalCommand, words.split(' '), { env, input });
  return `${code} ${stdout.toString()}${stderr}`;
}

const untilPrinted = (words: string, pattern: RegExp): Promise<unknown> =>
  until(`caudal ${words} prints ${pattern}`, async () => pattern.test(await caudal(words)), { pauseMs: 300 });

/** Starts a long command. Resolves when it has shown `progress`, to a function that awaits its exit code and its output. */
async function inBackground(words: string, progress: RegExp): Promise<() => Promise<string>> {
  const child = spawn(caudalCommand, [...words.split(' '), '--bootstrap-server', broker.bootstrap]);
  ends.push(() => child.kill());
  const closed = once(child, 'close');
  let output = '';
  for (const stream of [child.stdout, child.stderr])
    stream.on('data', (chunk: Buffer) => (output += chunk.toString()));
  await until(`caudal ${words} shows ${progress}`, () => progress.test(output), { pauseMs: 100 });
  return async () => `${String((await closed)[0])} ${output}`;
}

/** The bucket refuses the last point file of the topic until the result is called. */
function holdLastFile(): () => void {
  proxy.state = 'throttling';
  proxy.isExempt = ({ pathname }) => !new RegExp(`/copies/.*-${records}-\\w+$`).test(pathname);
  return () => (proxy.state = 'working');
}

before(async () => {
  if (skip) return;
  const server = await startGarage();
  ends.push(() => server.remove());
  proxy = await BucketProxy.start(server.endpoint);
  ends.push(() => proxy.close());
  const { settings } = await server.newBucket({ endpoint: proxy.endpoint });
  process.env['AWS_EC2_METADATA_DISABLED'] = 'true';
  const restoring = { 'caudal.remote.restore': 'auto', 'caudal.remote.heartbeat.ms': '500' };
  broker = await startCaudal({ settings: { ...settings, ...restoring } });
  ends.push(() => broker.remove());
  assert.match(await caudal('topic create orders --partitions 1'), /^0 /);
  const lines = Array.from({ length: records }, () => randomBytes(50_000).toString('hex'));
  assert.match(await caudal('produce orders', lines.join('\n')), /^0 /);
});
after(async () => {
  for (const end of ends.reverse()) await end();
});

test('a slow point shows its bytes, its rate and its remaining time', { skip }, async (context) => {
  const client = ownClient(broker.bootstrap);
  context.after(() => client.close());
  const limit = (bytesPerSecond: string): Promise<unknown> =>
    alterConfigs(
      client,
      { type: 'broker', name: '' },
      {
        set: new Map([['remote.log.manager.copy.max.bytes.per.second', bytesPerSecond]]),
        remove: [],
      },
    );
  const running = await startConsole(broker);
  context.after(() => running.stop());
  const browser = await startBrowser();
  context.after(() => browser.close());
  const page = await newPage(browser, context);

  await limit('4000000');
  const release = holdLastFile();
  const figures = String.raw`[\d.]+ MiB of [\d.]+ MiB, [\d.]+ [KM]iB/s, \d+ (s|min) left`;
  const point = await inBackground(
    'restore point',
    new RegExp(`^caudal: Writing restore point 1: ${figures}$`, 'm'),
  );
  await untilPrinted('cluster status', new RegExp(`^Writing restore point 1: ${figures}\\.$`, 'm'));
  assert.doesNotMatch(await caudal('cluster status'), /no restore point/);
  const status = JSON.parse((await caudal('cluster status -o json')).slice(2)) as {
    backupProgress: BackupProgress[];
  };
  const bucket = (await (await fetch(`http://${broker.admin}/v1/bucket`)).json()) as {
    progress: BackupProgress[];
  };
  for (const [one] of [status.backupProgress, bucket.progress])
    assert.ok(one?.kind === 'point' && one.name === '1' && one.done > 0 && one.done < one.total);
  await page.goto(running.url);
  await page.getByRole('row', { name: /Writing restore point 1.* MiB of .* MiB/ }).waitFor();
  await assertAccessible(page, 'backup-progress');
  release();
  assert.match(await point(), /^0 .*^Wrote restore point 1\./ms);
  await page.getByText('Backups and restores in progress').waitFor({ state: 'detached' });
  assert.doesNotMatch(await caudal('cluster status'), /Writing/);
});

test('the restore of a topic shows its offsets, its rate and its remaining time', { skip }, async () => {
  const release = holdLastFile();
  const figures = String.raw`\d+ of 400 offsets, \d+/s, \d+ (s|min) left`;
  const restored = await inBackground(
    'restore topic orders --as copy',
    new RegExp(`^caudal: restoring copy from point 1: ${figures}`, 'm'),
  );
  await untilPrinted('cluster status', new RegExp(`^Restoring topic copy: ${figures}\\.$`, 'm'));
  release();
  assert.match(await restored(), /^0 .*^Restored orders as copy/ms);
});

test('the status of a broker that restores its cluster has the progress, and then the reach of the points', {
  skip,
}, async () => {
  await broker.kill();
  await rm(broker.dataFolder, { recursive: true });
  assert.match(
    await caudal('cluster status'),
    /^1 .*connection refused; start a broker.*give --admin HOST:PORT$/m,
  );
  const status = `cluster status --admin ${broker.admin}`;
  assert.match(await caudal(status), /^1 .*connection refused, and cannot ask http/);
  const release = holdLastFile();
  const started = broker.start();
  await untilPrinted(
    status,
    /^1 caudal: \S+ does not serve: .*restoring the logs: \d+ of \d+ partitions, [\d.]+ of [\d.]+ MiB; the bucket fails: .*503/,
  );
  release();
  await started;
  assert.match(await caudal(status), /^Restore points reach back to \d.*The newest is of \d/m);
});
