// Fifty members of a consumer group (KIP-848) join one by one and leave again. They always commit with the epoch from before their
// last heartbeat response. No commit for a partition that a member still has may be rejected. An OffsetFetch with an old epoch must
// get an error, not the result "no offset".

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { startCaudal } from '../../support/caudal.ts';
import { patienceMs } from '../../support/patience.ts';
import { ConsumerSide } from '../../support/groups/consumer-side.ts';

const partitions = 60;
const membersMax = 50;

class Member {
  readonly id: string;
  owned: readonly number[] = [];
  constructor(at: number) {
    this.id = `member-${at}`;
  }
}

/** Results of the passes over all members. */
interface Seen {
  stale: number;
  refused: string[];
  fetches: number;
}

/** Sends a heartbeat, then commits with the old epoch, like commits that were in flight during the heartbeat. */
async function turn(side: ConsumerSide, member: Member, seen: Seen): Promise<void> {
  const [before = 0] = side.epochs(member.id);
  const beat = await side.beat({ memberId: member.id, epoch: 'own', owned: { t: member.owned } });
  assert.equal(beat.error, 'NONE', member.id);
  const [now = 0] = side.epochs(member.id);
  // Includes partitions that the member must revoke: it has them until it confirms the revocation.
  for (const partition of member.owned) {
    const told = await side.commit(member.id, before, { partition });
    if (told !== 'NONE') seen.refused.push(`${member.id} ${partition}: ${told}`);
  }
  if (before > 0 && now > before) {
    seen.stale += member.owned.length;
    seen.fetches++;
    assert.deepEqual(
      await side.fetch(member.id, before),
      ['STALE_MEMBER_EPOCH', -2],
      'an error, not "no offset"',
    );
    const [error, offset] = await side.fetch(member.id, now);
    assert.equal(error, 'NONE');
    assert.ok(offset === 5 || offset === -1);
  }
  if (beat.assigned !== undefined) member.owned = beat.assigned['t'] ?? [];
}

/** Pause between two passes. A new target is computed at most once per second (`consumer.assignment.interval.ms`). */
const pauseMs = 100;

/** Waits until every partition has an owner that knows it, and the members' partition counts differ by at most one. */
async function settled(side: ConsumerSide, members: readonly Member[], seen: Seen): Promise<void> {
  for (const end = performance.now() + patienceMs; performance.now() < end; await sleep(pauseMs)) {
    for (const member of members) await turn(side, member, seen);
    const all = members.flatMap(({ owned }) => owned);
    assert.equal(new Set(all).size, all.length, 'each partition has one owner');
    const counts = members.map(({ owned }) => owned.length);
    if (all.length === partitions && Math.max(...counts) - Math.min(...counts) <= 1) return;
  }
  assert.fail('the assignment does not settle');
}

test('while 50 members join and leave, commits with the previous epoch succeed and stale fetches get an error', {
  timeout: 180_000,
}, async (context) => {
  const broker = await startCaudal();
  context.after(() => broker.remove());
  const side = await ConsumerSide.connect(broker.bootstrap, { t: partitions });
  context.after(() => side.close());
  const members: Member[] = [];
  const seen: Seen = { stale: 0, refused: [], fetches: 0 };
  while (members.length < membersMax) {
    // Three members join together, like the pods of a rollout.
    for (let more = 0; more < 3 && members.length < membersMax; more++) {
      const member = new Member(members.length);
      members.push(member);
      const joined = await side.beat({ memberId: member.id, topics: ['t'] });
      assert.equal(joined.error, 'NONE');
      member.owned = joined.assigned?.['t'] ?? [];
    }
    for (const member of members) await turn(side, member, seen);
  }
  await settled(side, members, seen);
  assert.equal((await side.fetch(members[0]!.id, side.epochs(members[0]!.id)[0]!))[1], 5, 'committed');
  while (members.length > 5) {
    for (const member of members.splice(-15)) await side.beat({ memberId: member.id, epoch: -1 });
    await settled(side, members, seen);
  }
  assert.deepEqual(seen.refused, []);
  assert.ok(seen.stale > 50, `${seen.stale} commits with an old epoch`);
  assert.ok(seen.fetches > 20, `${seen.fetches} fetches`);
});
