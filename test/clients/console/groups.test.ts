/** The overview and the pages of groups in Chromium, on one broker and on a cluster that loses brokers. */
import assert from 'node:assert/strict';
import { after, test, type TestContext } from 'node:test';
import type { Page } from 'playwright-core';

import { createTopics } from '../../../client/admin/admin.ts';
import { GroupMembership } from '../../../client/groups/group-membership.ts';
import { listGroups } from '../../../client/groups/groups.ts';
import { WireSide } from '../../support/groups/group-side.ts';
import { eventually } from '../../support/brokers/peer-fixture.ts';
import { CaudalCluster } from '../../support/caudal-cluster.ts';
import { startCaudal } from '../../support/caudal.ts';
import { startConsole } from '../../support/console/console.ts';
import { commit, createTopic, fillTopics, firstRecordMs, offsetsOf } from '../../support/console/groups.ts';
import { ownClient } from '../../support/own-client.ts';
import { patienceMs } from '../../support/patience.ts';
import { assertAccessible, newPage, startBrowser } from '../../support/programs/browser.ts';
import { WireClient } from '../../support/wire/client.ts';

const settings = { 'group.initial.rebalance.delay.ms': '0' };
const [broker, browser] = await Promise.all([startCaudal({ settings }), startBrowser()]);
const running = await startConsole(broker);
const client = ownClient(broker.bootstrap, { retryTimeoutMs: patienceMs });
after(async () => {
  client.close();
  await browser.close();
  await running.stop().finally(() => broker.remove());
});

async function open(context: TestContext, address: string, base = running.url): Promise<Page> {
  const page = await newPage(browser, context);
  await page.goto(base + address);
  return page;
}

const see = (page: Page, text: string | RegExp): Promise<void> => page.getByText(text).first().waitFor();

async function submit(page: Page, label: string): Promise<void> {
  await page.getByRole('dialog').getByRole('button', { name: label }).click();
  await page.getByRole('dialog').waitFor({ state: 'detached' });
}

test('the overview of an empty cluster says what to do first, and later names the group that lags most', async (context) => {
  const page = await open(context, '');
  await see(page, 'caudal topic create orders');
  await fillTopics(broker.bootstrap, ['orders', 'refunds', 'views']);
  await commit(client, 'many', 'orders', [5, 5]);
  await commit(client, 'oldest', 'orders', [10, 2]);
  await commit(client, 'done', 'orders', [10, 10]);
  const rows = page.locator('section', { hasText: 'Groups that lag most' }).locator('tbody tr');
  await eventually(
    async () => (await rows.allInnerTexts()).join(),
    (text) => /^oldest\s+No members\s+8\s+[^,]*min[^,]*,many\s+No members\s+10\s[^,]*$/.test(text),
  );
  await page.getByRole('progressbar', { name: 'Used space of broker' }).waitFor();
  await assertAccessible(page, 'overview');
});

test('ids with markup, slashes and spaces stay text, and a group is deleted only with its name typed', async (context) => {
  const groupId = '../a b/<img src=x onerror=alert(1)>%2F?#';
  const marked = ownClient(broker.bootstrap, { clientId: '<b>x</b> / y' });
  context.after(() => marked.close());
  const member = new GroupMembership(marked, groupId, 'm');
  await member.heartbeat(['orders']);
  await member.commit([{ topic: 'orders', partition: 0, offset: 1 }]);
  const page = await open(context, 'groups');
  await page.getByRole('link', { name: groupId }).waitFor();
  await assertAccessible(page, 'groups');
  await page.getByRole('link', { name: groupId }).click();
  for (const text of ['<b>x</b> / y', 'consumer protocol', 'A member joined', 'orders: 0, 1', '127.0.0.1'])
    await see(page, text);
  assert.equal(await page.locator('h1').innerText(), groupId);
  assert.equal(await page.locator('main img, main b').count(), 0);
  await page.getByRole('button', { name: 'Delete group' }).click();
  await see(page, 'Stop its consumers first.');
  await member.leave();
  await page.getByLabel('Type the name to confirm').fill(groupId.slice(1));
  assert.ok(await page.getByRole('dialog').getByRole('button', { name: 'Delete group' }).isDisabled());
  await page.getByLabel('Type the name to confirm').fill(groupId);
  await submit(page, 'Delete group');
  assert.ok((await listGroups(client)).every((group) => group.groupId !== groupId));
});

test('an address opens the preview of a reset to a time, which moves a running classic group', async (context) => {
  await commit(client, 'billing', 'orders', [8, 8]);
  await commit(client, 'billing', 'refunds', [8, 8]);
  const side = await WireSide.connect(broker.bootstrap, 'billing');
  context.after(() => side.close());
  const { memberId, generationId } = await side.join({
    instance: 'billing-0',
    topics: ['orders'],
    sessionTimeoutMs: 300_000,
  });
  await side.sync({ memberId, generationId, instance: 'billing-0', assignments: { [memberId]: '' } });
  const owners = [{ groupId: 'billing', owner: 'ConsumerGroup/shop/billing' }];
  const report = {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ owners }),
  };
  assert.equal((await fetch(`http://${broker.admin}/v1/group-owners`, report)).status, 200);

  const page = await open(context, `groups/billing?reset=time&topic=orders&time=${firstRecordMs + 180_000}`);
  await see(page, 'will read 10 offsets again, and skip 0');
  await page.getByLabel('Only partitions').fill('1');
  await see(page, 'will read 5 offsets again');
  await page.getByLabel('refunds').check();
  await page.reload();
  for (const text of [
    '{ topic: "refunds", partition: 1, offset: 3 }',
    'shop/billing',
    'classic protocol',
    'billing-0',
  ])
    await see(page, text);
  await assertAccessible(page, 'reset');
  assert.deepEqual(await offsetsOf(client, 'billing'), [8, 8, 8, 8]);
  await submit(page, 'Reset 2 partitions');
  assert.deepEqual(await offsetsOf(client, 'billing'), [8, 3, 8, 3]);
  assert.equal(await side.heartbeat(memberId, generationId), 'UNKNOWN_MEMBER_ID');
});

test('the offsets of one topic are deleted with its name typed, unless a member subscribes to it', async (context) => {
  await commit(client, 'moved on', 'orders', [1, 2]);
  await commit(client, 'moved on', 'refunds', [3, 4]);
  const member = new GroupMembership(client, 'moved on', 'm');
  await member.heartbeat(['orders']);
  const page = await open(context, 'groups/moved%20on');
  await page.getByRole('button', { name: 'Delete offsets' }).click();
  const dialog = page.getByRole('dialog');
  const confirm = dialog.getByRole('button', { name: 'Delete offsets' });
  await dialog.getByLabel('Topic').selectOption('orders');
  await page.getByLabel('Type the name to confirm').fill('orders');
  await confirm.click();
  await see(page, 'Members of the group subscribe to orders.');
  await assertAccessible(page, 'delete-offsets');
  await dialog.getByLabel('Topic').selectOption('refunds');
  assert.ok(await confirm.isDisabled());
  await page.getByLabel('Type the name to confirm').fill('refunds');
  await submit(page, 'Delete offsets');
  assert.deepEqual(await offsetsOf(client, 'moved on'), [1, 2]);
  await page.getByRole('link', { name: 'refunds' }).first().waitFor({ state: 'detached' });
  assert.equal((await running.fetch('/groups/moved%20on/offsets/refunds', { method: 'DELETE' })).status, 404);
  await member.leave();
});

test('a reset takes a duration before now', async (context) => {
  await commit(client, 'replay', 'refunds', [10, 10]);
  const page = await open(context, 'groups/replay?reset=time');
  await page.getByLabel('Local time').fill('-3h');
  await see(page, 'will read 20 offsets again');
  await page.getByLabel('Local time').fill('-10m');
  await see(page, 'will read 0 offsets again');
  await page.getByLabel('Local time').fill('2030-02-30 12:00');
  await see(page, 'Enter a time');
});

test('offsets above 2^53 are shown and shifted exactly, and lost records are named', async (context) => {
  await commit(client, 'large', 'views', [9007199254740993n, 1]);
  const wire = await WireClient.connect(broker.bootstrap);
  await wire.deleteRecords('views', 4, 1).finally(() => wire.close());
  const page = await open(context, 'groups/large');
  await see(page, '9,007,199,254,740,993');
  await see(page, '3 records were deleted before this group read them');
  await see(page, 'or somebody deleted them by hand');
  await assertAccessible(page, 'group');
  await page.getByRole('button', { name: 'Reset offsets' }).click();
  await page.getByLabel('Reset to').selectOption('shift');
  await page.getByLabel('Shift', { exact: true }).fill('2');
  await see(page, '9,007,199,254,740,995 is not in the log');
  await page.getByLabel('Only partitions').fill('0');
  await page.getByLabel('Allow offsets outside of the log').check();
  await submit(page, 'Reset 1 partition');
  assert.deepEqual(await offsetsOf(client, 'large'), [9007199254740995n, 1]);
  await see(page, '9,007,199,254,740,995');
});

test('the open overview names a killed broker, and then the lost quorum, with the next step', async (context) => {
  const cluster = await CaudalCluster.start(3);
  const ofCluster = await startConsole(cluster);
  const admin = ownClient(cluster.bootstrap);
  context.after(() => ofCluster.stop().finally(() => cluster.remove()));
  context.after(() => admin.close());
  await createTopic(admin, 'orders', 3);
  const solo = {
    name: 'solo',
    partitions: -1,
    replicationFactor: -1,
    configs: new Map(),
    assignments: [[2], [1]],
  };
  assert.ifError((await createTopics(admin, [solo]))[0]!.error);
  await admin.routeWhenReady('solo');
  await commit(admin, 'reader', 'solo', [0, 0]);
  admin.close();
  const page = await open(context, '', ofCluster.url);
  await page.getByRole('progressbar', { name: 'Used space of broker 3' }).waitFor();
  await cluster.broker(1).kill();
  await see(page, '1 partition has no leader, because broker 1 does not answer.');
  const internal = /^4 partitions, and (\d+) internal$/;
  const [, internalCount] = internal.exec(await page.getByText(internal).innerText())!;
  await see(
    page,
    `2 partitions and ${internalCount} internal partitions are under-replicated, because broker 1 does not answer.`,
  );
  const affected = page.getByRole('list', { name: 'Affected topics' }).getByRole('listitem');
  assert.deepEqual((await affected.allInnerTexts()).slice(0, 2), [
    'solo: partition 1',
    'orders: partitions 0, 1',
  ]);
  await assertAccessible(page, 'overview-offline');
  await see(page, '2 partitions have only one copy');
  await affected.first().getByRole('link', { name: 'solo' }).click();
  await see(page, '1 without leader');
  await page.goto(`${ofCluster.url}groups/reader`);
  await see(page, 'The partition solo-1 has no leader, so nobody can read it.');
  await page.goto(ofCluster.url);
  await see(page, 'Runbook: “Under-replicated for a long time”.');
  await see(page, 'This page shows what the others know.');
  await page.getByRole('progressbar', { name: 'Used space of broker 3' }).waitFor();
  await cluster.broker(2).kill();
  await see(page, 'The metadata quorum has no leader, because brokers 1 and 2 do not answer.');
  await assertAccessible(page, 'overview-down');
});
