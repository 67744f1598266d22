// Power cuts at the durable effects of the log store's workload. After each cut, every acknowledged batch exists, each offset has
// one value, the log start offset has not decreased, and a recovery can be interrupted and repeated. TEST_SCALE multiplies the number of
// cuts.

import { strict as assert } from 'node:assert';
import { test } from 'node:test';
import { mapInOwnThread } from '../../support/own-thread.ts';
import { inCi, scaled } from '../../support/length.ts';
import { seedOfRun } from '../../support/seed.ts';
import { cutWorkloads } from './cut-runs.ts';

const cuts = scaled(inCi(200, 400));
const firstSeed = seedOfRun(1);

test(`${cuts} power cuts lose nothing that was acknowledged`, async (t) => {
  const results = await mapInOwnThread(import.meta.resolve('./cut-runs.ts'), cutWorkloads, [
    { firstSeed, cuts },
  ]);
  const statistics = results[0]!;
  // A violated guarantee throws above. These assertions only verify that the cuts took place.
  assert.equal(statistics.cuts, cuts);
  assert.ok(statistics.recoveries >= cuts);
  t.diagnostic(`${statistics.cuts} cuts, ${statistics.recoveries} recoveries, seeds from ${firstSeed}`);
});
