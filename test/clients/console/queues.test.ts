/** Share groups in Chromium: their backlog, settings and reset, and dead letters that are sent back. */
import assert from 'node:assert/strict';
import { after, test, type TestContext } from 'node:test';
import type { Page } from 'playwright-core';

import type { DeadLetterList, SentBack } from '../../../console/api/queues.ts';
import type { RecordPage } from '../../../console/api/records.ts';
import type { Timeline } from '../../../console/api/timeline.ts';
import { eventually } from '../../support/brokers/peer-fixture.ts';
import { startCaudal } from '../../support/caudal.ts';
import { startConsole } from '../../support/console/console.ts';
import { ownClient } from '../../support/own-client.ts';
import { patienceMs } from '../../support/patience.ts';
import { assertAccessible, newPage, startBrowser } from '../../support/programs/browser.ts';
import { createTopic, fillQueue, type QueueContent, QueueWorker } from '../../support/queue.ts';
import { ClusterClient } from '../../support/wire/cluster-client.ts';

const [broker, browser] = await Promise.all([startCaudal(), startBrowser()]);
const running = await startConsole(broker);
const client = ownClient(broker.bootstrap, { retryTimeoutMs: patienceMs });
after(async () => {
  client.close();
  await browser.close();
  await running.stop().finally(() => broker.remove());
});

async function open(context: TestContext, address: string): Promise<Page> {
  const page = await newPage(browser, context);
  await page.goto(running.url + address);
  return page;
}

const see = (page: Page, text: string | RegExp): Promise<void> => page.getByText(text).first().waitFor();
const seeRow = (page: Page, text: RegExp): Promise<unknown> =>
  eventually(
    () => page.locator('tbody tr').allInnerTexts(),
    (rows) => rows.some((row) => text.test(row)),
  );

async function submit(page: Page, label: string): Promise<void> {
  await page.getByRole('dialog').getByRole('button', { name: label }).click();
  await page.getByRole('dialog').waitFor({ state: 'detached' });
}

/** Returns the list of the dead letters, after a worker has rejected all records. */
async function rejectAll(name: string, content: QueueContent): Promise<DeadLetterList> {
  await fillQueue(client, name, content);
  const worker = await QueueWorker.start(broker.bootstrap, name);
  await worker.take(content.values.map(() => 'reject')).finally(() => worker.close());
  return eventually(
    () => running.json<DeadLetterList>(`/groups/${name}/dead-letters`),
    ({ count }) => count === content.values.length,
  );
}

/** Returns the values from this offset on, each with the names of its headers. */
async function recordsFrom(topic: string, offset: number): Promise<string[]> {
  const { records } = await running.json<RecordPage>(
    `/topics/${topic}/records?partitions=0&offset=${offset}`,
  );
  return records.map(({ value, headers }) => [value?.text, ...headers.map(({ key }) => key)].join(' '));
}

async function deleteBefore(name: string, offset: number): Promise<void> {
  await new ClusterClient(client).deleteRecords(name, offset);
}

test('the overview, the list and the page of a queue show its backlog; its settings and offsets can be changed', async (context) => {
  const values = ['a', 'b', 'c', 'd', 'e', 'f', 'g'];
  await fillQueue(client, 'mails', {
    values,
    timestamp: Date.now() - 7_200_000,
    settings: { 'caudal.share.backoff.ms': '250000', 'share.record.lock.duration.ms': '60000' },
  });
  const worker = await QueueWorker.start(broker.bootstrap, 'mails');
  context.after(() => worker.close());
  await worker.take(['accept', 'release', undefined, undefined]);
  const page = await open(context, '');
  await seeRow(page, /^mails\s+Stable\s+mails\s+3\s+2\s+1\s+2 h/);
  await page.getByRole('link', { name: 'All groups' }).click();
  await see(page, 'No consumer groups');
  await page.getByRole('link', { name: 'mails' }).click();
  await see(page, '1 for a retry');
  await seeRow(page, /^mails\s+0\s+1\s+7\s+3\s+2\s+1\s+2 h/);
  await seeRow(page, /127\.0\.0\.1\s+mails: 0/);
  const { groups } = await eventually(
    () => running.json<Timeline>('/topics/mails/timeline'),
    ({ gaps }) => gaps.length === 0,
  );
  assert.deepEqual(
    groups.map(({ groupId, positions }) => [groupId, positions[0]?.offset]),
    [['mails', '1']],
  );
  await assertAccessible(page, 'queue');

  await page.getByRole('link', { name: 'Settings' }).click();
  await page.getByRole('button', { name: 'Change share.delivery.count.limit' }).click();
  await page.getByRole('dialog').getByRole('textbox').fill('3');
  await submit(page, 'Save');
  await seeRow(page, /^share.delivery.count.limit\s[^]*\s3\s+changed/);
  await page.getByRole('button', { name: 'Change share.record.lock.duration.ms' }).click();
  await page.getByRole('dialog').getByRole('textbox').fill('55s');
  await submit(page, 'Save');
  await seeRow(page, /^share.record.lock.duration.ms\s[^]*\s55000 55 s\s+changed/);

  await page.getByRole('button', { name: 'Reset offsets' }).click();
  await see(page, 'This reset needs an empty group');
  await worker.close();
  await submit(page, 'Reset 1 partition');
  await page.getByRole('link', { name: 'Backlog' }).click();
  await seeRow(page, /^mails\s+0\s+0\s+7\s+7\s+0\s+0\s/);
});

test('one dead letter, or all that match, go back to their partition with their headers', async (context) => {
  await rejectAll('jobs', { values: ['<b>old</b>', 'resize 1', 'scan', 'resize 2'], deadLetters: 'copied' });
  await deleteBefore('jobs', 1);
  const page = await open(context, 'groups/jobs?tab=dead-letters');
  await see(page, '4 dead letters in dlq.jobs');
  await page.getByRole('row', { name: '<b>old</b>' }).getByRole('button', { name: 'Send back' }).click();
  await see(page, 'All other groups of the source topic also get the record again.');
  await submit(page, 'Send 1 record back');
  await see(page, 'Sent 1 record back.');
  await assertAccessible(page, 'dead-letters');
  await page.getByLabel('Key, value or header contains').fill('resize');
  await page.keyboard.press('Enter');
  await page.getByRole('button', { name: 'Send all 2 back' }).click();
  await submit(page, 'Send 2 records back');
  // The first record is deleted, and its copy has no headers.
  assert.deepEqual(await recordsFrom('jobs', 4), ['<b>old</b>', 'resize 1 trace', 'resize 2 trace']);
});

test('the page does not claim that all were sent back while older dead letters are not counted', async (context) => {
  const list = await rejectAll('many', { values: ['a', 'b'], deadLetters: 'copied' });
  const page = await newPage(browser, context);
  // The real limit of 100,000 dead letters would take minutes to reach.
  await page.route('**/api/v1/groups/many/dead-letters*', (route) =>
    route.fulfill({ json: { ...list, sentCount: 2, hasMore: true } }),
  );
  await page.goto(`${running.url}groups/many?tab=dead-letters`);
  await see(page, 'The newest 2 were sent back');
  await see(page, 'Older dead letters may still wait');
});

test('dead letters that were sent back are marked for everybody, and are sent again only on request', async (context) => {
  const { topic, ranges } = await rejectAll('twice', { values: ['a', 'b', 'c'], deadLetters: 'copied' });
  const first = await open(context, 'groups/twice?tab=dead-letters');
  const second = await open(context, 'groups/twice?tab=dead-letters');
  await see(second, 'Send all 3 back');
  await first.getByRole('row', { name: 'twice-0 @ 1' }).getByRole('button', { name: 'Send back' }).click();
  await submit(first, 'Send 1 record back');
  await seeRow(first, /twice-0 @ 1.*Sent back.*Send again/s);
  await see(first, 'Send the other 2 back');
  await assertAccessible(first, 'dead-letters-marked');
  // The second page does not know of the mark yet.
  await second.getByRole('button', { name: 'Send all 3 back' }).click();
  await submit(second, 'Send 3 records back');
  await see(second, 'Skipped 1 dead letter');
  await see(second, 'All were sent back');
  assert.deepEqual(await recordsFrom('twice', 3), ['b trace', 'a trace', 'c trace']);
  await second.getByRole('row', { name: 'twice-0 @ 2' }).getByRole('button', { name: 'Send again' }).click();
  await see(second, 'was sent back before');
  await submit(second, 'Send 1 record back');
  assert.deepEqual(await recordsFrom('twice', 6), ['c trace']);
  // A script that does not ask for marks neither reads nor writes them.
  const before = await recordsFrom('dlq.twice', 0);
  const body = { topic, ranges };
  assert.equal(
    (await running.json<SentBack>('/groups/twice/dead-letters/send-back', { method: 'POST', body })).sent,
    3,
  );
  assert.deepEqual(await recordsFrom('dlq.twice', 0), before);
});

test('a mark that is older than a dead letter belongs to an earlier record at that offset', async () => {
  const { topic, ranges, letters } = await rejectAll('reused', { values: ['a'], deadLetters: 'copied' });
  const { partition, offset, timestampMs } = letters[0]!;
  const headers = [
    { key: 'caudal.sent.back.group', value: { text: 'reused' } },
    { key: 'caudal.sent.back.letters', value: { text: `${partition}:${offset}` } },
  ];
  const records = [{ headers, timestampMs: timestampMs - 60_000 }];
  await running.json(`/topics/${topic}/records`, { method: 'POST', body: { records } });
  const sentOnce = async (): Promise<number> => {
    const body = { topic, ranges, once: true };
    return (await running.json<SentBack>('/groups/reused/dead-letters/send-back', { method: 'POST', body }))
      .sent;
  };
  assert.deepEqual([await sentOnce(), await sentOnce()], [1, 0]);
});

test('a dead letter without a copy needs its source record, and headers cannot send a record to another topic', async () => {
  await rejectAll('bare', { values: ['gone', 'kept'], deadLetters: 'bare' });
  await deleteBefore('bare', 1);
  await createTopic(client, 'payments');
  const named = (fields: Record<string, string>) => ({
    value: { text: 'written by a client' },
    headers: Object.entries(fields).map(([key, text]) => ({ key: `__dlq.errors.${key}`, value: { text } })),
  });
  const records = [
    named({ group: 'bare', topic: 'payments', partition: '0', offset: '0' }),
    named({ group: 'bare', topic: 'bare', partition: '-1', offset: '0' }),
    named({ group: 'bare', topic: 'bare', partition: '5', offset: '0' }),
    named({ group: 'another', topic: 'bare', partition: '0', offset: '1' }),
  ];
  await running.json('/topics/dlq.bare/records', { method: 'POST', body: { records } });
  const { topic, ranges, count } = await running.json<DeadLetterList>('/groups/bare/dead-letters');
  const result = await running.json<SentBack>('/groups/bare/dead-letters/send-back', {
    method: 'POST',
    body: { topic, ranges },
  });
  assert.deepEqual([count, result.sent, result.failed], [5, 1, 4]);
  const reasons = [
    /no copy of its record. Offset 0 of bare-0 has no record/,
    /payments, which this group does not read/,
    /do not name/,
    /no partition 5/,
  ];
  for (const [at, reason] of reasons.entries()) assert.match(result.failures[at]!.reason, reason);
  assert.deepEqual([await recordsFrom('bare', 2), await recordsFrom('payments', 0)], [['kept trace'], []]);
});
