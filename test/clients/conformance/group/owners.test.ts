// Owners reports partitions with two owners. With several processes it tolerates a revocation that arrives up to one second late.

import assert from 'node:assert/strict';
import { mock, test } from 'node:test';
import { Member, type MemberEvent } from './member.ts';
import { Owners, partitionsWithTwoOwners } from './owners.ts';

const control = { commit: async () => {}, seekToTime: async () => {}, leave: async () => {} };
const gain: MemberEvent = { event: 'assigned', partitions: ['t-0'] };
const loss: MemberEvent = { event: 'revoked', partitions: ['t-0'] };

function watched(apart: boolean): { owners: Owners; one: Member; other: Member } {
  const owners = new Owners({ apart });
  const one = new Member('one', control);
  const other = new Member('other', control);
  owners.watch(one);
  owners.watch(other);
  return { owners, one, other };
}

const twice = ['other was given t-0, which one still owned'];

test('accepts a partition that moves between members', () => {
  for (const apart of [false, true]) {
    const { owners, one, other } = watched(apart);
    for (const [member, event] of [
      [one, gain],
      [one, loss],
      [other, gain],
    ] as const)
      member.receive(event);
    assert.deepEqual(owners.violations, []);
  }
});

test('with one process, an assignment before the revocation is a violation', () => {
  const { owners, one, other } = watched(false);
  for (const [member, event] of [
    [one, gain],
    [other, gain],
    [one, loss],
  ] as const)
    member.receive(event);
  assert.deepEqual(owners.violations, twice);
});

test('with several processes, a revocation may arrive late, but within one second', (context) => {
  const now = mock.method(performance, 'now', () => at);
  context.after(() => now.mock.restore());
  let at = 0;
  const { owners, one, other } = watched(true);
  one.receive(gain);
  other.receive(gain);
  assert.deepEqual(owners.violations, twice, 'the revocation has not arrived yet');
  at = 500;
  one.receive(loss);
  assert.deepEqual(owners.violations, []);
  other.receive(loss);
  one.receive(gain);
  other.receive(gain);
  at = 2_000;
  one.receive(loss);
  assert.deepEqual(owners.violations, twice);
});

test('a member that is leaving owns no partitions', () => {
  const { owners, one, other } = watched(false);
  one.receive(gain);
  owners.forget(one);
  one.receive(gain);
  other.receive(gain);
  assert.deepEqual(owners.violations, []);
});

test('a partition has two owners unless one of them reports its revocation within a second', async () => {
  const { one, other } = watched(true);
  one.receive({ event: 'assigned', partitions: ['t-0', 't-1', 't-2'] });
  assert.deepEqual(await partitionsWithTwoOwners([one, other]), []);
  other.receive({ event: 'assigned', partitions: ['t-0', 't-1'] });
  const found = partitionsWithTwoOwners([one, other]);
  one.receive(loss);
  assert.deepEqual(await found, ['t-1']);
});
