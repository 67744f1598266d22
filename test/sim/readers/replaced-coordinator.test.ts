/** A group coordinator whose session has ended answers only if its followers confirm that it still leads. */
import assert from 'node:assert/strict';
import { groupStatuses } from '../../../broker/process/broker-process.ts';
import {
  consumerGroupHeartbeatApi,
  consumerGroupHeartbeatRequest,
} from '../../../common/protocol/generated/consumer-group-heartbeat.ts';
import { describeGroupRetentionApi } from '../../../common/protocol/generated/describe-group-retention.ts';
import {
  describeGroupsApi,
  describeGroupsRequest,
} from '../../../common/protocol/generated/describe-groups.ts';
import { describeTopicReadersApi } from '../../../common/protocol/generated/describe-topic-readers.ts';
import { listGroupsApi, listGroupsRequest } from '../../../common/protocol/generated/list-groups.ts';
import { offsetFetchApi, offsetFetchRequest } from '../../../common/protocol/generated/offset-fetch.ts';
import { errorsIn } from '../../support/access-rules.ts';
import { readers } from '../scenario/scenario-client.ts';
import { type Actors, scenario } from '../scenario/scenario.ts';
import { orders } from '../scenario/scripted-cluster.ts';
import { offsetsTopic, ReadingGroup } from './reading-group.ts';

/** Joins another group on broker 3. Returns a function that sends a heartbeat. */
async function joinMember({ client }: Actors): Promise<() => Promise<object>> {
  const member = { groupId: 'members', memberId: 'member' };
  const beat = (fields: object) =>
    client.ask(3, {
      api: consumerGroupHeartbeatApi,
      version: 1,
      request: consumerGroupHeartbeatRequest({ ...member, ...fields }),
    });
  const joined = await beat({
    rebalanceTimeoutMs: 60_000,
    subscribedTopicNames: [orders],
    topicPartitions: [],
  });
  assert.deepEqual(errorsIn(joined), []);
  return () => beat({ memberEpoch: joined.memberEpoch });
}

/** Asks broker 3 for things that it has in memory. Returns the errors of each response. */
async function errorsOfReads({ client }: Actors, heartbeat: () => Promise<object>): Promise<string[]> {
  const responses = await Promise.all([
    client.ask(3, {
      api: offsetFetchApi,
      version: 7,
      request: offsetFetchRequest({ groupId: readers, topics: null }),
    }),
    heartbeat(),
    client.ask(3, {
      api: describeGroupsApi,
      version: 5,
      request: describeGroupsRequest({ groups: [readers] }),
    }),
    client.ask(3, { api: listGroupsApi, version: 4, request: listGroupsRequest() }),
    client.ask(3, { api: describeTopicReadersApi, version: 0, request: { topic: orders, shards: [0] } }),
  ]);
  return responses.map((response) => errorsIn(response).join());
}

scenario('a replaced coordinator returns no old offsets, and confirms no member', async (actors) => {
  const { cluster, client } = actors;
  await ReadingGroup.start(actors);
  assert.equal(await client.commit(3, 5), 5);
  const heartbeat = await joinMember(actors);
  cluster.cut(3, 1, 2);
  for (const id of [1, 2]) cluster.cut(id, 3);
  await cluster.until(() => cluster.broker(2).groups.machineOf(readers) !== undefined);
  assert.equal(await client.commit(2, 9), 9);

  const unavailable = 'COORDINATOR_NOT_AVAILABLE';
  assert.deepEqual(await errorsOfReads(actors, heartbeat), Array(5).fill(unavailable));
  const retention = { api: describeGroupRetentionApi, version: 0, request: { groupId: readers } };
  assert.deepEqual(errorsIn(await client.ask(3, retention)), [unavailable]);
  const status = groupStatuses(cluster.broker(3), cluster.machine(3).ports).status(readers);
  assert.deepEqual(status, { groupId: readers, found: false, available: false });
  const plan = await cluster.broker(3).control.reset(readers, { to: 'earliest', dryRun: true });
  assert.match(JSON.stringify(plan), /COORDINATOR_NOT_AVAILABLE/);
  assert.equal(await client.committed(2), 9);
});

scenario(
  'without a controller, a coordinator serves its groups while its followers are there',
  async (actors) => {
    const { cluster, client } = actors;
    await cluster.start([4]);
    await ReadingGroup.start(actors, {}, [3, 4]);
    assert.equal(await client.commit(3, 5), 5);
    const heartbeat = await joinMember(actors);
    const log = cluster.log(3, offsetsTopic);
    const { logEndOffset } = log;
    assert.deepEqual([await client.committed(3), log.logEndOffset], [5, logEndOffset]);
    cluster.kill(1, 2);
    await cluster.world.sleep(cluster.broker(3).config.brokerSessionTimeoutMs + 5_000);

    assert.deepEqual([await client.committed(3), log.logEndOffset], [5, logEndOffset + 1]);
    assert.deepEqual(await errorsOfReads(actors, heartbeat), Array(5).fill(''));

    // The writes that have confirmed the coordinator are not part of any group.
    await cluster.start([1, 2]);
    await cluster.stop(3);
    await cluster.until(() => cluster.broker(4).groups.machineOf(readers) !== undefined);
    assert.deepEqual([...cluster.broker(4).groups.machineOf(readers)!.groupIds()], [readers, 'members']);
    assert.equal(await client.committed(4), 5);
  },
);
