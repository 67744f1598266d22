// Tests that a remembered name is decoded once, and never stands for other bytes.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Prng } from '../base/prng.ts';
import { nameBytesMax, RecentNames } from './recent-names.ts';

test('similar names of all lengths keep their own strings, and a repeated one is not decoded again', () => {
  const prng = new Prng(1);
  let decoded = 0;
  const names = new RecentNames((bytes) => {
    decoded++;
    return bytes.join();
  });
  const bytes = new Uint8Array(nameBytesMax + 3);
  for (let count = 0; count < 20_000; count++) {
    bytes[prng.below(bytes.length)] = prng.pick([0, 0, 128, 255]);
    const start = prng.between(0, 3);
    const length = prng.between(0, nameBytesMax);
    const own = bytes.slice(start, start + length);
    assert.equal(names.of(bytes, start, length), own.join());
    const before = decoded;
    assert.equal(names.of(own, 0, length), own.join());
    assert.equal(decoded, before);
  }
});
