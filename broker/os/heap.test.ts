// When the process collects its garbage: soon after the start, and after each load, but never during one.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { collectWhenIdle } from './heap.ts';

const startBytes = 60e6;
/** The pools keep the memory of a load for at most this time. */
const pooledSeconds = 40;

/** Runs a process for ten minutes. A load takes 50 MB, of which V8 frees 40 by itself. Returns when it collected, and its last size. */
function run(...loads: [from: number, to: number][]): Promise<{ seconds: number[]; bytes: number }> {
  const { promise, resolve } = Promise.withResolvers<{ seconds: number[]; bytes: number }>();
  const seconds: number[] = [];
  let now = 0;
  let bytes = startBytes;
  const wasLoadedSince = (time: number): boolean => loads.some(([from, to]) => from < now && to > time);
  const isIdleFor = async (ms: number): Promise<boolean> => {
    if (now >= 600) return new Promise(() => resolve({ seconds, bytes }));
    now += ms / 1000;
    if (!wasLoadedSince(now - 25)) bytes = Math.min(bytes, startBytes + 10e6);
    if (!wasLoadedSince(now - ms / 1000)) return true;
    bytes = startBytes + 50e6;
    return false;
  };
  const collect = (): void => {
    seconds.push(now);
    if (!wasLoadedSince(now - pooledSeconds)) bytes = startBytes;
  };
  void collectWhenIdle({ isIdleFor, collect, residentBytes: () => bytes }, startBytes);
  return promise;
}

test('a process without load collects once, soon after its start', async () => {
  assert.deepEqual((await run()).seconds, [2]);
});

test('the memory of a load is back within a minute, whenever the load began', async () => {
  for (let from = 0; from < 60; from++) {
    const { seconds, bytes } = await run([from, from + 3]);
    assert.equal(bytes, startBytes, `load from second ${from}`);
    assert.equal(seconds.length, 2);
    assert.ok(seconds[1]! <= from + 3 + 60, `load from second ${from}, collection in second ${seconds[1]}`);
  }
});

test('a short pause between two loads causes no collection', async () => {
  assert.deepEqual((await run([12, 102], [132, 202])).seconds, [2, 242]);
});
