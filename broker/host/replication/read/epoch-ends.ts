// Finds where a leader epoch ends in the log of a partition's leader, on this broker or on another one.

import type { BrokerId, LeaderEpoch, TopicId } from '../../../../common/base/brand.ts';
import type { EpochEnd } from '../../../../common/base/history/position.ts';
import { isPeerFailure } from '../../../../common/peer/peer-connection.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import {
  offsetForLeaderEpochApi,
  offsetForLeaderEpochRequest,
} from '../../../../common/protocol/generated/offset-for-leader-epoch.ts';
import { reopenedFields, reopenedOffsetIn } from '../../../../common/protocol/history/reopened-offset.ts';
import type { MetadataImage } from '../../../core/metadata/image.ts';
import { noLeader } from '../../../core/metadata/partition-image.ts';
import type { BrokerPeers } from '../../broker-peers.ts';
import type { PartitionLeader } from '../partition-leader.ts';
import type { ReplicaManager } from '../replica-manager.ts';
import { firstTailAfter } from '../unproven-tail.ts';
import { reopenedFrom } from './reopened-transactions.ts';

/** Returns undefined for an epoch that is later than all of the log. */
export function epochEndAt(leader: PartitionLeader, epoch: number): EpochEnd | undefined {
  const { log } = leader.stored;
  // The current epoch may have no record yet. Its end is the log end offset.
  const endOffset = epoch === leader.leaderEpoch ? log.logEndOffset : leader.foreignEpochEnd(epoch);
  if (endOffset !== undefined) return { epoch, endOffset };
  const end = log.epochs.endOffsetFor(epoch as LeaderEpoch, log.logEndOffset);
  if (end === undefined || end.epoch === epoch) return end;
  // The log has missed that epoch, which may have had other records than its unproven tail.
  return { ...end, endOffset: Math.min(end.endOffset, firstTailAfter(leader.unprovenTails, epoch)) };
}

export interface EpochEndDependencies {
  readonly image: () => MetadataImage;
  readonly replicas: Pick<ReplicaManager, 'visibleTopicById'>;
  /** Undefined if there are no other brokers. */
  readonly peers: Pick<BrokerPeers, 'call'> | undefined;
}

/** Only the leader of `leaderEpoch` may answer. `epoch` must not be later. */
interface AskedEpoch {
  readonly topicId: TopicId;
  readonly partition: number;
  readonly leaderEpoch: number;
  readonly epoch: number;
  /** With it, the answer is not the end of the epoch, but `reopenedFrom` of this cut. */
  readonly cut?: number;
}

const timeoutMs = 10_000;
const consumerId = -1;

/** An epoch after all records of a log ends with that log. */
const afterAll = (endOffset: number): EpochEnd => ({ epoch: -1, endOffset });

async function askLeader(
  { image, peers }: EpochEndDependencies,
  leader: BrokerId,
  questions: readonly AskedEpoch[],
): Promise<(EpochEnd | undefined)[]> {
  if (peers === undefined || leader === noLeader) return [];
  const topics = questions.map(({ topicId, partition, leaderEpoch: currentLeaderEpoch, epoch, cut }) => ({
    topic: image().topics.visibleById.get(topicId)?.name ?? '',
    partitions: [currentLeaderEpoch, epoch].map((leaderEpoch, at) => ({
      partition,
      currentLeaderEpoch,
      leaderEpoch,
      ...reopenedFields(at === 0 ? cut : undefined),
    })),
  }));
  const request = offsetForLeaderEpochRequest({ replicaId: consumerId, topics });
  try {
    const response = await peers.call(leader, offsetForLeaderEpochApi, { request, timeoutMs });
    // Brokers answer in the order of the request, unless they refuse a part of it.
    return response.topics.map(({ topic, partitions: [ofLog, ofEpoch] }, at) => {
      const isAnswer = topic === topics[at]?.topic && ofLog?.partition === questions[at]!.partition;
      if (!isAnswer || ofLog.errorCode !== errorCode.NONE || ofEpoch?.errorCode !== errorCode.NONE)
        return undefined;
      const { epoch, cut } = questions[at]!;
      if (cut !== undefined) return { epoch, endOffset: reopenedOffsetIn(ofLog.unknownTags) ?? cut };
      if (ofEpoch.endOffset >= 0) return { epoch: ofEpoch.leaderEpoch, endOffset: ofEpoch.endOffset };
      return ofLog.endOffset >= 0 ? afterAll(ofLog.endOffset) : undefined;
    });
  } catch (error) {
    if (!isPeerFailure(error)) throw error;
    return [];
  }
}

/** Resolves to undefined for each question whose leader does not answer. */
export async function findEpochEnds(
  dependencies: EpochEndDependencies,
  questions: readonly AskedEpoch[],
): Promise<(EpochEnd | undefined)[]> {
  const { image, replicas } = dependencies;
  const found = new Map<AskedEpoch, EpochEnd | undefined>();
  for (const one of questions) {
    const leader = replicas.visibleTopicById(one.topicId)?.replicas[one.partition]?.leader;
    if (leader?.leaderEpoch !== one.leaderEpoch) continue;
    const { epoch, cut } = one;
    if (cut !== undefined) found.set(one, { epoch, endOffset: await reopenedFrom(leader, cut) });
    else found.set(one, epochEndAt(leader, epoch) ?? afterAll(leader.stored.log.logEndOffset));
  }
  const byLeader = Map.groupBy(
    questions.filter((one) => !found.has(one)),
    ({ topicId, partition }) =>
      image().topics.visibleById.get(topicId)?.partitions[partition]?.leader ?? noLeader,
  );
  await Promise.all(
    byLeader.entries().map(async ([leader, asked]) => {
      const answers = await askLeader(dependencies, leader, asked);
      for (const [at, one] of asked.entries()) found.set(one, answers[at]);
    }),
  );
  return questions.map((one) => found.get(one));
}
