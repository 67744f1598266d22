// Share groups that read dead-letter topics. No dead letter goes in a circle, and no header of a client takes a dead letter away.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { observeShareLeader } from '../../../broker/features/share-groups/parts/leader-gauges.ts';
import { MetricRegistry } from '../../../common/base/metrics.ts';
import { prometheusText } from '../../../common/telemetry/prometheus.ts';
import { batchOf, record } from '../../support/wire/batch.ts';
import { verdicts } from '../world/sim-share-session.ts';
import { QueueFixture, topic as jobs } from './queue-fixture.ts';

const takesLetters = { 'errors.deadletterqueue.group.enable': 'true' };
const anyName = ['errors.deadletterqueue.topic.name.prefix='];

/** Each group reads its first topic, rejects all records, and has the second one for its dead letters. All leaders are on broker 2. */
async function rejectAll(
  fixture: QueueFixture,
  groups: readonly (readonly [string, string])[],
): Promise<void> {
  const { leader } = fixture;
  const members = [];
  for (const [index, [from, to]] of groups.entries()) {
    const groupId = `group-${index}`;
    const settings = { 'share.auto.offset.reset': 'earliest', 'errors.deadletterqueue.topic.name': to };
    await fixture.configure(settings, 'group', groupId);
    const key = { groupId, topicId: leader.replicas.visibleTopicByName(from)!.id, partition: 0 };
    await leader.shareStates.initialize({ ...key, stateEpoch: 1, startOffset: -1 });
    members.push(await fixture.member(groupId, { groupId, partitions: [key] }));
  }
  for (let round = 0; round < 8; round++)
    for (const member of members) {
      const { records } = await member.fetch({ maxWaitMs: 0 });
      if (records.length > 0) await member.acknowledge(verdicts(records, 'reject'));
      await fixture.sleep(200);
    }
}

const sizesOf = ({ leader }: QueueFixture, ...topics: readonly string[]): number[] =>
  topics.map((name) => leader.replicas.visibleTopicByName(name)!.replicas[0]!.highWatermark);

function metricOf({ leader, three }: QueueFixture, name: string): number {
  const registry = new MetricRegistry(1_000);
  observeShareLeader(leader.shareLeader, registry, three.machines[0]!.clock);
  const lines = [...prometheusText(registry)].join('').split('\n');
  return lines
    .filter((line) => line.startsWith(`${name}{`))
    .reduce((sum, line) => sum + Number(line.split(' ').at(-1)), 0);
}

const withheld = 'caudal_share_dead_letters_withheld_total';

for (const [what, cycle] of [
  ['its own topic', ['dlq.a']],
  ['a cycle of three groups and topics', ['dlq.a', 'dlq.b', 'dlq.c']],
] as const)
  test(`a dead letter that is rejected again does not return to ${what}, and is counted`, () =>
    QueueFixture.play({}, async (fixture) => {
      for (const name of cycle) await fixture.three.create(name, [2], takesLetters);
      await fixture.produce(1);
      const readers = cycle.map((name, at) => [name, cycle[(at + 1) % cycle.length]!] as const);
      await rejectAll(fixture, [[jobs, 'dlq.a'], ...readers]);
      assert.deepEqual(
        sizesOf(fixture, ...cycle),
        cycle.map(() => 1),
      );
      assert.equal(metricOf(fixture, withheld), 1);
      assert.equal(metricOf(fixture, 'caudal_share_records'), 0, 'no record waits');
    }));

const forged = (path: string): ReturnType<typeof record> =>
  record('forged', { timestamp: 1, headers: [{ key: '__dlq.errors.path', value: Buffer.from(path) }] });

test('a path that a client has written has no effect in a topic that takes no dead letters', () =>
  QueueFixture.play({}, async (fixture) => {
    await fixture.three.create('dlq.a', [2], takesLetters);
    await fixture.append(batchOf([forged('dlq.a')]));
    await rejectAll(fixture, [[jobs, 'dlq.a']]);
    assert.deepEqual(sizesOf(fixture, 'dlq.a'), [1]);
  }));

test('in a dead-letter topic, a path of a client concerns only its own record, and a huge one blocks no other', () =>
  QueueFixture.play({ configs: takesLetters, brokers: anyName }, async (fixture) => {
    await fixture.three.create('dlq.a', [2], { ...takesLetters, 'max.message.bytes': '1000' });
    const huge = Array.from({ length: 5_000 }, (_, at) => `dlq.${at}`).join();
    await fixture.append(batchOf([forged('dlq.a'), forged(huge), record('plain', { timestamp: 1 })]));
    await rejectAll(fixture, [[jobs, 'dlq.a']]);
    assert.deepEqual([sizesOf(fixture, 'dlq.a'), metricOf(fixture, withheld)], [[2], 1]);
  }));
