// No client outlives its identity. An open connection would keep a console that has got SIGTERM from exiting.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import type { Cluster } from '../../../client/cluster.ts';
import { mirrorClientOf } from '../mirrors/known-mirrors.ts';
import { Identity } from './identity.ts';

test('an identity closes its clients, also one that a late request creates after its end', () => {
  const clients: { isClosed: boolean }[] = [];
  const identity = new Identity('ada', () => {
    const client = { isClosed: false, close: () => void (client.isClosed = true) };
    clients.push(client);
    return client as unknown as Cluster;
  });
  const closed = (): boolean[] => clients.map(({ isClosed }) => isClosed);
  identity.lastingCluster();
  assert.deepEqual(closed(), [false, false]);
  identity.close();
  mirrorClientOf(identity);
  assert.deepEqual(closed(), [true, true, true]);
});
