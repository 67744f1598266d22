/** The coordinator of a group resets it, although other brokers have the partitions that the group reads. */
import assert from 'node:assert/strict';
import { test } from 'node:test';

import {
  ControlRefusal,
  type ResetOffset,
  type ResetRequest,
} from '../../../common/admin-api/group-control.ts';
import { commitOffsets, committedOffsets } from '../../../client/groups/group-offsets.ts';
import { ClusterOfThree } from '../world/cluster-of-three.ts';

const groupId = 'readers';
/** One topic on each broker, with a single replica. */
const topics = ['on-1', 'on-2', 'on-3'];

test('a group is reset in all partitions, whichever brokers have their replicas', async () => {
  const three = new ClusterOfThree(1);
  const { world, client } = three;
  await world.run(async () => {
    await three.startAll();
    for (const [at, topic] of topics.entries()) {
      await three.create(topic, [at + 1]);
      await client.produce(topic, ['a', 'b']);
    }
    await world.sleep(1_000);
    const timeMs = world.machine('10.0.0.9').clock.wall();
    for (const topic of topics) await client.produce(topic, ['c', 'd']);
    const committed = topics.map((topic) => ({ topic, partition: 0, offset: 1 }));
    await commitOffsets(client.cluster, groupId, committed);
    const coordinator = [...three.brokers.values()].find(
      ({ groups }) => groups.machineOf(groupId) !== undefined,
    )!;
    const reset = async (request: Omit<ResetRequest, 'dryRun'>): Promise<readonly ResetOffset[]> => {
      const answer = await coordinator.control.reset(groupId, { ...request, dryRun: false });
      assert.ok(!(answer instanceof ControlRefusal), JSON.stringify(answer));
      return answer.offsets;
    };
    const moved = (from: number, to: number, asked?: number): ResetOffset[] =>
      topics.map((topic) => ({ topic, partition: 0, from, to, asked }));

    assert.deepEqual(await reset({ to: 'earliest' }), moved(1, 0));
    assert.deepEqual(await reset({ to: 'time', timeMs }), moved(0, 2));
    assert.deepEqual(await reset({ to: 'latest' }), moved(2, 4));
    const offsets = topics.map((topic) => ({ topic, partition: 0, offset: 9 }));
    assert.deepEqual(await reset({ to: 'offsets', offsets }), moved(4, 4, 9));
    assert.deepEqual(
      (await committedOffsets(client.cluster, groupId)).map(({ topic, offset }) => [topic, offset]),
      topics.map((topic) => [topic, 4]),
    );

    const elsewhere = [...three.brokers.values()].find((broker) => broker !== coordinator)!;
    const refusal = await elsewhere.control.reset(groupId, { to: 'latest', dryRun: false });
    assert.ok(refusal instanceof ControlRefusal);
    assert.deepEqual([refusal.kind, refusal.kafkaErrorCode], ['unavailable', 'NOT_COORDINATOR']);

    const other = coordinator.storage.identity.nodeId === 3 ? 2 : 3;
    three.kill(other);
    const answer = await coordinator.control.reset(groupId, { to: 'latest', dryRun: false });
    assert.ok(answer instanceof ControlRefusal);
    assert.equal(answer.kind, 'unavailable');
  });
});
