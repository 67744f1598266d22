// AlterPartition: the error codes are those of Apache Kafka 4.4.

import assert from 'node:assert/strict';
import test from 'node:test';
import { ClusterFixture } from '../../../test/sim/metadata/cluster-fixture.ts';
import { errorName } from '../../../common/protocol/error-codes.ts';
import {
  alterPartitionRequest,
  alterPartitionRequestPartition,
  type AlterPartitionRequestPartition,
  type AlterPartitionResponsePartition,
} from '../../../common/protocol/generated/alter-partition.ts';

interface Proposal extends Partial<AlterPartitionRequestPartition> {
  readonly sender?: number;
  readonly isr?: readonly number[];
  /** Broker epochs that are not the current ones. */
  readonly epochs?: Readonly<Record<number, number>>;
}

function propose(
  cluster: ClusterFixture,
  { sender = 1, isr = [1, 2, 3], epochs = {}, ...fields }: Proposal = {},
): AlterPartitionResponsePartition {
  const { leaderEpoch, partitionEpoch } = cluster.partition();
  const partition = alterPartitionRequestPartition({
    leaderEpoch,
    partitionEpoch,
    newIsrWithEpochs: isr.map((brokerId) => ({
      brokerId,
      brokerEpoch: epochs[brokerId] ?? cluster.broker(brokerId)?.epoch ?? 0,
    })),
    ...fields,
  });
  const response = cluster.do(
    'alterPartition',
    alterPartitionRequest({
      brokerId: sender,
      brokerEpoch: cluster.broker(sender).epoch,
      topics: [{ topicId: cluster.topicId(), partitions: [partition] }],
    }),
  );
  return response.topics[0]!.partitions[0]!;
}

const refusals: Readonly<Record<string, readonly [string, Proposal]>> = {
  'an unknown partition': ['UNKNOWN_TOPIC_OR_PARTITION', { partitionIndex: 7 }],
  'a leader epoch of the future': ['NOT_CONTROLLER', { leaderEpoch: 99 }],
  'a partition epoch of the future': ['NOT_CONTROLLER', { partitionEpoch: 99 }],
  'an old leader epoch': ['FENCED_LEADER_EPOCH', { leaderEpoch: -1 }],
  'an old partition epoch': ['INVALID_UPDATE_VERSION', { partitionEpoch: -1 }],
  'a sender that does not lead': ['INVALID_REQUEST', { sender: 2 }],
  'an ISR without the leader': ['INVALID_REQUEST', { isr: [2, 3] }],
  'an ISR with a broker that is no replica': ['INVALID_REQUEST', { isr: [1, 4] }],
  'an ISR with the same broker twice': ['INVALID_REQUEST', { isr: [1, 2, 2] }],
  'a leader that begins to recover by itself': ['INVALID_REQUEST', { isr: [1], leaderRecoveryState: 1 }],
  'a member with an old broker epoch': ['INELIGIBLE_REPLICA', { epochs: { 2: 0 } }],
};

for (const [what, [expected, proposal]] of Object.entries(refusals)) {
  test(`AlterPartition refuses ${what} with ${expected}`, () => {
    const cluster = new ClusterFixture();
    assert.equal(errorName(propose(cluster, proposal).errorCode), expected);
    assert.deepEqual(cluster.records, []);
  });
}

test('AlterPartition refuses a fenced member, and accepts it when it is active again', () => {
  const cluster = new ClusterFixture();
  cluster.fence(3);
  assert.deepEqual(cluster.partition().isr, [1, 2]);
  assert.equal(errorName(propose(cluster).errorCode), 'INELIGIBLE_REPLICA');
  cluster.heartbeat(3);
  const { partitionEpoch } = cluster.partition();
  assert.deepEqual(propose(cluster, { epochs: { 3: -1 } }), {
    partitionIndex: 0,
    errorCode: 0,
    leaderId: 1,
    leaderEpoch: 0,
    isr: [1, 2, 3],
    leaderRecoveryState: 0,
    partitionEpoch: partitionEpoch + 1,
  });
});

test('AlterPartition refuses the whole request of a sender with an old broker epoch, and an unknown topic id', () => {
  const cluster = new ClusterFixture();
  const send = (brokerEpoch: number): ReturnType<typeof cluster.do<'alterPartition'>> => {
    const partitions = [alterPartitionRequestPartition()];
    const topics = [{ topicId: cluster.broker(1).incarnationId, partitions }];
    return cluster.do('alterPartition', alterPartitionRequest({ brokerId: 1, brokerEpoch, topics }));
  };
  assert.equal(errorName(send(-1).errorCode), 'STALE_BROKER_EPOCH');
  const { errorCode, topics } = send(cluster.broker(1).epoch);
  assert.equal(errorCode, 0);
  assert.equal(errorName(topics[0]!.partitions[0]!.errorCode), 'UNKNOWN_TOPIC_ID');
});

test('two proposals for one partition in a request: the second is out of date', () => {
  const cluster = new ClusterFixture();
  const { epoch: brokerEpoch } = cluster.broker(1);
  const partition = alterPartitionRequestPartition({ newIsrWithEpochs: [{ brokerId: 1, brokerEpoch }] });
  const topics = [{ topicId: cluster.topicId(), partitions: [partition, partition] }];
  const response = cluster.do('alterPartition', alterPartitionRequest({ brokerId: 1, brokerEpoch, topics }));
  assert.deepEqual(
    response.topics[0]!.partitions.map((result) => errorName(result.errorCode)),
    ['NONE', 'INVALID_UPDATE_VERSION'],
  );
});

test('a leader whose proposal ends its leadership gets NEW_LEADER_ELECTED', () => {
  const cluster = new ClusterFixture();
  const partitions = [{ partitionIndex: 0, replicas: [4, 2, 3] }];
  cluster.do('alterReassignments', {
    timeoutMs: 0,
    allowReplicationFactorChange: true,
    topics: [{ name: 't', partitions }],
  });
  assert.equal(errorName(propose(cluster, { isr: [1, 2, 3, 4] }).errorCode), 'NEW_LEADER_ELECTED');
  assert.deepEqual(cluster.state(), [[4, 2, 3], [2, 3, 4], 4]);
});
