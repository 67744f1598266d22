/**
 * The metadata quorum in a simulation. CAUDAL_SEEDS sets the number of seeds for each scenario, CAUDAL_SEED the first one.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { countOfRun, seedOfRun } from '../../support/seed.ts';
import { RaftWorld } from './raft-world.ts';
import { play, scenarios } from './scenarios.ts';

const seeds = countOfRun('CAUDAL_SEEDS', 10);
const firstSeed = seedOfRun(1);

test('a sole voter leads at once', async () => {
  const world = new RaftWorld(1, { voters: 1, observers: 0 });
  world.nodes[0]!.start();
  assert.equal(world.nodes[0]!.raft.role, 'leader');
  await world.run(100);
  assert.ok(world.committed.length > 1);
});

for (const scenario of scenarios)
  test(`${scenario.title} (${seeds} seeds)`, async (t) => {
    let elections = 0;
    let records = 0;
    for (let seed = firstSeed; seed < firstSeed + seeds; seed++) {
      const world = await play(scenario, seed);
      elections += world.elections;
      records += world.committed.length;
    }
    t.diagnostic(`${elections} elections, ${records} committed records`);
  });

test('runs with the same seed are identical', async () => {
  const traceOf = async (seed: number): Promise<string> => (await play(scenarios.at(-1)!, seed)).timers.trace;
  const first = await traceOf(firstSeed);
  assert.equal(await traceOf(firstSeed), first);
  assert.notEqual(await traceOf(firstSeed + 1), first);
});
