// The deadline of a wait follows only from the last status, so each step here could be another operator.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { wallMs } from '../../../common/base/brand.ts';
import { conditionOf } from '../conditions.ts';
import { rfc3339 } from '../rfc3339.ts';
import { ready, type Summary, summaryConditions, working } from '../summary.ts';
import { timedConditions, type TimedStatus, untilDeadline } from './deadline.ts';

const step = (before: TimedStatus, minute: number, summary: Summary, generation = 1): TimedStatus =>
  timedConditions(before, summaryConditions(summary), { generation, now: rfc3339(wallMs(minute * 60_000)) });
const starting = (progress = 0): Summary =>
  working('Starting', 'Cause.', { cure: 'Cure.', progress: String(progress) });

function minuteOfStall(summaryAt: (minute: number) => Summary): number | undefined {
  let status: TimedStatus = {};
  for (let minute = 0; minute < 500; minute++) {
    status = step(status, minute, summaryAt(minute));
    if (conditionOf(status.conditions, 'Stalled')?.status === 'True') return minute;
  }
  return undefined;
}

test('a wait stalls at its limit after the last progress, also if it goes in circles', () => {
  assert.equal(
    minuteOfStall(() => starting()),
    15,
  );
  assert.equal(
    minuteOfStall((minute) => starting(Math.min(minute, 300))),
    315,
  );
  assert.equal(
    minuteOfStall((minute) => (minute % 2 === 0 ? starting() : working('Creating', ''))),
    16,
  );
});

test('a stall names cause and cure, and stays the same until progress, an edit or the end of the wait', () => {
  const first = step({}, 0, starting());
  assert.deepEqual(untilDeadline(first, wallMs(60_000)), { requeueAfterMs: 840_000 });
  assert.deepEqual(step(first, 0.5, starting(1)), first);
  const late = step(first, 20, starting());
  assert.equal(
    conditionOf(late.conditions, 'Stalled')?.message,
    'Cause. No progress since 1970-01-01T00:00:00Z. Cure.',
  );
  assert.deepEqual(step(late, 99, starting()), late);
  for (const next of [step(late, 21, starting(1)), step(late, 21, starting(), 2)])
    assert.equal(conditionOf(next.conditions, 'Reconciling')?.status, 'True');
  assert.equal(step(late, 21, ready('Serving', '')).wait, undefined);
});
