// A short form of store-crash.test.ts, with other seeds.

import { strict as assert } from 'node:assert';
import { test } from 'node:test';
import { inCi } from '../../support/length.ts';
import { mapInOwnThread } from '../../support/own-thread.ts';
import { cutWorkloads } from './cut-runs.ts';

const cuts = inCi(60, 200);

test(`${cuts} power cuts lose nothing that was acknowledged`, async () => {
  const [statistics] = await mapInOwnThread(import.meta.resolve('./cut-runs.ts'), cutWorkloads, [
    { firstSeed: 1_000, cuts },
  ]);
  // A violated guarantee throws above. This assertion only verifies that the cuts took place.
  assert.ok(statistics!.recoveries >= cuts);
});
