// A foreign client and the console over IPv6 on loopback.

import assert from 'node:assert/strict';
import { networkInterfaces } from 'node:os';
import { test } from 'node:test';

import { startCaudal } from '../../support/caudal.ts';
import { startConsole } from '../../support/console/console.ts';
import { kcat } from '../../support/programs/kcat.ts';
import { reservePort } from '../../support/reserved-port.ts';
import { skipWithout } from '../../support/toolchain.ts';

const hasIpv6 = Object.values(networkInterfaces())
  .flat()
  .some((one) => one?.address === '::1');

test('kcat and the console reach a broker that has only an IPv6 address', {
  skip: hasIpv6 ? await skipWithout('kcat') : 'this machine lacks IPv6',
}, async (context) => {
  const broker = await startCaudal({ host: { address: '[::1]', within: [] } });
  context.after(() => broker.remove());
  const target = ['-b', broker.bootstrap, '-t', 'orders', '-p', '0'];
  const written = await kcat([...target, '-P'], { input: 'one\ntwo\n' });
  assert.equal(written.code, 0, written.stderr);
  assert.equal((await kcat([...target, '-C', '-e'])).stdout.toString(), 'one\ntwo\n');
  const address = `[::1]:${await reservePort()}`;
  const running = await startConsole(broker, { args: ['--listen', address] });
  try {
    assert.match(await (await fetch(`http://${address}/api/v1/topics`)).text(), /"orders"/);
  } finally {
    await running.stop();
  }
});
