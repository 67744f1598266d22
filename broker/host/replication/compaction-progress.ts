/**
 * Decides which tombstones and transaction markers the cleaner may remove. Each replica compacts on its own. A replica that misses a
 * tombstone serves the deleted record for ever. One that misses a marker has a transaction that never ends.
 *
 * It is not enough that all replicas have the tombstone: a new replica may copy the record from one leader, and the rest of the log from
 * the next one. So a tombstone or marker stays until no replica has the records that it refers to.
 *
 * - A tombstone may go when all replicas have compacted past it.
 * - The records of a committed transaction are removed because of later records. So markers may go when all replicas have compacted
 *   at least as far as this one.
 *
 * A broker of Apache Kafka or of an older release cannot tell its progress. For such a broker, it must suffice that it is in sync.
 */
import type { BrokerId } from '../../../common/base/brand.ts';
import { noRemovalLimits, noRemovals, type RemovalLimits } from '../../log/cleaner/batch-retention.ts';
import type { StoredPartition } from '../../log/stored-partition.ts';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import {
  describeCompactionApi,
  type DescribeCompactionRequest,
  type DescribeCompactionResponse,
  describeCompactionResponse,
} from '../../../common/protocol/generated/describe-compaction.ts';
import type { BrokerCalls } from '../broker-calls.ts';
import type { ReplicaManager } from './replica-manager.ts';

/** The level of `caudal.api.version` that has DescribeCompaction. */
const apiLevel = 2;

/** The end of a log when its replica was first seen in sync in a partition epoch. */
interface InSyncSince {
  readonly partitionEpoch: number;
  readonly logEndOffset: number;
}

export function describeCompaction(
  replicas: ReplicaManager,
  { topicId, partition }: DescribeCompactionRequest,
): DescribeCompactionResponse {
  const topic = replicas.visibleTopicById(topicId);
  const log = topic?.replicas[partition]?.stored.log;
  if (topic === undefined || log === undefined)
    return describeCompactionResponse({ errorCode: errorCode.NOT_LEADER_OR_FOLLOWER });
  return describeCompactionResponse({
    partitionEpoch: topic.image.partitions[partition]!.partitionEpoch,
    // Records in the bucket are never compacted.
    cleanedOffset: Math.max(log.hasRemoteRecords ? 0 : log.cleanedOffset, log.logStartOffset),
  });
}

export class CompactionProgress {
  readonly #brokerId: BrokerId;
  readonly #replicas: ReplicaManager;
  readonly #calls: BrokerCalls;
  readonly #inSyncSince = new WeakMap<StoredPartition, InSyncSince>();

  constructor(brokerId: BrokerId, replicas: ReplicaManager, calls: BrokerCalls) {
    this.#brokerId = brokerId;
    this.#replicas = replicas;
    this.#calls = calls;
  }

  /** Asks the other replicas. The limits are valid for the cleaning that begins now. */
  async removalLimits(stored: StoredPartition): Promise<RemovalLimits> {
    const { topicId, partition } = stored.log;
    const image = this.#replicas.visibleTopicById(topicId)?.image.partitions[partition];
    if (image === undefined || image.isr.length < image.replicas.length || stored.log.hasRemoteRecords)
      return noRemovals;
    const calls = this.#calls;
    const others = image.replicas.filter((id) => id !== this.#brokerId && !calls.lacksOwnApis(id, apiLevel));
    if (others.length === 0) return noRemovalLimits;
    const request = { topicId, partition };
    const responses = await Promise.all(
      others.map((id) => calls.askOther(id, describeCompactionApi, request)),
    );
    // With another partition epoch, the partition may have a replica that this broker does not know.
    const progress = responses.filter(
      (response): response is DescribeCompactionResponse => response?.partitionEpoch === image.partitionEpoch,
    );
    if (progress.length < others.length) return noRemovals;
    const cleanedByAll = Math.min(...progress.map((one) => one.cleanedOffset));
    const removesMarkers = cleanedByAll >= this.#compactionEnd(stored, image.partitionEpoch);
    return { tombstonesBelow: cleanedByAll, removesMarkers };
  }

  /**
   * Only records below this offset have replaced others in the log. Besides the cleanings of this process, that may have happened before a
   * restart, or on a leader from which the log was copied. A replica that is in sync copies no compacted records.
   */
  #compactionEnd(stored: StoredPartition, partitionEpoch: number): number {
    let since = this.#inSyncSince.get(stored);
    if (since?.partitionEpoch !== partitionEpoch) {
      since = { partitionEpoch, logEndOffset: stored.log.logEndOffset };
      this.#inSyncSince.set(stored, since);
    }
    return Math.max(since.logEndOffset, stored.cleaningEnd);
  }
}
