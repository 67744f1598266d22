// The native CRC-32C and our tables give the same results, for short and long inputs. A native module that is missing or wrong is
// not used.

import assert from 'node:assert/strict';
import { createRequire } from 'node:module';
import { test } from 'node:test';

import { crc32c } from '../base/hash/crc32c.ts';
import { lacksSse42, loadNativeCrc32c, makeCrc32c, nodeCrc32c } from './checksum.ts';

const require = createRequire(import.meta.url);
const bytes = Uint8Array.from({ length: 1 << 20 }, (_, i) => (i * 2654435761) >>> 24);

test('nodeCrc32c equals the tables for every length below 600 and for large ones, also at odd offsets', () => {
  // This loads the native module.
  nodeCrc32c(bytes, 0, bytes.length);
  for (let length = 0; length < 600; length++) {
    const start = length % 7;
    assert.equal(nodeCrc32c(bytes, start, start + length), crc32c(bytes, start, start + length));
  }
  for (const length of [4096, 16_384, 65_535, 1 << 20]) {
    assert.equal(nodeCrc32c(bytes, 0, length), crc32c(bytes, 0, length));
  }
});

test('the native module loads on this platform and passes its check value', () => {
  assert.notEqual(
    loadNativeCrc32c(() => require('@node-rs/crc32')),
    undefined,
  );
});

test('a module that is missing, incomplete or wrong is not used', () => {
  assert.equal(
    loadNativeCrc32c(() => {
      throw new Error('no such module');
    }),
    undefined,
  );
  assert.equal(
    loadNativeCrc32c(() => ({})),
    undefined,
  );
  assert.equal(
    loadNativeCrc32c(() => ({ crc32c: () => 1 })),
    undefined,
  );
});

test('the native module is loaded once, when long inputs have added up; without it, the tables are used', () => {
  for (const native of [undefined, () => 7]) {
    let loads = 0;
    const checksum = makeCrc32c(() => {
      loads++;
      return native;
    });
    const ofTables = crc32c(bytes, 0, 1000);
    assert.deepEqual([checksum(bytes, 0, 1000), loads], [ofTables, 0]);
    for (let count = 0; count < 1000; count++) checksum(bytes, 0, 1000);
    assert.deepEqual([checksum(bytes, 0, 1000), loads], [native?.() ?? ofTables, 1]);
  }
});

test('a processor without SSE4.2 is recognized by its flags', () => {
  const cpuInfo = (flags: string): string => `processor\t: 0\nflags\t\t: ${flags}\nvmx flags\t: vnmi\n`;
  assert.equal(lacksSse42(cpuInfo('fpu sse sse2 pni cx16')), true);
  assert.equal(lacksSse42(cpuInfo('fpu sse sse2 sse4_1 sse4_2 popcnt')), false);
});
