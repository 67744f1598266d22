// Chaskey-12, compared with published values for the input 00 01 .. of some lengths: empty, padded and whole blocks.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Chaskey } from './chaskey.ts';

const values = {
  0: '43cb1f41 51eba0c2 ff0a8ac3 7ee3f642',
  3: '8c5e6ab9 5035adfb bff69f98 965516d9',
  8: '9faf57d6 f4bc02cf 6af6d831 d2930d90',
  15: '03cfb44b 283c8163 fca71448 c40a0aea',
  16: '5dd0e2a9 fb5eac8c 633a392e 500c36f3',
  17: '8b5f6d5a 202314f6 22092368 9639e606',
  32: '77962784 07c647fa dd752c0f d2f5a799',
  63: '2dd072e1 42b89efe fb26b615 049aa451',
};

test('matches the published values when the input is inside a buffer', () => {
  const hash = new Chaskey([0x833d3433, 0x009f389f, 0x2398e64f, 0x417acf39]);
  const bytes = Uint8Array.from({ length: 100 }, (_, at) => at - 5);
  for (const [length, expected] of Object.entries(values)) {
    hash.update(bytes, 5, 5 + Number(length));
    const words = Array.from(hash.words, (word) => (word >>> 0).toString(16).padStart(8, '0'));
    assert.equal(words.join(' '), expected, `${length} bytes`);
  }
});
