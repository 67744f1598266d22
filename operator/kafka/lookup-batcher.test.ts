// Batching of lookups: simultaneous lookups share a request, none waits forever, and each gets its own result or error.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { systemTimers } from '../../common/os/timers.ts';
import { LookupBatcher } from './lookup-batcher.ts';

function lengths(namesMax: number): {
  readonly requests: string[][];
  readonly batcher: LookupBatcher<number>;
} {
  const requests: string[][] = [];
  const batcher = new LookupBatcher<number>({
    timers: systemTimers,
    namesMax,
    async ask(names) {
      requests.push([...names]);
      if (names.includes('bad')) throw new Error('refused');
      return new Map(names.filter((name) => name !== 'unknown').map((name) => [name, name.length]));
    },
  });
  return { requests, batcher };
}

test('simultaneous lookups share one request, which contains each name once', async () => {
  const { requests, batcher } = lengths(10);
  const answers = await Promise.all(['a', 'bb', 'a', 'unknown'].map((name) => batcher.of(name)));
  assert.deepEqual(answers, [1, 2, 1, undefined]);
  assert.deepEqual(requests, [['a', 'bb', 'unknown']]);
  assert.equal(await batcher.of('a'), 1);
  assert.equal(requests.length, 2);
});

test('a full batch is sent at once, and further names go into the next one', async () => {
  const { requests, batcher } = lengths(2);
  await Promise.all(['a', 'b', 'c', 'd', 'e'].map((name) => batcher.of(name)));
  assert.deepEqual(requests, [['a', 'b'], ['c', 'd'], ['e']]);
});

test('a failed request rejects all lookups of its batch, and no others', async () => {
  const { batcher } = lengths(10);
  const results = await Promise.allSettled([batcher.of('a'), batcher.of('bad')]);
  assert.deepEqual(
    results.map(({ status }) => status),
    ['rejected', 'rejected'],
  );
  assert.equal(await batcher.of('a'), 1);
});
