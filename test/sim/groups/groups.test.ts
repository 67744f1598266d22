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
// At the end, no request is pending and every member has its share. GROUP_SEED and GROUP_CAST repeat one run.

import assert from 'node:assert/strict';
import test from 'node:test';
import type { ProtocolMix } from './protocol-mix.ts';
import { GroupRun } from './group-run.ts';
import { scaled } from '../../support/length.ts';

const wanted = scaled(600);
const shares: Readonly<Record<ProtocolMix, number>> = { classic: 0.5, mixed: 0.3, consumer: 0.2 };
const only = process.env['GROUP_SEED'];
const onlyCast = process.env['GROUP_CAST'] ?? 'classic';

for (const [cast, share] of Object.entries(shares) as [ProtocolMix, number][]) {
  if (only !== undefined && cast !== onlyCast) continue;
  const firstSeed = Number(only ?? 1);
  const lastSeed = only === undefined ? Math.round(wanted * share) : firstSeed;
  test(`${cast} groups become stable in ${lastSeed - firstSeed + 1} runs`, () => {
    let done = 0;
    for (let seed = firstSeed; seed <= lastSeed; seed++) {
      try {
        new GroupRun(seed, cast).run();
      } catch (error) {
        throw new Error(`GROUP_SEED=${seed} GROUP_CAST=${cast}`, { cause: error });
      }
      done++;
    }
    assert.equal(done, lastSeed - firstSeed + 1);
  });
}
