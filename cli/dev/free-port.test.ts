/** A reserved port is never assigned to a client connection, and two processes never reserve the same port. */
import assert from 'node:assert/strict';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { test } from 'node:test';

import { rangeOutside, reserveFreePort } from './free-port.ts';

test('ports are reserved outside the range of outgoing connections', () => {
  assert.deepEqual(rangeOutside('32768\t60999\n'), { min: 10_000, max: 29_999 });
  assert.deepEqual(rangeOutside('20000 60999'), { min: 10_000, max: 19_999 });
  assert.deepEqual(rangeOutside('1024 15000'), { min: 15_001, max: 29_999 });
  assert.deepEqual(rangeOutside('1024 50000'), { min: 50_001, max: 65_535 });
  assert.deepEqual(rangeOutside('1024 65535'), { min: 10_000, max: 29_999 }, 'no port is left');
});

test('a reserved port cannot be reserved again while its process runs', async () => {
  const port = await reserveFreePort();
  const other = createSocket('udp4');
  other.bind(port, '127.0.0.1');
  const [error] = (await once(other, 'error')) as [NodeJS.ErrnoException];
  assert.equal(error.code, 'EADDRINUSE', 'another process cannot bind the UDP port');
  other.close();
});
