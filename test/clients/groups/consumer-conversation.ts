// Sends the same requests about consumer groups (KIP-848) to Apache Kafka and to Caudal: joins, invalid requests, partitions that
// move between members, commits with epochs, static members, groups with members of both protocols, and the conversion back to a
// classic group.

import type { BeatSpec, ConsumerSide } from '../../support/groups/consumer-side.ts';

/** Name of a request, and the relevant parts of its response. */
export type Line = readonly [string, unknown];
type Note = (name: string, value: Promise<unknown>) => Promise<void>;

export const conversationTopics: Readonly<Record<string, number>> = { t: 4, u: 2 };

export async function consumerConversation(side: ConsumerSide): Promise<Line[]> {
  const lines: Line[] = [];
  const note: Note = async (name, value) => {
    lines.push([name, await value]);
  };
  await invalidRequests(side, note);
  await members(side, note);
  await offsets(side, note);
  await departures(side, note);
  await staticMembers(side, note);
  await migrations(side, note, lines);
  return lines;
}

async function invalidRequests(side: ConsumerSide, note: Note): Promise<void> {
  const topics = ['t'];
  const table: readonly (readonly [string, BeatSpec])[] = [
    ['no group id', { groupId: '', memberId: 'm', topics }],
    ['no member id', { memberId: '', topics }],
    ['no topics', { memberId: 'm' }],
    ['empty topics', { memberId: 'm', topics: [] }],
    ['empty topics and pattern', { memberId: 'm', topics: [], pattern: '' }],
    ['no rebalance timeout', { memberId: 'm', topics, rebalanceTimeoutMs: -1 }],
    ['partitions are null', { memberId: 'm', topics, owned: null }],
    ['join with partitions', { memberId: 'm', topics, owned: { t: [0] } }],
    ['unknown assignor', { memberId: 'm', topics, assignor: 'other' }],
    ['empty instance', { memberId: 'm', topics, instance: '' }],
    ['empty rack', { memberId: 'm', topics, rack: '' }],
    ['blank group id', { groupId: ' \t', memberId: 'm', topics }],
    ['blank member id', { memberId: ' ', topics }],
    ['blank instance', { memberId: 'm', topics, instance: ' ' }],
    ['blank rack', { memberId: 'm', topics, rack: ' ' }],
    ['epoch -3', { memberId: 'm', epoch: -3 }],
    ['leave temporarily without instance', { memberId: 'm', epoch: -2 }],
    ['leave, no member id', { memberId: '', epoch: -1 }],
    ['heartbeat, no member id', { memberId: '', epoch: 2 }],
    ['heartbeat, no group', { memberId: 'm', epoch: 2 }],
    ['leave, no group', { memberId: 'm', epoch: -1 }],
    ['bad pattern', { memberId: 'm', pattern: '(' }],
    ['bad pattern, look-ahead', { memberId: 'm', pattern: 'a(?=b)' }],
  ];
  for (const [name, spec] of table)
    await note(
      name,
      side.beat(spec).then(({ error }) => error),
    );
  await note('describe, no group', side.describe());
  await note('list', side.list());
}

async function members(side: ConsumerSide, note: Note): Promise<void> {
  const all = { t: [0, 1, 2, 3] };
  await note('m1 joins', side.beat({ memberId: 'm1', topics: ['t'], rack: 'r' }));
  await note('m1 heartbeat', side.beat({ memberId: 'm1', epoch: 'own', owned: all }));
  await note('m1 heartbeat without partitions', side.beat({ memberId: 'm1', epoch: 'own' }));
  await note('m1, greater epoch', side.beat({ memberId: 'm1', epoch: 9 }));
  await note('m1 joins again', side.beat({ memberId: 'm1', topics: ['t'] }));
  await note('unknown member', side.beat({ memberId: 'other', epoch: 1 }));
  await note('unknown instance', side.beat({ memberId: 'm1', epoch: 'own', instance: 'i' }));
  await note('describe one', side.describe());
  await note('m2 joins', side.beat({ memberId: 'm2', topics: ['t'] }));
  await note('list reconciling', side.list([], ['reconciling']));
  await note('describe two', side.describe());
  await note('m1 must revoke', side.beat({ memberId: 'm1', epoch: 'own' }));
  await note('m1 has not revoked yet', side.beat({ memberId: 'm1', epoch: 'own', owned: all }));
  await note('m2 waits', side.beat({ memberId: 'm2', epoch: 'own' }));
  await note('describe revoking', side.describe());
}

async function offsets(side: ConsumerSide, note: Note): Promise<void> {
  const [epoch] = side.epochs('m1') as [number];
  await note('commit', side.commit('m1', epoch));
  await note('commit of a partition to revoke', side.commit('m1', epoch, { partition: 3 }));
  await note('commit, version 8', side.commit('m1', epoch, { version: 8 }));
  await note('commit, greater', side.commit('m1', 9));
  await note('commit, unknown', side.commit('other', epoch));
  await note('commit without member id', side.commit('', -1));
  await note('fetch', side.fetch('m1', epoch));
  await note('fetch, stale', side.fetch('m1', 9));
  await note('fetch, unknown', side.fetch('other', epoch));
  await note('fetch without member id', side.fetch(null, -1));
  await note('delete offsets, subscribed', side.deleteOffsets('t'));
  await note('delete offsets, not subscribed', side.deleteOffsets('u'));
  await note('delete group with members', side.deleteGroup());
  await note('describe as classic, 5', side.describeAsClassic(5));
  await note('describe as classic, 6', side.describeAsClassic(6));
  await note('list classic', side.list(['classic']));
  await note('list consumer', side.list(['consumer']));
}

async function departures(side: ConsumerSide, note: Note): Promise<void> {
  const kept = { t: [0, 1] };
  const [before] = side.epochs('m1') as [number];
  await note('m1 has revoked', side.beat({ memberId: 'm1', epoch: 'own', owned: kept }));
  await note('commit of a kept partition, older epoch', side.commit('m1', before));
  await note('commit of a revoked partition, older epoch', side.commit('m1', before, { partition: 3 }));
  await note('commit, too old', side.commit('m1', before - 1));
  await note('m1 missed the response', side.beat({ memberId: 'm1', epoch: 'before', owned: kept }));
  await note('m1 missed the response, no partitions', side.beat({ memberId: 'm1', epoch: 'before' }));
  await note(
    'm1, older epoch, more partitions',
    side.beat({ memberId: 'm1', epoch: 'before', owned: { t: [0, 1, 2] } }),
  );
  await note('m2 gets partitions', side.beat({ memberId: 'm2', epoch: 'own' }));
  await note('describe stable', side.describe());
  await note('list stable', side.list([], ['Stable']));
  await note('m2 subscribes to u', side.beat({ memberId: 'm2', epoch: 'own', topics: ['t', 'u'] }));
  await note('m2 requests range', side.beat({ memberId: 'm2', epoch: 'own', assignor: 'range' }));
  await note('describe with range', side.describe());
  await note('m2 leaves', side.beat({ memberId: 'm2', epoch: -1 }));
  await note('m2 leaves again', side.beat({ memberId: 'm2', epoch: -1 }));
  await note('m1 gets all', side.beat({ memberId: 'm1', epoch: 'own', owned: kept }));
  await note('m1 leaves', side.beat({ memberId: 'm1', epoch: -1 }));
  await note('describe empty', side.describe());
  await note('commit, empty, member', side.commit('m1', before));
  await note('delete offsets, empty', side.deleteOffsets('t'));
  await note('commit without member id, empty group', side.commit('', -1));
  await note('delete', side.deleteGroup());
  await note('list none', side.list());
}

async function staticMembers(side: ConsumerSide, note: Note): Promise<void> {
  const instance = 'i';
  await note('static joins', side.beat({ memberId: 's1', instance, topics: ['t'] }));
  await note('static twice', side.beat({ memberId: 's2', instance, topics: ['t'] }));
  await note('static, another id', side.beat({ memberId: 's2', instance, epoch: 1 }));
  await note('static, another id leaves', side.beat({ memberId: 's2', instance, epoch: -2 }));
  await note('static leaves temporarily', side.beat({ memberId: 's1', instance, epoch: -2 }));
  await note('describe without the static member', side.describe());
  await note('d joins', side.beat({ memberId: 'd', topics: ['t'] }));
  await note('static comes back', side.beat({ memberId: 's2', instance, topics: ['t'] }));
  await note('static, old id', side.beat({ memberId: 's1', instance, epoch: 1 }));
  await note('describe with the static member', side.describe());
  await note('static leaves', side.beat({ memberId: 's2', instance, epoch: -1 }));
  await note('d gets all', side.beat({ memberId: 'd', epoch: 'own', owned: {} }));
  await note('d leaves', side.beat({ memberId: 'd', epoch: -1 }));
  await note('delete', side.deleteGroup());
  await changedProtocol(side, note);
}

/** A static member changes to the classic protocol and back. */
async function changedProtocol(side: ConsumerSide, note: Note): Promise<void> {
  const instance = 'i';
  await note('static of the new protocol', side.beat({ memberId: 's1', instance, topics: ['t'] }));
  await note('d joins too', side.beat({ memberId: 'd', topics: ['t'] }));
  const old = await side.join({ instance });
  await note('static joins as classic member', Promise.resolve(old.said));
  await note('static, id before the change', side.beat({ memberId: 's1', instance, epoch: 'own' }));
  await note('classic fetch', side.fetch(old.memberId, old.generation));
  await note('classic fetch, older generation', side.fetch(old.memberId, old.generation - 1));
  await note('static returns to the new protocol', side.beat({ memberId: 's2', instance, topics: ['t'] }));
  await note('describe', side.describe());
  await note('classic heartbeat', side.heartbeat(old.memberId, old.generation, instance));
  await note('leave by instance id', side.leave('', instance));
  await note('d leaves', side.beat({ memberId: 'd', epoch: -1 }));
  await note('delete', side.deleteGroup());
}

async function migrations(side: ConsumerSide, note: Note, lines: Line[]): Promise<void> {
  const asked = await side.join({});
  const first = await side.join({ memberId: asked.memberId });
  lines.push(['classic joins', [asked.said, first.said]]);
  const old = first.memberId;
  await note('classic syncs as leader', side.sync(old, first.generation, { t: [0, 1, 2, 3] }));
  await note('consumer joins', side.beat({ memberId: 'n', topics: ['t'] }));
  await note('list group with both protocols', side.list());
  await note('classic heartbeat', side.heartbeat(old, first.generation));
  await note('classic syncs late', side.sync(old, first.generation));
  const still = await side.join({ memberId: old, owned: { t: [0, 1, 2, 3] } });
  lines.push(['classic joins with all partitions', still.said]);
  await note('classic syncs, must revoke', side.sync(old, still.generation));
  await note('classic heartbeat, must revoke', side.heartbeat(old, still.generation));
  const again = await side.join({ memberId: old, owned: { t: [0, 1] } });
  lines.push(['classic joins after revoking', again.said]);
  await note('classic syncs', side.sync(old, again.generation));
  await note('classic heartbeat, stable', side.heartbeat(old, again.generation));
  await note('classic heartbeat, older generation', side.heartbeat(old, again.generation - 1));
  await note('classic heartbeat, unknown member', side.heartbeat('other', again.generation));
  await note('classic heartbeat of the consumer', side.heartbeat('n', again.generation));
  await note('classic commits', side.commit(old, again.generation));
  await note('classic commits, older generation', side.commit(old, again.generation - 1));
  await note('consumer heartbeat', side.beat({ memberId: 'n', epoch: again.generation }));
  await note('LeaveGroup, unknown member', side.leave('other'));
  const other = await side.join({ memberId: 'second', version: 3, protocols: ['x'] });
  lines.push(['classic joins, no common protocol', other.said]);
  await note('LeaveGroup of the consumer', side.leave('n'));
  await note('consumer leaves again', side.beat({ memberId: 'n', epoch: -1 }));
  await note('list converted group', side.list());
  await note('classic heartbeat in a classic group', side.heartbeat(old, again.generation));
  const last = await side.join({ memberId: old, owned: {} });
  lines.push(['classic joins the classic group', last.said]);
  await note('classic leaves', side.leave(old));
  await note('list empty', side.list());
  await note('consumer joins the empty group', side.beat({ memberId: 'n', topics: ['t'] }));
  await note('consumer leaves the new group', side.beat({ memberId: 'n', epoch: -1 }));
  const anew = await side.join({});
  lines.push(['classic joins the empty group', anew.said]);
}
