// Features of the new protocol (KIP-848) with real clients: patterns that the broker resolves, and groups with members of both
// protocols, which are converted to the new protocol and back while all members read.

import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { listGroupsApi, listGroupsRequest } from '../../../common/protocol/generated/list-groups.ts';
import { type CaudalPeer, startCaudal } from '../../support/caudal.ts';
import { atOnceMs } from '../../support/patience.ts';
import { skipWithout } from '../../support/toolchain.ts';
import { batchOf, record } from '../../support/wire/batch.ts';
import { WireClient } from '../../support/wire/client.ts';
import { until } from '../../support/until.ts';
import { consumerKinds, javaMember, type Member, memberKinds } from './members.ts';

const partitions = [0, 1, 2, 3];
const newProtocol = 'group.protocol=consumer';

let broker: CaudalPeer;
let client: WireClient;
const members: Member[] = [];

before(async () => {
  const settings = {
    'group.initial.rebalance.delay.ms': '0',
    'group.min.session.timeout.ms': '1000',
    'group.consumer.heartbeat.interval.ms': '500',
    'group.consumer.min.heartbeat.interval.ms': '500',
  };
  broker = await startCaudal({ settings });
  client = await WireClient.connect(broker.bootstrap);
});
after(async () => {
  for (const member of members) await member.leave().catch(() => undefined);
  await client.close();
  await broker.remove();
});

/** Writes one record to each partition. Returns `partition:offset` of each. */
async function produce(topic: string): Promise<string[]> {
  const written: string[] = [];
  for (const partition of partitions) {
    written.push(`${partition}:${await client.append(topic, batchOf([record('value')]), partition)}`);
  }
  return written;
}

const haveRead = (some: readonly Member[], wanted: readonly string[]): boolean =>
  wanted.every((one) => some.some(({ records }) => records.includes(one)));

async function typeOf(groupId: string): Promise<string | undefined> {
  const { groups } = await client.connection.request(listGroupsApi, 5, listGroupsRequest());
  return groups.find((one) => one.groupId === groupId)?.groupType;
}

const oldKinds = [
  {
    name: 'the Java consumer, classic and cooperative',
    tools: ['java'] as const,
    start: (place: { bootstrap: string; groupId: string; topic: string }): Promise<Member> =>
      javaMember(
        place,
        'topic',
        place.topic,
        'group.protocol=classic',
        'partition.assignment.strategy=org.apache.kafka.clients.consumer.CooperativeStickyAssignor',
        'heartbeat.interval.ms=300',
        'session.timeout.ms=10000',
      ),
  },
  memberKinds.find(({ name }) => name.startsWith('confluent'))!,
];
const skips = await Promise.all(oldKinds.map((old) => skipWithout('java', ...old.tools)));

describe('patterns', { skip: await skipWithout('java') }, () => {
  test('a new topic that matches the pattern is assigned without a metadata refresh by the client', async () => {
    await client.createTopic('p-1', { partitions: 2 });
    await client.createTopic('q-1');
    const place = { bootstrap: broker.bootstrap, groupId: 'patterns' };
    const member = await javaMember(place, 'pattern', 'p-[0-9]+', newProtocol);
    members.push(member);
    await until('the first topic is assigned', () => member.topics.join() === 'p-1');
    assert.deepEqual(member.assigned(), [0, 1]);
    await client.createTopic('p-2', { partitions: 1 });
    const began = performance.now();
    await until('the later topic is assigned', () => member.topics.join() === 'p-1,p-2');
    assert(performance.now() - began < atOnceMs);
    const offset = await client.append('p-2', batchOf([record('value')]));
    await until('its record is read', () => member.records.includes(`0:${offset}`));
  });
});

for (const [index, old] of oldKinds.entries()) {
  describe(`both protocols: ${old.name}`, { skip: skips[index] }, () => {
    test('a group is converted to the new protocol and back while its members read', async () => {
      const topic = `both-${index}`;
      await client.createTopic(topic, { partitions: partitions.length });
      const place = { bootstrap: broker.bootstrap, groupId: topic, topic };
      const first = await old.start(place);
      members.push(first);
      await until('the classic member has all partitions', () => first.assigned().length === 4);
      const one = await produce(topic);
      await until('it reads the records', () => haveRead([first], one));
      assert.equal(await typeOf(topic), 'classic');

      const second = await consumerKinds[0]!.start(place);
      members.push(second);
      await until('both share', () => first.assigned().length === 2 && second.assigned().length === 2);
      assert.equal(await typeOf(topic), 'consumer');
      const shared = [...first.assigned(), ...second.assigned()].sort((a, b) => a - b);
      assert.deepEqual(shared, partitions, 'every partition has one owner');
      const two = await produce(topic);
      await until('both members read their records', () => haveRead([first, second], two));
      assert(!haveRead([first], two) && !haveRead([second], two), 'each reads only its partitions');

      await second.leave();
      await until('the classic member has all partitions again', () => first.assigned().length === 4);
      assert.equal(await typeOf(topic), 'classic');
      const three = await produce(topic);
      await until('it reads all records', () => haveRead([first], three));
      assert.equal(new Set(first.records).size, first.records.length, 'no record is read twice');
      await first.leave();
    });
  });
}
