/** Fetch sessions skip the partitions without news, and miss no change of them. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Offset } from '../../../common/base/brand.ts';
import { ReadPath } from '../../../broker/host/replication/read/read-path.ts';
import type { Replica } from '../../../broker/host/replication/replica.ts';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import {
  fetchApi,
  type FetchRequest,
  fetchRequest,
  fetchRequestPartition,
  fetchRequestTopic,
  type FetchResponsePartition,
} from '../../../common/protocol/generated/fetch.ts';
import { recordBytesLength } from '../../../common/protocol/writer.ts';
import { deleteTopics } from '../../../client/admin/admin.ts';
import { ClusterOfThree } from '../world/cluster-of-three.ts';
import { askBroker } from '../world/sim-request.ts';

const topic = 'orders';
const maxWaitMs = 4_000;
const from = (fetchOffset: number): Partial<FetchRequest> => ({
  topics: [
    fetchRequestTopic({
      topic,
      partitions: [fetchRequestPartition({ partition: 0, fetchOffset, partitionMaxBytes: 10_000 })],
    }),
  ],
});

interface Fixture {
  readonly three: ClusterOfThree;
  readonly leader: Replica;
  /** Sends the next request of the consumer. Returns the partition if the response has it. */
  readonly fetch: (fields?: Partial<FetchRequest>) => Promise<FetchResponsePartition | undefined>;
}

/** Broker 1 leads a partition with one record. A consumer and two followers have this record. */
async function whenIdle(story: (fixture: Fixture) => Promise<void>): Promise<void> {
  const three = new ClusterOfThree(1);
  const { ports } = three.world.machine('10.0.0.8');
  let session = { sessionId: 0, sessionEpoch: 0 };
  const fetch: Fixture['fetch'] = async (fields) => {
    const request = fetchRequest({ ...session, maxWaitMs, minBytes: 1, maxBytes: 10_000, ...fields });
    const response = await askBroker(ports, '10.0.0.1', { api: fetchApi, version: 12, request });
    assert.equal(response.errorCode, errorCode.NONE);
    session = { sessionId: response.sessionId, sessionEpoch: session.sessionEpoch + 1 };
    return response.responses[0]?.partitions[0];
  };
  await three.world.run(async () => {
    await three.startAll();
    await three.create(topic, [1, 2, 3]);
    await three.client.produce(topic, ['first']);
    await fetch(from(1));
    await story({ three, fetch, leader: three.broker(1).replicas.visibleTopicByName(topic)!.replicas[0]! });
  });
}

test('a replicated write reads none of 300 other partitions', (context) =>
  whenIdle(async ({ three }) => {
    await three.create('quiet', 300);
    await three.world.sleep(2_000);
    const { mock } = context.mock.method(ReadPath.prototype, 'read');
    await three.client.produce(topic, ['second']);
    assert.deepEqual(new Set(mock.calls.map((call) => call.arguments[0].topic)), new Set([topic]));
  }));

test('a fetch of idle partitions waits for its timeout', () =>
  whenIdle(async ({ three: { world }, fetch }) => {
    const beganMs = world.timers.nowMs;
    assert.equal(await fetch(), undefined);
    assert.ok(world.timers.nowMs - beganMs >= maxWaitMs);
  }));

test('a waiting fetch returns when an idle partition has got minBytes', () =>
  whenIdle(async ({ three: { world, client }, fetch }) => {
    const beganMs = world.timers.nowMs;
    const waiting = fetch({ minBytes: 1_000 });
    await world.sleep(100);
    for (const letter of 'ab') await client.produce(topic, [letter.repeat(600)]);
    assert.ok(recordBytesLength((await waiting)!.records) > 1_200);
    assert.ok(world.timers.nowMs - beganMs < maxWaitMs);
  }));

test('a consumer gets records that arrive between two fetches, and old ones after a seek', () =>
  whenIdle(async ({ three, fetch }) => {
    await three.client.produce(topic, ['second']);
    assert.ok(recordBytesLength((await fetch())!.records) > 0);
    assert.equal(await fetch(from(2)), undefined);
    assert.ok(recordBytesLength((await fetch(from(0)))!.records) > 0);
  }));

test('consumers and followers learn the log start offset that retention sets in an idle partition', () =>
  whenIdle(async ({ three, leader, fetch }) => {
    await three.broker(1).replicas.store.deleteRecordsBefore(leader.stored, 1 as Offset, 'delete-records');
    assert.equal((await fetch())?.logStartOffset, 1);
    assert.equal(three.broker(2).replicas.store.get(topic, 0)?.log.logStartOffset, 1);
  }));

test('a consumer learns that the topic of an idle partition was deleted', () =>
  whenIdle(async ({ three, fetch }) => {
    await deleteTopics(three.client.cluster, [topic]);
    await three.world.sleep(100);
    assert.equal((await fetch())?.errorCode, errorCode.UNKNOWN_TOPIC_OR_PARTITION);
  }));

test('the time in which a partition was idle does not count as lag of its followers', () =>
  whenIdle(async ({ three: { world, machines, client }, leader }) => {
    await world.sleep(40_000);
    machines[1]!.pause();
    world.watch(client.produce(topic, ['second']));
    await world.sleep(1_500);
    leader.leader!.removeLagging(30_000);
    assert.equal(leader.leader!.isr.proposed, undefined);
    leader.leader!.removeLagging(1_000);
    assert.deepEqual(leader.leader!.isr.proposed, [1, 3]);
  }));

test('a closed session no longer watches its partitions', () =>
  whenIdle(async ({ leader, fetch }) => {
    const before = leader.fetches.size;
    await fetch({ sessionEpoch: -1 });
    assert.equal(leader.fetches.size, before - 1);
  }));
