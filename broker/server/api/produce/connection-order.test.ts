// Tests the order in which the requests of a connection run when their preparations finish in another order or fail.

import { strict as assert } from 'node:assert';
import { test } from 'node:test';
import { anonymous } from '../../../../common/base/principal.ts';
import type { ConnectionInfo } from '../../request-context.ts';
import { ConnectionOrder } from './connection-order.ts';

const connection = (id: number): ConnectionInfo => ({
  id,
  listenerName: 'l',
  remoteAddress: 'a',
  principal: anonymous,
  clientSoftware: '',
  setClientSoftware() {},
  whenClosed() {},
});

test('work of one connection runs in order; a failed preparation or pending work does not delay the work behind it', async () => {
  const order = new ConnectionOrder();
  const one = connection(1);
  const other = connection(2);
  const done: string[] = [];
  let release = (): void => undefined;
  const slow = new Promise<void>((resolve) => (release = resolve));
  const never = new Promise<string>(() => undefined);
  const work =
    (name: string): (() => string) =>
    () => {
      done.push(name);
      return name;
    };
  const first = order.run(one, slow, work('first'));
  const failing = order.run(one, Promise.reject(new Error('not ready')), work('failing'));
  void order.run(one, Promise.resolve(), () => (done.push('waits'), never));
  const last = order.run(one, Promise.resolve(), work('last'));
  assert.equal(await order.run(other, Promise.resolve(), work('other')), 'other');
  assert.deepEqual(done, ['other'], 'other connections do not wait');
  assert.ok(order.isWaiting(one) && !order.isWaiting(other));
  release();
  assert.equal(await first, 'first');
  await assert.rejects(failing, /not ready/);
  assert.equal(await last, 'last');
  assert.deepEqual(done, ['other', 'first', 'waits', 'last']);
  assert.ok(!order.isWaiting(one), 'no work is pending');
});
