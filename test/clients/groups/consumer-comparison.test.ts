// Compares consumer groups (KIP-848) and share groups (KIP-932) with Apache Kafka: both get the same requests, and must give the same
// responses and write the same records. The heartbeat interval is not compared, because Caudal may choose it differently.

import assert from 'node:assert/strict';
import test from 'node:test';
import { coordinatorPartition } from '../../../broker/host/coordinator/coordinator-partition.ts';
import {
  groupOf,
  readRecord,
  writeRecordKey,
  writeRecordValue,
  type StoredRecord,
} from '../../../broker/core/group/group-records.ts';
import { Writer } from '../../../common/protocol/writer.ts';
import { startCaudal } from '../../support/caudal.ts';
import { startKafka } from '../../support/programs/kafka-peer.ts';
import type { Peer, PeerOptions } from '../../support/peer.ts';
import { consumerConversation, conversationTopics } from './consumer-conversation.ts';
import { ConsumerSide } from '../../support/groups/consumer-side.ts';
import type { WireClient } from '../../support/wire/client.ts';
import { shareConversation, workers } from './share-conversation.ts';

const partitionCount = 7;
const settings = {
  'group.initial.rebalance.delay.ms': '0',
  'group.consumer.assignment.interval.ms': '0',
  'group.share.assignment.interval.ms': '0',
  'group.share.max.size': '3',
  'share.coordinator.state.topic.num.partitions': '2',
  'offsets.topic.num.partitions': String(partitionCount),
};

interface Conversation {
  readonly lines: readonly unknown[];
  readonly records: readonly string[];
}

interface PeerOutput {
  readonly consumers: Conversation;
  readonly shares: Conversation;
}

async function runOn(start: (options: PeerOptions) => Promise<Peer>): Promise<PeerOutput> {
  const peer = await start({ settings });
  try {
    const side = await ConsumerSide.connect(peer.bootstrap, conversationTopics);
    const { client } = side;
    const consumers = {
      lines: await consumerConversation(side),
      records: summaries(await storedWith(client, 'g')),
    };
    const lines = await shareConversation(client);
    const stored = (await storedWith(client, workers)).filter(
      (record) => groupOf(record) === workers && isCompared(record),
    );
    await side.close();
    return { consumers, shares: { lines, records: summaries(stored) } };
  } finally {
    await peer.remove();
  }
}

/** Reads the partition of `__consumer_offsets` that has the group. */
async function storedWith(client: WireClient, groupId: string): Promise<StoredRecord[]> {
  const partition = coordinatorPartition(groupId, partitionCount);
  return (await client.readAll('__consumer_offsets', 0, partition)).map(({ key, value }) => {
    const record = readRecord(key!, value);
    assert(record !== undefined, 'a record of unknown type');
    assertSameBytes(record, key!, value);
    return record;
  });
}

/** Kafka's targets keep topics that a member has left. Caudal writes an empty list of topics between the deletion of state and of the group. */
function isCompared(record: StoredRecord): boolean {
  if (record.type === 'ShareGroupTargetAssignmentMember') return record.value === null;
  if (record.type !== 'ShareGroupStatePartitionMetadata' || record.value === null) return true;
  return Object.values(record.value).flat().length > 0;
}

function assertSameBytes(record: StoredRecord, key: Uint8Array, value: Uint8Array | null): void {
  // The 64-bit hash does not fit a number. It is only compared with itself.
  if (record.value !== null && 'metadataHash' in record.value) return;
  const written = [new Writer(), new Writer()] as const;
  writeRecordKey(written[0], record);
  const hasValue = writeRecordValue(written[1], record);
  assert.deepEqual(written[0].toBytes(), key);
  assert.deepEqual(hasValue ? written[1].toBytes() : null, value);
}

/** Converts records to text, without ids, times and hashes, which differ between runs. */
function summaries(records: readonly StoredRecord[]): string[] {
  const ids = new Map<string, string>();
  const current = new Map<string, string>();
  const result: string[] = [];
  for (const record of records) {
    const text = summary(record, ids);
    // Apache Kafka writes another record when a member stays in its epoch for more than one heartbeat.
    if (record.type === 'ConsumerGroupCurrentMemberAssignment') {
      if (current.get(record.key.memberId) === text) continue;
      current.set(record.key.memberId, text);
    }
    result.push(text);
  }
  // Kafka writes the records of members in no particular order.
  return result.sort();
}

const uncompared = new Set([
  'metadataHash',
  'assignmentTimestamp',
  'currentStateTimestamp',
  'commitTimestamp',
  'previousMemberEpoch',
  'clientHost',
  'subscription',
  'metadata',
]);

function summary(record: StoredRecord, ids: Map<string, string>): string {
  const named = (text: string): string => {
    if (!/^((wire-|i-).*|[A-Za-z0-9_-]{22})$/.test(text)) return text;
    if (!ids.has(text)) ids.set(text, `id ${ids.size + 1}`);
    return ids.get(text)!;
  };
  return JSON.stringify(record, (key, value: unknown) => {
    if (uncompared.has(key)) return undefined;
    if (isByTopic(value)) {
      return [...value].sort((one, other) => (named(one.topicId) < named(other.topicId) ? -1 : 1));
    }
    if (value instanceof Uint8Array) return Buffer.from(value).toString('latin1');
    return typeof value === 'string' ? named(value) : value;
  });
}

/** Topics are sorted by id, and the ids differ between runs. */
function isByTopic(value: unknown): value is { topicId: string }[] {
  return Array.isArray(value) && (value as unknown[]).some((one) => Object.hasOwn(one as object, 'topicId'));
}

test('groups give the same responses and records as in Apache Kafka', async (context) => {
  const theirs = await runOn(startKafka);
  const ours = await runOn(startCaudal);
  for (const [kind, recordsMin] of [
    ['consumers', 80],
    ['shares', 50],
  ] as const) {
    await context.test(`responses about ${kind}`, () =>
      assert.deepEqual(ours[kind].lines, theirs[kind].lines),
    );
    await context.test(`records of ${kind}`, () => {
      assert(theirs[kind].records.length > recordsMin, `${theirs[kind].records.length} records`);
      assert.deepEqual(ours[kind].records, theirs[kind].records);
    });
  }
});
