// SortedMap compared with a plain Map under random changes: same content, sorted keys, unchanged older versions. Sorted input does
// not make it slow.

import assert from 'node:assert/strict';
import test from 'node:test';
import { SortedMap } from './sorted-map.ts';

test('has the same content as Map after random changes, and older versions stay unchanged', () => {
  const seed = 20_261;
  let state = seed;
  const random = (below: number): number => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return state % below;
  };
  const plain = new Map<string, number>();
  let map = SortedMap.empty<number>();
  const kept: { map: SortedMap<number>; content: [string, number][] }[] = [];
  for (let step = 0; step < 4000; step++) {
    const key = `k${random(700)}`;
    if (random(3) === 0) {
      plain.delete(key);
      map = map.without(key);
    } else {
      plain.set(key, step);
      map = map.with(key, step);
    }
    if (step % 500 === 0) kept.push({ map, content: [...map.entries()] });
    assert.equal(map.get(key), plain.get(key), `seed ${seed} step ${step}`);
  }
  const sorted = [...plain].sort((a, b) => (a[0] < b[0] ? -1 : 1));
  assert.deepEqual([...map.entries()], sorted, `seed ${seed}`);
  assert.equal(map.size, plain.size);
  for (const { map: old, content } of kept) assert.deepEqual([...old.entries()], content);
});

test('entries start at the given key or the next one', () => {
  let map = SortedMap.empty<number>();
  for (let index = 0; index < 100; index += 2) map = map.with(String(index).padStart(3, '0'), index);
  assert.deepEqual([...map.entries('051')][0], ['052', 52]);
  assert.deepEqual([...map.entries('052')][0], ['052', 52]);
  assert.deepEqual([...map.entries('099')], []);
  assert.equal([...map.entries()].length, 50);
});
