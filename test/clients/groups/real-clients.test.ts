// Groups with real clients: members share the partitions, one leaves, and committed offsets survive changes of members and restarts
// of the broker.

import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { type CaudalPeer, startCaudal } from '../../support/caudal.ts';
import { atOnceMs } from '../../support/patience.ts';
import { isLongForm } from '../../support/length.ts';
import { skipWithout } from '../../support/toolchain.ts';
import { batchOf, record } from '../../support/wire/batch.ts';
import { WireClient } from '../../support/wire/client.ts';
import { until } from '../../support/until.ts';
import { consumerKinds, type Member, type MemberKind, memberKinds } from './members.ts';

const partitions = [0, 1, 2, 3];

let broker: CaudalPeer;
before(async () => {
  const settings = {
    'group.initial.rebalance.delay.ms': '200',
    'group.min.session.timeout.ms': '1000',
    // For the new protocol, these settings of the broker apply to all members.
    'group.consumer.heartbeat.interval.ms': '500',
    'group.consumer.min.heartbeat.interval.ms': '500',
    'group.consumer.session.timeout.ms': '10000',
    'group.consumer.min.session.timeout.ms': '10000',
  };
  broker = await startCaudal({ settings });
});
after(() => broker.remove());

/** Writes one record to each partition. Returns `partition:offset` of each. */
async function produce(topic: string): Promise<string[]> {
  const client = await WireClient.connect(broker.bootstrap);
  const written: string[] = [];
  for (const partition of partitions) {
    const offset = await client.append(topic, batchOf([record('value')]), partition);
    written.push(`${partition}:${offset}`);
  }
  await client.close();
  return written;
}

const have = (members: readonly Member[], wanted: readonly string[]): boolean =>
  wanted.every((one) => members.some(({ records }) => records.includes(one)));

async function scenario(kind: MemberKind, name: string): Promise<void> {
  const topic = `t-${name}`;
  const client = await WireClient.connect(broker.bootstrap);
  await client.createTopic(topic, { partitions: partitions.length });
  await client.close();
  const place = { bootstrap: broker.bootstrap, groupId: `g-${name}`, topic };
  const members: Member[] = [];
  try {
    const first = await kind.start(place);
    members.push(first);
    await until('the first member has all partitions', () => first.assigned().length === 4);
    const one = await produce(topic);
    await until('the first member reads the records', () => have([first], one));

    const second = await kind.start(place);
    members.push(second);
    await until('two members share', () => first.assigned().length === 2 && second.assigned().length === 2);
    const shared = [...first.assigned(), ...second.assigned()].sort((a, b) => a - b);
    assert.deepEqual(shared, partitions, 'every partition has one owner');
    const two = await produce(topic);
    await until('both members read their records', () => have([first, second], two));
    assert.ok(!have([first], two) && !have([second], two), 'each member reads only its own partitions');

    await second.leave();
    await until('the first member has all partitions again', () => first.assigned().length === 4);
    const three = await produce(topic);
    await until('the first member reads all records', () => have([first], three));
    await first.leave();

    await broker.stop();
    await broker.start();
    const third = await kind.start(place);
    members.push(third);
    await until('the third member has all partitions', () => third.assigned().length === 4);
    const four = await produce(topic);
    await until('the third member reads the new records', () => have([third], four));
    assert.deepEqual(third.records.toSorted(), four.toSorted(), 'it starts at the committed offsets');

    await broker.kill();
    await broker.start();
    const five = await produce(topic);
    await until('it continues to read after the broker was killed', () => have([third], five));

    // On a clean shutdown, the broker disconnects members at once and does not wait for them.
    const began = performance.now();
    await broker.stop();
    assert.ok(performance.now() - began < atOnceMs, 'the broker stops without waiting for members');
    await broker.start();
    const six = await produce(topic);
    await until('it continues to read after the broker was stopped', () => have([third], six));
  } finally {
    for (const member of members) await member.leave().catch(() => undefined);
  }
}

/** One client for each protocol. kill.test.ts and the conformance tests have the others too. */
const kinds = isLongForm ? [...memberKinds, ...consumerKinds] : [memberKinds[0]!, consumerKinds.at(-1)!];
const skips = await Promise.all(kinds.map((kind) => skipWithout(...kind.tools)));

for (const [index, kind] of kinds.entries()) {
  describe(kind.name, { skip: skips[index] }, () => {
    test('members share partitions, and continue at the committed offsets after leaves and restarts', () =>
      scenario(kind, String(index)));
  });
}
