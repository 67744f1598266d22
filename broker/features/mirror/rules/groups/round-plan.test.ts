// Tests that groups take turns when one round cannot ask for all of them.

import assert from 'node:assert/strict';
import test from 'node:test';
import { type GroupHistory, groupsOfRound } from './round-plan.ts';

test('each of 10,000 groups gets its turn, and those that commit get more turns', () => {
  const groupIds = Array.from({ length: 10_000 }, (_, index) => String(index));
  const histories = new Map<string, GroupHistory>();
  const turns = new Map<string, number>();
  for (let round = 0; round < 60; round++) {
    const asked = groupsOfRound(groupIds, (groupId) => histories.get(groupId), 1_000);
    assert.equal(asked.length, 1_000);
    for (const groupId of asked) {
      histories.set(groupId, { askedMs: round * 5_000, hasChanged: Number(groupId) < 100 });
      turns.set(groupId, (turns.get(groupId) ?? 0) + 1);
    }
    if (round === 9) assert.equal(histories.size, groupIds.length);
  }
  assert.ok(turns.values().every((count) => count >= 5));
  assert.ok(turns.get('0')! >= 2 * turns.get('9999')!);
});
