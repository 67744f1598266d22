// Collects the progress of a share group for its status: the start offsets from the share coordinators, and the unfinished records from the
// leaders of the partitions. A value that does not arrive in time is unknown.

import type { ShareBacklog, ShareProgress } from '../../../../common/admin-api/group-status.ts';
import type { BrokerId } from '../../../../common/base/brand.ts';
import { isPeerFailure } from '../../../../common/peer/peer-connection.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import { describeSharePartitionsApi } from '../../../../common/protocol/generated/describe-share-partitions.ts';
import { noLeader } from '../../../core/metadata/partition-image.ts';
import type { SharePartitionKey, StateResult } from '../rules/state/share-state.ts';
import type { BrokerPeers } from '../../../host/broker-peers.ts';
import type { PartitionOfTopic } from '../../../host/replication/read/leader-offsets.ts';
import type { QueueStatus } from '../leader/share-partition-leader.ts';
import type { ShareLeaderDependencies } from '../leader/share-dependencies.ts';
import { summaryOf } from './start-offsets.ts';

export interface BacklogDependencies
  extends Pick<ShareLeaderDependencies, 'clock' | 'tasks' | 'image' | 'replicas' | 'shareStates' | 'peers'> {
  /** Describes a partition that this broker leads. */
  readonly describe: (key: SharePartitionKey) => Promise<QueueStatus | StateResult>;
}

/** The timeout is short, because the status of other groups waits for this one, and the operator gives the whole request 10 s. */
const timeoutMs = 3_000;

/** The unfinished records of one partition, counted by what they wait for. Only its leader knows them. */
type Depth = Omit<QueueStatus, 'startOffset' | 'members'>;

/** Resolves to the progress of each partition, in the order of `places`. */
export async function progressOf(
  dependencies: BacklogDependencies,
  groupId: string,
  places: readonly PartitionOfTopic[],
): Promise<ShareProgress[]> {
  const { image, replicas, tasks, clock, peers, describe } = dependencies;
  const startOffsets = new Map<PartitionOfTopic, number>();
  const depths = new Map<PartitionOfTopic, Depth>();
  // A replica has a `leader` object only on the broker that leads the partition.
  const { here = [], elsewhere = [] } = Object.groupBy(places, ({ topicId, partition }) =>
    replicas.visibleTopicById(topicId)?.replicas[partition]?.leader === undefined ? 'elsewhere' : 'here',
  );
  const byLeader = Map.groupBy(
    elsewhere,
    ({ topicId, partition }) =>
      image().topics.visibleById.get(topicId)?.partitions[partition]?.leader ?? noLeader,
  );
  const lookups = [
    ...places.map(async (place) => {
      const summary = await summaryOf(dependencies, { groupId, ...place });
      if (summary.errorCode === errorCode.NONE) startOffsets.set(place, summary.startOffset);
    }),
    ...here.map(async (place) => {
      const status = await describe({ groupId, ...place });
      if (!('errorCode' in status)) depths.set(place, status);
    }),
    ...Array.from(byLeader, async ([leader, led]) => {
      if (peers === undefined || leader === noLeader) return;
      for (const [place, depth] of await depthsAt(peers, leader, groupId, led)) depths.set(place, depth);
    }),
  ];
  await tasks.withTimeout(Promise.all(lookups), timeoutMs);
  return places.map((place) => {
    const startOffset = startOffsets.get(place);
    const depth = depths.get(place);
    if (startOffset === undefined) return { startOffset, backlog: undefined };
    return {
      startOffset: startOffset < 0 ? undefined : startOffset,
      backlog: depth && backlogOf(depth, clock.wall()),
    };
  });
}

/** Asks another broker for the unfinished records of partitions that it leads. Partitions that fail are left out. */
async function depthsAt(
  peers: BrokerPeers,
  leader: BrokerId,
  groupId: string,
  places: readonly PartitionOfTopic[],
): Promise<[PartitionOfTopic, Depth][]> {
  try {
    const request = { groupId, partitions: [...places] };
    const { partitions } = await peers.call(leader, describeSharePartitionsApi, { request, timeoutMs });
    return places.flatMap((place, at): [PartitionOfTopic, Depth][] => {
      const answer = partitions[at];
      return answer?.errorCode === errorCode.NONE ? [[place, answer]] : [];
    });
  } catch (error) {
    if (!isPeerFailure(error)) throw error;
    return [];
  }
}

const backlogOf = (depth: Depth, nowMs: number): ShareBacklog => ({
  ready: depth.ready,
  locked: depth.locked,
  waitingForBackoff: depth.waitingForBackoff,
  waitingForKey: depth.waitingForKey,
  waitingForDeadLetter: depth.waitingForDeadLetter,
  usefulWorkers: depth.usefulWorkers,
  busyWorkers: depth.busyWorkers,
  oldestSeconds: depth.oldestTimestamp < 0 ? undefined : Math.max(0, nowMs - depth.oldestTimestamp) / 1000,
  deadLetterError: depth.deadLetterError ?? undefined,
});
