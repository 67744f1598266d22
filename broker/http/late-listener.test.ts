// A close of the listener while its server loads.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect } from 'node:net';
import { test } from 'node:test';

import { silentLogger } from '../../common/port/logger.ts';
import { LateListener, type LoadedServer } from './late-listener.ts';

test('a connection is closed that arrives while a closed listener waits for its server', async () => {
  const began = Promise.withResolvers<void>();
  const loaded = Promise.withResolvers<LoadedServer>();
  const listener = await LateListener.open({
    name: 'test',
    address: { host: '127.0.0.1', port: 0 },
    waitingMax: 8,
    logger: silentLogger,
    load: () => (began.resolve(), loaded.promise),
  });
  const untilClosed = () => once(connect(listener.port, '127.0.0.1').resume(), 'close');
  const first = untilClosed();
  await began.promise;
  const closing = listener.close();
  await Promise.all([first, untilClosed()]);
  const calls: string[] = [];
  loaded.resolve({ adopt: () => void calls.push('adopt'), close: async () => void calls.push('close') });
  await closing;
  assert.deepEqual(calls, ['close']);
});
