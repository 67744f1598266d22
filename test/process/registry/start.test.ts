/** The address of the registry in a broker process: how clients find it, who may connect, and the settings that end the start. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { test } from 'node:test';

import { findRegistry } from '../../../client/registry-discovery.ts';
import { type CaudalOptions, startCaudal } from '../../support/caudal.ts';
import { ownClient } from '../../support/own-client.ts';
import { callRegistry } from '../../support/registry-call.ts';
import { reservePort } from '../../support/reserved-port.ts';

test('a Kafka client finds the registry: on port 0, at its advertised URL, and not while it is off', async () => {
  const found = async (settings: CaudalOptions['settings']): Promise<string | undefined> => {
    const other = await startCaudal({ settings: settings ?? {} });
    const cluster = ownClient(other.bootstrap);
    try {
      const url = (await findRegistry(cluster))?.url;
      if (url?.includes('127.0.0.1') === true)
        assert.equal((await callRegistry(url, 'GET /subjects')).text, '[]');
      return url;
    } finally {
      cluster.close();
      await other.remove();
    }
  };
  const on = { 'caudal.registry.listener': '127.0.0.1:0' };
  assert.match((await found(on))!, /^http:\/\/127\.0\.0\.1:[1-9]\d+$/);
  assert.equal(
    await found({ ...on, 'caudal.registry.advertised.url': 'https://schemas.example/eu' }),
    'https://schemas.example/eu',
  );
  assert.equal(await found({}), undefined);
});

test('a port in use, or an unknown listener for the logins, ends the start with the reason', async (context) => {
  const port = await reservePort();
  const server = createServer().listen(port, '127.0.0.1');
  context.after(() => server.close());
  await once(server, 'listening');
  const taken = { 'caudal.registry.listener': `127.0.0.1:${port}` };
  await assert.rejects(startCaudal({ settings: taken }), /caudal: .*the registry address 127\.0\.0\.1/);
  await assert.rejects(
    startCaudal({ registry: true, settings: { 'caudal.registry.security.listener': 'CLIENTS' } }),
    /no listener CLIENTS/,
  );
});

test('an address that max.connections.per.ip keeps from the broker cannot reach the registry', async (context) => {
  const settings = { 'max.connections.per.ip': '0', 'max.connections.per.ip.overrides': '10.0.0.1:5' };
  const closed = await startCaudal({ registry: true, settings });
  context.after(() => closed.remove());
  // The first connection loads the server, and takes another way than later ones.
  for (let count = 0; count < 2; count++)
    await assert.rejects(callRegistry(closed.registryUrl, 'GET /'), { code: /^(ECONNRESET|EPIPE)$/ });
});
