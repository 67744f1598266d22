/**
 * Compares the running replicas of a partition without a leader. Their bytes on the disk do not tell which has the most records: records may be
 * in the bucket, or compacted.
 */
import { furthestFirst, type LogReach } from '../../../common/base/history/log-reach.ts';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import {
  describeLogDirsApi,
  describeLogDirsRequest,
} from '../../../common/protocol/generated/describe-log-dirs.ts';
import { describeReplicaApi } from '../../../common/protocol/generated/describe-replica.ts';
import type { Cluster } from '../../cluster.ts';
import type { Connection } from '../../connection.ts';
import { ApiError } from '../../errors.ts';
import { continuationOn, type LogContinuation } from './log-continuation.ts';
import type { PartitionDescription } from '../topics.ts';

export interface Candidate {
  readonly broker: number;
  /** The epoch of the last record, or -1 without one. Undefined on Apache Kafka and on releases before 0.2.0, like the end offset. */
  readonly leaderEpoch: number | undefined;
  readonly endOffset: number | undefined;
  readonly sizeBytes: number;
  /** As the leader, a replica with less than the bucket would continue after the newest object. */
  readonly continuation: LogContinuation;
  /** Its log may end with records that an earlier loss has removed. The records that have got their offsets since would then be lost too. */
  readonly mayHaveMissedLoss: boolean;
  /** It has missed a leader, which may have committed other records from this offset on. It is below the end of the log. */
  readonly unprovenOffset?: number;
  /** The first record of the transactions that are open at its first lost offset. */
  readonly reopenedOffset?: number;
  /** The estimated number of offsets that its log would skip. Missing if it would skip none. */
  readonly gapOffsets?: number;
}

/** The last leader epoch and the end offset that the partition would have under this leader. */
export function reachOf(candidate: Candidate): Pick<Candidate, 'leaderEpoch' | 'endOffset'> {
  return candidate.continuation.kind === 'after-objects' ? candidate.continuation : candidate;
}

/** Returns the first offset at which records may be lost under this leader. Undefined if it does not tell its end. */
export const firstLostOffsetOf = (candidate: Candidate): number | undefined =>
  candidate.unprovenOffset ?? reachOf(candidate).endOffset;

const toldReach = ({ leaderEpoch = -1, endOffset = -1 }: ReturnType<typeof reachOf>): LogReach => ({
  leaderEpoch,
  endOffset,
});

export const runningReplicas = ({ replicas, offline }: PartitionDescription): readonly number[] =>
  replicas.filter((id) => !offline.includes(id));

async function sizeOn(
  connection: Connection,
  broker: number,
  topic: string,
  partition: number,
): Promise<number> {
  const request = describeLogDirsRequest({ topics: [{ topic, partitions: [partition] }] });
  const response = await connection.request(describeLogDirsApi, request);
  if (response.errorCode !== errorCode.NONE) throw new ApiError(response.errorCode, `broker ${broker}`);
  const [log] = response.results.flatMap(({ topics }) => topics).flatMap(({ partitions }) => partitions);
  return log?.partitionSize ?? 0;
}

async function candidateOn(
  cluster: Cluster,
  broker: number,
  topic: string,
  partition: number,
): Promise<Candidate> {
  const connection = await cluster.node(broker);
  if (!connection.serves(describeReplicaApi)) {
    const sizeBytes = await sizeOn(connection, broker, topic, partition);
    return {
      broker,
      leaderEpoch: undefined,
      endOffset: undefined,
      sizeBytes,
      continuation: { kind: 'own-log' },
      mayHaveMissedLoss: false,
    };
  }
  const response = await connection.request(describeReplicaApi, { topic, partition, plansGap: true });
  if (response.errorCode !== errorCode.NONE) throw new ApiError(response.errorCode, `broker ${broker}`);
  const { leaderEpoch, endOffset, sizeBytes } = response;
  const continuation = await continuationOn(cluster, broker, topic, partition);
  const reach = continuation.kind === 'after-objects' ? continuation : response;
  const mayHaveMissedLoss = reach.endOffset > 0 && reach.leaderEpoch < response.uncheckedLossEpoch;
  const { unprovenOffset, reopenedOffset, gapOffsets } = response;
  const gap = gapOffsets > 0 && { gapOffsets };
  const tail = unprovenOffset >= 0 && continuation.kind !== 'after-objects' && { unprovenOffset };
  const open = reopenedOffset >= 0 && continuation.kind !== 'after-objects' && { reopenedOffset };
  return {
    broker,
    leaderEpoch,
    endOffset,
    sizeBytes,
    continuation,
    mayHaveMissedLoss,
    ...tail,
    ...open,
    ...gap,
  };
}

/** Returns the running replicas, the best one first. Rejects with a KafkaClientError if one of them does not respond. */
export async function rankCandidates(
  cluster: Cluster,
  topic: string,
  described: PartitionDescription,
): Promise<Candidate[]> {
  const candidates = await Promise.all(
    runningReplicas(described).map((id) => candidateOn(cluster, id, topic, described.partition)),
  );
  if (candidates.every(({ endOffset }) => endOffset !== undefined))
    return candidates.toSorted(
      (left, right) =>
        furthestFirst(toldReach(reachOf(left)), toldReach(reachOf(right))) ||
        furthestFirst(toldReach(left), toldReach(right)),
    );
  // The controller of such a cluster elects the last leader if that runs, whatever the request says.
  const wasLeader = ({ broker }: Candidate): number => Number(described.lastKnownElr?.[0] === broker);
  return candidates.toSorted(
    (left, right) => wasLeader(right) - wasLeader(left) || right.sizeBytes - left.sizeBytes,
  );
}
