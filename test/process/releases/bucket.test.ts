/**
 * A release fills a bucket: a tiered topic, a restore point, a share group and a deleted topic. Today's broker opens its folder, and another
 * one is restored from a copy of its bucket. Both serve the same data, continue the queue, and undelete the topic. Objects that a restore
 * of the release has made invalid are still listed and exported.
 */
import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import type { InvalidRow } from '../../../broker/features/backups/real/invalid-objects.ts';
import { listDeletedTopics } from '../../../client/admin/deleted-topics.ts';
import { takeRestorePoint } from '../../../client/admin/restore-points.ts';
import type { Cluster } from '../../../client/cluster.ts';
import { shareOffsets } from '../../../client/share/share-offsets.ts';
import { foreignClient } from '../../support/foreign-client.ts';
import { type CaudalPeer, caudalPeer } from '../../support/caudal.ts';
import { inCi } from '../../support/length.ts';
import { logBytesIn } from '../../support/log-bytes.ts';
import { ownClient } from '../../support/own-client.ts';
import { patienceMs } from '../../support/patience.ts';
import { mustRun, removeFolder, temporaryFolder } from '../../support/process.ts';
import { createTopic, fillQueue, QueueWorker } from '../../support/queue.ts';
import { untilPasses } from '../../support/until.ts';
import { mustHold } from '../../support/violation.ts';
import type { PointRow } from '../../../broker/features/backups/real/restore.ts';
import { StrictS3 } from '../contract/strict-s3.ts';
import { eventually } from '../../support/brokers/peer-fixture.ts';
import { skipWithoutCommit } from '../../support/release-commit.ts';
import { contentsOf, textOf, valuesOf } from './contents.ts';
import { differences } from './offers/offer.ts';
import { outputOffers, schemaOfSample } from './offers/schemas.ts';
import { releasesWith } from './pairs.ts';
import { type Build, buildOf, releases, today } from './releases.ts';
import { quickSettings, SampleData, writeValues } from './sample-data.ts';

process.env['AWS_EC2_METADATA_DISABLED'] = 'true';
const tiered = { 'remote.storage.enable': 'true', 'local.retention.ms': '1' };

/** One broker with a bucket of its own. */
interface Site {
  readonly broker: CaudalPeer;
  readonly bucket: StrictS3;
  readonly client: Cluster;
  /** The options of `caudal restore` for the bucket. */
  readonly access: string;
}

async function newSite(
  context: TestContext,
  { program }: Build,
  copied?: Site,
  settings = {},
): Promise<Site> {
  const bucket = await StrictS3.start(context, {});
  for (const [key, bytes] of copied?.bucket.objects ?? []) bucket.objects.set(key, bytes);
  const folder = await temporaryFolder('keys');
  const keys = join(folder, 'keys');
  await writeFile(keys, 'AWS_ACCESS_KEY_ID=the-id\nAWS_SECRET_ACCESS_KEY=the-secret\n');
  const broker = await caudalPeer({
    program,
    args: ['--node-id', '1'],
    settings: {
      ...quickSettings,
      ...settings,
      'share.coordinator.state.topic.num.partitions': '1',
      'log.retention.check.interval.ms': '300',
      'caudal.topic.undelete.ms': '3600000',
      'caudal.remote.url': 's3://logs/shop',
      'caudal.remote.endpoint': bucket.endpoint,
      'caudal.remote.credentials': keys,
    },
  });
  const client = ownClient(broker.bootstrap, { requestTimeoutMs: patienceMs, retryTimeoutMs: patienceMs });
  context.after(async () => {
    client.close();
    await broker.remove();
    await removeFolder(folder);
  });
  const access = `--bucket s3://logs/shop --endpoint ${bucket.endpoint} --credentials ${keys}`;
  return { broker, bucket, client, access };
}

/** Runs a command of the build that the broker of the site has. */
async function printed({ broker: { program, bootstrap } }: Site, words: string): Promise<string> {
  const args = [...program.slice(1), ...words.split(' ')];
  const env = { CAUDAL_BOOTSTRAP_SERVERS: bootstrap };
  return (await mustRun(program[0]!, args, { env, timeoutMs: patienceMs })).stdout.toString();
}

const command = async (site: Site, words: string): Promise<unknown> =>
  JSON.parse(await printed(site, `${words} --output json`));

/** Confirms the takeover if the build asks for that. The restore would otherwise wait for a sign of the owner. */
async function restoreRun(site: Site, source = 'latest'): Promise<unknown> {
  const { takeover } = ((await command(site, `restore list ${site.access}`)) as Partial<PointRow>[]).at(-1)!;
  const words = `restore run ${source} --node-id 1 --data-dir ${site.broker.dataFolder} ${site.access}`;
  return command(site, takeover === undefined ? words : `${words} --take-over ${takeover}`);
}

/** The list of a release lacks the output of commands that need a bucket. */
function assertSameFields(before: unknown, now: unknown): void {
  const [old, present] = [before, now].map((value) => new Map(outputOffers('', schemaOfSample(value))));
  assert.deepEqual(differences(old!, present!), []);
}

/** Takes records from the queue, and returns their values and delivery counts. */
async function work({ broker }: Site, verdicts: Parameters<QueueWorker['take']>[0]): Promise<string[]> {
  const worker = await QueueWorker.start(broker.bootstrap, 'jobs');
  try {
    const taken = await worker.take(verdicts);
    return taken.map(({ record, deliveryCount }) => `${textOf(record.value)}#${deliveryCount}`);
  } finally {
    await worker.close();
  }
}

async function fill(site: Site, data: SampleData): Promise<void> {
  await data.writeAll();
  for (const topic of ['clicks', 'mistake']) {
    await data.create(topic, 1, tiered);
    for (const round of [1, 2, 3]) await data.write(topic, 0, { a: `${topic} ${round}`, b: null });
  }
  for (const topic of ['clicks', 'mistake'])
    await eventually(
      () => logBytesIn(join(site.broker.dataFolder, `${topic}-0`)),
      (bytes) => bytes === 0,
    );
  await fillQueue(site.client, 'jobs', { values: ['a', 'b', 'c', 'd', 'e'] });
  await work(site, ['accept', 'release', 'reject', 'accept']);
  await command(site, 'topic delete mistake --yes');
}

async function stateOf({ client }: Site): Promise<object> {
  const { partitions, topicIds, groups, settings, clusterId } = await contentsOf(client);
  return {
    clusterId,
    topicIds,
    partitions,
    billing: groups['billing'],
    topicSettings: Object.entries(settings).filter(([name]) => !name.startsWith('broker ')),
    queue: (await shareOffsets(client, 'jobs')).map(({ startOffset, lag }) => [startOffset, lag]),
    deleted: (await listDeletedTopics(client)).map(({ name, topicId, deletedAtMs }) => [
      name,
      topicId,
      deletedAtMs,
    ]),
  };
}

/** Starts the broker, and asserts that it has all data and can go on with it. */
async function assertContinues(site: Site, expected: object, data: SampleData): Promise<void> {
  await site.broker.start();
  assert.deepEqual(await site.client.retry(() => stateOf(site)), expected);
  assert.deepEqual(await work(site, ['accept', 'accept']), ['b#2', 'e#1']);
  await command(site, 'topic undelete mistake');
  data.assertIn(await site.client.retry(() => contentsOf(site.client)));
}

for (const release of releasesWith('command caudal restore run')) {
  const title = `today's broker opens the folder of ${release.name} with its bucket, and is restored from that bucket`;
  test(title, { skip: await skipWithoutCommit(release) }, async (context) => {
    const old = await buildOf(release.commit);
    const first = await newSite(context, old);
    const data = new SampleData(first.client, foreignClient(first.broker.bootstrap));
    await first.broker.start();
    await fill(first, data).finally(() => data.close());
    const point = await command(first, 'restore point');
    const state = await stateOf(first);
    await first.broker.kill();

    // Without an offset gap, the restored logs end exactly where those of the release do.
    const restored = await newSite(context, today, first, { 'caudal.log.offset.gap': '0' });
    const byRelease = await newSite(context, old, first);
    await mustHold(title, async () => {
      const [before, now] = await Promise.all(
        [byRelease, restored].map((site) => command(site, `restore list ${site.access}`)),
      );
      assertSameFields(before, now);
      assertSameFields(await restoreRun(byRelease), await restoreRun(restored));
      first.broker.program = today.program;
      await Promise.all([first, restored].map((site) => assertContinues(site, state, data)));
      assertSameFields(point, await command(first, 'restore point'));
    });
    if (release.commit !== releases().at(-1)!.commit) return;

    const upgraded = await stateOf(first);
    await first.broker.stop();
    const ofToday = await newSite(context, old, first);
    await mustHold(title, async () => {
      await restoreRun(ofToday);
      await ofToday.broker.start();
      assert.deepEqual(await ofToday.client.retry(() => stateOf(ofToday)), upgraded);
    });
    first.broker.program = old.program;
    await first.broker.start();
    await mustHold(title, async () =>
      assert.deepEqual(await first.client.retry(() => stateOf(first)), upgraded),
    );
  });
}

for (const release of releasesWith('setting broker caudal.remote.recovery.window.ms')) {
  const title = `${release.name} restores a point from which today's broker has erased a topic`;
  test(title, { skip: await skipWithoutCommit(release) }, async (context) => {
    const site = await newSite(context, today);
    await site.broker.start();
    const settings =
      '--config caudal.remote.recovery.window.ms=7d --config caudal.remote.deleted.topics.ms=0';
    await command(site, `broker alter default ${settings}`);
    for (const topic of ['notes', 'secret']) {
      await createTopic(site.client, topic);
      await writeValues(site.client, topic, [`a ${topic} record`]);
    }
    const { number } = await takeRestorePoint(site.client);
    await writeValues(site.client, 'notes', ['later']);
    await command(site, 'topic delete secret --yes');
    await command(site, 'topic purge secret --yes');
    // A point begins only when the one before has ended its deletions.
    for (let left = 3; left > 0; left--) await takeRestorePoint(site.client);
    await site.broker.kill();
    assert.ok(!site.bucket.objects.values().some((bytes) => Buffer.from(bytes).includes('secret')));
    const restored = await newSite(context, await buildOf(release.commit), site);
    await restoreRun(restored, `latest@${number}`);
    await restored.broker.start();
    assert.equal(await printed(restored, 'consume notes --from start --exit'), 'a notes record\n');
  });
}

/** Returns a site that is restored to a point. `clicks` got a partition after that point, and `notes` got a record. */
async function restoreEarlierPoint(context: TestContext, old: Build): Promise<Site> {
  const lost = await newSite(context, old);
  await lost.broker.start();
  await createTopic(lost.client, 'clicks', 1, tiered);
  await createTopic(lost.client, 'notes');
  for (const topic of ['clicks', 'notes']) await writeValues(lost.client, topic, ['kept']);
  const { number } = (await command(lost, 'restore point')) as { readonly number: number };
  await command(lost, 'topic alter clicks --partitions 2');
  await writeValues(lost.client, 'clicks', ['lost 1', 'lost 2'], 1);
  await writeValues(lost.client, 'notes', ['lost 3']);
  await command(lost, 'restore point');
  await lost.broker.kill();
  const site = await newSite(context, old, lost);
  await restoreRun(site, `latest@${number}`);
  await site.broker.start();
  await command(site, 'topic alter clicks --partitions 2');
  await command(site, 'restore point');
  return site;
}

async function invalidOf(
  site: Site,
): Promise<{ readonly rows: readonly InvalidRow[]; readonly lines: string }> {
  const rows = (await command(site, `restore list --invalid ${site.access}`)) as InvalidRow[];
  let lines = '';
  // The order of the topics in the list differs between runs.
  for (const topic of new Set(rows.map((row) => row.topic).sort()))
    lines += await printed(site, `restore export ${topic} --format json ${site.access}`);
  return { rows, lines };
}

for (const release of inCi([], releasesWith('command caudal restore export'))) {
  const title = `today's broker keeps the invalid objects of ${release.name}, and serves none of their records`;
  test(title, { skip: await skipWithoutCommit(release) }, async (context) => {
    const site = await restoreEarlierPoint(context, await buildOf(release.commit));
    const before = await invalidOf(site);
    assert.deepEqual(before.lines.match(/lost \d/g), ['lost 1', 'lost 2', 'lost 3']);
    await site.broker.kill();
    site.broker.program = today.program;
    await site.broker.start();
    await mustHold(title, async () => {
      // The new records take the offsets of the invalid ones. After two points, the broker deletes the objects that it does not keep.
      await writeValues(site.client, 'clicks', ['new'], 1);
      await writeValues(site.client, 'notes', ['new']);
      await command(site, 'restore point');
      await command(site, 'restore point');
      await untilPasses(
        async () => {
          const metrics = await (await fetch(`http://${site.broker.admin}/metrics`)).text();
          assert.match(metrics, new RegExp(`^caudal_remote_invalid_objects ${before.rows.length}$`, 'm'));
        },
        { pauseMs: 200 },
      );
      assert.deepEqual(await invalidOf(site), before);
      assert.deepEqual(await valuesOf(site.client, 'clicks', 1), ['new']);
      assert.deepEqual(await valuesOf(site.client, 'notes'), ['kept', 'new']);
    });
  });
}
