// Tells a partition leader if the state at the share coordinator is still the one that it has read and written.
//
// The state epoch alone does not prove that: with a group coordinator of Kafka, a deleted group may return with the same epoch. So the
// stored state must also have the progress that this leader has committed, and no start offset that this leader has not reached.

import { errorCode } from '../../../../../common/protocol/error-codes.ts';
import type { StateSummary } from '../state/share-state.ts';

interface StateAtLeader {
  readonly stateEpoch: number;
  /** The last write that was committed before the leader asked for the summary. */
  readonly committed: Pick<StateSummary, 'startOffset' | 'deliveryCompleteCount'>;
  /** The start offset in memory when the summary arrived. */
  readonly startOffset: number;
}

export function isSameState(
  stored: StateSummary,
  { stateEpoch, committed, startOffset }: StateAtLeader,
): boolean {
  if (stored.errorCode !== errorCode.NONE || stored.stateEpoch !== stateEpoch) return false;
  if (stored.startOffset < committed.startOffset || stored.startOffset > startOffset) return false;
  // The count of finished records is relative to the start offset. It is -1 if the coordinator does not know it.
  return (
    stored.startOffset > committed.startOffset ||
    Math.max(0, stored.deliveryCompleteCount) >= committed.deliveryCompleteCount
  );
}
