// This broker as the leader of a target: admits the batches that its closed partitions forward, in one lane for each
// (`rules/producer-lanes.ts`). After an undo, it returns the producer state of each lane to its closed partition.
//
// A batch is admitted only while the metadata of this broker says that its partition is closed. So a leader that has missed an
// undo cannot write here.
//
// See `docs/internals/folds.md#writes`.

import { isClosed, closes } from '../../core/metadata/feature-records/fold.ts';
import { laneStart } from './rules/producer-lanes.ts';
import { laneSize } from '../../../common/protocol/fold.ts';
import { errorCode, type ErrorCode } from '../../../common/protocol/error-codes.ts';
import type { AppendFoldedRequest } from '../../../common/protocol/generated/append-folded.ts';
import {
  type ReturnProducersRequest,
  type ReturnProducersResponse,
  returnProducersResponse,
} from '../../../common/protocol/generated/return-producers.ts';
import { batchBaseSequence } from '../../../common/protocol/record-batch.ts';
import type { PartitionLeader } from '../../host/replication/partition-leader.ts';
import { waitBriefly, type FoldContext, foldingLeader } from './fold-context.ts';
import type { KeyMerges } from './key-merges.ts';
import { producerIdOf } from './lane-batches.ts';
import { decodeHandover, encodeHandover } from './rules/producer-handover.ts';

export class FoldTarget {
  readonly #context: FoldContext;
  readonly #merges: KeyMerges;

  constructor(context: FoldContext, merges: KeyMerges) {
    this.#context = context;
    this.#merges = merges;
  }

  /** True while the key merge appends to this target. Batches of producers should wait meanwhile. */
  isPaused(leader: PartitionLeader): boolean {
    return this.#merges.isAppending(leader);
  }

  /**
   * True while a forwarded batch should wait: the closed partition has learned of the fold earlier than this broker, or the target is
   * paused.
   */
  mustWait({ topicId, foldId, target }: AppendFoldedRequest): boolean {
    const topic = this.#context.replicas.visibleTopicById(topicId);
    const fold = topic?.image.fold;
    // Each fold of a topic has a higher id than the one before.
    if (fold === undefined || fold.id < foldId || (fold.id === foldId && fold.phase === 'prepare'))
      return true;
    const leader = topic?.replicas[target]?.leader;
    return leader !== undefined && this.isPaused(leader);
  }

  untilReady(request: AppendFoldedRequest): Promise<void> {
    return waitBriefly(this.#context, () => !this.mustWait(request));
  }

  /**
   * Checks a forwarded batch, and stores the producer state from the closed partition as the inherited state of the lane. Returns an error
   * code if the batch must not be appended. `request.batch` must already have its producer id in the lane.
   */
  admit(request: AppendFoldedRequest): ErrorCode | undefined {
    const { source: closed, target, batch, foldId } = request;
    const found = foldingLeader(this.#context, request, target);
    if (found === undefined || !isClosed(found.topic.image, closed) || closed % found.fold.to !== target)
      return errorCode.NOT_LEADER_OR_FOLLOWER;
    // In a failover, the closed partition may take writes a moment before its target. The producer must retry.
    if (found.leader.isReserved) return errorCode.NOT_ENOUGH_REPLICAS;
    const laneId = producerIdOf(batch);
    // The producer is not idempotent, so it has no sequence to check.
    if (laneId < 0) return undefined;
    const { leader } = found;
    const { inheritedProducers } = this.#context;
    const inherited =
      inheritedProducers.of(leader, foldId) ?? inheritedProducers.replace(leader, foldId, new Map());
    const [state] = decodeHandover(request.handover);
    if (state === undefined) inherited.delete(laneId);
    else inherited.set(laneId, state);
    // The log accepts any first sequence number from an unknown producer. If an earlier batch may be missing, this one would overtake it.
    const mayOvertake = request.hasPredecessor && batchBaseSequence(batch, 0) > 0;
    return mayOvertake && leader.producer(laneId) === undefined
      ? errorCode.OUT_OF_ORDER_SEQUENCE_NUMBER
      : undefined;
  }

  /** Answers ReturnProducers. It first waits until the log is settled, so that every later leader has the same batches in the lane. */
  async returnProducers(request: ReturnProducersRequest): Promise<ReturnProducersResponse> {
    const { topicId, foldId, source: closed } = request;
    const context = this.#context;
    const refusal = returnProducersResponse({ errorCode: errorCode.NOT_LEADER_OR_FOLLOWER });
    const fold = context.replicas.visibleTopicById(topicId)?.image.fold;
    if (fold?.phase !== 'undo' || !closes(fold, closed)) return refusal;
    const leader = foldingLeader(context, request, closed % fold.to)?.leader;
    if (leader === undefined) return refusal;
    const { log } = leader.stored;
    const end = log.logEndOffset;
    const isFinal = (): boolean => leader.isSettled(Math.min(end, log.logEndOffset));
    await waitBriefly(context, () => leader.hasEnded || isFinal());
    if (!isFinal()) return refusal;
    const start = laneStart(foldId, closed);
    const lane = log.producers
      .entries()
      .filter(({ producerId }) => producerId >= start && producerId < start + laneSize)
      .map((entry) => ({ ...entry, producerId: entry.producerId - start }))
      .toArray();
    return returnProducersResponse({ handover: encodeHandover(lane) });
  }
}
