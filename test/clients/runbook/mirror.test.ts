// The section of the runbook about a mirror. The stories in test/sim/mirror bring about each cause; this case runs the commands of the page.

import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { deleteTopics } from '../../../client/admin/admin.ts';
import { alterMirror, type MirrorView, untilMirror } from '../../../client/admin/mirrors.ts';
import { startCaudal } from '../../support/caudal.ts';
import { ownClient } from '../../support/own-client.ts';
import { patienceMs } from '../../support/patience.ts';
import { removeFolder, temporaryFolder } from '../../support/process.ts';
import { ClusterClient } from '../../support/wire/cluster-client.ts';
import { numberedRecords, unexpiring } from '../../support/wire/fixed-records.ts';
import { eventually, inImage, scenario, succeed } from './section.ts';
import { addBystanders, bystanderSettings } from './bystanders.ts';

const has = (cause: string) => (mirror: MirrorView) => mirror.problems.some((one) => one.cause === cause);
const isCopied = (mirror: MirrorView): boolean => mirror.problems.length === 0 && mirror.lagRecords === 0;

scenario('A mirror', async (page, context) => {
  const withBucket = await bystanderSettings();
  const [source, target] = await Promise.all([
    startCaudal(),
    startCaudal({ settings: withBucket, program: inImage() }),
  ]);
  const folder = await temporaryFolder('runbook-mirror');
  const there = new ClusterClient(ownClient(source.bootstrap, { retryTimeoutMs: patienceMs }));
  const here = new ClusterClient(ownClient(target.bootstrap, { retryTimeoutMs: patienceMs }));
  context.after(async () => {
    there.cluster.close();
    here.cluster.close();
    await Promise.all([source.remove(), target.remove(), removeFolder(folder)]);
  });
  const until = async (isReached: (mirror: MirrorView) => boolean): Promise<void> => {
    const mirror = await untilMirror(here.cluster, 'old', isReached, { timeoutMs: patienceMs });
    assert.ok(isReached(mirror), JSON.stringify(mirror));
  };
  const set = (configs: Readonly<Record<string, string>>, action: 'create' | 'alter' = 'alter') =>
    alterMirror(here.cluster, { name: 'old', action, configs, skipsSourceCheck: true });
  const run = (step: string, words = {}): Promise<string> =>
    page.run(target, step, { NAME: 'old', ...words });

  const checkBystanders = await addBystanders(() => [target]);
  for (const topic of ['orders', 'scratch', 'taken']) await there.createTopic(topic, unexpiring());
  await there.append('orders', numberedRecords(0, 3));
  await there.append('scratch', numberedRecords(0, 1));
  await here.createTopic('taken', unexpiring());
  const settings = { 'caudal.sync.interval.ms': '1000', 'caudal.rate.bytes': '1000000' };
  await set({ 'bootstrap.servers': source.bootstrap, ...settings }, 'create');
  await until(has('topic-conflict'));
  assert.match(await run('caudal mirror describe NAME'), /topic-conflict\n.*taken/);
  await eventually(async () =>
    assert.match(
      await succeed(target, 'caudal check metrics caudal_mirror_problems'),
      /\{mirror="old",cause="topic-conflict"\} 1/,
    ),
  );
  await run('caudal mirror alter NAME --exclude-topic TOPIC', { TOPIC: 'taken' });
  await until(isCopied);
  await run('caudal mirror alter NAME --rate none');
  await until(({ configs }) => Number(configs['caudal.rate.bytes'] ?? -1) <= 0);

  await set({ 'bootstrap.servers': target.bootstrap });
  await until(has('other-cluster'));
  await run('caudal mirror alter NAME --source ADDRESS', { ADDRESS: source.bootstrap });
  await until(isCopied);
  await set({ 'security.protocol': 'SSL' });
  await until(({ state }) => state === 'interrupted');
  const file = join(folder, 'client.properties');
  await writeFile(file, 'security.protocol=PLAINTEXT\n');
  await run('caudal mirror alter NAME --source-config FILE', { FILE: file });
  await until(isCopied);

  await alterMirror(here.cluster, { name: 'old', action: 'pause' });
  assert.match(await page.fail(target, 'caudal mirror promote NAME --dry-run', { NAME: 'old' }), /paused/);
  await run('caudal mirror resume NAME');
  await deleteTopics(there.cluster, ['scratch']);
  await until(has('topic-missing'));
  await there.createTopic('scratch', unexpiring());
  await until(has('topic-recreated'));
  assert.match(await run('caudal mirror recover NAME --dry-run'), /scratch/);
  await run('caudal mirror recover NAME --export FOLDER --yes', { FOLDER: join(folder, 'removed') });
  await until((mirror) => isCopied(mirror) && mirror.topics.length === 2);
  await deleteTopics(there.cluster, ['scratch']);
  await until(has('topic-missing'));
  await run('caudal mirror stop NAME --topic TOPIC --yes', { TOPIC: 'scratch' });
  await until(isCopied);
  await set({ 'topics.include': 'ordres' });
  await until(has('topic-missing'));
  assert.match(await run('caudal mirror describe NAME'), /What to do: .*caudal mirror alter old --topic/);
  await run('caudal mirror alter NAME --topic TOPIC', { TOPIC: 'orders' });
  await until(isCopied);

  await source.stop();
  await run('caudal mirror stop NAME --yes');
  // The reset marker has the offset after the copied records, and the smallest offset gap follows.
  assert.equal(await here.append('orders', numberedRecords(3, 4)), 10_004);
  await checkBystanders();
});
