// AlterPartitionReassignments and ListPartitionReassignments. The error codes are those of Apache Kafka 4.4.

import assert from 'node:assert/strict';
import test from 'node:test';
import { ClusterFixture } from '../../../test/sim/metadata/cluster-fixture.ts';
import { errorName } from '../../../common/protocol/error-codes.ts';
import {
  alterPartitionRequest,
  alterPartitionRequestPartition,
} from '../../../common/protocol/generated/alter-partition.ts';
import { currentReassignments } from '../metadata/reassignments.ts';

function move(
  cluster: ClusterFixture,
  replicas: number[] | null,
  fields: { name?: string; index?: number; sameFactor?: boolean } = {},
): string {
  const { name = 't', index = 0, sameFactor = false } = fields;
  const { responses } = cluster.do('alterReassignments', {
    timeoutMs: 0,
    allowReplicationFactorChange: !sameFactor,
    topics: [{ name, partitions: [{ partitionIndex: index, replicas }] }],
  });
  return errorName(responses[0]!.partitions[0]!.errorCode);
}

/** The leader proposes this ISR. */
function inSync(cluster: ClusterFixture, ...isr: readonly number[]): void {
  const { leader, leaderEpoch, partitionEpoch } = cluster.partition();
  const newIsrWithEpochs = isr.map((brokerId) => ({ brokerId, brokerEpoch: -1 }));
  const partition = alterPartitionRequestPartition({ leaderEpoch, partitionEpoch, newIsrWithEpochs });
  const topics = [{ topicId: cluster.topicId(), partitions: [partition] }];
  const brokerEpoch = cluster.broker(leader).epoch;
  cluster.do('alterPartition', alterPartitionRequest({ brokerId: leader, brokerEpoch, topics }));
}

const refusals: Readonly<
  Record<
    string,
    readonly [string, ...(Parameters<typeof move> extends [unknown, ...infer Rest] ? Rest : never)]
  >
> = {
  'an unknown topic': ['UNKNOWN_TOPIC_OR_PARTITION', [1], { name: 'none' }],
  'an unknown partition': ['UNKNOWN_TOPIC_OR_PARTITION', [1], { index: 4 }],
  'an empty assignment': ['INVALID_REPLICA_ASSIGNMENT', []],
  'an unregistered broker': ['INVALID_REPLICA_ASSIGNMENT', [1, 9]],
  'another number of replicas, if the request forbids it': [
    'INVALID_REPLICATION_FACTOR',
    [1, 2],
    { sameFactor: true },
  ],
  'a cancellation without a reassignment': ['NO_REASSIGNMENT_IN_PROGRESS', null],
};

for (const [what, [expected, ...request]] of Object.entries(refusals)) {
  test(`a reassignment refuses ${what} with ${expected}`, () => {
    const cluster = new ClusterFixture();
    assert.equal(move(cluster, ...request), expected);
    assert.deepEqual(cluster.records, []);
  });
}

test('a reassignment is listed until its new replicas are in sync', () => {
  const cluster = new ClusterFixture();
  const listed = (topics: Parameters<typeof currentReassignments>[1]): unknown =>
    currentReassignments(cluster.image.topics, topics);
  assert.equal(move(cluster, [4, 2, 3]), 'NONE');
  const partitions = [
    { partitionIndex: 0, replicas: [4, 2, 3, 1], addingReplicas: [4], removingReplicas: [1] },
  ];
  assert.deepEqual(listed(null), [{ name: 't', partitions }]);
  assert.deepEqual(listed([{ name: 't', partitionIndexes: [0, 5] }]), [{ name: 't', partitions }]);
  assert.deepEqual(listed([{ name: 'none', partitionIndexes: [0] }]), []);
  inSync(cluster, 1, 2, 3, 4);
  assert.deepEqual(cluster.state(), [[4, 2, 3], [2, 3, 4], 4]);
  assert.deepEqual(listed(null), []);
});

test('a canceled reassignment restores the original replicas', () => {
  const cluster = new ClusterFixture();
  move(cluster, [4, 5]);
  inSync(cluster, 1, 2, 3, 4);
  assert.equal(move(cluster, null), 'NONE');
  assert.deepEqual(cluster.state(), [[1, 2, 3], [1, 2, 3], 1]);
});

test('a canceled reassignment keeps a new replica as long as it is the only one in sync', () => {
  const cluster = new ClusterFixture();
  move(cluster, [4, 5]);
  inSync(cluster, 1, 4);
  cluster.fence(1);
  assert.equal(move(cluster, null), 'NONE');
  assert.deepEqual(cluster.state(), [[1, 2, 3, 4], [4], 4]);
  inSync(cluster, 4, 2);
  assert.deepEqual(cluster.state(), [[1, 2, 3], [2], 2]);
});

test('a second target replaces the first; a replica of the first is kept only if it is in sync', () => {
  const cluster = new ClusterFixture();
  move(cluster, [4, 5]);
  inSync(cluster, 1, 2, 3, 5);
  move(cluster, [4, 3]);
  assert.deepEqual(cluster.partition().replicas, [4, 3, 5, 1, 2]);
  move(cluster, [3, 1]);
  assert.deepEqual(cluster.state(), [[3, 1], [1, 3], 1]);
});

test('a partition that is added during a reassignment has the final number of replicas', () => {
  const cluster = new ClusterFixture();
  move(cluster, [4, 5]);
  const topics = [{ name: 't', count: 2, assignments: null }];
  cluster.do('createPartitions', { topics, validateOnly: false });
  assert.equal(cluster.image.topics.visibleByName.get('t')?.partitions[1]?.replicas.length, 2);
});

test('max.broker.partitions also limits the partitions that are moved to a broker', () => {
  const cluster = new ClusterFixture();
  cluster.create('u', [4]);
  const changes = [{ name: 'max.broker.partitions', operation: 'set' as const, value: '1' }];
  const resources = [{ resource: { type: 4, name: '' }, changes }];
  cluster.do('alterConfigs', { resources, replace: false, validateOnly: false });
  assert.equal(move(cluster, [4, 2, 3]), 'POLICY_VIOLATION');
  assert.equal(move(cluster, [5, 2, 3]), 'NONE');
});
