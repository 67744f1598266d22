// Producer and consumer on two scripted brokers, with leader changes, retried batches, duplicates and fatal errors.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { crc32c } from '../common/base/hash/crc32c.ts';
import { errorCode } from '../common/protocol/error-codes.ts';
import { allApis } from '../common/protocol/generated/all.ts';
import { apiVersionsApi } from '../common/protocol/generated/api-versions.ts';
import {
  fetchApi,
  type FetchRequest,
  fetchResponse,
  fetchResponsePartition,
  fetchResponseResponse,
} from '../common/protocol/generated/fetch.ts';
import { initProducerIdApi, initProducerIdResponse } from '../common/protocol/generated/init-producer-id.ts';
import {
  metadataApi,
  metadataResponse,
  metadataResponseBroker,
  metadataResponsePartition,
  metadataResponseTopic,
} from '../common/protocol/generated/metadata.ts';
import {
  produceApi,
  type ProduceRequest,
  produceResponse,
  produceResponsePartitionResponse,
  produceResponseResponse,
} from '../common/protocol/generated/produce.ts';
import { encodeBatch } from '../common/protocol/record.ts';
import {
  batchBaseSequence,
  batchRecordsCount,
  crcStart,
  setBatchCrc,
} from '../common/protocol/record-batch.ts';
import { uuidFromBytes } from '../common/base/uuid.ts';
import { Cluster } from './cluster.ts';
import { Consumer } from './consumer.ts';
import { ApiError } from './errors.ts';
import { Producer } from './producer.ts';
import {
  answer,
  type ReceivedRequest,
  type Reply,
  scriptedPorts,
  versionsAnswer,
} from '../test/support/scripted-broker.ts';
import { patienceMs } from '../test/support/patience.ts';

const topicId = uuidFromBytes(Uint8Array.from({ length: 16 }, (_, index) => index + 1));

interface Fixture {
  leader: number;
  readonly produced: { port: number; sequence: number; records: number }[];
  /** Error codes of the next Produce responses. */
  readonly produceErrors: number[];
  /** Number of Metadata responses that lack broker 2, because it is starting again. */
  startsFor?: number;
}

function metadataOf(fixture: Fixture): object {
  const partition = metadataResponsePartition({
    leaderId: fixture.leader,
    replicaNodes: [1, 2],
    isrNodes: [1, 2],
  });
  const isStarting = fixture.startsFor !== undefined && fixture.startsFor-- > 0;
  return metadataResponse({
    brokers: (isStarting ? [1] : [1, 2]).map((nodeId) =>
      metadataResponseBroker({ nodeId, host: 'scripted', port: nodeId }),
    ),
    controllerId: 1,
    topics: [metadataResponseTopic({ name: 't', topicId, partitions: [partition] })],
  });
}

function onProduce(fixture: Fixture, { port, request }: ReceivedRequest): object {
  const records = (request as ProduceRequest).topicData[0]?.partitionData[0]?.records;
  assert.ok(records instanceof Uint8Array);
  fixture.produced.push({
    port,
    sequence: batchBaseSequence(records, 0),
    records: batchRecordsCount(records, 0),
  });
  const code =
    port === fixture.leader ? (fixture.produceErrors.shift() ?? 0) : errorCode.NOT_LEADER_OR_FOLLOWER;
  const partition = produceResponsePartitionResponse({ index: 0, errorCode: code });
  return produceResponse({
    responses: [produceResponseResponse({ topicId, partitionResponses: [partition] })],
  });
}

/** Each offset below 6 is a separate batch. The leader changes when a consumer requests offset 3. */
function onFetch(fixture: Fixture, { port, request }: ReceivedRequest): object {
  const offset = (request as FetchRequest).topics[0]?.partitions[0]?.fetchOffset ?? -1;
  if (offset === 3) fixture.leader = 2;
  const record = { offset, timestamp: 1_700_000_000_000, key: null, value: null, headers: [] };
  const batch = encodeBatch([record]);
  setBatchCrc(batch, 0, crc32c(batch, crcStart, batch.length));
  const isLeader = port === fixture.leader;
  const partition = fetchResponsePartition({
    errorCode: isLeader ? 0 : errorCode.NOT_LEADER_OR_FOLLOWER,
    highWatermark: 6,
    records: isLeader && offset < 6 ? batch : new Uint8Array(0),
  });
  return fetchResponse({ responses: [fetchResponseResponse({ topicId, partitions: [partition] })] });
}

function clusterOf(fixture: Fixture): Cluster {
  const script = (asked: ReceivedRequest): Reply => {
    switch (asked.api.key) {
      case apiVersionsApi.key:
        return versionsAnswer(allApis);
      case metadataApi.key:
        return answer(metadataOf(fixture));
      case initProducerIdApi.key:
        return answer(initProducerIdResponse({ producerId: 7, producerEpoch: 0 }));
      case produceApi.key:
        return answer(onProduce(fixture, asked));
      case fetchApi.key:
        return answer(onFetch(fixture, asked));
      default:
        return { kind: 'close' };
    }
  };
  return new Cluster(scriptedPorts(script), {
    bootstrap: [{ host: 'scripted', port: 1 }],
    clientId: 'test',
    connectTimeoutMs: patienceMs,
    requestTimeoutMs: patienceMs,
    retryTimeoutMs: patienceMs,
  });
}

const record = { key: null, value: Uint8Array.of(1), headers: [], timestamp: 1_700_000_000_000 };
const open = (cluster: Cluster): Promise<Producer> =>
  Producer.open(cluster, 't', {
    acks: -1,
    codec: 'none',
    codecs: { crc32c, compression: undefined },
    deliveryTimeoutMs: patienceMs,
  });

test('after a leader change, the producer retries a batch with the same sequence; a duplicate counts as delivered', async () => {
  const fixture: Fixture = { leader: 1, produced: [], produceErrors: [] };
  const cluster = clusterOf(fixture);
  const producer = await open(cluster);
  for (let count = 0; count < 3; count++) await producer.send(0, record);
  await producer.flush();
  fixture.leader = 2;
  fixture.produceErrors.push(errorCode.REQUEST_TIMED_OUT, errorCode.DUPLICATE_SEQUENCE_NUMBER);
  await producer.send(0, record);
  await producer.flush();
  await producer.send(0, record);
  await producer.flush();
  assert.deepEqual(fixture.produced, [
    { port: 1, sequence: 0, records: 3 },
    { port: 1, sequence: 3, records: 1 },
    { port: 2, sequence: 3, records: 1 },
    { port: 2, sequence: 3, records: 1 },
    { port: 2, sequence: 4, records: 1 },
  ]);
  assert.equal(producer.delivered, 5);
  cluster.close();
});

test('a producer waits for a leader that is starting again', async () => {
  const fixture: Fixture = { leader: 1, produced: [], produceErrors: [] };
  const cluster = clusterOf(fixture);
  const producer = await open(cluster);
  Object.assign(fixture, { leader: 2, startsFor: 4 });
  await producer.send(0, record);
  await producer.flush();
  assert.deepEqual(fixture.produced.at(-1), { port: 2, sequence: 0, records: 1 });
  cluster.close();
});

test('after an error that is not retriable, the producer rejects all later calls', async () => {
  const fixture: Fixture = { leader: 1, produced: [], produceErrors: [errorCode.MESSAGE_TOO_LARGE] };
  const cluster = clusterOf(fixture);
  const producer = await open(cluster);
  await producer.send(0, record);
  const isTooLarge = (error: unknown): boolean =>
    error instanceof ApiError && error.code === errorCode.MESSAGE_TOO_LARGE;
  await assert.rejects(producer.flush(), isTooLarge);
  assert.equal(producer.failed.aborted, true);
  await assert.rejects(Promise.resolve(producer.send(0, record)), isTooLarge);
  assert.equal(fixture.produced.length, 1);
  cluster.close();
});

test('the consumer reads each offset once across a leader change', async () => {
  const fixture: Fixture = { leader: 1, produced: [], produceErrors: [] };
  const cluster = clusterOf(fixture);
  const consumer = new Consumer(cluster, await cluster.route('t'), {
    crc32c,
    maxWaitMs: 10,
    readCommitted: false,
  });
  const offsets: number[] = [];
  for await (const { batch } of consumer.batches([{ partition: 0, start: 1, end: 6 }]))
    offsets.push(batch.lastOffset);
  assert.deepEqual(offsets, [1, 2, 3, 4, 5]);
  assert.equal(fixture.leader, 2);
  cluster.close();
});
