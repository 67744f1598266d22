// Behaviour that consumer groups (KIP-848) depend on, on Caudal and Apache Kafka. A commit with the previous member epoch is
// accepted for partitions that the member kept. A regular expression also matches topics that are created later, and internal
// topics.

import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { type Peer, startPeer } from '../../support/peer.ts';
import { type Beat, ConsumerSide } from '../../support/groups/consumer-side.ts';
import { eventually } from '../../support/brokers/peer-fixture.ts';

const offsetsPartitions = 5;
let peer: Peer;
let side: ConsumerSide;

before(async () => {
  peer = await startPeer({ settings: { 'offsets.topic.num.partitions': String(offsetsPartitions) } });
  side = await ConsumerSide.connect(peer.bootstrap, { t: 2, a1: 1 });
});
after(async () => {
  await side.client.close();
  await peer.remove();
});

/** Sends heartbeats with the latest epoch until the response satisfies `holds`. */
const until = (memberId: string, groupId: string, holds: (beat: Beat) => boolean): Promise<Beat> =>
  eventually(() => side.beat({ groupId, memberId, epoch: 'own' }), holds);

test('accepts a commit with the previous epoch only for partitions that the member kept', async () => {
  const joined = await side.beat({ memberId: 'one', topics: ['t'] });
  const all =
    joined.assigned?.['t']?.length === 2
      ? joined
      : await until('one', 'g', ({ assigned }) => assigned?.['t']?.length === 2);
  await side.beat({ memberId: 'one', epoch: 'own', owned: all.assigned! });
  const [before] = side.epochs('one');
  await side.beat({ memberId: 'two', topics: ['t'] });
  const less = await until('one', 'g', ({ assigned }) => assigned?.['t']?.length === 1);
  const [kept] = less.assigned!['t']!;
  const lost = 1 - kept!;
  await side.beat({ memberId: 'one', epoch: 'own', owned: less.assigned! });
  await until('two', 'g', ({ assigned }) => assigned?.['t']?.length === 1);
  await until('one', 'g', ({ epoch }) => epoch > before!);
  assert.ok(side.epochs('one')[0]! > before!);
  assert.equal(await side.commit('one', before!, { partition: kept! }), 'NONE');
  assert.equal(await side.commit('one', before!, { partition: lost }), 'STALE_MEMBER_EPOCH');
  assert.equal(await side.commit('one', side.epochs('one')[0]!, { partition: kept! }), 'NONE');
});

test('assigns new topics that match a subscribed regular expression, and rejects an invalid expression', async () => {
  const pattern = { groupId: 'patterns', memberId: 'reader', pattern: '^a.*' };
  const joined = await side.beat(pattern);
  assert.equal(joined.error, 'NONE');
  const first =
    joined.assigned?.['a1'] === undefined
      ? await until('reader', 'patterns', ({ assigned }) => assigned?.['a1'] !== undefined)
      : joined;
  await side.beat({ ...pattern, epoch: 'own', owned: first.assigned! });
  await side.client.createTopic('a2');
  const both = await until('reader', 'patterns', ({ assigned }) => Object.keys(assigned ?? {}).length === 2);
  assert.deepEqual(both.assigned!['a1'], [0]);
  const bad = await side.beat({ groupId: 'bad', memberId: 'reader', pattern: '(' });
  assert.equal(bad.error, 'INVALID_REGULAR_EXPRESSION');
});

test('assigns all partitions of __consumer_offsets when a regular expression matches it', async () => {
  const spec = { groupId: 'internal', memberId: 'auditor', pattern: '__consumer_.*' };
  const joined = await side.beat(spec);
  const counted = ({ assigned }: Beat): number => Object.values(assigned ?? {}).flat().length;
  const all = counted(joined) > 0 ? joined : await until('auditor', 'internal', (beat) => counted(beat) > 0);
  assert.equal(counted(all), offsetsPartitions);
});
