/** Rules 18 to 29 of docs/internals/cluster-rules.md: the metadata quorum. */
import assert from 'node:assert/strict';
import { metadataTopicId } from '../../../common/base/uuid.ts';
import { quorumCheck } from '../../../broker/observe/quorum-check.ts';
import { errorName } from '../../../common/protocol/error-codes.ts';
import { addRaftVoterApi, addRaftVoterRequest } from '../../../common/protocol/generated/add-raft-voter.ts';
import {
  fetchApi,
  fetchRequest,
  fetchRequestPartition,
  fetchRequestTopic,
} from '../../../common/protocol/generated/fetch.ts';
import { setDraining } from '../../../client/admin/broker-drain.ts';
import { assertWithin, frequentSnapshots, scenario, scenarioWith, twoInSync } from '../scenario/scenario.ts';
import { orders } from '../scenario/scripted-cluster.ts';
import { SteadyWriter } from '../scenario/steady-writer.ts';

const withSnapshots = scenarioWith(frequentSnapshots);

withSnapshots(
  'rule 18: a removed voter stays out after a snapshot and a restart, until it is added',
  async ({ cluster, admin }) => {
    await admin.removeVoter(3);
    await admin.trimMetadataLog();
    cluster.kill(1, 2, 3);
    await cluster.start([1, 2, 3]);
    await cluster.world.sleep(60_000);
    const { raft, self } = cluster.broker(3).quorum!.node;
    assert.equal(raft.isVoter, false);

    const voter = { voterId: 3, voterDirectoryId: self.directoryId, listeners: [...self.endpoints] };
    const request = addRaftVoterRequest({ ...voter, clusterId: null, timeoutMs: 3_000 });
    assert.equal(errorName((await admin.client.askAdmin(addRaftVoterApi, request)).errorCode), 'NONE');
    await cluster.until(() => cluster.voters.length === 3);
  },
);

scenario(
  'rule 19: the leader of the quorum can be removed, and hands over',
  async ({ cluster, client, admin }) => {
    await admin.removeVoter(1);
    await assertWithin(
      cluster,
      1_000,
      cluster.until(() => cluster.controller > 1),
    );
    assert.equal(cluster.voters.includes(1), false);
    await cluster.until(() => !cluster.broker(1).quorum!.isHere);
    assert.equal(await client.createTopic(1, orders, 3), 'NONE');
  },
);

scenario('rule 20: a node that has come and gone does not count for the majority', async ({ cluster }) => {
  await cluster.start([4]);
  await cluster.world.sleep(10_000);
  cluster.kill(1, 2, 3, 4);
  await cluster.start([2, 3]);
  assert.deepEqual(cluster.voters, [1, 2, 3]);
});

withSnapshots(
  'rule 23: a node applies new metadata although its copy of a snapshot was interrupted',
  async ({ cluster, admin }) => {
    cluster.kill(3);
    await admin.trimMetadataLog();
    const started = cluster.start([3]);
    const { node } = cluster.broker(1).quorum!;
    await new Promise<void>((resolve) => {
      node.onFetchSnapshot = () => new Promise(() => resolve());
    });
    cluster.kill(1);
    await assertWithin(cluster, 5_000, started);
    await assertWithin(cluster, 1_000, cluster.create(orders, [3, 2]));
  },
);

scenario('rule 25: what a follower has confirmed survives its power cut', async ({ cluster, client }) => {
  await cluster.create(orders, [1, 2, 3], twoInSync);
  const writer = new SteadyWriter(cluster, client, 10);
  for (let round = 0; round < 6; round++) {
    // The leader of the records, or of the metadata, stays away. The disks of the others are slower than the network.
    const isMetadata = round % 2 === 1;
    const leader = isMetadata ? cluster.controller : cluster.partition().leader;
    const followers = [1, 2, 3].filter((id) => id !== leader);
    for (const id of followers) cluster.machine(id).diskSlowness = 20;
    assert.equal(await client.createTopic(leader, `topic-${round}`), 'NONE');
    if (!isMetadata) await writer.progress();
    cluster.cutPower(1, 2, 3);
    for (const id of followers) cluster.machine(id).diskSlowness = 1;
    await cluster.start(followers);
    assert.equal(cluster.partitions(`topic-${round}`).length, 1);
    await writer.progress();
    await cluster.start([leader]);
    await cluster.untilWhole();
  }
  await writer.assertComplete();
});

scenario(
  'rule 26: brokers that start 20 seconds apart form one cluster, with and without data',
  async ({ cluster }) => {
    for (const [end, order] of [
      ['erase', [3, 1, 2]],
      ['kill', [2, 3, 1]],
    ] as const) {
      cluster[end](1, 2, 3);
      await Promise.all(
        order.map((id, at) => cluster.world.sleep(20_000 * at).then(() => cluster.start([id]))),
      );
      await cluster.until(() => cluster.voters.length === 3);
      await cluster.create(`after-${end}`, 3);
      assert.equal(new Set(order.map((id) => cluster.broker(id).storage.identity.clusterId)).size, 1);
    }
  },
);

scenario(
  'rule 27: a voter that returns with other addresses is reached there',
  async ({ cluster, admin }) => {
    await cluster.create(orders, [2, 3]);
    await cluster.stop(3);
    await cluster.startWith(3, ['listeners=PLAINTEXT://10.0.0.3:9192,CONTROLLER://10.0.0.3:9193']);
    await cluster.untilWhole();
    await admin.move([3, 2]);
    await cluster.client.produce(orders, ['first']);
    assert.deepEqual(await cluster.values(2), ['first']);
    await cluster.world.sleep(5_000);
    cluster.kill(1);
    await assertWithin(
      cluster,
      1_500,
      cluster.until(() => cluster.isFenced(1)),
    );
  },
);

scenario(
  'rule 26, rule 28: a voter without a leader is not ready, and tells so in its response to a fetch',
  async ({ cluster, client }) => {
    const { node } = cluster.broker(3).quorum!;
    cluster.kill(1, 2);
    await cluster.world.sleep(5_000);
    assert.equal(quorumCheck(node).state, 'failed');
    const partitions = [fetchRequestPartition({ currentLeaderEpoch: node.raft.epoch, lastFetchedEpoch: 0 })];
    const request = fetchRequest({ topics: [fetchRequestTopic({ topicId: metadataTopicId, partitions })] });
    const { responses } = await client.ask(3, { api: fetchApi, version: 17, request, port: 9093 });
    const { errorCode, currentLeader } = responses[0]!.partitions[0]!;
    assert.deepEqual([errorName(errorCode), currentLeader.leaderId], ['NOT_LEADER_OR_FOLLOWER', -1]);
  },
);

scenario(
  'rule 29: the quorum grows to five voters and shrinks to three, one voter at a time',
  async ({ cluster, admin }) => {
    const untilVoters = async (...counts: readonly number[]): Promise<void> => {
      for (const count of counts) await cluster.until(() => cluster.voters.length === count);
    };
    await Promise.all([untilVoters(4, 5), cluster.start([4, 5])]);
    await Promise.all([untilVoters(4, 3), ...[4, 5].map((id) => setDraining(admin.client, id, true))]);
    assert.deepEqual(cluster.voters, [1, 2, 3]);
  },
);
