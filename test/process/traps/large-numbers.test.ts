/** 64-bit values of clients come back with all their digits: committed offsets, timestamps and settings. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Kafka, logLevel } from 'kafkajs';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import { listOffsetsApi, listOffsetsRequest } from '../../../common/protocol/generated/list-offsets.ts';
import { offsetFetchApi, offsetFetchRequest } from '../../../common/protocol/generated/offset-fetch.ts';
import { caudalFor, succeeds } from '../../support/package/caudal-command.ts';
import type { CaudalPeer } from '../../support/caudal.ts';
import { batchOf, record, recordAt } from '../../support/wire/batch.ts';
import { batchesOf } from '../../support/wire/responses.ts';
import { assertError, brokerOfFile, eventually, onKafka } from '../../support/brokers/peer-fixture.ts';

const broker = brokerOfFile({ 'transaction.state.log.num.partitions': '1' });
const odd = 2n ** 53n + 1n;
const longMax = 2n ** 63n - 1n;
const offsets = [odd, longMax - 1n, longMax, -odd];
const nanoseconds = 1_790_000_000_123_456_789n;

const kafkajs = (): Kafka =>
  new Kafka({ brokers: [broker().peer.bootstrap], logLevel: logLevel.NOTHING, retry: { retries: 20 } });
const caudal = (...args: string[]): Promise<string> => succeeds(caudalFor(broker().peer.bootstrap), args);

/** Commits `offsets` in a transaction of kafkajs, whose offsets are strings. */
async function commitInTransaction(consumerGroupId: string, topic: string): Promise<void> {
  const producer = kafkajs().producer({ transactionalId: 'large', idempotent: true });
  await producer.connect();
  try {
    const transaction = await producer.transaction();
    const partitions = offsets.map((offset, partition) => ({ partition, offset: String(offset) }));
    await transaction.sendOffsets({ consumerGroupId, topics: [{ topic, partitions }] });
    await transaction.commit();
  } finally {
    await producer.disconnect();
  }
}

test('committed offsets are exact in old and new versions, in transactions, and after a restart', async () => {
  const topic = await broker().topic({ partitions: offsets.length });
  const partitionIndexes = [...offsets.keys()];
  for (const version of [2, 9]) {
    await broker().client.untilCoordinated(`v${version}`);
    const codes = await broker().client.commit({ groupId: `v${version}`, topic, offsets, version });
    assert.deepEqual(new Set(codes), new Set(['NONE']));
  }
  await commitInTransaction('in-transaction', topic);
  const fetched = (groupId: string) => broker().client.committed(groupId, topic, partitionIndexes);
  await eventually(async () => (await fetched('in-transaction'))[0] !== -1, Boolean);
  for (const isRestarted of [false, true]) {
    if (isRestarted) await broker().restart();
    for (const groupId of ['v2', 'v9', 'in-transaction']) {
      await broker().client.untilCoordinated(groupId);
      assert.deepEqual(await fetched(groupId), offsets, groupId);
      const request = offsetFetchRequest({ groupId, topics: [{ name: topic, partitionIndexes }] });
      const { topics } = await broker().client.connection.request(offsetFetchApi, 1, request);
      assert.deepEqual(
        topics[0]!.partitions.map(({ committedOffset }) => committedOffset),
        offsets,
      );
    }
  }
});

test('kafkajs, the command and the admin API show all digits of a committed offset', async (context) => {
  const topic = await broker().topic();
  await broker().client.untilCoordinated('shown');
  assert.deepEqual(await broker().client.commit({ groupId: 'shown', topic, offsets: [odd] }), ['NONE']);
  const admin = kafkajs().admin();
  await admin.connect();
  context.after(() => admin.disconnect());
  const [found] = await admin.fetchOffsets({ groupId: 'shown', topics: [topic] });
  assert.equal(found!.partitions[0]!.offset, '9007199254740993');
  assert.match(await caudal('group', 'describe', 'shown'), / 9007199254740993 /);
  assert.match(await caudal('group', 'describe', 'shown', '-o', 'yaml'), /currentOffset: 9007199254740993\n/);
  assert.match(
    await caudal('group', 'reset', 'shown', '--to', 'earliest', '-o', 'json'),
    /"currentOffset": 9007199254740993,/,
  );
  if (onKafka) return;
  const groups = `http://${(broker().peer as CaudalPeer).admin}/v1/groups`;
  assert.match(await (await fetch(`${groups}?group=shown`)).text(), /"committedOffset":9007199254740993,/);
  const body = JSON.stringify({ to: 'earliest', dryRun: true });
  const reset = await fetch(`${groups}/shown/reset`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body,
  });
  assert.match(await reset.text(), /"from":9007199254740993\b/);
});

test('timestamps in nanoseconds are exact in corrected headers, in searches and in the command', async () => {
  const { client } = broker();
  const topic = await broker().topic({ configs: { 'message.timestamp.after.max.ms': String(longMax) } });
  const at = (delta: bigint) => recordAt('value', nanoseconds + delta);
  await client.append(topic, batchOf([at(0n), at(2n)], { maxTimestamp: -1 }));
  await client.append(topic, batchOf([at(5n), at(4n)]));
  const stored = batchesOf(await client.fetchPartition(topic, { offset: 0 }));
  assert.deepEqual(
    stored.map(({ header }) => header.maxTimestamp),
    [nanoseconds + 2n, nanoseconds + 5n],
  );
  const search = async (timestamp: bigint | number): Promise<unknown[]> => {
    const partitions = [{ partitionIndex: 0, currentLeaderEpoch: -1, timestamp }];
    const request = listOffsetsRequest({ replicaId: -1, topics: [{ name: topic, partitions }] });
    const [found] = (await client.connection.request(listOffsetsApi, 7, request)).topics[0]!.partitions;
    return [found!.offset, found!.timestamp];
  };
  assert.deepEqual(await search(nanoseconds + 1n), [1, nanoseconds + 2n]);
  assert.deepEqual(await search(nanoseconds + 6n), [-1, -1]);
  assert.deepEqual(await search(-3), [2, nanoseconds + 5n]);
  assert.match(
    await caudal('consume', topic, '--from', 'start', '--exit', '-o', 'json'),
    /"timestamp":1790000000123456789,/,
  );
});

test('a long setting is described as it was given', async () => {
  const configs = { 'retention.ms': String(odd), 'flush.messages': String(longMax - 1n) };
  const described = await caudal('topic', 'describe', await broker().topic({ configs }), '-o', 'json');
  for (const value of Object.values(configs)) assert.ok(described.includes(`"${value}"`), described);
});

test('a producer id above 2^53 - 1 is refused, and not taken for its neighbour', {
  skip: onKafka && 'Apache Kafka accepts ids that it has not handed out',
}, async () => {
  const topic = await broker().topic();
  const produce = async (producerId: bigint | number): Promise<number> => {
    const batch = batchOf([record('value')], { producerId, producerEpoch: 0, baseSequence: 0 });
    return (await broker().client.produce(topic, batch)).errorCode;
  };
  assertError(await produce(2 ** 53 - 1), errorCode.NONE);
  for (const id of [odd - 1n, odd]) assertError(await produce(id), errorCode.INVALID_RECORD);
});
