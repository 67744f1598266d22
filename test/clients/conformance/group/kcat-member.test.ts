/** The lines in which kcat reports a rebalance. A wrong reading would look like two owners of a partition. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { assignmentChange } from './kcat-member.ts';

const eager = (verb: string, list: string): string => `% Group g rebalanced (memberid m-1): ${verb}: ${list}`;
const cooperative = (verb: string, remark: string, list: string): string =>
  `% Group g rebalanced: incremental ${verb} of 2 partition(s) (memberid m-1${remark}, COOPERATIVE rebalance protocol): ${list}`;

test('assigned, revoked and lost partitions are told apart in both protocols', () => {
  for (const [list, partitions] of [
    ['t [0], t [3]', ['t-0', 't-3']],
    ['', []],
  ] as const)
    for (const [line, event] of [
      [eager('assigned', list), 'assigned'],
      [eager('revoked', list), 'revoked'],
      [cooperative('assignment', '', list), 'assigned'],
      [cooperative('revoke', '', list), 'revoked'],
      [cooperative('revoke', ', assignment lost', list), 'lost'],
    ] as const)
      assert.deepEqual(assignmentChange(line), { event, partitions }, line);
  assert.equal(assignmentChange('% Reached end of topic t [0] at offset 5'), undefined);
});
