// The state of the quorum, for administrators: a sentence about a missing leader, and Kafka's DescribeQuorum (KIP-595, KIP-836, KIP-853),
// which only the leader can answer.

import type { MonotonicMs } from '../../../common/base/brand.ts';
import { zeroUuid } from '../../../common/base/uuid.ts';
import type { ReplicaProgress } from '../../core/raft/leadership.ts';
import { isSameReplica, type ReplicaKey } from '../../core/raft/voter-set.ts';
import { metadataTopicName } from '../../core/metadata/topic-name.ts';
import type { Clock } from '../../../common/port/clock.ts';
import * as wire from '../../../common/protocol/generated/describe-quorum.ts';
import type { QuorumNode } from './quorum-node.ts';

/** The fields that voters and observers have in common. */
type ReplicaState = wire.DescribeQuorumResponseCurrentVoter & wire.DescribeQuorumResponseObserver;

const unknown = -1;

/** Returns undefined if this node leads, or hears its leader. */
export function leaderProblem({ raft }: Pick<QuorumNode, 'raft'>): string | undefined {
  if (raft.hasLiveLeader) return undefined;
  const { voters, majority } = raft.voters;
  const problem = 'no leader of the metadata quorum is known';
  if (voters.length === 0) return problem;
  const nodes = voters.map(({ id }) => id).join(', ');
  return `${problem}; of its voters (nodes ${nodes}), at least ${majority} must run`;
}

/** Returns undefined if this node does not lead. Directory ids and addresses exist since version 2. */
export function describeQuorum(
  { raft, self, log }: QuorumNode,
  clock: Clock,
  version: number,
): wire.DescribeQuorumResponse | undefined {
  const { leadership, voters } = raft;
  if (leadership === undefined) return undefined;
  const now = clock.monotonic();
  const wallAt = (at: MonotonicMs | undefined): number =>
    at === undefined ? unknown : Math.round(clock.wall() - (now - at));
  const stateOf = (replica: ReplicaKey, progress: Partial<ReplicaProgress> | undefined): ReplicaState => ({
    replicaId: replica.id,
    replicaDirectoryId: version < 2 ? zeroUuid : replica.directoryId,
    logEndOffset: progress?.offset ?? unknown,
    lastFetchTimestamp: wallAt(progress?.fetchedAt),
    lastCaughtUpTimestamp: wallAt(progress?.caughtUpAt),
  });
  const own = { offset: log.endOffset, fetchedAt: now, caughtUpAt: now };
  const partition = wire.describeQuorumResponsePartition({
    leaderId: self.id,
    leaderEpoch: raft.epoch,
    highWatermark: raft.highWatermark ?? unknown,
    currentVoters: voters.voters.map((voter) =>
      stateOf(voter, isSameReplica(voter, self) ? own : leadership.progressOf(voter)),
    ),
    observers: [...leadership.replicas]
      .filter(({ replica }) => !voters.has(replica))
      .map((progress) => stateOf(progress.replica, progress)),
  });
  return wire.describeQuorumResponse({
    topics: [wire.describeQuorumResponseTopic({ topicName: metadataTopicName, partitions: [partition] })],
    nodes: (version < 2 ? [] : voters.voters).map(({ id, endpoints }) =>
      wire.describeQuorumResponseNode({
        nodeId: id,
        listeners: endpoints.map((endpoint) => wire.describeQuorumResponseListener({ ...endpoint })),
      }),
    ),
  });
}
