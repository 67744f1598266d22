// Adapts the state of a share partition to a log that was truncated: it has lost its end by an unclean election, a restore or a power
// failure. New records get the lost offsets, so the group must not count these offsets as finished.
//
// The state refers to the log of the last leader that has read it. The log of a new leader agrees with that log up to the offset
// at which a later leader epoch begins (KIP-101). After a clean election, the state ends at or below that offset, and nothing
// changes.
//
// That fails if a second election brings back a log that has missed the first loss, because it has none of the epochs in between. So the
// state remembers where its own log was cut.
//
// A transaction that is open at the cut may have lost an abort marker, and commit now. A group with read_committed goes back to its first record.

import { agreementOf, type EpochEnd, epochEndIn } from '../../../../../common/base/history/position.ts';
import type { EpochStart } from '../../../../../common/base/leader-epochs.ts';
import type { ShareSnapshotValue } from '../../../../../common/protocol/generated/record/share-snapshot-value.ts';
import { isFinished } from './state-batches.ts';

type Progress = Pick<ShareSnapshotValue, 'startOffset' | 'stateBatches' | 'deliveryCompleteCount'>;

export interface LogWithLosses {
  readonly history: readonly EpochStart[];
  /** The first leader epoch after each possible loss, in ascending order. */
  readonly lossEpochs: readonly number[];
}

export interface LastCut {
  /** The offset at which a log has continued after its last loss. */
  readonly offset: number;
  /** The leader epoch of the record before it, or -1. */
  readonly epochBefore: number;
}

/** Undefined without a loss. */
export function lastCutOf({ history, lossEpochs }: LogWithLosses): LastCut | undefined {
  const last = lossEpochs.at(-1) ?? Infinity;
  const at = history.findIndex(({ epoch }) => epoch >= last);
  return at < 0 ? undefined : { offset: history[at]!.startOffset, epochBefore: history[at - 1]?.epoch ?? -1 };
}

/** If the present log may have missed a loss that the log of the state has had, returns an offset up to which both are equal. */
function missedCut(
  { history, lossEpochs }: LogWithLosses,
  leaderEpoch: number,
  lastCut: LastCut | undefined,
): number {
  const hasLoss = (after: number, upTo: number): boolean =>
    lossEpochs.some((epoch) => after < epoch && epoch <= upTo);
  const common = history.findLast(({ epoch }) => epoch <= leaderEpoch);
  if (common === undefined || !hasLoss(leaderEpoch, Infinity) || !hasLoss(common.epoch, leaderEpoch))
    return Infinity;
  // A log forgets an epoch without records. So only a loss before the last record below the cut can be a further one that it has missed.
  const { offset = 0, epochBefore = -1 } = lastCut ?? {};
  const at = history.findLastIndex(({ epoch }) => epoch <= epochBefore);
  // Only the last cut is known. Repeating all records is better than skipping some.
  if (at < 0 || hasLoss(history[at]!.epoch, epochBefore)) return history[0]!.startOffset;
  return Math.min(offset, history[at + 1]?.startOffset ?? Infinity);
}

/**
 * `offsetsEpoch` is the leader epoch in which an initialization or a reset chose the start offset. `state.leaderEpoch` is that of the last
 * leader that has read the state. The offsets refer to the log of the later of these two epochs, so only an epoch after both can have cut them.
 */
export interface StateHistory {
  readonly offsetsEpoch: number;
  readonly lastCut: LastCut | undefined;
}

const progressEnd = ({ startOffset, stateBatches }: Progress): number =>
  Math.max(startOffset, (stateBatches.at(-1)?.lastOffset ?? -1) + 1);

function commonEnd(
  log: LogWithLosses,
  leaderEpoch: number,
  lastCut: LastCut | undefined,
): EpochEnd | undefined {
  const found = epochEndIn(log.history, leaderEpoch, Infinity);
  return found && { ...found, endOffset: Math.min(found.endOffset, missedCut(log, leaderEpoch, lastCut)) };
}

/** Returns the offset at which a loss has cut the log of the state, also if the group is before it. Undefined without such a loss. */
export function lossCutOf(
  state: ShareSnapshotValue,
  { offsetsEpoch, lastCut }: StateHistory,
  log: LogWithLosses,
): number | undefined {
  const leaderEpoch = Math.max(offsetsEpoch, state.leaderEpoch);
  const next = log.history.find(({ epoch }) => epoch > leaderEpoch)?.epoch ?? -1;
  const hasLoss = log.lossEpochs.some((epoch) => leaderEpoch < epoch && epoch <= next);
  return hasLoss && progressEnd(state) > 0 ? commonEnd(log, leaderEpoch, lastCut)?.endOffset : undefined;
}

/** Returns the progress without the offsets that the log has lost, and without those from `reopenedOffset` on. Undefined if it has none of them. */
export function progressAfterCut(
  state: ShareSnapshotValue,
  { offsetsEpoch, lastCut }: StateHistory,
  log: LogWithLosses,
  reopenedOffset: number,
): Progress | undefined {
  const leaderEpoch = Math.max(offsetsEpoch, state.leaderEpoch);
  const offset = progressEnd(state);
  const found = commonEnd(log, leaderEpoch, lastCut);
  const epochEnd = found && { ...found, endOffset: Math.min(found.endOffset, reopenedOffset) };
  const agreement = agreementOf({ offset, leaderEpoch }, { startOffset: 0, epochEnd });
  if (agreement.kind !== 'cut') return undefined;
  const cut = agreement.offset;
  const stateBatches = state.stateBatches
    .filter(({ firstOffset }) => firstOffset < cut)
    .map((batch) => ({ ...batch, lastOffset: Math.min(batch.lastOffset, cut - 1) }));
  const finished = stateBatches
    .filter(isFinished)
    .reduce((sum, { firstOffset, lastOffset }) => sum + lastOffset - firstOffset + 1, 0);
  return {
    startOffset: Math.min(state.startOffset, cut),
    stateBatches,
    deliveryCompleteCount: Math.min(finished, 2 ** 31 - 1),
  };
}
