/** The admin port closes old connections instead of refusing new ones. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { Server, Socket } from 'node:net';
import { test } from 'node:test';
import { limitConnections } from './connection-limit.ts';

test('above the limit, the address with the most connections loses its oldest one', async () => {
  const server = new Server();
  limitConnections(server, 3);
  const accept = (remoteAddress: string): Socket => {
    const socket = Object.defineProperty(new Socket(), 'remoteAddress', { value: remoteAddress });
    server.emit('connection', socket);
    return socket;
  };
  const sockets = ['operator', 'stranger', 'stranger', 'stranger', 'probe'].map(accept);
  const closed = (): boolean[] => sockets.map(({ destroyed }) => destroyed);
  assert.deepEqual(closed(), [false, true, true, false, false]);

  await once(sockets[4]!.destroy(), 'close');
  accept('probe');
  assert.deepEqual(closed(), [false, true, true, false, true]);
});
