// The outcome for each mix of faults in a batch.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { SchemaFault } from './batch-scan.ts';
import { isFinal, outcomeOf, uncheckedFault } from './batch-verdict.ts';

const wrong: SchemaFault = { index: 1, action: 'refused', cause: 'no-id', message: 'no id' };
const reported: SchemaFault = { ...wrong, action: 'reported' };
const late = uncheckedFault('refused', 'late');
const lateReport = uncheckedFault('reported', 'late');

for (const [title, faults, kind, fault] of [
  ['a wrong record passes if the topic only reports it', [reported], 'reported', reported],
  ['an unchecked batch passes if the topic only reports it', [lateReport], 'reported', lateReport],
  ['an enforced check without a result refuses the batch', [reported, late], 'unchecked', late],
  ['a wrong record counts before a check without a result', [late, reported, wrong], 'wrong', wrong],
] as const)
  test(title, () => assert.partialDeepStrictEqual(outcomeOf('t', faults), { kind, fault }));

test('a record with a wrong key and a wrong value has one error', () => {
  const other = { ...wrong, index: 4 };
  assert.deepEqual(outcomeOf('t', [wrong, { ...wrong, message: 'value' }, other]), {
    kind: 'wrong',
    fault: wrong,
    records: [wrong, other],
    message: 'topic t validates schemas: no id, and 1 more records are wrong',
  });
});

test('contents are decoded only if all ids are checked, and none refuses the batch', () => {
  assert.deepEqual([[], [reported], [wrong], [lateReport]].map(isFinal), [false, false, true, true]);
});
