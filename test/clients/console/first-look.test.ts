/** A person opens a console that has run for a while, on a desktop and on a phone. */
import assert from 'node:assert/strict';
import { after, test, type TestContext } from 'node:test';
import type { Page } from 'playwright-core';

import { describeClients } from '../../../client/admin/clients.ts';
import type { GroupDetail } from '../../../console/api/groups.ts';
import type { ClusterOverview } from '../../../console/api/overview.ts';
import { startCaudal } from '../../support/caudal.ts';
import { startConsole } from '../../support/console/console.ts';
import { append, commit, hourMs, topicWith } from '../../support/console/topic-data.ts';
import { ownClient } from '../../support/own-client.ts';
import { patienceMs } from '../../support/patience.ts';
import { assertAccessible, newPage, startBrowser } from '../../support/programs/browser.ts';
import { callRegistry } from '../../support/registry-call.ts';
import { until } from '../../support/until.ts';

const cleanUp = new AsyncDisposableStack();
after(() => cleanUp.disposeAsync());

const broker = cleanUp.adopt(await startCaudal({ registry: true }), (peer) => peer.remove());
const client = ownClient(broker.bootstrap, { requestTimeoutMs: patienceMs, retryTimeoutMs: patienceMs });
cleanUp.defer(() => client.close());
const group = 'analytics_of_the_warehouse_in_the_north';
await topicWith(client, 'orders', [[Date.now() - 5.5 * hourMs, Date.now()], [Date.now()]]);
await topicWith(client, 'prices', [[]], { 'cleanup.policy': 'compact' });
await commit(client, group, 'orders', [0]);
const fields = [{ name: 'id', type: 'long', default: 0, doc: 'A long text that wraps. '.repeat(8) }];
const body = { schema: JSON.stringify({ type: 'record', name: 'Order', fields }) };
await callRegistry(broker.registryUrl, 'POST /subjects/orders-value/versions', { body });
const running = cleanUp.adopt(await startConsole(broker), (one) => one.stop());
const browser = cleanUp.use(await startBrowser());

async function open(context: TestContext, path: string, width = 1440): Promise<Page> {
  const page = await newPage(browser, context);
  await page.setViewportSize({ width, height: 800 });
  await page.goto(running.url + path);
  return page;
}

test('the first request finds the lag of the time before it', async () => {
  const filter = { clientId: 'caudal-console', topic: 'orders' };
  const hasRead = async (): Promise<boolean> => (await describeClients(client, filter)).clients.length > 0;
  await until('the console reads the time of the oldest unread record', hasRead, { pauseMs: 200 });
  await commit(client, group, 'orders', [1]);
  assert.equal((await running.json<GroupDetail>(`/groups/${group}`)).lagHistory.values[0], 2);
});

test('the list of topics leaves out _schemas, and marks compacted topics', async (context) => {
  const page = await open(context, 'topics');
  await page.getByRole('link', { name: 'orders' }).waitFor();
  assert.equal(await page.getByRole('link', { name: '_schemas' }).count(), 0);
  await page.getByRole('row', { name: /^prices Compacted/ }).waitFor();
  assert.equal(await page.getByText('Compacted').count(), 1);
});

test('the API counts _schemas as earlier releases did, and the overview as the list does', async (context) => {
  const { topicCount, partitionCount } = await running.json<ClusterOverview>('/overview');
  assert.deepEqual([topicCount, partitionCount], [3, 4]);
  const page = await open(context, '');
  await page.getByText(/^3 partitions, and \d+ internal$/).waitFor();
});

test('at 390 px, the lag in time, and the key and time of records are on the screen', async (context) => {
  for (const [path, cells] of [
    ['', ['th:has-text("Lag in time")']],
    ['groups', ['th:has-text("Lag in time")']],
    ['topics/orders/records', ['td.rec-time', 'td.rec-key', 'td.rec-value']],
  ] as const) {
    const page = await open(context, path, 390);
    for (const cell of cells) {
      const box = await page.locator(cell).first().boundingBox();
      assert.ok(box !== null && box.x + box.width <= 390 - 12, `${path} ${cell}: ${JSON.stringify(box)}`);
    }
    await page.close();
  }
});

test('a schema has colours, and keeps its text', async (context) => {
  const page = await open(context, 'schemas/orders-value');
  const text = page.getByLabel('Text of the schema');
  assert.deepEqual(JSON.parse(await text.innerText()), JSON.parse(body.schema));
  assert.deepEqual(await text.locator('.rec-literal').allInnerTexts(), ['0']);
  await assertAccessible(page, 'schema-colours');
});

test('the dialog for deletion does not name the console as a producer to stop', async (context) => {
  const asConsole = ownClient(broker.bootstrap, { clientId: 'caudal-console' });
  context.after(() => asConsole.close());
  await append(asConsole, 'orders', [[Date.now()]]);
  const page = await open(context, 'topics/orders/groups');
  await page.getByRole('button', { name: 'Delete topic' }).click();
  assert.match(await page.getByText('still connected').innerText(), /^1 producer /);
});
