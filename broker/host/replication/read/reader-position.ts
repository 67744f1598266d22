// Compares the position of a reader with the log of the leader. Readers send the epoch of their last record. So both can find out
// where their logs diverge (KIP-595).

import type { LeaderEpoch } from '../../../../common/base/brand.ts';
import type { StoredPartition } from '../../../log/stored-partition.ts';

/** A log, and the epoch of its leader. */
interface LedLog {
  readonly stored: Pick<StoredPartition, 'log'>;
  readonly leaderEpoch: LeaderEpoch;
  foreignEpochEnd?(epoch: number): number | undefined;
}

export interface ReaderPosition {
  readonly fetchOffset: number;
  /** -1 when the reader does not know the epoch. */
  readonly currentLeaderEpoch: number;
  /** Epoch of the last record that the reader has; -1 when the request does not contain it. */
  readonly lastFetchedEpoch: number;
}

export interface FollowerPosition extends ReaderPosition {
  /** Log start offset of the follower. */
  readonly logStartOffset: number;
}

export type PositionFault = 'offset-out-of-range' | 'fenced-leader-epoch' | 'unknown-leader-epoch';

/** The latest epoch that both logs have, and its end in the log of the leader. */
export interface DivergingEpoch {
  readonly epoch: number;
  readonly endOffset: number;
}

/** Returns undefined if the log of the reader is a part of the leader's log, and the leader can continue it. */
export function positionProblem(
  { stored: { log }, leaderEpoch }: LedLog,
  { fetchOffset, currentLeaderEpoch, lastFetchedEpoch }: ReaderPosition,
): PositionFault | DivergingEpoch | undefined {
  if (currentLeaderEpoch >= 0 && currentLeaderEpoch !== leaderEpoch)
    return currentLeaderEpoch < leaderEpoch ? 'fenced-leader-epoch' : 'unknown-leader-epoch';
  if (lastFetchedEpoch >= 0) {
    const end = log.epochs.endOffsetFor(lastFetchedEpoch as LeaderEpoch, log.logEndOffset);
    if (end === undefined) return 'offset-out-of-range';
    if (end.epoch < lastFetchedEpoch || end.endOffset < fetchOffset) return end;
  }
  return fetchOffset < log.logStartOffset || fetchOffset > log.logEndOffset
    ? 'offset-out-of-range'
    : undefined;
}

/** Like `positionProblem`, for a consumer. It may have read its last record in another cluster. */
export function consumerPositionProblem(
  led: LedLog,
  position: ReaderPosition,
): PositionFault | DivergingEpoch | undefined {
  const { fetchOffset, currentLeaderEpoch, lastFetchedEpoch } = position;
  const endOffset = lastFetchedEpoch < 0 ? undefined : led.foreignEpochEnd?.(lastFetchedEpoch);
  if (endOffset === undefined) return positionProblem(led, position);
  const problem = positionProblem(led, { fetchOffset, currentLeaderEpoch, lastFetchedEpoch: -1 });
  const isEpochWrong = problem === 'fenced-leader-epoch' || problem === 'unknown-leader-epoch';
  return fetchOffset > endOffset && !isEpochWrong ? { epoch: lastFetchedEpoch, endOffset } : problem;
}
