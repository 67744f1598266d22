// GET /v1/groups on a running broker, for both group protocols: the lag of records that can still be consumed, the members with
// their partitions, and the latest rebalance. Unknown values are absent.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import type { GroupStatus, KnownGroup } from '../../../common/admin-api/group-status.ts';
import { ConsumerSide } from '../../support/groups/consumer-side.ts';
import { memberKinds } from '../groups/members.ts';
import { eventually } from '../../support/brokers/peer-fixture.ts';
import { batchOf, record } from '../../support/wire/batch.ts';
import { RunningBroker } from '../../support/brokers/running-broker.ts';

const running = new RunningBroker();
const hourMs = 3_600_000;

async function statusOf(...groupIds: string[]): Promise<GroupStatus[]> {
  const query = groupIds.map((groupId) => `group=${encodeURIComponent(groupId)}`).join('&');
  const { status, body } = await running.get<{ groups: GroupStatus[] }>(`/v1/groups?${query}`);
  assert.equal(status, 200);
  return body.groups;
}

async function known(groupId: string): Promise<KnownGroup> {
  const [status] = await statusOf(groupId);
  assert.ok(status?.found);
  return status;
}

/** Creates a topic with `counts` records per partition. They are one hour apart, the latest one is one hour old. */
async function topicOf(name: string, counts: readonly number[]): Promise<void> {
  await running.client.createTopic(name, { partitions: counts.length });
  for (const [partition, count] of counts.entries())
    for (let left = count; left > 0; left--)
      await running.client.append(
        name,
        batchOf([record('value', { timestamp: Date.now() - left * hourMs })]),
        partition,
      );
}

test('the lag of an empty group counts records that can still be consumed, and is absent without a commit', async () => {
  assert.deepEqual(await statusOf('never'), [{ groupId: 'never', found: false, available: true }]);
  await topicOf('orders', [4, 4, 4, 0]);
  await running.client.mustCommit('billing', 'orders', [1, 4, undefined, 0]);
  await running.client.deleteRecords('orders', 2);
  const bytesOfOne = batchOf([record('value')]).length;
  const { partitions, ...group } = await known('billing');
  assert.deepEqual(group, {
    groupId: 'billing',
    found: true,
    available: true,
    protocol: 'classic',
    state: 'Empty',
    generation: 0,
    coordinator: 1,
    members: [],
  });
  const [first, second, third, fourth] = partitions;
  assert.deepEqual(
    { ...first, lag: { ...first!.lag, seconds: Math.floor(first!.lag.seconds! / 3_600) } },
    {
      topic: 'orders',
      partition: 0,
      committedOffset: 1,
      startOffset: 2,
      endOffset: 4,
      lag: { records: 2, bytes: 2 * bytesOfOne, seconds: 2 },
    },
    'the lag must start at the log start offset, which is after the committed offset',
  );
  assert.deepEqual(second!.lag, { records: 0, bytes: 0, seconds: 0 });
  assert.deepEqual(third, { topic: 'orders', partition: 2, startOffset: 0, endOffset: 4, lag: {} });
  assert.deepEqual(fourth!.lag, { records: 0, bytes: 0, seconds: 0 });
});

test('accepts 1 to 500 group ids and returns the groups in the same order', async () => {
  const names = Array.from({ length: 500 }, (_, at) => `${'g'.repeat(200)}${at}`);
  assert.deepEqual(
    (await statusOf(...names)).map(({ groupId }) => groupId),
    names,
  );
  const query = [...names, 'one more'].map((name) => `group=${name}`).join('&');
  assert.equal((await running.get(`/v1/groups?${query}`)).status, 400);
  assert.equal((await running.get('/v1/groups')).status, 400);
});

test('shows the members of a classic group, their partitions and the latest rebalance', async () => {
  await topicOf('live', [1, 1]);
  const began = Date.now();
  const member = await memberKinds[0]!.start({
    bootstrap: running.bootstrap,
    groupId: 'live',
    topic: 'live',
  });
  const group = await eventually(
    () => known('live'),
    ({ state, partitions }) => state === 'Stable' && partitions.length === 2,
  );
  assert.equal(group.protocol, 'classic');
  const [only] = group.members;
  assert.equal(only?.partitions, 2);
  assert.equal(only.host, '127.0.0.1');
  assert.deepEqual(
    group.partitions.map(({ memberId }) => memberId),
    [only.memberId, only.memberId],
  );
  assert.equal(group.lastRebalance?.reason, 'member_joined');
  assert.ok(group.lastRebalance.timeMs >= began && group.lastRebalance.timeMs <= Date.now());
  await member.leave();
});

test('shows the members of a consumer group, with instance ids of static members', async () => {
  const side = await ConsumerSide.connect(running.bootstrap, { modern: 2 });
  const one = { groupId: 'modern', memberId: 'one', instance: 'i1' };
  const { assigned } = await side.beat({ ...one, topics: ['modern'] });
  await side.beat({ ...one, epoch: 'own', owned: assigned! });
  const group = await known('modern');
  assert.equal(group.protocol, 'consumer');
  assert.equal(group.state, 'Stable');
  assert.deepEqual(
    group.members.map(({ memberId, instanceId, partitions }) => ({ memberId, instanceId, partitions })),
    [{ memberId: 'one', instanceId: 'i1', partitions: 2 }],
  );
  assert.deepEqual(
    group.partitions.map(({ memberId, committedOffset, lag }) => ({ memberId, committedOffset, lag })),
    Array.from({ length: 2 }, () => ({ memberId: 'one', committedOffset: undefined, lag: {} })),
  );
  await side.close();
});

test('after a restart the lag is known again, but not the latest rebalance', async () => {
  await running.restart();
  await eventually(
    () => statusOf('billing'),
    ([status]) => status!.available,
  );
  // The record at a log end that is not in memory is read once, in the background.
  const { lastRebalance } = await eventually(
    () => known('billing'),
    ({ partitions }) => partitions[0]?.lag.records === 2,
  );
  assert.equal(lastRebalance, undefined);
});
