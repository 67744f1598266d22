// Adapts the state of a share partition to a log that was *cut*: it has lost its end by an unclean election, a restore or a power
// failure. New records get the lost offsets, so the group must not count these offsets as finished.
//
// The state refers to the log of the last leader that has read it. The log of a new leader agrees with that log up to the offset
// at which a later leader epoch begins (KIP-101). After a clean election, the state ends at or below that offset, and nothing
// changes.

import { agreementOf, epochEndIn } from '../../../../common/base/history/position.ts';
import type { EpochStart } from '../../../../common/base/leader-epochs.ts';
import type { ShareSnapshotValue } from '../../../../common/protocol/generated/record/share-snapshot-value.ts';
import { isFinished } from './state-batches.ts';

type Progress = Pick<ShareSnapshotValue, 'startOffset' | 'stateBatches' | 'deliveryCompleteCount'>;

/**
 * Returns the progress without the offsets that the log has lost. Undefined if it has lost none of them.
 *
 * `history` has the leader epochs of the present log. `offsetsEpoch` is the leader epoch in which an initialization or a
 * reset chose the start offset. `state.leaderEpoch` is that of the last leader that has read the state. The offsets
 * refer to the log of the later of these two epochs, so only an epoch after both can have cut them.
 */
export function progressAfterCut(
  state: ShareSnapshotValue,
  offsetsEpoch: number,
  history: readonly EpochStart[],
): Progress | undefined {
  const leaderEpoch = Math.max(offsetsEpoch, state.leaderEpoch);
  const offset = Math.max(state.startOffset, (state.stateBatches.at(-1)?.lastOffset ?? -1) + 1);
  const epochEnd = epochEndIn(history, leaderEpoch, Infinity);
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
