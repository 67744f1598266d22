/** The page of a group says why the group is stuck, and which partitions its lag leaves out. */
import assert from 'node:assert/strict';
import { after, test, type TestContext } from 'node:test';
import type { Page } from 'playwright-core';

import { GroupMembership } from '../../../client/groups/group-membership.ts';
import type { GroupDetail } from '../../../console/api/groups.ts';
import { caudalFor, succeeds } from '../../support/package/caudal-command.ts';
import { WireSide } from '../../support/groups/group-side.ts';
import { eventually } from '../../support/brokers/peer-fixture.ts';
import { startCaudal } from '../../support/caudal.ts';
import { type ConsoleProcess, startConsole } from '../../support/console/console.ts';
import { transact } from '../../support/console/records.ts';
import { commit, hourMs, minuteMs, topicWith } from '../../support/console/topic-data.ts';
import { ownClient } from '../../support/own-client.ts';
import { patienceMs } from '../../support/patience.ts';
import { assertAccessible, newPage, startBrowser } from '../../support/programs/browser.ts';
import { WireClient } from '../../support/wire/client.ts';

/** The clocks of the console and the browser run ahead of the broker's. So all that a test does has happened ten minutes ago. */
const aheadMs = 10 * minuteMs;
const lateClock = `const now = Date.now; Date.now = () => now() + ${aheadMs};`;
/** This signal moves the clock of a console two minutes further. */
const jumpingClock = `${lateClock} process.on('SIGUSR2', () => { const late = Date.now; Date.now = () => late() + ${2 * minuteMs}; });`;
const settings = {
  'group.initial.rebalance.delay.ms': '0',
  'group.consumer.session.timeout.ms': String(hourMs),
  'group.consumer.max.session.timeout.ms': String(hourMs),
};
const [broker, browser] = await Promise.all([startCaudal({ settings }), startBrowser()]);
const client = ownClient(broker.bootstrap, { retryTimeoutMs: patienceMs });
after(async () => {
  client.close();
  await browser.close();
  await broker.remove();
});

/** Starts a console that has seen nothing of the group's past. */
async function open(context: TestContext, address: string): Promise<{ page: Page; running: ConsoleProcess }> {
  const running = await startConsole(broker, {
    env: { NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(jumpingClock)}` },
  });
  const page = await newPage(browser, context);
  context.after(() => running.stop());
  await page.addInitScript(`{ ${lateClock} }`);
  await page.goto(running.url + address);
  return { page, running };
}

const see = (page: Page, text: string | RegExp): Promise<void> => page.getByText(text).first().waitFor();
const records = (count: number): number[] => Array.from({ length: count }, () => Date.now());

async function memberOf(context: TestContext, groupId: string, topic: string, clientId = 'reader') {
  const own = ownClient(broker.bootstrap, { clientId, retryTimeoutMs: patienceMs });
  context.after(() => own.close());
  const member = new GroupMembership(own, groupId, `member-of-${groupId}`);
  await eventually(
    () => member.heartbeat([topic]),
    (assignment) => assignment.length > 0,
  );
  await member.heartbeat([topic]);
  return member;
}

test('the pages and the command say which partitions the lag leaves out', async (context) => {
  await topicWith(client, 'slow', [5, 5, 10, 10, 10, 10].map(records));
  await commit(client, 'starter', 'slow', [2, 4]);
  const { page, running } = await open(context, 'groups/starter');
  await see(page, 'The lag leaves out 40 offsets in 4 partitions without a commit');
  await see(page, 'in 2 of 6 partitions of 1 topic');
  await page.getByRole('row', { name: /^slow 5 .*\+ 10 without a commit/ }).waitFor();
  await see(page, 'The group has no members, so its unread records wait.');
  await see(page, /It has had no commit since \d{4}-.* \(1\d min.* ago\)/);
  await assertAccessible(page, 'group-uncommitted');
  for (const address of ['groups', '', 'topics/slow/groups']) {
    await page.goto(running.url + address);
    await page.getByRole('row', { name: /^starter .* 4 \+ 40 without a commit/ }).waitFor();
  }
  const describe = (...flags: string[]): Promise<string> =>
    succeeds(caudalFor(broker.bootstrap), ['group', 'describe', 'starter', ...flags]);
  assert.match(
    await describe(),
    /TOTAL-LAG +4\n[^]*leaves out 40 offsets in partitions without a commit: slow-2, slow-3, slow-4, slow-5\./,
  );
  const [described] = JSON.parse(await describe('-o', 'json')) as {
    totalLag: number;
    uncommitted: object[];
  }[];
  assert.equal(described!.totalLag, 4);
  assert.deepEqual(described!.uncommitted[0], { topic: 'slow', partition: 2, offsets: 10 });
});

test('a partition whose offset is committed again and again has not moved since the first commit', async (context) => {
  await topicWith(client, 'orders', [5, 5].map(records));
  const member = await memberOf(
    context,
    'billing',
    'orders',
    `<img src=x onerror=alert(1)>\u202e${'w'.repeat(200)}`,
  );
  const commitAt = (offset: number): Promise<void> =>
    member.commit([
      { topic: 'orders', partition: 0, offset: 5 },
      { topic: 'orders', partition: 1, offset },
    ]);
  await commitAt(1);
  const beforeMs = Date.now();
  await commitAt(3);
  const afterMs = Date.now();
  await eventually(
    () => Promise.resolve(Date.now()),
    (nowMs) => nowMs > afterMs,
  );
  await commitAt(3);
  const { page, running } = await open(context, 'groups/billing');
  await see(
    page,
    /The partition orders-1 has not moved since .*ago\), although it has unread records\. The member <img.* on 127\.0\.0\.1 holds it\.$/,
  );
  await see(page, 'has committed the same offset again');
  assert.equal(await page.locator('main img').count(), 0);
  const { offsetMovedMs = 0, lastCommitMs = 0 } = (await running.json<GroupDetail>('/groups/billing'))
    .partitions[1]!;
  assert.ok(beforeMs <= offsetMovedMs && offsetMovedMs <= afterMs && afterMs < lastCommitMs);
  await assertAccessible(page, 'group-stalled');
  await page.getByRole('link', { name: 'the record at offset 3' }).click();
  await page.waitForURL(/topics\/orders\/records\?partitions=1&offset=3/);
});

test('an open transaction is named, and a lag of only its marker is no obstacle', async (context) => {
  await topicWith(client, 'payments', [records(2)]);
  const member = await memberOf(context, 'ledger', 'payments');
  await member.commit([{ topic: 'payments', partition: 0, offset: 2 }]);
  const wire = await WireClient.connect(broker.bootstrap);
  context.after(() => wire.close());
  const end = await transact(wire, { topic: 'payments', value: 'open', timestamp: Date.now() });
  const { page, running } = await open(context, 'groups/ledger');
  await see(page, 'An open transaction holds the group back in the partition payments-0.');
  await end('commit');
  await member.commit([{ topic: 'payments', partition: 0, offset: 3 }]);
  await see(page, 'The console finds nothing that blocks this group.');
  const { obstacles } = await eventually(
    () => running.json<GroupDetail>('/groups/ledger'),
    ({ lag, lagMs = 0 }) => lag === '1' && lagMs < minuteMs,
  );
  assert.deepEqual(obstacles, []);
});

test('a rebalance that does not end names the member for which it waits', async (context) => {
  const side = await WireSide.connect(broker.bootstrap, 'search');
  context.after(() => side.close());
  // The member joins, and never fetches its assignment.
  await side.join({
    instance: 'search-0',
    topics: ['orders'],
    sessionTimeoutMs: 600_000,
    rebalanceTimeoutMs: 600_000,
  });
  const { page } = await open(context, 'groups/search');
  await see(
    page,
    /The group has been in a rebalance since .* It waits for the member search-0 on 127\.0\.0\.1\./,
  );
});

test('the lists mark a group whose consumer was killed, and its page says that the client has left', async (context) => {
  await topicWith(client, 'parcels', [records(5), records(5)]);
  const groupId = 'delivery-of-parcels-in-the-northern-region';
  const own = ownClient(broker.bootstrap, { clientId: 'courier', retryTimeoutMs: patienceMs });
  context.after(() => own.close());
  const member = new GroupMembership(own, groupId, 'courier-1');
  await eventually(
    () => member.heartbeat(['parcels']),
    (assignment) => assignment.length > 0,
  );
  await member.heartbeat(['parcels']);
  await member.commit([{ topic: 'parcels', partition: 0, offset: 1 }]);
  const { page, running } = await open(context, `groups/${groupId}`);
  await see(page, 'It may hang, or fail on');
  own.close();
  await see(page, 'Its client has left');
  await page.getByRole('table', { name: 'Members' }).getByRole('link', { name: 'courier' }).click();
  await page.getByRole('heading', { name: 'courier', level: 1 }).waitFor();
  running.child.kill('SIGUSR2');
  await page.setViewportSize({ width: 1360, height: 800 });
  for (const address of ['groups', 'topics/parcels/groups', 'topics/parcels', '']) {
    await page.goto(running.url + address);
    await page.getByRole('row', { name: /delivery-.* Stuck / }).waitFor();
  }
  const lastColumn = page.getByRole('table', { name: 'Lagging groups' }).getByText('Lag in time');
  const card = (await page.locator('.card', { has: lastColumn }).boundingBox())!;
  const title = (await lastColumn.boundingBox())!;
  assert.ok(title.x + title.width <= card.x + card.width, 'the overview shows the last column');
});

test('a group whose last member has left does not only say that a member joined', async (context) => {
  await topicWith(client, 'visits', [records(1)]);
  const member = await memberOf(context, 'gone', 'visits');
  await member.commit([{ topic: 'visits', partition: 0, offset: 1 }]);
  await member.leave();
  const { page } = await open(context, 'groups/gone');
  await see(page, 'All members have left since');
});
