// Simulates groups with members of the classic protocol, of the consumer protocol (KIP-848), and of both. Members join, are killed,
// pause, lag, leave and return. Topics get new partitions, an administrator resets offsets or requests a rebalance, and the
// coordinator stalls, fails and loses uncommitted records.
//
// Checked after each decision:
// - the invariants of the group hold, and a replay of the log gives the same state
// - epochs never decrease, and committed offsets decrease only by a reset
// - members that a reset has fenced cannot commit
// - each request is answered once, and no partition is read by two members
//
// At the end, no request is pending and every member has its share. A failure prints the command that repeats its run.

import assert from 'node:assert/strict';
import test from 'node:test';
import type { ProtocolMix } from './protocol-mix.ts';
import { GroupRun } from './group-run.ts';
import { inCi, seedCount } from '../../support/length.ts';
import { seedOfRun } from '../../support/seed.ts';

const runs: Readonly<Record<ProtocolMix, number>> = inCi(
  { classic: 100, mixed: 60, consumer: 40 },
  { classic: 300, mixed: 180, consumer: 120 },
);
const firstSeed = seedOfRun(1);

for (const [cast, count] of Object.entries(runs) as [ProtocolMix, number][])
  test(`${cast} groups become stable in ${seedCount(count)} runs`, () => {
    for (let seed = firstSeed; seed < firstSeed + seedCount(count); seed++) {
      const replay = `CAUDAL_SEED=${seed} node --test --test-name-pattern=${cast} test/sim/groups/groups.test.ts`;
      assert.doesNotThrow(() => new GroupRun(seed, cast).run(), replay);
    }
  });
