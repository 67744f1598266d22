// Both sides of ReadReplica: a broker asks the other replicas for the batches that its disk has damaged.

import type { BrokerId } from '../../../../common/base/brand.ts';
import { DiskError } from '../../../../common/port/disk.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import {
  readReplicaApi,
  type ReadReplicaRequest,
  readReplicaRequest,
  type ReadReplicaResponse,
  readReplicaResponse,
} from '../../../../common/protocol/generated/read-replica.ts';
import { brokerStateOf } from '../../../core/metadata/brokers.ts';
import { CorruptLogError } from '../../../log/corrupt-log.ts';
import { isCompacted } from '../../../log/log-config.ts';
import type { PartitionIdentity } from '../../../log/log-store.ts';
import {
  type BatchSource,
  type IntactBatches,
  unknownCompaction,
  type WantedOffsets,
  withUnconfirmed,
} from '../../../log/repair/batch-source.ts';
import { readClosedFolders } from '../../../log/repair/closed-folders.ts';
import { hasEachRecord, readIntactBatches } from '../../../log/repair/intact-batches.ts';
import { SegmentChanged } from '../../../log/repair/segment-scan.ts';
import type { StoredPartition } from '../../../log/stored-partition.ts';
import type { BrokerCalls } from '../../broker-calls.ts';
import type { HostedTopic } from '../hosting/hosted-topics.ts';
import type { ReplicaManager } from '../replica-manager.ts';
import { isUnchecked, lossEpochOf } from '../replica-removals.ts';
import { fetchBatches } from './fetched-batches.ts';

export interface SourceOptions {
  readonly brokerId: BrokerId;
  readonly replicas: ReplicaManager;
  readonly calls: BrokerCalls;
}

interface RepairedLog extends PartitionIdentity {
  readonly logStartOffset: number;
}

/** The level of `caudal.api.version` that has ReadReplica. */
const apiLevel = 5;

/** True if the log may have removed records before a loss. Its gaps and its start then prove nothing. */
export function mayBeOutdated(topic: HostedTopic | undefined, stored: StoredPartition): boolean {
  const { partition } = stored.log;
  const image = topic?.image.partitions[partition];
  const replica = topic?.replicas[partition] ?? { stored, checkedEpoch: -1 };
  return image === undefined || isUnchecked(replica, lossEpochOf(image));
}

/** For a source whose start proves nothing. Below that start it may have dropped records, so a gap there is no proof of compaction. */
function withoutStart(answer: IntactBatches, { startOffset }: WantedOffsets): IntactBatches {
  const mayLackRecords = startOffset < answer.logStartOffset && !hasEachRecord(answer, startOffset);
  const compactionEnd = mayLackRecords ? unknownCompaction : answer.compactionEnd;
  return { ...answer, logStartOffset: 0, compactionEnd };
}

/** Undefined if this broker has no log of the partition, or cannot read it now. */
async function readOpenLog(
  replicas: ReplicaManager,
  request: ReadReplicaRequest,
): Promise<IntactBatches | undefined> {
  const { topicId, partition } = request;
  const stored = replicas.store.byTopicId(topicId, partition);
  if (stored === undefined) return undefined;
  try {
    const read = await readIntactBatches(stored, request);
    if (!mayBeOutdated(replicas.storedTopic(topicId), stored)) return read;
    const compactionEnd = request.startOffset < read.compactionEnd ? unknownCompaction : 0;
    return withoutStart({ ...read, compactionEnd }, request);
  } catch (error) {
    if (error instanceof CorruptLogError) stored.log.quarantine(error);
    else if (!(error instanceof DiskError || error instanceof SegmentChanged)) throw error;
    return undefined;
  }
}

/** The open log answers first. A folder that is damaged or set aside may have what it lacks. */
async function readHere(
  replicas: ReplicaManager,
  request: ReadReplicaRequest,
): Promise<IntactBatches | undefined> {
  const { topicId, partition, startOffset } = request;
  const read = await readOpenLog(replicas, request);
  if (read !== undefined && read.endOffset > startOffset) return read;
  const { context } = replicas.store;
  const unopened = replicas.hosted.unopenedFolder(topicId, partition);
  const found = (await readClosedFolders(context, { topicId, partition, unopened }, request)) ?? read;
  if (found !== undefined || unopened === undefined) return found;
  // The asking replica then knows that this one has no better copy.
  return {
    batches: [],
    endOffset: startOffset,
    leaderEpoch: -1,
    logStartOffset: 0,
    compactionEnd: unknownCompaction,
  };
}

export async function readReplica(
  replicas: ReplicaManager,
  request: ReadReplicaRequest,
): Promise<ReadReplicaResponse> {
  const read = await readHere(replicas, request);
  if (read === undefined) return readReplicaResponse({ errorCode: errorCode.REPLICA_NOT_AVAILABLE });
  return readReplicaResponse({ ...read, batches: read.batches.map((bytes) => ({ bytes })) });
}

/** The nearest is first. The page cache of this broker may have what its device has lost. A broker that does not answer is asked only once. */
function brokerSources(
  { brokerId, replicas, calls }: SourceOptions,
  log: RepairedLog,
): Map<BrokerId, BatchSource> {
  const { topicId, partition } = log;
  const topic = replicas.storedTopic(topicId);
  const { isr = [], replicas: all = [] } = topic?.image.partitions[partition] ?? {};
  // A broker that the partition has just left may still have its log.
  const active = [...replicas.brokers.keys()].filter(
    (id) => brokerStateOf(replicas.brokers, id) === 'active',
  );
  const others = [...new Set([...isr, ...all, ...active])].filter((id) => id !== brokerId);
  const sourceOf = (id: BrokerId): BatchSource => {
    let isSilent = false;
    const ask: BrokerCalls['askOther'] = async (...call) => {
      const response = isSilent ? undefined : await calls.askOther(...call);
      isSilent = response === undefined;
      return response;
    };
    if (topic !== undefined && calls.lacksOwnApis(id, apiLevel))
      return (wanted) => fetchBatches(ask, { brokerId: id, topic, partition }, wanted);
    return async (wanted) => {
      const response = await ask(id, readReplicaApi, readReplicaRequest({ ...wanted, topicId, partition }));
      if (response?.errorCode !== errorCode.NONE) return undefined;
      const answer = { ...response, batches: response.batches.map(({ bytes }) => new Uint8Array(bytes)) };
      // Another broker may not know yet that an unclean election has replaced its history.
      const isInSync = replicas.storedTopic(topicId)?.image.partitions[partition]?.isr.includes(id) === true;
      return isInSync || answer.logStartOffset <= log.logStartOffset ? answer : withoutStart(answer, wanted);
    };
  };
  const here: BatchSource = (wanted) =>
    readHere(replicas, readReplicaRequest({ ...wanted, topicId, partition }));
  return new Map([[brokerId, here], ...others.map((id) => [id, sourceOf(id)] as const)]);
}

/**
 * The sources for one attempt, in the order in which they are asked. `buckets` has the bucket, if the log has objects there.
 * `hasCompacted`: the log still has segments that compaction may have changed.
 */
export function repairSources(
  options: SourceOptions,
  identity: RepairedLog,
  hasCompacted: boolean,
  buckets: readonly BatchSource[] = [],
): BatchSource[] {
  const brokers = brokerSources(options, identity);
  const topic = options.replicas.storedTopic(identity.topicId);
  const state = topic?.image.partitions[identity.partition];
  return state !== undefined && (hasCompacted || isCompacted(topic!.config))
    ? withUnconfirmed(brokers, state.replicas, buckets)
    : [...brokers.values(), ...buckets];
}
