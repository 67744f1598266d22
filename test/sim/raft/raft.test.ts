/**
 * The metadata quorum in a simulation. TEST_SCALE multiplies the number of seeds for each scenario. CAUDAL_SEED sets the first one.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { inCi, seedCount } from '../../support/length.ts';
import { seedOfRun } from '../../support/seed.ts';
import { RaftFixture } from './raft-fixture.ts';
import { play, scenarios } from './scenarios.ts';

const seeds = seedCount(inCi(3, 10));
const firstSeed = seedOfRun(1);

test('a sole voter leads at once', async () => {
  const fixture = new RaftFixture(1, { voters: 1, observers: 0 });
  fixture.nodes[0]!.start();
  assert.equal(fixture.nodes[0]!.raft.role, 'leader');
  await fixture.run(100);
  assert.ok(fixture.committed.length > 1);
});

for (const scenario of scenarios)
  test(`${scenario.title} (${seeds} seeds)`, async (t) => {
    let elections = 0;
    let records = 0;
    for (let seed = firstSeed; seed < firstSeed + seeds; seed++) {
      const fixture = await play(scenario, seed);
      elections += fixture.elections;
      records += fixture.committed.length;
    }
    t.diagnostic(`${elections} elections, ${records} committed records`);
  });

test('runs with the same seed are identical', async () => {
  const traceOf = async (seed: number): Promise<string> => (await play(scenarios.at(-1)!, seed)).timers.trace;
  const first = await traceOf(firstSeed);
  assert.equal(await traceOf(firstSeed), first);
  assert.notEqual(await traceOf(firstSeed + 1), first);
});
