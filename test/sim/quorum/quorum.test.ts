/**
 * Nodes of the metadata quorum on simulated machines, over Kafka's protocol. No committed record is lost, and all logs are equal in the
 * end. TEST_SCALE multiplies the number of seeds. CAUDAL_SEED sets the first one.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { inCi, seedCount } from '../../support/length.ts';
import { seedOfRun } from '../../support/seed.ts';
import { runJoining } from './joining-under-faults.ts';
import { Quorum, run } from './quorum-under-faults.ts';

const seeds = seedCount(inCi(2, 6));
const firstSeed = seedOfRun(1);
/** These runs take longer. */
const joiningSeeds = Math.ceil(seeds / 3);

test(`a quorum under faults keeps its committed records (${seeds} seeds)`, async (t) => {
  let records = 0;
  for (let seed = firstSeed; seed < firstSeed + seeds; seed++) records += await run(seed);
  t.diagnostic(`${records} committed records`);
  assert.ok(records > 50 * seeds);
});

test(`nodes join the quorum under faults (${joiningSeeds} seeds)`, async () => {
  for (let seed = firstSeed; seed < firstSeed + joiningSeeds; seed++) await runJoining(seed);
});

test('after the death of the leader, the next record is committed within a second', async () => {
  const quorum = new Quorum(firstSeed, 3);
  const { world } = quorum;
  const tookMs = await world.run(async () => {
    await quorum.untilCommitted(5);
    const began = world.timers.nowMs;
    quorum.leader?.kill();
    await quorum.untilCommitted(1);
    return world.timers.nowMs - began;
  });
  assert.ok(tookMs < 1_000, `${tookMs} ms`);
});
