// The unit of a size.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { sizeText } from './size-text.ts';

test('sizeText takes the largest unit that is not above the size', () => {
  const sizes = [0, 1_023, 1_024, 1.5 * 2 ** 20, 2 ** 30, 2_000 * 2 ** 40];
  assert.deepEqual(sizes.map(sizeText), ['0 B', '1023 B', '1.0 KiB', '1.5 MiB', '1.0 GiB', '2000.0 TiB']);
});
