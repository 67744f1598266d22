// A compacted source partition ends at offset 120, and sends nothing from 100 on.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { EmptyAnswers } from './empty-answers.ts';

/** Gives an empty answer each second. Returns the second at which the copy skips the empty end. */
function skipsAt(findings: boolean[], hadRoom = true): number | undefined {
  const answers = new EmptyAnswers();
  let examinedAt = -Infinity;
  for (let answeredAt = 0; answeredAt < 60_000; answeredAt += 1000) {
    const answer = { fetchOffset: 100, partition: { highWatermark: 120 }, answeredAt, hadRoom };
    answers.onEmpty(answer, false);
    const step = answers.nextStep(answer, -1, examinedAt);
    if (step.kind === 'skip') return answeredAt / 1000;
    if (step.kind !== 'examine') continue;
    examinedAt = answeredAt;
    step.emptyEnd.onExamined(findings.shift() ?? false);
  }
  return undefined;
}

test('an empty end needs three findings in a row, 2 seconds apart', () => {
  assert.equal(skipsAt([true, true, true]), 7);
  assert.equal(skipsAt([true, true, false, true, true]), undefined);
});

test('responses that other partitions have filled show no empty end', () => {
  assert.equal(skipsAt([true, true, true], false), undefined);
});
