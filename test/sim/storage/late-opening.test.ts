// A log that is opened late must not differ from one that its start has recovered.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { scaled } from '../../support/length.ts';
import { mapInOwnThread } from '../../support/own-thread.ts';
import { runCases } from './cases.ts';

const range = { first: 1, count: scaled(10) };

test(`logs that are opened late agree with a plain list in the first ${range.count} cases`, async () => {
  // That module has a function of the same name. It must not change the code of this thread.
  const [counts] = await mapInOwnThread(import.meta.resolve('./late-cases.ts'), runCases, [range]);
  assert.ok(counts!['power cut']! >= range.count);
});
