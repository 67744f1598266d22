// Answers SurveyFold, with which the controller learns whether a fold can enter its next phase. The answer has a report for each partition
// that this broker leads. A survey also drives the drain: it starts the key merge of a target, and sets the retention of a closed partition.
//
//   phase     A target reports                                 A closed partition reports
//   prepare   its high watermark, the later join offset
//   fold                                                       its log end offset; done when its records are final
//   drain     its bytes since the join offset; done when it    its high watermark; done when it has no records and no open transaction
//             has the keys of all its closed partitions
//   gone                                                       the same as in `drain`
//
// In the stored fold, `copies` means that the fold merges keys. In a question, `isCopied` means that the target has all merged keys.
//
// See `docs/internals/folds.md#phases`.

import type { Offset } from '../../../common/base/brand.ts';
import { endOf, joinOffsetOf } from '../../core/metadata/feature-records/fold.ts';
import { bytesFrom } from '../../log/read/bytes-behind.ts';
import { DiskError } from '../../../common/port/disk.ts';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import type {
  SurveyFoldRequest,
  SurveyFoldRequestPartition,
  SurveyFoldResponse,
  SurveyFoldResponsePartition,
} from '../../../common/protocol/generated/survey-fold.ts';
import type { FoldContext, FoldingLeader } from './fold-context.ts';
import type { ClosedPartitions } from './closed-partitions.ts';
import type { KeyMerges } from './key-merges.ts';
import { isMirrored } from '../../core/metadata/feature-records/topic-mirror.ts';

type LeaderReport = Omit<SurveyFoldResponsePartition, 'index'>;

/** Estimates the bytes of a target after its join offset. Objects count once they are listed. */
function bytesSinceJoin({ fold, leader }: FoldingLeader): number {
  const { log } = leader.stored;
  const from = Math.max(joinOffsetOf(fold, leader.partition), log.logStartOffset);
  if (from >= log.logEndOffset) return 0;
  const later = log.segments.filter(({ baseOffset }) => baseOffset >= from);
  return bytesFrom(log, from) ?? later.reduce((sum, { size }) => sum + size, 0);
}

export class FoldSurvey {
  readonly #context: FoldContext;
  readonly #closed: ClosedPartitions;
  readonly #merges: KeyMerges;

  constructor(context: FoldContext, closed: ClosedPartitions, merges: KeyMerges) {
    this.#context = context;
    this.#closed = closed;
    this.#merges = merges;
  }

  answer({ topicId, revision, partitions }: SurveyFoldRequest): Promise<SurveyFoldResponse> {
    const topic = this.#context.replicas.visibleTopicById(topicId);
    const fold = topic?.image.fold;
    if (topic === undefined || fold?.revision !== revision || isMirrored(topic.image))
      return Promise.resolve({ errorCode: errorCode.NONE, partitions: [], writers: [] });
    const reports = partitions.flatMap((asked) => {
      const { index } = asked;
      const leader = topic.replicas[index]?.leader;
      if (leader?.isWritable !== true || index >= fold.from) return [];
      const found = { topic, fold, leader };
      return [{ index, ...(index < fold.to ? this.#ofTarget(found) : this.#ofClosed(found, asked)) }];
    });
    return Promise.resolve({
      errorCode: errorCode.NONE,
      partitions: reports,
      writers: this.#closed.writersOf(topic),
    });
  }

  #ofTarget(target: FoldingLeader): LeaderReport {
    const { fold, leader } = target;
    if (fold.phase !== 'drain')
      return { isDone: leader.knowsHighWatermark, offset: leader.highWatermark, bytes: 0 };
    return { isDone: fold.copies && this.#merges.isDone(target), offset: -1, bytes: bytesSinceJoin(target) };
  }

  #ofClosed(closed: FoldingLeader, asked: SurveyFoldRequestPartition): LeaderReport {
    const { fold, leader } = closed;
    const { log } = leader.stored;
    const report = { offset: log.logEndOffset, bytes: 0 };
    if (fold.phase === 'fold') return { ...report, isDone: this.#closed.hasFinalRecords(closed) };
    if (fold.phase !== 'drain' && fold.phase !== 'gone') return { ...report, isDone: false };
    if (fold.phase === 'drain') this.#drain(closed, asked);
    // From the phase `gone` on, coordinators send no markers to a closed partition. So all transactions with records here must have ended
    // before. A transaction without records here may still add a marker, which only moves the end offset.
    const isStable = log.producers.transactions.firstOffset(leader.highWatermark) === Infinity;
    // A power cut would undo an uncommitted start, and nothing deletes the records again in the phase `gone`.
    const isEmpty = leader.committedStartOffset >= endOf(fold, leader.partition);
    return {
      isDone: isEmpty && isStable && leader.knowsHighWatermark,
      offset: leader.highWatermark,
      bytes: 0,
    };
  }

  /**
   * Empties a closed partition. In a compacted topic, its records are deleted when its keys are merged. Otherwise it is left to normal
   * retention, with `bytesMax` as its `retention.bytes`. That way, groups learn which records they lose, and `caudal.retention.keep.for`
   * applies.
   */
  #drain({ topic, fold, leader }: FoldingLeader, { bytesMax, isCopied }: SurveyFoldRequestPartition): void {
    const { store } = this.#context.replicas;
    const { stored } = leader;
    const end = endOf(fold, leader.partition);
    if (isCopied && leader.highWatermark >= end)
      store.deleteRecordsBefore(stored, end as Offset, 'folded').catch((error: unknown) => {
        // The next survey tries again.
        if (!(error instanceof DiskError)) throw error;
      });
    if (fold.copies) return;
    const limited = { ...topic.config, cleanupPolicy: ['delete'] as const, retentionBytes: bytesMax };
    store.configure(stored, bytesMax < 0 ? topic.config : limited);
    // Roll the segment that has the last records. Otherwise each new transaction marker in it would delay its expiry.
    if (stored.log.active.baseOffset >= end) return;
    store.endOfTurn();
    try {
      stored.log.roll();
    } catch (error) {
      store.onWriteFailure(error);
    }
  }
}
