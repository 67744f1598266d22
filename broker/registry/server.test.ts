/** The registry's HTTP server limits the requests that wait for its service. */
import assert from 'node:assert/strict';
import { connect } from 'node:net';
import { test } from 'node:test';

import { silentLogger as logger } from '../../common/port/logger.ts';
import { callRegistry } from '../../test/support/registry-call.ts';
import { until } from '../../test/support/until.ts';
import type { RegistryResponse } from '../core/registry/api.ts';
import { LateListener } from '../http/late-listener.ts';
import { registryHttpLimits } from '../limits.ts';
import type { RegistrySecurity } from './guard.ts';
import { serveRegistry } from './server.ts';

const security: RegistrySecurity = {
  handshake: undefined,
  logins: undefined,
  allowsPlaintext: () => true,
  allowsHost: () => true,
  connectionsMaxOf: () => Infinity,
  onFailedLogin: () => undefined,
  audit: { denied: () => undefined, changed: () => undefined },
};

test('a request above the limit of pending ones gets 503, until the service has answered', async (context) => {
  const { pendingRequestsMax } = registryHttpLimits;
  const answer = Promise.withResolvers<RegistryResponse>();
  let handled = 0;
  const service = {
    handle(): Promise<RegistryResponse> {
      handled++;
      return answer.promise;
    },
  };
  const parts = { service, security, logger, onResponse: () => undefined, clusterId: '', version: '' };
  const listener = await LateListener.open({
    name: 'registry',
    address: { host: '127.0.0.1', port: 0 },
    waitingMax: 10,
    logger,
    load: (bound) => serveRegistry(bound, parts),
  });
  const socket = connect(listener.port, '127.0.0.1').resume();
  context.after(() => {
    socket.destroy();
    return listener.close();
  });
  socket.write('GET /subjects HTTP/1.1\r\nhost: localhost\r\n\r\n'.repeat(pendingRequestsMax));
  await until('the service has all requests', () => handled === pendingRequestsMax);
  const url = `http://127.0.0.1:${listener.port}`;
  assert.equal((await callRegistry(url, 'GET /subjects')).code, 503);
  answer.resolve({ status: 200, body: [] });
  assert.equal((await callRegistry(url, 'GET /subjects')).text, '[]');
});
