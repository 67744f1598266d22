// CRC-32, compared with an independent implementation.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as zlib from 'node:zlib';

import { crc32 } from './crc32.ts';

test('CRC-32 equals that of zlib for every length and start up to 40 bytes', () => {
  const bytes = Uint8Array.from({ length: 40 }, (_, index) => index * 151 + 7);
  for (let start = 0; start <= bytes.length; start++)
    for (let end = start; end <= bytes.length; end++)
      assert.equal(crc32(bytes, start, end), zlib.crc32(bytes.subarray(start, end)));
});
