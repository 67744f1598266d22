// Thousands of faults of the API server, of networks and of processes, drawn from seeds. The operators behave correctly during the
// faults, and all objects are correct ten seconds after the last one. CAUDAL_SEED sets the first seed. TEST_SCALE multiplies the number of
// faults.

import assert from 'node:assert/strict';
import test from 'node:test';
import { inCi, scaled } from '../../../support/length.ts';
import { seedOfRun } from '../../../support/seed.ts';
import { LeaseFixture } from './lease-fixture.ts';
import { OperatorFixture } from './operator-fixture.ts';

const faultsMax = scaled(inCi(2_000, 5_000));
const firstSeed = seedOfRun(1);

test(`operators behave correctly during ${faultsMax} faults and recover within ten seconds`, async (t) => {
  let faults = 0;
  let requests = 0;
  let terms = 0;
  for (let seed = firstSeed; faults < faultsMax; seed++) {
    try {
      const statistics = await new OperatorFixture(seed).run(2);
      faults += statistics.faults;
      requests += statistics.requests;
      terms += statistics.terms;
    } catch (error) {
      assert.fail(`seed ${seed}: ${(error as Error).message}`);
    }
  }
  t.diagnostic(`${faults} faults in ${requests} requests, ${terms} leader changes`);
  assert.ok(terms > faults / 1000, 'too few leader changes');
});

test('at most one candidate holds the lease at any moment', async (t) => {
  const runs = Math.ceil(faultsMax / 100);
  let faults = 0;
  let terms = 0;
  for (let seed = firstSeed; seed < firstSeed + runs; seed++) {
    try {
      const statistics = await new LeaseFixture(seed).run();
      faults += statistics.faults;
      terms += statistics.terms;
    } catch (error) {
      assert.fail(`seed ${seed}: ${(error as Error).message}`);
    }
  }
  t.diagnostic(`${terms} terms in ${runs} runs, ${faults} faults`);
  assert.ok(terms > 2 * runs, 'too few leader changes');
});

test('the same seed gives the same run', async () => {
  const first = await new OperatorFixture(7).run(1);
  const second = await new OperatorFixture(7).run(1);
  assert.deepEqual(first, second);
});
