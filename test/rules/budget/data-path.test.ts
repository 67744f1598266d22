/**
 * Limits the costs of Produce and Fetch requests: system calls, bytes written and bytes copied. Each limit is the current cost. The
 * comment beside it explains the number.
 */
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { receiveBufferBytes } from '../../../broker/limits.ts';
import { createAclsApi } from '../../../common/protocol/generated/create-acls.ts';
import { createTopicsApi } from '../../../common/protocol/generated/create-topics.ts';
import { fetchApi } from '../../../common/protocol/generated/fetch.ts';
import { produceApi } from '../../../common/protocol/generated/produce.ts';
import { flagsOf, withAuthorizer } from '../../support/access-rules.ts';
import { simEpochMs } from '../../sim/world/sim-clock.ts';
import { batchOf, record } from '../../support/wire/batch.ts';
import { fetchVersion, produceVersion } from '../../support/wire/raw-client.ts';
import { createTopicsOf, fetchOf, produceOf } from '../../support/wire/requests.ts';
import { MeasuredBroker } from './measured-broker.ts';

const topic = 'budget';
/** The timers of broker/host/background-work.ts: two every 100 ms. Requests set none. */
const background = { timers: 10 };
const small = batchOf([record(new Uint8Array(900), { timestamp: simEpochMs })]);
const large = batchOf([record(new Uint8Array(1_000_000), { timestamp: simEpochMs })]);

async function produce(broker: MeasuredBroker, batches: readonly Uint8Array[]): Promise<void> {
  const requests = batches.map((records) => produceOf(topic, records));
  const answers = await broker.requestAll(produceApi, produceVersion, requests);
  for (const { responses } of answers) assert.equal(responses[0]?.partitionResponses[0]?.errorCode, 0);
}

/** Fetches at most one large batch and returns the number of received bytes. */
async function fetch(broker: MeasuredBroker, fetchOffset: number): Promise<number> {
  const request = fetchOf(topic, {
    offset: fetchOffset,
    partitionMaxBytes: large.length,
    maxBytes: large.length,
  });
  const [answer] = await broker.requestAll(fetchApi, fetchVersion, [request]);
  const records = answer?.responses[0]?.partitions[0]?.records;
  assert.ok(records instanceof Uint8Array);
  return records.length;
}

/** Starts a broker with a topic that has one batch. The first batch also creates the files. */
async function brokerWithTopic(
  context: TestContext,
  first: Uint8Array,
  settings?: readonly string[],
): Promise<MeasuredBroker> {
  const broker = await MeasuredBroker.start(context, settings);
  await broker.requestAll(createTopicsApi, 7, [createTopicsOf([topic])]);
  await produce(broker, [first]);
  broker.takeCosts();
  return broker;
}

test('100 sequential produces stay within their budget', async (context) => {
  const broker = await brokerWithTopic(context, small);
  for (let count = 0; count < 100; count++) await produce(broker, [small]);
  broker.takeCosts().assertWithin({
    ...background,
    // A client that waits for its response needs a write of its own to the write-ahead log.
    'asynchronous disk calls': 100,
    // One write to the segment.
    'synchronous disk calls': 100,
    // Both files get the batch. A group in the write-ahead log fills a block of 4 KiB.
    'bytes written': 100 * (4096 + small.length),
    // A small batch is copied into the tail cache and into the write-ahead group, which also has a table.
    'bytes copied': 100 * (2 * small.length + 100),
    'socket writes': 100,
  });
});

test('100 produces that arrive together cost as many calls as one produce', async (context) => {
  const broker = await brokerWithTopic(context, small);
  await produce(
    broker,
    Array.from({ length: 100 }, () => small),
  );
  broker.takeCosts().assertWithin({
    ...background,
    'asynchronous disk calls': 1,
    'synchronous disk calls': 1,
    'bytes written': 200 * small.length + 2 * 4096,
    'bytes copied': 200 * small.length + 4096,
    'socket writes': 1,
  });
});

test('a produce of 1 MB stays within its budget', async (context) => {
  const broker = await brokerWithTopic(context, large);
  await produce(broker, [large]);
  broker.takeCosts().assertWithin({
    ...background,
    'asynchronous disk calls': 1,
    'synchronous disk calls': 1,
    'bytes written': 2 * large.length + 4096,
    // Into the write-ahead group. Only the first read of the frame is copied, because it arrives in the shared buffer.
    'bytes copied': large.length + receiveBufferBytes + 100,
    'socket writes': 1,
  });
});

test('a fetch of the newest 1 MB sends the memory that the records were received in', async (context) => {
  const broker = await brokerWithTopic(context, large);
  assert.equal(await fetch(broker, 0), large.length);
  broker.takeCosts().assertWithin({ ...background, 'socket writes': 1 });
});

test('a fetch of an old 1 MB reads it once and does not copy it', async (context) => {
  const broker = await brokerWithTopic(context, large);
  await broker.restart();
  assert.equal(await fetch(broker, 0), large.length);
  // A start opens no segment. So its first reader does, and checks the last entries of its indexes.
  broker.takeCosts().assertWithin({
    ...background,
    'synchronous disk calls': 5,
    'asynchronous disk calls': 4,
    'bytes read': large.length + 200,
    'socket writes': 1,
  });
  assert.equal(await fetch(broker, 0), large.length);
  broker.takeCosts().assertWithin({
    ...background,
    'asynchronous disk calls': 1,
    'bytes read': large.length,
    'socket writes': 1,
  });
});

test('among 10,000 access rules, only the first produce of a connection searches, and only a few patterns', async (context) => {
  const settings = flagsOf({ ...withAuthorizer, 'allow.everyone.if.no.acl.found': 'true' });
  const broker = await brokerWithTopic(context, small, settings);
  const write = { resourceType: 2, principal: 'User:ANONYMOUS', host: '*', operation: 4, permissionType: 3 };
  const creations = Array.from({ length: 10_000 }, (_, at) => ({
    ...write,
    resourceName: at === 0 ? topic : `${topic.slice(0, at % 7)}-${at}`,
    resourcePatternType: 3 + (at % 2),
  }));
  await broker.requestAll(createAclsApi, 3, [{ creations }]);
  const { byId, byPattern } = broker.image.acls;
  assert.equal(byId.size, 10_000);
  const spies = [
    context.mock.method(byPattern, 'get'),
    context.mock.method(byPattern, 'entries'),
    context.mock.method(byId, 'entries'),
  ];
  const searches = (): number => spies.reduce((sum, spy) => sum + spy.mock.callCount(), 0);
  await produce(broker, [small]);
  const first = searches();
  // The name, the wildcard, and each of the seven prefixes.
  assert.ok(first > 0 && first <= 9, `${first} searches`);
  for (let count = 0; count < 100; count++) await produce(broker, [small]);
  assert.equal(searches(), first);
});
