// ElectLeaders, and the settings that decide who can lead. The error codes are those of Apache Kafka 4.4.

import assert from 'node:assert/strict';
import test from 'node:test';
import { ClusterFixture } from '../../../test/sim/metadata/cluster-fixture.ts';
import { brokerId } from '../../../common/base/brand.ts';
import type { ComparedLogs } from './automatic-election.ts';
import { errorName } from '../../../common/protocol/error-codes.ts';
import { electLeadersRequest } from '../../../common/protocol/generated/elect-leaders.ts';

type Results = readonly (readonly [string, number, string])[];

/** Elects leaders of partition 0 of each topic. Null: of all partitions. */
function elect(
  cluster: ClusterFixture,
  type: 'preferred' | 'unclean',
  names: readonly string[] | null,
): Results {
  const request = electLeadersRequest({
    electionType: type === 'preferred' ? 0 : 1,
    topicPartitions: names?.map((topic) => ({ topic, partitions: [0] })) ?? null,
  });
  return cluster
    .do('electLeaders', request)
    .replicaElectionResults.flatMap(({ topic, partitionResult }) =>
      partitionResult.map((result) => [topic, result.partitionId, errorName(result.errorCode)] as const),
    );
}

function setConfig(cluster: ClusterFixture, type: number, config: string, value: string): void {
  const resource = { type, name: type === 2 ? 't' : '' };
  const changes = [{ name: config, operation: 'set' as const, value }];
  cluster.do('alterConfigs', { resources: [{ resource, changes }], replace: false, validateOnly: false });
}

test('an election of preferred leaders changes only the partitions that need and can have it', () => {
  const cluster = new ClusterFixture();
  cluster.create('moved', [4, 1]);
  cluster.create('stuck', [5, 1]);
  cluster.fence(4, 5);
  cluster.heartbeat(4);
  // Broker 4 is active again, but only a proposal of the leader brings it back into the ISR.
  assert.deepEqual(elect(cluster, 'preferred', ['t', 'moved', 'none']), [
    ['t', 0, 'ELECTION_NOT_NEEDED'],
    ['moved', 0, 'PREFERRED_LEADER_NOT_AVAILABLE'],
    ['none', 0, 'UNKNOWN_TOPIC_OR_PARTITION'],
  ]);
  const order = { timeoutMs: 0, allowReplicationFactorChange: true };
  const partitions = [{ partitionIndex: 0, replicas: [3, 1, 2] }];
  cluster.do('alterReassignments', { ...order, topics: [{ name: 't', partitions }] });
  assert.deepEqual(elect(cluster, 'preferred', null), [
    ['moved', 0, 'PREFERRED_LEADER_NOT_AVAILABLE'],
    ['stuck', 0, 'PREFERRED_LEADER_NOT_AVAILABLE'],
    ['t', 0, 'NONE'],
  ]);
  assert.equal(cluster.partition().leader, 3);
});

test('an unclean election is made on request, for partitions without a leader', () => {
  const cluster = new ClusterFixture();
  cluster.fence(2, 3);
  cluster.fence(1);
  assert.deepEqual(elect(cluster, 'unclean', ['t']), [['t', 0, 'ELIGIBLE_LEADERS_NOT_AVAILABLE']]);
  cluster.heartbeat(3);
  assert.equal(cluster.partition().leader, -1);
  assert.deepEqual(elect(cluster, 'unclean', ['t']), [['t', 0, 'NONE']]);
  assert.deepEqual([cluster.partition().leader, cluster.partition().leaderRecoveryState], [3, 1]);
  assert.deepEqual(elect(cluster, 'unclean', ['t']), [['t', 0, 'ELECTION_NOT_NEEDED']]);
  const { errorCode } = cluster.do('electLeaders', electLeadersRequest({ electionType: 7 }));
  assert.equal(errorName(errorCode), 'INVALID_REQUEST');
});

for (const [scope, type] of [
  ['the topic', 2],
  ['all brokers', 4],
] as const) {
  test(`unclean.leader.election.enable of ${scope} takes effect at once`, () => {
    const cluster = new ClusterFixture();
    cluster.fence(2, 3);
    cluster.fence(1);
    cluster.heartbeat(2);
    assert.equal(cluster.partition().leader, -1);
    setConfig(cluster, type, 'unclean.leader.election.enable', 'true');
    assert.equal(cluster.partition().leader, 2);
  });

  test(`a lower min.insync.replicas of ${scope} empties the ELR in the same batch`, () => {
    const cluster = new ClusterFixture();
    setConfig(cluster, type, 'min.insync.replicas', '2');
    cluster.fence(2, 3);
    assert.deepEqual(cluster.partition().eligibleLeaderReplicas, [2, 3]);
    setConfig(cluster, type, 'min.insync.replicas', '1');
    assert.deepEqual(
      cluster.records.map((record) => record.type),
      ['ConfigRecord', 'PartitionChangeRecord'],
    );
    assert.deepEqual(cluster.partition().eligibleLeaderReplicas, []);
  });
}

test('an automatic unclean election takes the newest history, and ignores an outdated comparison', () => {
  const cluster = new ClusterFixture();
  cluster.fence(2, 3);
  cluster.fence(1);
  cluster.heartbeat(2);
  cluster.heartbeat(3);
  const topicId = cluster.image.topics.visibleByName.get('t')!.id;
  const { leaderEpoch } = cluster.partition();
  const replicas = [
    { broker: brokerId(2), leaderEpoch: 0, endOffset: 900 },
    { broker: brokerId(3), leaderEpoch: 1, endOffset: 500 },
  ];
  const leaderAfter = (changes: Partial<ComparedLogs>): number => {
    cluster.do('electLongestLogs', [{ topicId, index: 0, leaderEpoch, replicas, ...changes }]);
    return cluster.partition().leader;
  };
  assert.equal(leaderAfter({}), -1, 'the setting is off');
  setConfig(cluster, 2, 'unclean.leader.election.enable', 'true');
  assert.equal(leaderAfter({ leaderEpoch: leaderEpoch - 1 }), -1);
  assert.equal(leaderAfter({ replicas: replicas.slice(0, 1) }), -1, 'broker 3 was not asked');
  assert.equal(leaderAfter({}), 3);
});
