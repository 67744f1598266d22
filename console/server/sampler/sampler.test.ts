/** The parts of the sampler that need no broker. */
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { History } from './history.ts';
import { Rates } from './rates.ts';
import { idlePauseMs } from './sampler.ts';
import { firstAnswer } from './waits.ts';

test('a history has one point for each step of the last hour', () => {
  const history = new History(600_000);
  for (let minute = 0; minute <= 180; minute++) history.record(minute * 60_000, () => [['a', minute]]);
  assert.deepEqual(history.of('a').values, [130, 140, 150, 160, 170, 180]);
  history.record(235 * 60_000, () => [['b', 0.1]]);
  assert.deepEqual(history.of('a'), { timesMs: [180 * 60_000, 235 * 60_000], values: [180, null] });
  assert.deepEqual(history.of('b').values, [null, 0.1]);
  history.keepOnly((key) => key === 'b');
  assert.deepEqual(history.of('a').values, [null, null]);
});

test('a history has a limit of keys, and keys without values make room', () => {
  const history = new History(1_800_000);
  history.record(0, () => Array.from({ length: 20_001 }, (_, key) => [String(key), 1]));
  assert.deepEqual([history.of('19999').values, history.of('20000').values], [[1], [null]]);
  for (const step of [1, 2, 3]) history.record(step * 1_800_000, () => [['20000', step]]);
  assert.deepEqual(history.of('20000').values, [null, 3]);
});

test('a rate follows the last half minute, and starts again for another topic id or a truncated log', () => {
  const rates = new Rates();
  const read = (topicId: string, seconds: number, end: number) =>
    rates.update(topicId, 0, { atMs: 1000 * seconds, end });
  assert.deepEqual(
    [read('a', 0, 0), read('a', 5, 50), read('a', 15, 150), read('a', 30, 150)],
    [undefined, 10, 10, 0],
  );
  assert.equal(read('a', 35, 250), 5);
  assert.equal(rates.writtenAtMs('a', 0, 199, { atMs: 35_000, end: 250 }), 25_000);
  assert.equal(rates.writtenAtMs('a', 0, 149, { atMs: 35_000, end: 250 }), undefined);
  assert.equal(read('b', 40, 9000), undefined);
  assert.equal(read('a', 40, 100), undefined);
});

test('the next broker is asked if one hangs or fails, and none after an answer', async () => {
  const hangs = (): Promise<string> => new Promise(() => undefined);
  const fails = (text: string) => (): Promise<string> => Promise.reject(new Error(text));
  let isAsked = false;
  const unneeded = (): Promise<string> => Promise.resolve(String((isAsked = true)));
  assert.equal(
    await firstAnswer([hangs, fails('down'), () => Promise.resolve('third'), unneeded], 1),
    'third',
  );
  assert.equal(isAsked, false);
  await assert.rejects(firstAnswer([fails('first'), fails('second')], 60_000), { message: 'first' });
});

test('rounds without a caller stay within 500 partitions and committed offsets a second', () => {
  assert.equal(idlePauseMs(10, 10), 30_000);
  assert.equal(idlePauseMs(20_000, 80_000), 200_000);
});
