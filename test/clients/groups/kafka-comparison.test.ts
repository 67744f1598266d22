// Compares the group state machine with the recorded answers of Apache Kafka: the same requests must give the same responses. Other tests
// of the state machine rely on this. Then Kafka's own records are read and written again, and must have the same bytes.

import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import type { StoredRecord } from '../../../broker/core/group/group-records.ts';
import { KafkaAnswers } from '../../support/kafka-answers.ts';
import { peerName, startPeer } from '../../support/peer.ts';
import { WireClient } from '../../support/wire/client.ts';
import { conversation } from '../../support/groups/conversation.ts';
import { MachineSide, WireSide } from '../../support/groups/group-side.ts';
import { decodeAll, printLines, recordsBeside } from './recorded-groups.ts';
import { groupOf } from '../../../broker/core/group/group-codec.ts';

const partitionCount = 7;
const answers = new KafkaAnswers(new URL('kafka-comparison.answers.txt', import.meta.url));

interface Coordinator {
  readonly responses: string;
  /** The records in the partition of a group. */
  readonly log: (group: string) => Promise<readonly StoredRecord[]>;
  /** The same as text. Only Kafka is asked for it. */
  readonly bytes: (group: string) => Promise<string>;
}

async function talkToMachine(): Promise<Coordinator> {
  const machine = new MachineSide();
  return {
    responses: printLines(await conversation(machine)),
    log: async () => machine.fixture.log,
    bytes: () => assert.fail('the state machine writes no bytes'),
  };
}

async function talkToKafka(context: TestContext): Promise<Coordinator> {
  const kafka = await startPeer({ settings: { 'offsets.topic.num.partitions': String(partitionCount) } });
  const client = await WireClient.connect(kafka.bootstrap);
  context.after(() => client.close().finally(() => kafka.remove()));
  await client.createTopic('t', { partitions: 3 });
  await client.createTopic('u');
  const wire = await WireSide.connect(kafka.bootstrap);
  const bytes = (group: string): Promise<string> => recordsBeside(client, group, partitionCount);
  return {
    responses: printLines(await conversation(wire).finally(() => wire.close())),
    log: async (group) => decodeAll(await bytes(group)),
    bytes,
  };
}

test('the group state machine gives the same responses and records as Apache Kafka', async (context) => {
  const { responses, log, bytes } = await (peerName() === 'kafka' ? talkToKafka(context) : talkToMachine());
  await answers.assertSame('responses', () => responses);
  for (const group of ['g', 'simple']) {
    const summaries = (records: readonly StoredRecord[]): unknown[] =>
      records.filter((record) => groupOf(record) === group).map(summary);
    const theirs = summaries(decodeAll(await answers.recorded(`records of ${group}`, () => bytes(group))));
    assert.ok(theirs.length > 0);
    assert.deepEqual(summaries(await log(group)), theirs);
  }
});

/** Returns the content of a record without times and ids. */
function summary(record: StoredRecord): unknown {
  const { type, key, value } = record;
  if (value === null) return [type, key, null];
  if (record.type === 'OffsetCommit') {
    const { offset, leaderEpoch, metadata, expireTimestamp } = record.value!;
    return [type, key, offset, leaderEpoch, metadata, expireTimestamp];
  }
  if (record.type !== 'GroupMetadata') return [type, key, value];
  const { generation, protocolType, protocol, leader, members } = record.value!;
  return [
    type,
    { generation, protocolType, protocol, hasLeader: leader !== null },
    members
      .map((one) => ({
        isLeader: one.memberId === leader,
        instance: one.groupInstanceId,
        session: one.sessionTimeout,
        rebalance: one.rebalanceTimeout,
        subscription: one.subscription.length,
        assignment: new TextDecoder().decode(one.assignment),
      }))
      .sort((one, other) => (one.assignment < other.assignment ? -1 : 1)),
  ];
}
