// The answers that the members of a group get after each result of a check.

import assert from 'node:assert/strict';
import test from 'node:test';
import {
  afterCheck,
  givesUpOnSource,
  type GroupStart,
  needsNoCheck,
  type StartCheck,
  verdictAtTimeout,
  verdictOfCheck,
} from './group-start.ts';
import { SourceContact } from './source-contact.ts';

const end = { now: 1_000, topics: new Set(['a', 'b']), isLate: false, waitingGroups: 1 };
const passed: StartCheck = { kind: 'passed' };
const blocked: StartCheck = { kind: 'blocked', reason: 'members', sourceMembers: 2 };
const failed = (beganMs: number): StartCheck => ({ kind: 'failed', reason: 'down', beganMs });
const after = (...checks: StartCheck[]): GroupStart =>
  checks.reduce<GroupStart>((state, check) => afterCheck(state, check, end), { kind: 'unchecked' });

test('a check that passes admits only the joins that have waited for it', () => {
  const states = [after(), after(blocked), after(failed(0)), after(blocked, passed)];
  assert.deepEqual(
    states.map((state) => verdictOfCheck(state).kind),
    ['wait', 'wait', 'wait', 'join'],
  );
  for (const state of states) {
    assert.equal(verdictAtTimeout(state).kind, 'wait');
    assert.equal(needsNoCheck(state, ['a'], 1_000), false);
  }
});

test('a check that passes late admits retries for its topics for 3 s', () => {
  const state = afterCheck(after(), passed, { ...end, isLate: true });
  assert.equal(needsNoCheck(state, ['a'], 3_999), true);
  assert.equal(needsNoCheck(state, ['a'], 4_000), false);
  assert.equal(needsNoCheck(state, ['a', 'c'], 1_000), false);
});

const facts = { groupId: 'g', now: 60_000, waitMs: 60_000, mayHaveCopiedOffsets: () => false };

test('members give up on a source only after a whole wait without an answer', () => {
  const contact = new SourceContact();
  const givesUp = (...checks: StartCheck[]): boolean =>
    givesUpOnSource(after(...checks), { ...facts, contact });
  assert.equal(givesUp(blocked), false);
  assert.equal(givesUp(failed(0), failed(1)), true);
  assert.equal(givesUp(failed(0), blocked, failed(1)), false);
  contact.onFailure(0);
  contact.onFailure(1);
  assert.equal(givesUp(), true);
  contact.onAnswer();
  assert.equal(givesUp(), false);
});

test('a group does not wait for a silent source if nothing shows that it has run there', () => {
  const contact = new SourceContact();
  contact.onCompleteListing(new Set(['listed']));
  const unknown = { ...facts, contact };
  assert.equal(givesUpOnSource(after(failed(1)), unknown), true);
  assert.equal(givesUpOnSource(after(), unknown), false);
  assert.equal(givesUpOnSource(after(blocked, failed(1)), unknown), false);
  assert.equal(givesUpOnSource(after(failed(1)), { ...unknown, groupId: 'listed' }), false);
  assert.equal(givesUpOnSource(after(failed(1)), { ...unknown, mayHaveCopiedOffsets: () => true }), false);
});
