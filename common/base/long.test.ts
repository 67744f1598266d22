// 64-bit values keep all their bits in each encoding, and have one form.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Reader } from '../protocol/reader.ts';
import { Writer } from '../protocol/writer.ts';
import { type Long, longDifference, longSum, withLongs } from './long.ts';

const formOf = (value: bigint): Long => (Number.isSafeInteger(Number(value)) ? Number(value) : value);

/** Both sides of each power of two, with both signs. */
const edges = Array.from({ length: 64 }, (_, bits) => 1n << BigInt(bits))
  .flatMap((power) => [power - 1n, power, power + 1n, 1n - power, -power, -power - 1n])
  .filter((value) => value === BigInt.asIntN(64, value));

test('a long and a varlong return the written value', () => {
  for (const value of edges) {
    const writer = new Writer(16);
    writer.long(formOf(value));
    writer.varlong(formOf(value));
    const bytes = writer.toBytes();
    assert.equal(new DataView(bytes.buffer).getBigInt64(0), value);
    const reader = new Reader(bytes);
    assert.deepEqual([reader.long(), reader.varlong(), reader.remaining], [formOf(value), formOf(value), 0]);
  }
});

test('sums and differences are those of a long in Java', () => {
  for (const one of edges)
    for (const other of [1n, -1n, 2n ** 53n - 1n, 2n ** 53n + 1n, 2n ** 63n - 1n, -(2n ** 63n)]) {
      assert.equal(longSum(formOf(one), formOf(other)), formOf(BigInt.asIntN(64, one + other)));
      assert.equal(longDifference(formOf(one), formOf(other)), formOf(BigInt.asIntN(64, one - other)));
    }
});

test('JSON has all digits of a long, as a number', () => {
  assert.equal(JSON.stringify([2n ** 53n + 1n, 7], withLongs), '[9007199254740993,7]');
});
