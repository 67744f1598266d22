/** The times at which restore points begin. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PointSchedule } from './point-schedule.ts';

const fresh = { asked: 0, number: 4, timeMs: 0, wallMs: 0, intervalMs: 900_000 };
const overdue = { ...fresh, wallMs: 900_000 };
const asked = { ...fresh, asked: 5 };

for (const [title, outcome, facts, dueMs] of [
  ['a new controller waits for one interval', undefined, fresh, 900_000],
  ['a new controller takes an overdue point after a minute', undefined, overdue, 60_000],
  ['a written point is followed after one interval', { kind: 'written' }, overdue, 900_000],
  ['a failed point is retried after a minute', { kind: 'failed', problem: 'down' }, fresh, 60_000],
] as const)
  test(title, () => {
    const schedule = new PointSchedule();
    schedule.beginIfDue(0, outcome === undefined ? facts : asked);
    if (outcome !== undefined) schedule.end(outcome);
    assert.equal(schedule.beginIfDue(dueMs - 1, facts), false);
    assert.equal(schedule.beginIfDue(dueMs, facts), true);
  });

test('a controller that is elected again begins no point beside its running one', () => {
  const schedule = new PointSchedule();
  assert.equal(schedule.beginIfDue(0, asked), true);
  schedule.standBy();
  assert.equal(schedule.beginIfDue(1, asked), false);
  schedule.end({ kind: 'failed', problem: 'down' });
  assert.equal(schedule.beginIfDue(2, asked), true);
  assert.equal(schedule.isRepeated('down'), true);
});
