/** Chromium opens each page of the console on today's broker. CI never leaves this file out. */
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { alterMirror } from '../../../client/admin/mirrors.ts';
import { startCaudal } from '../../support/caudal.ts';
import { startConsole } from '../../support/console/console.ts';
import { assertNoErrors, pagePatterns, visitPages } from '../../support/console/every-page.ts';
import { commit, fillTopics } from '../../support/console/groups.ts';
import { ownClient } from '../../support/own-client.ts';
import { patienceMs } from '../../support/patience.ts';
import { newPage, startBrowser } from '../../support/programs/browser.ts';
import { callRegistry } from '../../support/registry-call.ts';
import { avroRecord } from '../../support/schema-files.ts';

const cleanUp = new AsyncDisposableStack();
after(() => cleanUp.disposeAsync());

test('each page loads without an error, and shows the data of the cluster', async (context) => {
  const source = cleanUp.adopt(await startCaudal(), (peer) => peer.remove());
  const broker = cleanUp.adopt(await startCaudal({ registry: true }), (peer) => peer.remove());
  const client = ownClient(broker.bootstrap, { requestTimeoutMs: patienceMs, retryTimeoutMs: patienceMs });
  cleanUp.defer(() => client.close());
  await fillTopics(broker.bootstrap, ['orders']);
  await commit(client, 'shop', 'orders', [7, 7]);
  const body = { schema: avroRecord('Purchase') };
  const { code } = await callRegistry(broker.registryUrl, 'POST /subjects/orders-value/versions', { body });
  assert.equal(code, 200);
  const configs = { 'bootstrap.servers': source.bootstrap, 'topics.include': 'copied' };
  await alterMirror(client, { name: 'from-east', action: 'create', configs });
  const { url } = cleanUp.adopt(await startConsole(broker), (running) => running.stop());
  const browser = cleanUp.use(await startBrowser());

  const names = { topic: 'orders', group: 'shop', broker: '1', mirror: 'from-east' };
  const visits = await visitPages(await newPage(browser, context), url, names);
  assert.deepEqual([...visits.keys()], pagePatterns);
  assertNoErrors(visits);
  for (const [pattern, shown] of Object.entries({
    '/topics': /orders/,
    '/groups': /shop/,
    '/groups/:group': /orders/,
    '/schemas': /orders-value/,
    '/mirrors': /from-east/,
  }))
    assert.match(visits.get(pattern)!.text, shown, pattern);
});
