/** Compares the reading of integers with that of a DataView. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { int64At } from './big-endian.ts';

test('int64At is exact on both sides of the limits of 32 bits', () => {
  const bytes = new Uint8Array(11);
  for (const limit of [0, 2 ** 31, -(2 ** 31), 2 ** 32, -(2 ** 32), 2 ** 53 - 2, 2 - 2 ** 53])
    for (const value of [limit - 1, limit, limit + 1]) {
      new DataView(bytes.buffer).setBigInt64(3, BigInt(value));
      assert.equal(int64At(bytes, 3), value);
    }
});
