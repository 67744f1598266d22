/** Only the responses of a replay are long work, and only while producers write. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { copyingEpoch } from '../../../broker/core/partition/follower-progress.ts';
import {
  fetchApi,
  fetchRequest,
  fetchRequestPartition,
  fetchRequestTopic,
} from '../../../common/protocol/generated/fetch.ts';
import { recordBytesLength } from '../../../common/protocol/writer.ts';
import { play } from '../scenario/scenario.ts';
import { orders } from '../scenario/scripted-cluster.ts';
import { SimStream } from '../world/sim-stream.ts';

test('old records give way to active producers, and new records and replication do not', (context) =>
  play(1, async ({ cluster, client }) => {
    assert.equal(await client.createTopic(1, orders, 3), 'NONE');
    await cluster.world.sleep(1_000);
    const { leader } = cluster.partition();
    const writes = context.mock.method(SimStream.prototype, 'write');
    const longWrites = (): number =>
      writes.mock.calls.filter((call) => call.arguments.at(2) !== undefined).length;

    assert.equal(await client.write(leader, 'a'), 0);
    assert.deepEqual([await client.read(leader), longWrites()], [['a'], 0]);
    cluster.log(leader).tail.clear();
    assert.deepEqual([await client.read(leader), longWrites()], [['a'], 1]);
    await cluster.world.sleep(1_000);
    assert.deepEqual([await client.read(leader), longWrites()], [['a'], 1]);
  }));

test('the old records of a follower do not give way while producers wait for it in another partition', (context) =>
  play(1, async ({ cluster, client }) => {
    await cluster.create(orders, 6);
    await cluster.world.sleep(1_000);
    const led = cluster.partitions().flatMap(({ leader }, index) => (leader === 1 ? index : []));
    assert.equal(await client.write(1, 'old', { partition: led[0]! }), 0);
    cluster.log(1, orders, led[0]).tail.clear();
    cluster.cut(1, 2);
    cluster.cut(2, 1);
    const writes = context.mock.method(SimStream.prototype, 'write');
    const fetchAsFollower = async (maxBytes: number) => {
      writes.mock.resetCalls();
      const partitions = led.map((partition) =>
        fetchRequestPartition({ partition, partitionMaxBytes: 1_000 }),
      );
      const topics = [fetchRequestTopic({ topicId: cluster.log(1).topicId, partitions })];
      const replicaState = { replicaId: 2, replicaEpoch: copyingEpoch };
      const request = fetchRequest({ replicaState, maxBytes, topics });
      const { responses } = await client.ask(1, { api: fetchApi, version: 15, request });
      return {
        hasRecords: responses[0]!.partitions.map(({ records }) => recordBytesLength(records) > 0),
        givesWay: writes.mock.calls.some((call) => call.arguments.at(2) !== undefined),
      };
    };

    assert.deepEqual(await fetchAsFollower(1_000), { hasRecords: [true, false], givesWay: true });
    assert.equal(await client.write(1, 'new', { partition: led[1]!, acks: 1 }), 0);
    assert.deepEqual(await fetchAsFollower(1_000), { hasRecords: [true, true], givesWay: false });
    assert.deepEqual(await fetchAsFollower(1), { hasRecords: [true, false], givesWay: false });
  }));
