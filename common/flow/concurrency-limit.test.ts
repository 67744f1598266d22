// Tests that ConcurrencyLimit limits concurrency, keeps the order of arrival, and frees the slot of a failed task.

import assert from 'node:assert/strict';
import test from 'node:test';
import { ConcurrencyLimit } from './concurrency-limit.ts';

test('runs all tasks in order, within the concurrency limit', async () => {
  const limit = new ConcurrencyLimit(2);
  let running = 0;
  let most = 0;
  const begun: number[] = [];
  const work = async (number: number): Promise<number> => {
    begun.push(number);
    most = Math.max(most, ++running);
    await new Promise((resolve) => setImmediate(resolve));
    running--;
    if (number === 3) throw new Error('three');
    return number;
  };
  const all = await Promise.allSettled([0, 1, 2, 3, 4, 5, 6].map((number) => limit.run(() => work(number))));
  assert.equal(most, 2);
  assert.deepEqual(begun, [0, 1, 2, 3, 4, 5, 6]);
  assert.deepEqual(
    all.map(({ status }) => status),
    ['fulfilled', 'fulfilled', 'fulfilled', 'rejected', 'fulfilled', 'fulfilled', 'fulfilled'],
  );
  assert.equal(await limit.run(() => Promise.resolve('again')), 'again');
});

test('lets the owners of waiting tasks take turns', async () => {
  const limit = new ConcurrencyLimit(1);
  const begun: string[] = [];
  const tasks = ['a1', 'a2', 'a3', 'a4', 'b1', 'b2', 'c1'];
  await Promise.all(tasks.map((task) => limit.run(async () => begun.push(task), task[0])));
  assert.deepEqual(begun, ['a1', 'a2', 'b1', 'c1', 'a3', 'b2', 'a4']);
});
