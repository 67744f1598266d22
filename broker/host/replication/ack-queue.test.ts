// The order in which waiters are called, and that the queue does not keep them afterwards.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Offset } from '../../../common/base/brand.ts';
import { survivorsOf } from '../../../test/support/garbage.ts';
import { AckQueue, type AckWaiter } from './ack-queue.ts';

const waiterOf = (calls: string[]): AckWaiter => ({
  onAcknowledged: (slot) => void calls.push(`${slot}`),
  onRefused: (slot, reason) => void calls.push(`${slot} ${reason}`),
});

test('each waiter is called once: acknowledged up to an offset, or refused after one', () => {
  const queue = new AckQueue();
  const calls: string[] = [];
  for (const offset of [1, 2, 3, 4, 5]) queue.add(offset as Offset, waiterOf(calls), offset);
  queue.acknowledge(2 as Offset);
  queue.refuse(3, 'disk');
  assert.equal(queue.isEmpty, false);
  queue.acknowledge(9 as Offset);
  assert.deepEqual(calls, ['1', '2', '4 disk', '5 disk', '3']);
  assert.equal(queue.isEmpty, true);
});

test('an acknowledged waiter is collected while later ones still wait', async () => {
  const queue = new AckQueue();
  const waiters = Array.from({ length: 100 }, (_, at) => {
    const waiter = waiterOf([]);
    queue.add((at + 1) as Offset, waiter, 0);
    return new WeakRef(waiter);
  });
  queue.acknowledge(97 as Offset);
  assert.deepEqual(await survivorsOf(waiters), [97, 98, 99]);
  assert.equal(queue.isEmpty, false);
});

test('waiters that have left are collected, and the queue is busy until their records are acknowledged', async () => {
  const queue = new AckQueue();
  const calls: string[] = [];
  queue.add(1 as Offset, waiterOf(calls), 1);
  const left = [2, 3, 4].map((offset) => {
    const waiter = { ...waiterOf(calls), hasLeft: true };
    queue.add(offset as Offset, waiter, offset);
    return new WeakRef(waiter);
  });
  for (const _ of left) queue.onWaiterLeft();
  assert.deepEqual(await survivorsOf(left), []);
  queue.acknowledge(3 as Offset);
  assert.equal(queue.isEmpty, false);
  queue.acknowledge(4 as Offset);
  assert.deepEqual([calls, queue.isEmpty], [['1'], true]);
});
