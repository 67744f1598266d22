/** The pages about clients, in Chromium: who writes to a topic, which client is outdated or failing, and what it measures. */
import assert from 'node:assert/strict';
import { after, test, type TestContext } from 'node:test';
import type { Page } from 'playwright-core';

import { alterQuotas } from '../../../client/admin/quotas.ts';
import { coordinatorOf } from '../../../client/groups/coordinator.ts';
import { systemClientPorts } from '../../../common/os/client-ports.ts';
import { PeerConnection } from '../../../common/peer/peer-connection.ts';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import { apiVersionsApi, apiVersionsRequest } from '../../../common/protocol/generated/api-versions.ts';
import { consumerGroupDescribeApi } from '../../../common/protocol/generated/consumer-group-describe.ts';
import { describeGroupsApi } from '../../../common/protocol/generated/describe-groups.ts';
import { getTelemetrySubscriptionsApi } from '../../../common/protocol/generated/get-telemetry-subscriptions.ts';
import { listOffsetsApi, listOffsetsRequest } from '../../../common/protocol/generated/list-offsets.ts';
import { produceApi } from '../../../common/protocol/generated/produce.ts';
import { pushTelemetryApi, pushTelemetryRequest } from '../../../common/protocol/generated/push-telemetry.ts';
import { zeroUuid } from '../../../common/base/uuid.ts';
import type { ClientSummaries } from '../../../console/api/clients.ts';
import { eventually } from '../../support/brokers/peer-fixture.ts';
import { askOn } from '../../sim/world/sim-request.ts';
import { startCaudal } from '../../support/caudal.ts';
import { startConsole } from '../../support/console/console.ts';
import { ownClient } from '../../support/own-client.ts';
import { patienceMs } from '../../support/patience.ts';
import { assertAccessible, newPage, startBrowser } from '../../support/programs/browser.ts';
import { kcat } from '../../support/programs/kcat.ts';
import { batchOf, record } from '../../support/wire/batch.ts';
import { WireClient } from '../../support/wire/client.ts';
import { kafkaGauge, otlpPayload } from '../../support/wire/otlp-payload.ts';
import { produceOf } from '../../support/wire/requests.ts';
import { skipWithout } from '../../support/toolchain.ts';

const needsKcat = { skip: await skipWithout('kcat') };
const [broker, browser] = await Promise.all([startCaudal(), startBrowser()]);
const running = await startConsole(broker);
const wire = await WireClient.connect(broker.bootstrap);
const admin = ownClient(broker.bootstrap);
const connections: PeerConnection[] = [];
after(async () => {
  for (const one of [admin, ...connections]) one.close();
  await Promise.all([browser.close(), wire.close()]);
  await running.stop().finally(() => broker.remove());
});

async function connectAs(clientId: string): Promise<PeerConnection> {
  const { hostname: host, port } = new URL(`kafka://${broker.bootstrap}`);
  const address = { host, port: Number(port), timeoutMs: patienceMs };
  connections.push(await PeerConnection.open(systemClientPorts(), address, clientId));
  return connections.at(-1)!;
}

function produceOn(connection: PeerConnection, name: string, value: string) {
  const request = produceOf(name, batchOf([record(value)]), { timeoutMs: patienceMs });
  return askOn(connection, { api: produceApi, version: 9, request });
}

async function open(context: TestContext, address: string): Promise<Page> {
  const page = await newPage(browser, context);
  await page.goto(running.url + address);
  return page;
}

const rowsOf = async (page: Page, table: string): Promise<string[]> => {
  const rows = page.getByRole('table', { name: table }).locator('tbody tr');
  await rows.first().waitFor();
  return (await rows.allInnerTexts()).map((text) => text.replace(/\s+/g, ' '));
};

await wire.createTopic('orders', { configs: { 'max.message.bytes': '5000' } });

test('a topic shows who writes and reads it, also after they have left', needsKcat, async (context) => {
  await kcat(['-b', broker.bootstrap, '-P', '-t', 'orders', '-X', 'client.id=shop'], { input: 'a\nb\nc\n' });
  await kcat(['-b', broker.bootstrap, '-C', '-t', 'orders', '-e', '-X', 'client.id=billing']);
  const page = await open(context, 'topics/orders');
  await page.getByRole('navigation', { name: 'Topic' }).getByRole('link', { name: 'Clients' }).click();
  const [producers, consumers] = await Promise.all([rowsOf(page, 'Producers'), rowsOf(page, 'Consumers')]);
  assert.match(producers.join('\n'), /^shop librdkafka \S+ ANONYMOUS 127\.0\.0\.1 .* 3 [^\n]* ago$/);
  assert.match(consumers.join('\n'), /^billing librdkafka /m);
  await page.getByRole('row', { name: /^shop .*Left/ }).waitFor();
  await assertAccessible(page, 'topic-clients');
  assert.equal((await running.fetch('/topics/ordres/clients')).status, 404);
});

test('the list says which clients are outdated, failing or throttled, and why', async (context) => {
  const request = listOffsetsRequest({ replicaId: -1 });
  await askOn(await connectAs('legacy'), { api: listOffsetsApi, version: 0, request });
  await produceOn(await connectAs('oversized'), 'orders', 'x'.repeat(6000));
  await alterQuotas(admin, { 'client-id': 'greedy' }, { producer_byte_rate: 100 });
  const greedy = await connectAs('greedy');
  await eventually(
    () => produceOn(greedy, 'orders', 'x'.repeat(2000)),
    ({ throttleTimeMs }) => throttleTimeMs > 0,
  );
  const page = await open(context, '');
  await page.getByRole('navigation', { name: 'Sections' }).getByRole('link', { name: 'Clients' }).click();
  assert.match((await rowsOf(page, 'Clients'))[0]!, /^oversized .*Failing/);
  await assertAccessible(page, 'clients');
  for (const width of [1024, 1280]) {
    await page.setViewportSize({ width, height: 720 });
    const hidden = await page.evaluate(
      `(({ scrollWidth, clientWidth }) => scrollWidth - clientWidth)(document.querySelector('.table-scroll'))`,
    );
    assert.equal(hidden, 0, `pixels beyond the edge at ${width}`);
  }
  for (const [view, row] of [
    ['Throttled 1', /^greedy .*Throttled orders/],
    ['Failing 1', /^oversized .*larger than the topic allows\. MESSAGE_TOO_LARGE$/],
    ['Outdated 1', /^legacy .*ListOffsets v0/],
  ] as const) {
    await page.getByRole('button', { name: view }).click();
    await page.getByRole('button', { name: view, pressed: true }).waitFor();
    assert.match((await rowsOf(page, 'Clients')).join('\n'), row);
  }
  const ofTopic = await open(context, 'topics/orders/clients');
  assert.match((await rowsOf(ofTopic, 'Producers')).join('\n'), /^oversized .*Only refused/m);
  await assertAccessible(page, 'clients-outdated');
  await page.getByRole('link', { name: 'legacy' }).click();
  await page.getByText('This client is outdated').waitFor();
  const { clients } = await running.json<ClientSummaries>('/clients?outdated=true');
  assert.deepEqual(
    clients.map(({ clientId }) => clientId),
    ['legacy'],
  );
});

test('the answers that an admin client expects do not mark it as failing', async () => {
  const prober = await connectAs('prober');
  const request = { groupIds: ['absent'], includeAuthorizedOperations: false };
  await eventually(
    async () => {
      await coordinatorOf(admin, 'absent').catch(() => undefined);
      return askOn(prober, { api: consumerGroupDescribeApi, version: 0, request });
    },
    ({ groups }) => groups[0]?.errorCode === errorCode.GROUP_ID_NOT_FOUND,
  );
  await askOn(prober, { api: describeGroupsApi, version: 6, request: { ...request, groups: ['absent'] } });
  const { clients } = await running.json<ClientSummaries>('/clients');
  assert.equal(clients.find(({ clientId }) => clientId === 'prober')!.lastFailure, null);
  const described = await (await running.fetch('/clients/prober')).text();
  assert.match(described, /GROUP_ID_NOT_FOUND/);
});

test('the page of a client has its errors and what it measures, and its id stays text', async (context) => {
  const id = `../<img src=x onerror=alert(1)>\u202e${'long'.repeat(40)}`;
  const connection = await connectAs(id);
  // The built-in subscription to metrics is for known libraries.
  const software = { clientSoftwareName: 'apache-kafka-java', clientSoftwareVersion: '4.1.0' };
  await askOn(connection, { api: apiVersionsApi, version: 3, request: apiVersionsRequest(software) });
  await produceOn(connection, 'orders', 'small');
  await produceOn(connection, 'orders', 'x'.repeat(6000));
  const { clientInstanceId, subscriptionId } = await askOn(connection, {
    api: getTelemetrySubscriptionsApi,
    version: 0,
    request: { clientInstanceId: zeroUuid },
  });
  const metrics = otlpPayload([kafkaGauge('producer.request.latency.avg', 4.24)]);
  const request = pushTelemetryRequest({ clientInstanceId, subscriptionId, metrics });
  await askOn(connection, { api: pushTelemetryApi, version: 0, request });
  const page = await open(context, 'clients?q=onerror');
  await page.getByRole('link', { name: 'onerror' }).click();
  await page.getByText('4.2 ms', { exact: true }).waitFor();
  assert.equal(await page.locator('h1').textContent(), id.replace('\u202e', '<U+202E>'));
  assert.match((await rowsOf(page, 'Errors')).join(), /^The records .* MESSAGE_TOO_LARGE Produce orders 1 /);
  assert.match((await rowsOf(page, 'Writes')).join(), /^orders /);
  assert.equal(await page.locator('main img').count(), 0);
  await assertAccessible(page, 'client');
  for (const address of ['clients/nobody', 'clients/legacy?user=User:nobody']) {
    await page.goto(running.url + address);
    await page.getByText(/No broker has seen this client|This client is outdated/).waitFor();
    assert.equal(await page.getByText('No broker has seen this client').count(), 1, address);
  }
});

test('the view of the budgets names the client that holds most', needsKcat, async (context) => {
  for (const id of [1, 2])
    await kcat(['-b', broker.bootstrap, '-P', '-t', `reply-${id}`, '-X', `client.id=job-${id}`], {
      input: 'a\n',
    });
  const page = await open(context, 'clients');
  await page.getByRole('button', { name: 'Budgets' }).click();
  const rows = await rowsOf(page, 'Budgets');
  assert.match(rows.join('\n'), /^topics 1 0 % of .* job-\* ANONYMOUS at 127\.0\.0\.1 19/m);
  await assertAccessible(page, 'clients-budgets');
});
