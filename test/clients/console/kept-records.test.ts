/** The page of kept records, in Chromium, after an election with loss. */
import assert from 'node:assert/strict';
import { text } from 'node:stream/consumers';
import { after, test } from 'node:test';
import type { Locator, Page } from 'playwright-core';

import { createTopics } from '../../../client/admin/admin.ts';
import { electWithLoss } from '../../../client/admin/unclean-election.ts';
import type { KeptRecordList } from '../../../console/api/kept/kept-records.ts';
import type { RecordPage } from '../../../console/api/records.ts';
import { CaudalCluster } from '../../support/caudal-cluster.ts';
import { startConsole } from '../../support/console/console.ts';
import { sampled } from '../../support/console/topic-data.ts';
import { ownClient } from '../../support/own-client.ts';
import { patienceMs } from '../../support/patience.ts';
import { assertAccessible, newPage, startBrowser } from '../../support/programs/browser.ts';
import { untilPasses } from '../../support/until.ts';

const settings = { 'min.insync.replicas': '1', 'auto.leader.rebalance.enable': 'false' };
const [cluster, browser] = await Promise.all([CaudalCluster.start(3, settings), startBrowser()]);
const api = await startConsole(cluster);
const client = ownClient(cluster.broker(1).bootstrap, { retryTimeoutMs: patienceMs });
after(async () => {
  client.close();
  await browser.close();
  await Promise.all([api.stop(), cluster.remove()]);
});

const button = (page: Page, name: string): Locator => page.getByRole('button', { name, exact: true });

const write = (...values: readonly string[]): Promise<unknown> =>
  api.json('/topics/orders/records', {
    method: 'POST',
    body: { records: values.map((value) => ({ partition: 1, value: { text: value } })) },
  });

/** Broker 2 misses two records of partition 1, and is elected while broker 3 is down. */
async function loseRecords(): Promise<void> {
  const topic = { name: 'orders', partitions: -1, replicationFactor: -1, configs: new Map() };
  const assignments = [
    [1, 2],
    [3, 2],
  ];
  const [created] = await createTopics(client, [{ ...topic, assignments }]);
  assert.equal(created!.error, undefined);
  await client.routeWhenReady('orders');
  await write('first');
  await cluster.broker(2).stop();
  await write('lost 1', 'lost 2');
  await cluster.broker(3).stop();
  await cluster.broker(2).start();
  await untilPasses(async () => {
    const [result] = await electWithLoss(client, 'orders', { partition: 1, acceptLoss: true });
    assert.equal(result?.kind, 'elected');
  });
}

test('the page names a broker that is down, and downloads, writes again and destroys what that broker has kept', async (context) => {
  await loseRecords();
  const page = await newPage(browser, context);
  await page.goto(`${api.url}kept-records`);
  await page.getByText('broker 3: it is down').waitFor();
  const unseen = { topicId: 'A'.repeat(22), fingerprint: 'unseen' };
  const early = await api.fetch('/topics/orders/kept-records/destroy', { method: 'POST', body: unseen });
  assert.equal(early.status, 503, 'a broker that is down may keep records, so nothing counts as not found');
  await cluster.broker(3).start();
  await cluster.untilReplicated();
  const { topics } = await sampled(
    () => api.json<KeptRecordList>('/kept-records'),
    (list) => list.gaps.length === 0 && list.topics.length > 0,
  );

  await page.goto(api.url);
  await page.getByText('Records have left the logs of 1 topic').waitFor();
  await page.goto(`${api.url}topics/orders/partitions`);
  await page.getByRole('link', { name: 'See the kept records' }).click();
  await page.getByRole('row', { name: /^1 1 – 2 .*unclean-election Broker 3/ }).waitFor();
  await assertAccessible(page, 'kept-records');

  await button(page, 'Download').click();
  const [file] = await Promise.all([
    page.waitForEvent('download'),
    button(page, 'Download 2 records').click(),
  ]);
  const lines = await text(await file.createReadStream());
  assert.match(lines, /^{"topic":"orders","partition":1,"offset":1,.*"value":"lost 1".*\n.*"lost 2".*\n$/);

  await button(page, 'Produce again').click();
  await button(page, 'Produce 2 records').waitFor();
  await assertAccessible(page, 'kept-records-produce');
  await button(page, 'Produce 2 records').click();
  await page.getByText('Wrote 2 records to orders.').waitFor();
  const { records } = await api.json<RecordPage>('/topics/orders/records?partitions=1&offset=0');
  assert.deepEqual(
    records.map(({ value }) => value?.text),
    ['first', 'lost 1', 'lost 2'],
  );

  const stale = { topicId: topics[0]!.topicId, fingerprint: 'another' };
  assert.equal(
    (await api.fetch('/topics/orders/kept-records/destroy', { method: 'POST', body: stale })).status,
    409,
  );
  await button(page, 'Destroy kept records').click();
  await page.getByLabel('Type the name').fill('orders');
  await button(page, 'Destroy records').click();
  await page.getByText('No kept records were found').waitFor();
});
