/** A move and a failover in Chromium. Both clusters ask for a login, and the one with the mirror has access rules. The tests build on each other. */
import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, test, type TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Locator, Page } from 'playwright-core';

import { createAcls } from '../../../client/admin/acls.ts';
import { alterMirror, describeMirror } from '../../../client/admin/mirrors.ts';
import type { Cluster } from '../../../client/cluster.ts';
import { atCoordinator } from '../../../client/groups/coordinator.ts';
import { securePorts } from '../../../client/secure-ports.ts';
import { systemClientPorts } from '../../../common/os/client-ports.ts';
import {
  consumerGroupHeartbeatApi,
  consumerGroupHeartbeatRequest,
} from '../../../common/protocol/generated/consumer-group-heartbeat.ts';
import type { MirrorDetail } from '../../../console/api/mirrors.ts';
import type { TopicDetail } from '../../../console/api/topics.ts';
import { type CaudalPeer, startCaudal } from '../../support/caudal.ts';
import { basic, startConsole } from '../../support/console/console.ts';
import { commit } from '../../support/console/groups.ts';
import { ownClient } from '../../support/own-client.ts';
import { patienceMs } from '../../support/patience.ts';
import { removeFolder, temporaryFolder } from '../../support/process.ts';
import { assertAccessible, newPage, startBrowser } from '../../support/programs/browser.ts';
import { passwordLogin, scramArguments } from '../../support/sasl.ts';
import { untilPasses } from '../../support/until.ts';
import { ClusterClient } from '../../support/wire/cluster-client.ts';
import { numberedRecords, unexpiring } from '../../support/wire/fixed-records.ts';

const startSecured = (users: readonly string[], settings = {}): Promise<CaudalPeer> =>
  startCaudal({
    args: users.flatMap((name) => scramArguments(name, `${name}-secret`)),
    settings: {
      'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT',
      'sasl.enabled.mechanisms': 'SCRAM-SHA-256,SCRAM-SHA-512',
      'group.consumer.session.timeout.ms': '900000',
      'group.consumer.max.session.timeout.ms': '900000',
      ...settings,
    },
  });
const [browser, source, target] = await Promise.all([
  startBrowser(),
  startSecured(['copier']),
  startSecured(['admin', 'viewer', 'reader'], {
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:admin',
  }),
]);
const folder = await temporaryFolder('console');
const file = join(folder, 'client.properties');
await writeFile(file, 'security.protocol=SASL_PLAINTEXT\n');
const [api, readOnly] = await Promise.all([
  startConsole(target, { args: ['--command-config', file] }),
  startConsole(target, { args: ['--command-config', file, '--read-only'] }),
]);

const loginOf = (user: string): Record<string, string> => ({
  'security.protocol': 'SASL_PLAINTEXT',
  ...passwordLogin('SCRAM-SHA-512', user, `${user}-secret`),
});
const clientOf = async ({ bootstrap }: CaudalPeer, user: string): Promise<Cluster> =>
  ownClient(bootstrap, {
    ports: await securePorts(systemClientPorts(), new Map(Object.entries(loginOf(user)))),
    retryTimeoutMs: patienceMs,
  });
const there = new ClusterClient(await clientOf(source, 'copier'));
const admin = await clientOf(target, 'admin');
after(async () => {
  for (const client of [there.cluster, admin]) client.close();
  await browser.close();
  await Promise.all([api.stop(), readOnly.stop()]).finally(() =>
    Promise.all([source.remove(), target.remove(), removeFolder(folder)]),
  );
});

const as = (user: string) => ({ headers: basic(user, `${user}-secret`) });
const oddGroup = '<img src=x> `shop`';

async function open(context: TestContext, address: string, url = api.url): Promise<Page> {
  const page = await newPage(browser, context);
  await page.goto(url + address);
  await page.getByLabel('Username').fill('admin');
  await page.getByLabel('Password', { exact: true }).fill('admin-secret');
  await page.keyboard.press('Enter');
  await page.getByRole('button', { name: 'Sign out' }).waitFor();
  return page;
}

const see = (within: Page | Locator, text: string | RegExp): Promise<void> =>
  within.getByText(text).first().waitFor();
const button = (within: Page | Locator, name: string): Locator =>
  within.getByRole('button', { name, exact: true });
const rowOf = (page: Page, table: string, text: string): Locator =>
  page.getByRole('table', { name: table, exact: true }).getByRole('row').filter({ hasText: text });

async function submit(page: Page, label: string, typed?: string): Promise<void> {
  const dialog = page.getByRole('dialog');
  if (typed !== undefined) await dialog.getByLabel('Type the name').fill(typed);
  await button(dialog, label).click();
  await dialog.waitFor({ state: 'detached' });
}

async function phases(): Promise<string> {
  const { topics } = await describeMirror(admin, 'old');
  return topics.map(({ name, phase }) => `${name} ${phase}`).join(', ');
}

/** Returns the error code of one attempt to join the group. */
const joinGroup = (cluster: Cluster): Promise<number> =>
  atCoordinator(cluster, oddGroup, async ({ connection }) => {
    const request = consumerGroupHeartbeatRequest({
      groupId: oddGroup,
      memberId: 'AAAAAAAAAAAAAAAAAAAAAQ',
      rebalanceTimeoutMs: 60_000,
      subscribedTopicNames: ['orders'],
      topicPartitions: [],
    });
    return (await connection.request(consumerGroupHeartbeatApi, request)).errorCode;
  });

test('the empty list shows the command, and a new mirror shows its topics and no secret', async (context) => {
  const page = await open(context, '');
  await page.getByRole('link', { name: 'Mirrors' }).click();
  await see(page, 'caudal mirror create NAME --source HOST:PORT');
  await assertAccessible(page, 'mirrors-empty');

  for (const topic of ['audit', 'orders', 'payments']) await there.createTopic(topic, unexpiring());
  await there.append('orders', numberedRecords(0, 5));
  await commit(there.cluster, oddGroup, 'orders', [2]);
  const configs = {
    'bootstrap.servers': source.bootstrap,
    ...loginOf('copier'),
    'acls.include': '',
    'topic.properties.exclude': 'segment.*',
    'caudal.promote.quiet.ms': '0',
    'caudal.sync.interval.ms': '1000',
  };
  await alterMirror(admin, { name: 'old', action: 'create', configs });
  await page.getByRole('link', { name: 'old', exact: true }).click();
  await see(page, '3 of 3 topics ready');
  await see(rowOf(page, 'Groups', oddGroup), 'Offsets copied');
  assert.match(await page.getByRole('main').innerText(), /sasl\.jaas\.config\s+secret/);
  for (const path of ['/mirrors', '/mirrors/old', '/topics/orders', '/overview'])
    assert.doesNotMatch(await (await api.fetch(path, as('admin'))).text(), /copier-secret/, path);
});

test('the box Promotion says a common blocker once, with its time in seconds', async (context) => {
  const setQuietMs = (ms: string) =>
    alterMirror(admin, { name: 'old', action: 'alter', configs: { 'caudal.promote.quiet.ms': ms } });
  await setQuietMs('3600000');
  context.after(() => setQuietMs('0'));
  const page = await open(context, 'mirrors/old');
  await see(
    page,
    'audit, orders, payments: Partition 0: The source cluster may have got a record in the last 3600 s',
  );
  assert.equal((await page.locator('.mirror-remarks').innerText()).match(/producers/g)?.length, 1);
  await assertAccessible(page, 'mirror-blocked');
});

test('the pages of a mirrored topic name its mirror, and leave out what the brokers refuse', async (context) => {
  const page = await open(context, 'topics/orders/records');
  await see(page, /The mirror old copies this topic.*Clients cannot write/);
  await see(page, 'value-4');
  assert.equal(await button(page, 'Produce').or(button(page, 'Delete topic')).count(), 0);
  await page.getByRole('link', { name: 'Partitions' }).click();
  await page.getByRole('table', { name: 'Partitions' }).waitFor();
  assert.equal(await button(page, 'Change partitions').count(), 0);
  await page.getByRole('link', { name: 'Settings' }).click();
  await see(rowOf(page, 'Settings', 'cleanup.policy'), 'mirrored');
  for (const local of ['min.insync.replicas', 'segment.ms']) await button(page, `Edit ${local}`).waitFor();
  assert.equal(await button(page, 'Edit cleanup.policy').count(), 0);
  await alterMirror(admin, { name: 'old', action: 'alter', configs: { 'caudal.forward.writes': 'true' } });
  await page.getByRole('link', { name: 'Records' }).click();
  await see(page, 'Writes are forwarded');
  await button(page, 'Produce').waitFor();
});

test('the rights of the person and the read-only mode decide, and a wrong list of topics changes nothing', async (context) => {
  const rule = { permission: 'allow', host: '*', patternType: 'literal' } as const;
  await createAcls(admin, [
    {
      ...rule,
      principal: 'User:viewer',
      operation: 'DescribeConfigs',
      resourceType: 'Cluster',
      resourceName: 'kafka-cluster',
    },
    { ...rule, principal: 'User:reader', operation: 'Read', resourceType: 'Topic', resourceName: 'orders' },
  ]);
  const post = async (user: string, action: string, body: object, to = api): Promise<number> =>
    (await to.fetch(`/mirrors/old/${action}`, { ...as(user), method: 'POST', body })).status;
  await untilPasses(() => api.json('/mirrors/old', as('viewer')));
  for (const action of ['pause', 'resume', 'promote', 'stop']) {
    assert.equal(await post('viewer', action, {}), 403);
    assert.equal(await post('admin', action, {}, readOnly), 403);
  }
  for (const path of ['/mirrors', '/mirrors/old'])
    assert.equal((await api.fetch(path, as('reader'))).status, 403);
  assert.equal((await api.json<TopicDetail>('/topics/orders', as('reader'))).mirror, undefined);
  for (const body of [{ topics: [] }, { topics: ['.*'] }, { topic: 'orders' }])
    assert.equal(await post('admin', 'stop', body), 400);
  assert.equal(await post('admin', 'stop', { topics: ['missing'] }), 404);
  assert.equal((await api.fetch('/mirrors/missing', as('admin'))).status, 404);
  assert.equal(await phases(), 'audit copying, orders copying, payments copying');
  const page = await open(context, 'mirrors/old', readOnly.url);
  assert.ok(await button(page, 'Fail over all').isDisabled());
});

test('a group that waits says why, on its own page and on that of the mirror', async (context) => {
  await untilPasses(async () => assert.equal(await joinGroup(there.cluster), 0));
  let isOver = false;
  // The member asks again and again, as a consumer does. A time limit of its own would hide the failure of a page.
  const keepJoining = async (): Promise<void> => {
    while (!isOver) {
      assert.notEqual(await joinGroup(admin), 0, 'the member is held back');
      await sleep(20);
    }
  };
  const readPages = async (): Promise<void> => {
    const page = await open(context, 'mirrors/old');
    const row = rowOf(page, 'Groups', oddGroup);
    await see(row, 'The group has 1 member in the source cluster');
    await row.getByRole('link').click();
    await see(page, 'Members wait to join this group');
    await see(page, 'Mirror old: The group has 1 member in the source cluster');
  };
  await Promise.all([keepJoining(), readPages().finally(() => (isOver = true))]);
});

test('chosen topics are paused, resumed and promoted, each after its plan', async (context) => {
  const page = await open(context, 'mirrors/old');
  const dialog = page.getByRole('dialog');
  await page.getByLabel('Select audit').check();
  await button(page, 'Pause 1 topic').click();
  await see(dialog, '1 topic: audit');
  await submit(page, 'Pause');
  assert.equal(await phases(), 'audit paused, orders copying, payments copying');
  await see(rowOf(page, 'Topics', 'audit'), 'unknown');
  await button(page, 'Resume all').click();
  await submit(page, 'Resume');

  const end = await there.begin('invoices', 'orders', numberedRecords(5, 6));
  await see(rowOf(page, 'Topics', 'orders'), 'open-transaction');
  await page.getByLabel('Select orders').check();
  await assertAccessible(page, 'mirror-copying');
  await button(page, 'Promote 1 topic').click();
  await see(dialog, 'A transaction is open');
  assert.ok(await button(dialog, 'Promote').isDisabled());
  await end('commit');
  await dialog.getByLabel('Type the name').fill('ol');
  assert.ok(await button(dialog, 'Promote').isDisabled());
  await see(dialog, 'group-at-source');
  await assertAccessible(page, 'mirror-promotion');
  await submit(page, 'Promote', 'old');
  await untilPasses(async () =>
    assert.equal(await phases(), 'audit copying, orders promoted, payments copying'),
  );
  await untilPasses(async () => {
    assert.match(
      await readFile(target.logFile, 'utf8'),
      /^(?=.*"changed")(?=.*User:admin)(?=.*Mirror:old).*promote/m,
    );
    assert.match(api.err.join('\n'), /^(?=.*admin).*promoteMirror/m);
  });
  await rowOf(page, 'Topics', 'orders').getByRole('link').click();
  await button(page, 'Delete topic').waitFor();
});

test('thousands of topics can be searched and selected, and a message of the source cluster stays text', async (context) => {
  const real = await api.json<MirrorDetail>('/mirrors/old', as('admin'));
  const topics = Array.from({ length: 5_000 }, (_, at) => ({
    ...real.topics[0]!,
    name: `shop-${at % 2}-${at}`,
  }));
  const message = '<b>bold</b> `caudal topic delete`';
  const problems = [
    { cause: 'source-error', messages: [{ message, topics: [], topicCount: 0 }], hiddenCount: 0 },
  ];
  const page = await open(context, 'mirrors');
  await page.route('**/api/v1/mirrors/old', (route) =>
    route.fulfill({ json: { ...real, topics, problems } }),
  );
  await page.getByRole('link', { name: 'old', exact: true }).click();
  await see(page, message);
  assert.equal(await rowOf(page, 'Topics', 'shop-').count(), 25);
  await page.getByLabel('Search topics').fill('shop-1-');
  await button(page, 'Select 2,500 topics').click();
  const asked = page.waitForRequest('**/plan');
  await button(page, 'Pause 2,500 topics').click();
  assert.deepEqual((await asked).postDataJSON(), {
    action: 'pause',
    topics: topics.map(({ name }) => name).filter((name) => name.startsWith('shop-1-')),
  });
  await see(page.getByRole('dialog'), 'The mirror has no topic shop-1-1');
  assert.ok(await button(page.getByRole('dialog'), 'Pause').isDisabled());
});

test('the overview names a mirror whose source cluster is gone, and a failover lists what it has aborted', async (context) => {
  const page = await open(context, 'mirrors/old');
  await there.begin('refunds', 'payments', numberedRecords(0, 1));
  await see(rowOf(page, 'Topics', 'payments'), 'open-transaction');
  await source.stop();
  await page.getByRole('link', { name: 'Overview' }).click();
  await see(page, /The mirror old has a problem: .*source-unreachable/);
  await page.getByRole('link', { name: 'Show the mirrors' }).click();
  await see(rowOf(page, 'Mirrors', 'old'), 'unknown');
  await assertAccessible(page, 'mirrors');
  await page.getByRole('link', { name: 'old', exact: true }).click();
  await see(page, 'What to do: Check the source cluster');
  await see(rowOf(page, 'Topics', 'audit'), 'Not copying');
  await assertAccessible(page, 'mirror-interrupted');
  await button(page, 'Fail over all').click();
  const dialog = page.getByRole('dialog');
  await see(dialog, '2 topics: audit, payments');
  await see(dialog, 'Their number is unknown');
  await see(dialog, '1 open transaction(s) will be aborted');
  await assertAccessible(page, 'mirror-failover');
  await submit(page, 'Fail over', 'old');
  await rowOf(page, 'Aborted transactions', 'payments').waitFor();
  await untilPasses(async () =>
    assert.equal(await phases(), 'audit stopped, orders promoted, payments stopped'),
  );
  await button(page, 'Fail over all').waitFor({ state: 'detached' });
});
