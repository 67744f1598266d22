/** Lets the brokers read all replicas of a topic back from their disks. All brokers work at once, each on one replica at a time. */
import type { TopicId } from '../../../common/base/brand.ts';
import { sleep } from '../../../common/port/timers.ts';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import {
  verifyReplicaApi,
  type VerifyReplicaRequest,
  verifyReplicaRequest,
  type VerifyReplicaResponse,
} from '../../../common/protocol/generated/verify-replica.ts';
import type { Cluster } from '../../cluster.ts';
import { ApiError, KafkaClientError, UnsupportedApiError } from '../../errors.ts';
import type { TopicDescription } from '../topics.ts';

export interface DamagedOffsets {
  readonly startOffset: number;
  /** The offset after the range. */
  readonly endOffset: number;
  isRepaired: boolean;
}

export interface ReplicaCheck {
  readonly partition: number;
  readonly broker: number;
  state: 'waiting' | 'intact' | 'repaired' | 'damaged' | 'unchecked';
  intactBytes: number;
  readonly damage: DamagedOffsets[];
  /** Why the replica was not read to its end, or why that proves nothing. */
  problem: string | null;
}

export interface VerificationOptions {
  /** The time for the repair of a damaged range. */
  readonly repairWaitMs: number;
  readonly onProgress: (checks: readonly ReplicaCheck[]) => void;
}

const retryMs = 500;
/** The empty log on a new disk has no damage either. */
const noLeaderProblem = 'the partition has no leader, so this replica may lack records';

/** Resolves with a slice that has advanced, has found damage, or is the last one. */
function nextSlice(
  cluster: Cluster,
  broker: number,
  request: VerifyReplicaRequest,
): Promise<VerifyReplicaResponse> {
  return cluster.retry(async () => {
    const slice = await (await cluster.node(broker)).request(verifyReplicaApi, request);
    const hasResult =
      slice.nextOffset > request.startOffset ||
      slice.nextOffset >= slice.endOffset ||
      slice.damageEndOffset >= 0;
    if (slice.errorCode === errorCode.NONE && hasResult) return slice;
    throw new ApiError(slice.errorCode || errorCode.KAFKA_STORAGE_ERROR, `broker ${broker}`);
  });
}

/** Damage counts as repaired when its offsets have been read again, and were intact. */
async function verifyReplica(
  check: ReplicaCheck,
  ask: (startOffset: number, endOffset: number) => Promise<VerifyReplicaResponse>,
  { ports: { clock, timers } }: Cluster,
  repairWaitMs: number,
): Promise<void> {
  let startOffset = 0;
  let endOffset = Number.MAX_SAFE_INTEGER;
  let awaited: DamagedOffsets | undefined;
  let givesUpAt = 0;
  while (startOffset < endOffset) {
    const slice = await ask(startOffset, endOffset);
    check.intactBytes += slice.intactBytes;
    startOffset = slice.nextOffset;
    endOffset = slice.endOffset;
    if (awaited !== undefined && startOffset >= Math.min(awaited.endOffset, endOffset)) {
      awaited.isRepaired = true;
      awaited = undefined;
    }
    if (slice.damageEndOffset < 0) continue;
    if (awaited === undefined) {
      awaited = { startOffset, endOffset: slice.damageEndOffset, isRepaired: false };
      // One wait in vain is enough for a replica.
      if (check.damage.every(({ isRepaired }) => isRepaired)) givesUpAt = clock.monotonic() + repairWaitMs;
      check.damage.push(awaited);
    }
    if (clock.monotonic() < givesUpAt) await sleep(timers, retryMs);
    else {
      startOffset = slice.damageEndOffset;
      awaited = undefined;
    }
  }
}

function stateOf({ damage, problem }: ReplicaCheck): ReplicaCheck['state'] {
  if (damage.some(({ isRepaired }) => !isRepaired)) return 'damaged';
  if (problem !== null) return 'unchecked';
  return damage.length > 0 ? 'repaired' : 'intact';
}

/** Rejects with ApiError if the client may not alter the topic. */
export async function verifyTopic(
  cluster: Cluster,
  topic: TopicDescription,
  options: VerificationOptions,
): Promise<readonly ReplicaCheck[]> {
  const topicId = topic.topicId as TopicId;
  const checks = topic.partitions.flatMap(({ partition, replicas }) =>
    replicas.map(
      (broker): ReplicaCheck => ({
        partition,
        broker,
        state: 'waiting',
        intactBytes: 0,
        damage: [],
        problem: null,
      }),
    ),
  );
  const leaderless = new Set(
    topic.partitions.filter(({ leader }) => leader < 0).map(({ partition }) => partition),
  );
  const verifyAt = async ([broker, own]: [number, ReplicaCheck[]]): Promise<void> => {
    let brokerProblem: string | null = null;
    for (const check of own) {
      const ask = (startOffset: number, endOffset: number): Promise<VerifyReplicaResponse> => {
        options.onProgress(checks);
        const request = verifyReplicaRequest({ topicId, partition: check.partition, startOffset, endOffset });
        return nextSlice(cluster, broker, request);
      };
      try {
        check.problem = brokerProblem;
        if (brokerProblem === null) await verifyReplica(check, ask, cluster, options.repairWaitMs);
      } catch (error) {
        if (!(error instanceof KafkaClientError)) throw error;
        if (error instanceof ApiError && error.code === errorCode.TOPIC_AUTHORIZATION_FAILED)
          throw new ApiError(error.code, topic.name);
        check.problem =
          error instanceof UnsupportedApiError
            ? `broker ${broker} cannot verify replicas; that needs Caudal 0.6.0 or later`
            : error.message;
        if (!(error instanceof ApiError)) brokerProblem = check.problem;
      }
      if (leaderless.has(check.partition)) check.problem ??= noLeaderProblem;
      check.state = stateOf(check);
    }
  };
  const byBroker = Map.groupBy(checks, ({ broker }) => broker);
  await Promise.all(Array.from(byBroker, verifyAt));
  return checks;
}
