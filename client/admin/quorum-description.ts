/** Describes the metadata quorum: its leader, its voters and the nodes that follow without a vote. */
import { sleep } from '../../common/port/timers.ts';
import { errorCode } from '../../common/protocol/error-codes.ts';
import {
  describeQuorumApi,
  describeQuorumRequest,
  describeQuorumRequestPartition,
  describeQuorumRequestTopic,
  type DescribeQuorumResponseCurrentVoter,
  type DescribeQuorumResponseObserver,
} from '../../common/protocol/generated/describe-quorum.ts';
import type { Cluster } from '../cluster.ts';
import { ApiError } from '../errors.ts';

export interface QuorumNodeDescription {
  readonly id: number;
  readonly role: 'leader' | 'voter' | 'observer';
  /** Number of records that the node lacks; undefined if it has not fetched from this leader. */
  readonly lag: number | undefined;
  /** Time since it had all records, by the clock of the leader. */
  readonly lagMs: number | undefined;
}

export interface QuorumDescription {
  readonly leaderId: number;
  readonly epoch: number;
  readonly highWatermark: number;
  /** The leader first, then voters, then observers. */
  readonly nodes: readonly QuorumNodeDescription[];
}

const metadataTopic = '__cluster_metadata';
const votersPollMs = 50;

/** Returns undefined if the cluster has no metadata quorum, or if its leader is unknown. */
export async function describeQuorum(cluster: Cluster): Promise<QuorumDescription | undefined> {
  const connection = await cluster.any();
  if (!connection.serves(describeQuorumApi)) return undefined;
  const partitions = [describeQuorumRequestPartition({ partitionIndex: 0 })];
  const topics = [describeQuorumRequestTopic({ topicName: metadataTopic, partitions })];
  const response = await connection.request(describeQuorumApi, describeQuorumRequest({ topics }));
  const partition = response.topics[0]?.partitions[0];
  const code = response.errorCode === errorCode.NONE ? (partition?.errorCode ?? 0) : response.errorCode;
  if (code === errorCode.NOT_CONTROLLER || code === errorCode.NOT_LEADER_OR_FOLLOWER) return undefined;
  if (code !== errorCode.NONE) throw new ApiError(code, 'the metadata quorum', response.errorMessage);
  if (partition === undefined) return undefined;
  const { leaderId, leaderEpoch: epoch, highWatermark, currentVoters, observers } = partition;
  const leader = currentVoters.find(({ replicaId }) => replicaId === leaderId);
  const describe = (
    replica: DescribeQuorumResponseCurrentVoter | DescribeQuorumResponseObserver,
    role: QuorumNodeDescription['role'],
  ): QuorumNodeDescription => {
    const { replicaId: id, logEndOffset, lastCaughtUpTimestamp } = replica;
    const isKnown = leader !== undefined && logEndOffset >= 0;
    const hasTime = leader !== undefined && leader.lastFetchTimestamp >= 0 && lastCaughtUpTimestamp >= 0;
    return {
      id,
      role,
      lag: isKnown ? Math.max(0, leader.logEndOffset - logEndOffset) : undefined,
      lagMs: hasTime ? Math.max(0, leader.lastFetchTimestamp - lastCaughtUpTimestamp) : undefined,
    };
  };
  const others = currentVoters.filter((voter) => voter !== leader);
  const nodes = [
    ...(leader === undefined ? [] : [describe(leader, 'leader')]),
    ...others.map((voter) => describe(voter, 'voter')),
    ...observers.map((observer) => describe(observer, 'observer')),
  ];
  return { leaderId, epoch, highWatermark, nodes };
}

/**
 * Resolves when the quorum has `count` voters. Brokers of a new cluster become voters one after the other. Until then, the loss of one
 * can stop the cluster.
 */
export async function untilVoters(cluster: Cluster, count: number, timeoutMs: number): Promise<void> {
  const { clock, timers } = cluster.ports;
  const deadline = clock.monotonic() + timeoutMs;
  for (;;) {
    const quorum = await cluster.retry(() => describeQuorum(cluster));
    const voters = quorum?.nodes.filter(({ role }) => role !== 'observer').length ?? 0;
    if (voters >= count) return;
    if (clock.monotonic() > deadline)
      throw new Error(`${voters} of ${count} brokers vote after ${timeoutMs} ms`);
    await sleep(timers, votersPollMs);
  }
}
