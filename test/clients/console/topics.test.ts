/** The pages of topics and the timeline, in Chromium. */
import assert from 'node:assert/strict';
import { after, test, type TestContext } from 'node:test';
import type { Locator, Page } from 'playwright-core';

import { alterConfigs } from '../../../client/admin/configs.ts';
import type { KeptTopics } from '../../../console/api/deleted-topics.ts';
import type { TopicDetail } from '../../../console/api/topics.ts';
import { startCaudal } from '../../support/caudal.ts';
import { startConsole } from '../../support/console/console.ts';
import { append, commit, hourMs, minuteMs, sampled, topicWith } from '../../support/console/topic-data.ts';
import { ownClient } from '../../support/own-client.ts';
import { patienceMs } from '../../support/patience.ts';
import { assertAccessible, newPage, startBrowser } from '../../support/programs/browser.ts';

const [broker, browser] = await Promise.all([
  startCaudal({ settings: { 'log.retention.hours': '168' } }),
  startBrowser(),
]);
const running = await startConsole(broker);
const client = ownClient(broker.bootstrap, { retryTimeoutMs: patienceMs });
after(async () => {
  client.close();
  await browser.close();
  await running.stop().finally(() => broker.remove());
});

async function open(t: TestContext, address: string): Promise<Page> {
  const page = await newPage(browser, t);
  await page.goto(running.url + address);
  return page;
}

const button = (page: Page | Locator, name: string): Locator =>
  page.getByRole('button', { name, exact: true });
const tab = (page: Page, name: string): Locator =>
  page.getByRole('navigation', { name: 'Topic', exact: true }).getByRole('link', { name });
const topicOf = (name: string): Promise<TopicDetail> => running.json(`/topics/${name}`);

const groupId = '<img src=x>/a b';
const baseMs = (Math.floor(Date.now() / hourMs) - 5) * hourMs;
const at = (minute: number): number => baseMs + minute * minuteMs;
const range = `fromMs=${at(0)}&toMs=${at(120)}`;
await topicWith(
  client,
  'clicks',
  [[at(0), at(30), at(60), at(60)], [at(60), Date.now() + 30 * minuteMs, at(61)], []],
  {
    'retention.ms': String(8 * hourMs),
  },
);
await commit(client, groupId, 'clicks', [1, 0]);

test('a topic is created, found, changed, grown and folded', async (t) => {
  const page = await open(t, 'topics');
  await button(page, 'Create topic').click();
  await page.getByLabel('Name', { exact: true }).fill('clicks');
  await page.getByLabel('Partitions').fill('2');
  await page.getByLabel('Keep records').selectOption('For 1 day');
  await button(page, 'Create').click();
  await page.getByRole('alert').getByText('already exists').waitFor();
  await page.getByLabel('Name', { exact: true }).fill('orders');
  await button(page, 'Create').click();
  await page.getByText(/^2 partitions .* kept for 1 d$/).waitFor();

  await tab(page, 'Settings').click();
  const retention = page.getByRole('row', { name: /^retention\.ms/ });
  assert.match(await retention.innerText(), /Changed\s[^]*\s86400000 1 d\s+604800000 7 d/);
  await button(page, 'Edit retention.ms').click();
  await page.getByLabel('Use the default').check();
  await button(page, 'Save').click();
  await retention.getByText('the same').waitFor();

  await tab(page, 'Partitions').click();
  const change = async (count: number, plan: string, label: string): Promise<void> => {
    await button(page, 'Change partitions').click();
    assert.ok(await button(page, 'Change').isDisabled());
    await page.getByLabel('Number of partitions').fill(String(count));
    await page.getByRole('dialog').getByText(plan).waitFor();
    await button(page, label).click();
  };
  await change(4, 'may go to another partition', 'Grow to 4');
  await page.getByText(/^4 partitions/).waitFor();
  // Empty partitions would be gone at once.
  await append(client, 'orders', [[], [], [], [Date.now()]]);
  await change(2, 'go to partition p mod 2', 'Fold to 2');
  await page.getByText('Folds into 1').waitFor();
  await tab(page, 'Timeline').click();
  await page.getByText('Closed: writes go to partition 1').waitFor();

  await page.goto(`${running.url}topics?q=ord`);
  assert.match(await page.locator('tbody').innerText(), /^orders\s[^\n]*In sync[^\n]*$/);
  await assertAccessible(page, 'topics');
});

test('end minus start is called offsets, and lower retention needs the name', async (t) => {
  const page = await open(t, 'topics');
  await page.getByRole('row', { name: /^clicks.* 7 / }).waitFor();
  assert.deepEqual(
    (await page.locator('th').allInnerTexts()).filter((title) => /offsets|records|messages/i.test(title)),
    ['Offsets'],
  );
  await page.goto(`${running.url}topics/clicks/partitions`);
  await page.getByText(' · 7 offsets · ').waitFor();
  await page.getByText('there may be fewer records').waitFor();
  await assertAccessible(page, 'topic-partitions');
  await tab(page, 'Groups').click();
  await page.getByRole('link', { name: groupId }).waitFor();
  await tab(page, 'Settings').click();
  await button(page, 'Edit retention.ms').click();
  await page.getByRole('textbox', { name: 'Value' }).fill('1000');
  await page.getByText('may delete records at once').waitFor();
  assert.ok(await button(page, 'Save').isDisabled());
});

test('settings take durations and sizes, and have descriptions and choices; a new topic shows its default numbers', async (t) => {
  const page = await open(t, 'topics');
  await button(page, 'Create topic').click();
  await page.getByLabel('Replicas').and(page.getByPlaceholder('1 (default)')).waitFor();
  await page.getByLabel('Name', { exact: true }).fill('typed');
  await page.getByLabel('More settings').fill('retention.bytes=5m');
  await page.getByText('retention.bytes: Give a size such as').waitFor();
  await page.getByLabel('More settings').fill('retention.bytes=2GiB');
  await assertAccessible(page, 'topic-create');
  await button(page, 'Create').click();
  await tab(page, 'Settings').click();
  await page.getByRole('row', { name: /^retention\.bytes.* 2147483648 2 GiB/ }).waitFor();
  await button(page, 'Edit retention.ms').click();
  await page.getByRole('dialog').getByText('Age at which records are deleted').waitFor();
  await page.getByRole('textbox', { name: 'Value' }).fill('3 weeks');
  await page.getByText('Give a duration such as').waitFor();
  assert.ok(await button(page, 'Save').isDisabled());
  await page.getByRole('textbox', { name: 'Value' }).fill('3d');
  await page.getByText('259,200,000 ms').waitFor();
  await assertAccessible(page, 'topic-setting');
  await button(page, 'Save').click();
  await page.getByText(/kept for 3 d/).waitFor();
  await button(page, 'Edit compression.type').click();
  await page.getByRole('combobox', { name: 'Value' }).selectOption('zstd');
  await button(page, 'Save').click();
  await page.getByRole('row', { name: /^compression\.type Changed.* zstd/ }).waitFor();
});

test('a topic that Kubernetes owns shows its resource and the YAML of a change', async (t) => {
  await topicWith(client, 'owned', [[]], { 'caudal.owner': 'Topic/shop/<b>orders/1' });
  const page = await open(t, 'topics/owned/settings?q=max.message');
  await page.getByText('shop/<b>orders').waitFor();
  await button(page, 'Edit max.message.bytes').click();
  await page.getByRole('textbox', { name: 'Value' }).fill('2000');
  await page.getByText('max.message.bytes: "2000"').waitFor();
  assert.ok(await button(page, 'Save').isDisabled());
  await assertAccessible(page, 'topic-owned');
  await page.getByLabel('Do it here anyway').check();
  await button(page, 'Save').click();
  await page.getByRole('row', { name: /Changed .* 2000/ }).waitFor();
});

test('the buttons that delete the topic and its records differ in text and icon', async (t) => {
  await topicWith(client, 'two-buttons', [[at(0)]]);
  const page = await open(t, 'topics/two-buttons/records');
  await button(page, 'Delete records').waitFor();
  const buttons = await page.getByRole('button', { name: /^Delete/ }).all();
  const looks = buttons.map(async (one) => [
    await one.innerText(),
    await one.locator('svg').getAttribute('data-icon'),
  ]);
  assert.deepEqual(await Promise.all(looks), [
    ['Delete topic', 'trash'],
    ['Delete records', 'cut'],
  ]);
  await assertAccessible(page, 'two-buttons');
});

test('a deletion needs the name and says whether it is final; a deleted topic comes back under a new name', async (t) => {
  await topicWith(client, 'oops', [[at(0), at(1)]]);
  const page = await open(t, 'topics/oops/groups');
  await button(page, 'Delete topic').click();
  await page.getByText(/This cannot be undone\..*caudal\.topic\.undelete\.ms/).waitFor();
  await button(page, 'Cancel').click();
  await alterConfigs(
    client,
    { type: 'broker', name: '' },
    { set: new Map([['caudal.topic.undelete.ms', String(hourMs)]]), remove: [] },
  );
  await sampled(
    () => running.json<KeptTopics>('/deleted-topics'),
    ({ undeleteMs }) => undeleteMs > 0,
  );
  await button(page, 'Delete topic').click();
  await page.getByText('You can undelete it for 1 h').waitFor();
  assert.ok(await button(page.getByRole('dialog'), 'Delete topic').isDisabled());
  await page.getByLabel('Type the name').fill('oops');
  await button(page.getByRole('dialog'), 'Delete topic').click();
  await page.getByRole('link', { name: 'Deleted topics' }).click();

  await running.json('/topics', { method: 'POST', body: { name: 'oops' } });
  await button(page, 'Undelete').waitFor();
  await assertAccessible(page, 'deleted-topics');
  await button(page, 'Undelete').click();
  await page.getByRole('dialog').waitFor();
  await page.keyboard.press('Enter');
  await page.getByRole('alert').getByText('Another topic has the name oops').waitFor();
  await page.getByLabel('Name', { exact: true }).fill('saved');
  await page.keyboard.press('Enter');
  await page.getByRole('heading', { name: 'saved' }).waitFor();
  await sampled(
    () => topicOf('saved'),
    ({ offsetCount }) => offsetCount === '2',
  );

  await running.json('/topics/oops', { method: 'DELETE' });
  await page.goto(`${running.url}deleted-topics`);
  await button(page, 'Purge topic').click();
  await page.getByLabel('Type the name').fill('oops');
  await button(page.getByRole('dialog'), 'Purge topic').click();
  await page.getByText('No deleted topics').waitFor();
});

test('Undo brings a deleted topic back with its records, under another name if a producer has created it again', async (t) => {
  await topicWith(client, 'undone', [[at(0), at(1)]]);
  const page = await open(t, 'topics/undone/groups');
  await button(page, 'Delete topic').click();
  await page.getByText('You can undelete it for 1 h').waitFor();
  await page.getByText('1 producer of this topic is still connected').waitFor();
  await assertAccessible(page, 'topic-delete');
  await page.getByLabel('Type the name').fill('undone');
  await button(page.getByRole('dialog'), 'Delete topic').click();
  await button(page, 'Undo').waitFor();
  await running.json('/topics', { method: 'POST', body: { name: 'undone' } });
  await button(page, 'Undo').click();
  await page.getByText('A new topic has the name undone').waitFor();
  await assertAccessible(page, 'topic-undo');
  await button(page.getByRole('dialog'), 'Undelete').click();
  await page.getByText('The topic undone-undeleted is back.').waitFor();
  await page.getByText(' · 2 offsets · ').waitFor();
  await button(page, 'Delete topic').click();
  await page.getByText('You can undelete it for 1 h').waitFor();
  await page.getByLabel('Type the name').fill('undone-undeleted');
  await button(page.getByRole('dialog'), 'Delete topic').click();
  await button(page, 'Undo').click();
  await page.waitForURL(/topics\/undone-undeleted/);
  await page.getByText(' · 2 offsets · ').waitFor();
});

/** The address to which the page went next. Other pages may add to it later. */
async function nextAddress(page: Page, action: () => Promise<void>): Promise<URL> {
  const before = page.url();
  const went = Promise.withResolvers<string>();
  page.once('framenavigated', (frame) => went.resolve(frame.url()));
  await action();
  const address = new URL(await went.promise);
  await page.goBack();
  assert.equal(page.url(), before);
  return address;
}

test('the timeline shows the edge and the groups; a click opens records, and a drag zooms or prepares a reset', async (t) => {
  const page = await open(t, 'topics/clicks');
  await page.getByText('Retention edge', { exact: true }).waitFor();
  const mark = page.getByRole('slider', { name: /^<img src=x>\/a b falls off in \d h/ });
  await mark.waitFor();
  await page.locator('svg').getByText('Empty').waitFor();
  await page.getByText(/future in partition 1\. .* 2 offsets/).waitFor();
  await assertAccessible(page, 'timeline');

  await page.goto(`${running.url}topics/clicks?${range}`);
  await mark.waitFor();
  const box = (await page.getByRole('application').boundingBox())!;
  const xOf = (minute: number): number => box.x + (box.width * minute) / 120;
  const dotY = async (): Promise<number> =>
    (await page.locator('.timeline-dot').first().boundingBox())!.y + 6;
  const drag = async (y: number, from: number, to: number): Promise<void> => {
    await page.mouse.move(xOf(from), y);
    await page.mouse.down();
    await page.mouse.move(xOf(to), y, { steps: 2 });
    await page.mouse.up();
  };
  const y = await dotY();
  await page.mouse.move(xOf(60.5), y);
  await page.getByRole('status').getByText('2 offsets in 1 min').waitFor();
  const records = await nextAddress(page, () => page.mouse.click(xOf(60.5), y));
  assert.equal(records.href, `${running.url}topics/clicks/records?partitions=0&timeMs=${at(60)}`);

  await mark.waitFor();
  const reset = await nextAddress(page, () => drag(y, 30, 10));
  assert.equal(reset.pathname, '/groups/~%3Cimg%20src%3Dx%3E~2Fa%20b');
  const { time, ...rest } = Object.fromEntries(reset.searchParams);
  assert.deepEqual(rest, { reset: 'time', topic: 'clicks', partition: '0' });
  assert.ok(Math.abs(Number(time) - at(10)) < minuteMs, reset.search);

  await mark.waitFor();
  await drag(y, 80, 100);
  await page.getByText('Nothing in this range: 4 offsets before').waitFor();
  assert.ok(Math.abs(Number(new URL(page.url()).searchParams.get('fromMs')) - at(80)) < minuteMs);
});

test('the timeline works by keyboard, and pages through many partitions', async (t) => {
  const page = await open(t, `topics/clicks?${range}`);
  const press = async (...keys: string[]): Promise<void> => {
    for (const key of keys) await page.keyboard.press(key);
  };
  await page.getByRole('application').focus();
  await press('Home', 'ArrowDown', 'Shift+ArrowRight', 'Shift+ArrowRight', 'Shift+ArrowRight');
  await page.getByRole('status').getByText('From offset 1').waitFor();
  assert.equal((await nextAddress(page, () => press('Enter'))).search, `?partitions=0&timeMs=${at(30)}`);
  await page.getByRole('slider').first().waitFor();
  await page.getByRole('application').focus();
  await press('Tab', 'Home', 'ArrowRight');
  assert.equal(
    (await nextAddress(page, () => press('Enter'))).search,
    `?reset=time&topic=clicks&time=${at(1)}`,
  );

  await running.json('/topics', {
    method: 'POST',
    body: { name: 'wide', partitionCount: 40, settings: { 'cleanup.policy': 'compact' } },
  });
  await page.goto(`${running.url}topics/wide`);
  await page.getByText('Records do not expire by age').waitFor();
  await page.getByText('The topic is compacted.').waitFor();
  await page.getByLabel('Partitions', { exact: true }).selectOption('Partitions 32–39 of 40');
  await page.locator('svg').getByText('39', { exact: true }).waitFor();
  assert.equal(await page.locator('.timeline-tracks rect').count(), 8);
});
