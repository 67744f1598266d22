/**
 * A release writes a data folder, and today's broker opens it. Clients see the same records, offsets and settings as before, and go on
 * writing. Then the newest release opens the folder again, as after a rollback.
 */
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { test } from 'node:test';
import { commitOffsets } from '../../../client/groups/group-offsets.ts';
import { caudalPeer } from '../../support/caudal.ts';
import { isLongForm } from '../../support/length.ts';
import { ownClient } from '../../support/own-client.ts';
import { patienceMs } from '../../support/patience.ts';
import { mustHold } from '../../support/violation.ts';
import { type Contents, contentsOf } from './contents.ts';
import { foreignClient } from '../../support/foreign-client.ts';
import { skipWithoutCommit } from '../../support/release-commit.ts';
import { releasesWith } from './pairs.ts';
import { buildOf, type Release, releases, today } from './releases.ts';
import { quickSettings, SampleData, type Settings } from './sample-data.ts';

type Story = 'stopped' | 'killed' | 'with extreme settings';

/** The lowest or highest value that the release accepts, for each of its numeric settings whose offer begins with `prefix`. */
function extremes({ offers }: Release, prefix: string, end: 'minimum' | 'maximum'): Settings {
  const found = [...offers].flatMap(([name, { accepts = [], bounds, rules }]) => {
    if (!name.startsWith(prefix) || rules !== undefined || !/^-?\d+$/.test(accepts[0] ?? '')) return [];
    const numbers = accepts.filter((text) => /^-?\d+$/.test(text)).sort((a, b) => Number(a) - Number(b));
    const isFraction = accepts.includes('0.5');
    const text = bounds?.[end]?.toString() ?? numbers.at(end === 'minimum' ? 0 : -1)!;
    return [[name.slice(prefix.length), isFraction ? `${text}.0` : text] as const];
  });
  return Object.fromEntries(found);
}

function extremesOfStart(release: Release): Settings {
  const takesClasses = release.offers.get('setting broker group.consumer.assignors')?.choices === undefined;
  return {
    'message.max.bytes': extremes(release, 'setting broker ', 'maximum')['message.max.bytes']!,
    'group.consumer.assignors': takesClasses
      ? 'org.apache.kafka.coordinator.group.assignor.RangeAssignor'
      : 'range',
  };
}

async function setExtremes(release: Release, data: SampleData): Promise<void> {
  const highest = extremes(release, 'setting topic ', 'maximum');
  await data.create('highest', 1, highest);
  await data.create('lowest', 1, extremes(release, 'setting topic ', 'minimum'));
  await data.create('large', 1, { 'max.message.bytes': highest['max.message.bytes']! });
  await data.write('large', 0, { a: 'x'.repeat(2 << 20), b: '' });
  const ofAllBrokers = Object.entries(extremes(release, 'setting broker ', 'maximum')).filter(
    ([name]) =>
      release.offers.get(`setting broker ${name}`)?.has?.includes('changes for all brokers') === true,
  );
  // With more than one in-sync replica required, the broker would take no more records.
  await data.set(
    { type: 'broker', name: '' },
    { ...Object.fromEntries(ofAllBrokers), 'min.insync.replicas': '1' },
  );
}

async function useExtremes(data: SampleData): Promise<void> {
  await data.write('large', 0, { a: 'y'.repeat(2 << 20), b: '' });
  await data.write('orders', 2, { small: 'z' });
  for (const name of ['highest', 'lowest', 'large'])
    await data.set({ type: 'topic', name }, { 'retention.ms': '86400000' });
}

async function testDataFolder(release: Release, story: Story): Promise<void> {
  const title = `today's broker opens a data folder of ${release.name}, ${story}`;
  const isExtreme = story === 'with extreme settings';
  test(title, { skip: await skipWithoutCommit(release) }, async (context) => {
    const { program } = await buildOf(release.commit);
    const broker = await caudalPeer({
      program,
      args: ['--node-id', '1'],
      settings: { ...quickSettings, ...(isExtreme && extremesOfStart(release)) },
    });
    const client = ownClient(broker.bootstrap, { requestTimeoutMs: patienceMs, retryTimeoutMs: patienceMs });
    const data = new SampleData(client, foreignClient(broker.bootstrap));
    context.after(async () => {
      client.close();
      await data.close();
      await broker.remove();
    });
    const checkedContents = (): Promise<Contents> =>
      mustHold(title, async () => {
        const contents = await client.retry(() => contentsOf(client));
        data.assertIn(contents);
        return contents;
      });
    const replaceBy = async (next: readonly string[]): Promise<void> => {
      const before = await checkedContents();
      await (story === 'killed' ? broker.kill() : broker.stop());
      broker.program = next;
      await broker.start();
      const after = await checkedContents();
      await mustHold(title, () => assert.deepEqual(after, before));
    };
    await broker.start();
    await data.writeAll();
    if (isExtreme) {
      const far = { topic: 'orders', partition: 0, offset: Number.MAX_SAFE_INTEGER };
      assert.deepEqual(await commitOffsets(client, 'far', [far]), []);
      await setExtremes(release, data);
    }
    await replaceBy(today.program);
    const wasClean = [...(await readFile(broker.logFile, 'utf8')).matchAll(/"wasClean":(\w+)/g)].at(-1)?.[1];
    assert.equal(wasClean, String(story !== 'killed'));
    for (const partition of [0, 1, 2]) await data.write('orders', partition, { after: 'the upgrade' });
    if (isExtreme) await useExtremes(data);
    if (release.commit !== releases().at(-1)!.commit) return void (await checkedContents());
    await replaceBy(program);
  });
}

for (const release of releases()) await testDataFolder(release, 'killed');
for (const release of releasesWith('command caudal broker')) {
  // The story with extreme settings stops its brokers too.
  if (isLongForm) await testDataFolder(release, 'stopped');
  await testDataFolder(release, 'with extreme settings');
}
