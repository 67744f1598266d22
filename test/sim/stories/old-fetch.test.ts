/** Fetch versions 0-3 on whole brokers, in simulated time: an old consumer always advances, and obeys the rules of a new one. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createAcls } from '../../../client/admin/acls.ts';
import { alterQuotas } from '../../../client/admin/quotas.ts';
import { commitOffsets } from '../../../client/groups/group-offsets.ts';
import { errorName } from '../../../common/protocol/error-codes.ts';
import { fetchApi, type FetchResponse } from '../../../common/protocol/generated/fetch.ts';
import { writeTxnMarkersApi } from '../../../common/protocol/generated/write-txn-markers.ts';
import { wholeRecordBytes } from '../../../common/protocol/writer.ts';
import { markerRequest } from '../../support/wire/transaction-requests.ts';
import { type BatchFields, batchOf, record } from '../../support/wire/batch.ts';
import { describeMessages, oldFetchVersions } from '../../support/wire/old-fetch.ts';
import { fetchOf, type FetchSpec } from '../../support/wire/requests.ts';
import { rule } from '../../support/access-rules.ts';
import { play as playSecured, untilRules } from '../access/secured-cluster.ts';
import { FoldingTopic } from '../fold/folding-topic.ts';
import { scenario as tieredScenario, tiered } from '../remote/tiered-fixture.ts';
import { type Actors, assertPending, assertWithin, scenario, scenarioWith } from '../scenario/scenario.ts';
import { orders } from '../scenario/scripted-cluster.ts';
import { askBroker } from '../world/sim-request.ts';

/** For each partition its messages, or the name of its error. */
type Seen = (readonly string[] | string)[];

const seenIn = ({ responses }: FetchResponse): Seen =>
  responses[0]!.partitions.map(({ errorCode, records }) =>
    errorCode === 0 ? describeMessages(wholeRecordBytes(records)) : errorName(errorCode),
  );

const ask = ({ client }: Actors, version: number, spec?: FetchSpec): Promise<FetchResponse> =>
  client.ask(1, { api: fetchApi, version, request: fetchOf(orders, spec) });

const fetch = (actors: Actors, version: number, spec?: FetchSpec): Promise<Seen> =>
  ask(actors, version, spec).then(seenIn);

/** Writes one batch. `describeMessages` leaves out the dots that fill a value. */
async function write(
  { client, cluster }: Actors,
  values: readonly string[],
  { partition = 0, bytes = 0, ...fields }: { partition?: number; bytes?: number } & BatchFields = {},
): Promise<void> {
  const timestamp = Math.floor(cluster.machine(1).clock.wall());
  const records = batchOf(
    values.map((value) => record(value.padEnd(bytes, '.'), { timestamp })),
    fields,
  );
  await client.at(1).append(orders, records, partition);
}

async function writeMarkers({ client, cluster }: Actors, count: number): Promise<void> {
  const { logEndOffset } = cluster.log(1);
  const markers = Array.from({ length: count }, (_, at) => {
    const marker = { producerId: logEndOffset + at, producerEpoch: 1, commit: false };
    return markerRequest({ topic: orders }, marker).markers[0]!;
  });
  await client.ask(1, { api: writeTxnMarkersApi, version: 1, request: { markers } });
  assert.equal(cluster.log(1).logEndOffset, logEndOffset + count);
}

const onBrokerOne = (actors: Actors, partitions: number): Promise<FoldingTopic> =>
  FoldingTopic.create(
    actors,
    Array.from({ length: partitions }, () => [1]),
    { 'min.insync.replicas': 1 },
  );

scenario(
  'one fetch crosses a long run of markers, also while another partition has messages',
  async (actors) => {
    await onBrokerOne(actors, 2);
    await writeMarkers(actors, 4_000);
    for (const partition of [0, 1]) await write(actors, ['a'], { partition });
    assert.deepEqual(await fetch(actors, 2, { offsets: [0, 0], partitionMaxBytes: 50 }), [
      ['4000:a'],
      ['0:a'],
    ]);
    await writeMarkers(actors, 10);
    await write(actors, ['b']);
    assert.deepEqual(await fetch(actors, 3, { offsets: [4_001], maxBytes: 0 }), [['4011:b']]);
  },
);

scenario('a fetch before the last marker waits for the next message, or for its deadline', async (actors) => {
  const { cluster } = actors;
  await cluster.create(orders, [1]);
  await write(actors, ['a']);
  await writeMarkers(actors, 1);
  const beganMs = cluster.nowMs;
  assert.deepEqual(await fetch(actors, 0, { offsets: [1], maxWaitMs: 700 }), [[]]);
  assert.ok(Math.abs(cluster.nowMs - beganMs - 700) < 100, `it waited ${cluster.nowMs - beganMs} ms`);
  const waiting = fetch(actors, 3, { offsets: [1], maxWaitMs: 30_000 });
  await writeMarkers(actors, 1);
  await assertPending(cluster, waiting);
  await write(actors, ['b']);
  await assertWithin(cluster, 100, waiting);
  assert.deepEqual(await waiting, [['3:b']]);
});

scenario(
  'versions 0-2 get a truncated message above their limit, and version 3 a whole one',
  async (actors) => {
    await onBrokerOne(actors, 2);
    for (const partition of [0, 1]) await write(actors, ['a', 'b'], { partition, bytes: 100 });
    const both = { offsets: [0, 0], partitionMaxBytes: 130 };
    assert.deepEqual(await fetch(actors, 1, both), [['0:a'], ['0:a']]);
    assert.deepEqual(await fetch(actors, 2, both), [['truncated:130'], ['truncated:130']]);
    assert.deepEqual(await fetch(actors, 3, both), [['0:a'], []]);
    assert.deepEqual(await fetch(actors, 3, { ...both, offsets: [2, 1] }), [[], ['1:b']]);
    assert.deepEqual(await fetch(actors, 3, { offsets: [0, 0], maxBytes: 500 }), [['0:a', '1:b'], ['0:a']]);
    assert.deepEqual(await fetch(actors, 2, { ...both, partitionMaxBytes: 0 }), [[], []]);
  },
);

scenario('each partition gets the small records of a batch that exceeds its limit', async (actors) => {
  await onBrokerOne(actors, 2);
  const values = Array.from({ length: 100 }, () => 'v');
  for (const partition of [0, 1]) await write(actors, values, { partition });
  for (const version of oldFetchVersions)
    assert.deepEqual(await fetch(actors, version, { offsets: [0, 50], partitionMaxBytes: 75 }), [
      ['0:v', '1:v'],
      ['50:v', '51:v'],
    ]);
});

scenarioWith('fetch.max.bytes=1024')(
  'a full response of version 2 starves no partition, and truncates no message',
  async (actors) => {
    await onBrokerOne(actors, 2);
    for (const partition of [0, 1]) await write(actors, ['a'], { partition, bytes: 2_000 });
    await actors.client.keepConnection(1);
    assert.deepEqual(await fetch(actors, 2, { offsets: [0, 0] }), [['0:a'], []]);
    assert.deepEqual(await fetch(actors, 2, { offsets: [0, 0] }), [[], ['0:a']]);
  },
);

scenario('a damaged batch fails only its partition, after the messages before it', async (actors) => {
  await onBrokerOne(actors, 2);
  // After the first batches of a connection, Produce checks the records of only some batches.
  await actors.client.keepConnection(1);
  for (let count = 0; count < 40; count++) await write(actors, ['a'], { partition: 1 });
  await write(actors, ['a']);
  // The key of this one claims more bytes than the record has.
  await write(actors, ['b'], { payload: Uint8Array.of(12, 0, 0, 0, 100, 0, 0) });
  assert.deepEqual(await fetch(actors, 3, { offsets: [0, 39] }), [['0:a'], ['39:a']]);
  assert.deepEqual(await fetch(actors, 3, { offsets: [1, 39] }), ['CORRUPT_MESSAGE', ['39:a']]);
});

scenario('the settings of the topic and of the broker can refuse old consumers', async (actors) => {
  const { cluster, client, admin } = actors;
  await cluster.create(orders, [1]);
  await write(actors, ['a']);
  await admin.set('broker', 'log.message.downconversion.enable', 'false');
  assert.deepEqual([await fetch(actors, 3), await client.read(1)], [['UNSUPPORTED_VERSION'], ['a']]);
  await admin.set('topic', 'message.downconversion.enable', 'true');
  assert.deepEqual(await fetch(actors, 3), [['0:a']]);
  await admin.set('topic', 'compression.type', 'zstd');
  assert.deepEqual(await fetch(actors, 3), ['UNSUPPORTED_COMPRESSION_TYPE']);
});

scenario('an old fetch with the id of a follower gets no records, and commits none', async (actors) => {
  const { cluster, client } = actors;
  await cluster.create(orders, [1, 2]);
  cluster.cut(2, 1);
  await client.write(1, 'a', { acks: 1 });
  for (const replicaId of [2, 77])
    for (const offset of [0, 1])
      assert.deepEqual(await fetch(actors, 3, { replicaId, offsets: [offset] }), ['NOT_LEADER_OR_FOLLOWER']);
  assert.equal(cluster.replica(1).highWatermark, 0);
});

scenario(
  'the batches of old fetches are released, also if the connection closes at any moment',
  async (actors) => {
    const { cluster, client } = actors;
    await cluster.create(orders, [1]);
    await writeMarkers(actors, 3);
    await write(actors, ['a'], { bytes: 200_000 });
    await cluster.stop(1);
    await cluster.start([1]);
    await cluster.until(() => cluster.replica(1).leader?.knowsHighWatermark === true);
    const { pool } = cluster.broker(1).storage;
    await cluster.world.sleep(60_000);
    const usedBefore = pool.usedBytes;
    const outcomes = new Set<string>();
    for (let timeoutMs = 1; timeoutMs < 40; timeoutMs++) {
      const request = fetchOf(orders, { offsets: [timeoutMs % 4] });
      const asked = client.ask(1, { api: fetchApi, version: 3, request, timeoutMs });
      outcomes.add(
        await asked.then(
          (response) => String(seenIn(response)),
          () => 'closed',
        ),
      );
    }
    assert.deepEqual([...outcomes].sort(), ['3:a', 'closed']);
    await cluster.world.sleep(60_000);
    assert.ok(pool.usedBytes < usedBefore + 200_000, `${pool.usedBytes} bytes, and ${usedBefore} before`);
  },
);

scenarioWith('quota.window.num=1')('the quota of a consumer counts the converted bytes', async (actors) => {
  const { cluster, admin } = actors;
  await cluster.create(orders, [1]);
  // The batch has less than 3 kB, and its messages have 10.5 kB.
  await write(
    actors,
    Array.from({ length: 300 }, () => 'v'),
  );
  await alterQuotas(admin.client, { 'client-id': 'client' }, { consumer_byte_rate: 10_500 });
  await cluster.world.sleep(2_000);
  await actors.client.keepConnection(1);
  await ask(actors, 2);
  const { throttleTimeMs } = await ask(actors, 2);
  assert.ok(Math.abs(throttleTimeMs - 1_000) < 150, `${throttleTimeMs} ms`);
});

scenario('the order barrier withholds the records of a fold from an old consumer', async (actors) => {
  const { cluster, admin } = actors;
  const topic = await onBrokerOne(actors, 2);
  await admin.set('topic', 'caudal.ordering', 'strict');
  for (const value of ['read', 'old']) await topic.send({ partition: 1, value });
  const commit = (offset: number): Promise<unknown> =>
    commitOffsets(
      admin.client,
      'readers',
      [0, 1].map((partition) => ({ topic: orders, partition, offset: partition * offset })),
    );
  await commit(1);
  await topic.change(1, 'drain');
  await topic.send({ partition: 1, value: 'new' });
  assert.deepEqual(await fetch(actors, 2, { offsets: [0, 1] }), [[], ['1:old']]);
  const waiting = fetch(actors, 2, { maxWaitMs: 30_000 });
  await assertPending(cluster, waiting);
  await commit(2);
  assert.deepEqual(await waiting, [['0:new']]);
});

tieredScenario('an old consumer reads records and crosses markers in the bucket', async (fixture) => {
  const { cluster, bucket } = fixture;
  await cluster.create(orders, [1], tiered);
  await write(fixture, ['a', 'b']);
  for (let object = 0; object < 3; object++) {
    await fixture.untilRemote(1);
    await writeMarkers(fixture, 2);
  }
  await write(fixture, ['c']);
  await fixture.untilRemote(1);
  // A download takes longer than a fetch waits.
  bucket.latencyMs = 1_000;
  const next = async (offset: number): Promise<Seen> => {
    for (let tries = 0; tries < 50; tries++) {
      const seen = await fetch(fixture, 1, { offsets: [offset], partitionMaxBytes: 30 });
      if (seen[0]!.length > 0) return seen;
    }
    assert.fail(`the consumer stalls at offset ${offset}`);
  };
  assert.deepEqual([await next(2), await next(0), await next(1)], [[['8:c']], [['0:a']], [['1:b']]]);
  await fixture.deleteBefore(4);
  assert.deepEqual(await next(2), ['OFFSET_OUT_OF_RANGE']);
  await fixture.sleep(60_000);
  bucket.refusal = 'credentials';
  assert.deepEqual(await next(8), ['NOT_LEADER_OR_FOLLOWER'], 'old clients do not know KAFKA_STORAGE_ERROR');
});

test('an old consumer needs the right Read, and a replica id does not replace it', () =>
  playSecured(async (three, { admin, ada, eve }) => {
    await admin.client.produce(orders, ['a']);
    await createAcls(admin.client.cluster, [rule('Topic', { principal: 'User:ada', operation: 'Read' })]);
    await untilRules(three, 1);
    const address = `10.0.0.${three.partition(orders).leader}`;
    const read = async ({ ports }: typeof ada, replicaId: number): Promise<Seen> =>
      seenIn(
        await askBroker(ports, address, {
          api: fetchApi,
          version: 0,
          request: fetchOf(orders, { replicaId }),
        }),
      );
    assert.deepEqual(await read(ada, -1), [['0:a']]);
    for (const replicaId of [-1, 2])
      assert.deepEqual(await read(eve, replicaId), ['TOPIC_AUTHORIZATION_FAILED']);
  }));
