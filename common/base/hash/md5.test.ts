// Compares MD5 with that of Node.

import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import { test } from 'node:test';

import { md5 } from './md5.ts';

test('the digest is that of Node for each length of the last block, and for a long input', () => {
  for (const length of [...Array(200).keys(), 100_000]) {
    const bytes = Uint8Array.from({ length }, (_, index) => index * 131 + length);
    assert.deepEqual([...md5(bytes)], [...hash('md5', bytes, 'buffer')], `${length} bytes`);
  }
});
