// Decides for which offsets an object is valid: those that have the object's leader epoch in the log. Within one leader
// epoch, an offset always has the same record. So a late upload of a former leader, or an object from before an unclean
// election, does no harm, and uploads need no fencing.
//
// An *object* is a file in the bucket with record batches of one partition and one leader epoch.
//
// For example, an object of epoch 4 has the offsets 100 to 299, and the log begins epoch 5 at 200. The offsets 100 to 199 are valid.

import { epochEndIn } from '../../../../common/base/history/position.ts';
import type { EpochStart } from '../../../../common/base/leader-epochs.ts';
import type { ObjectFacts } from './object-key.ts';

/** The offsets from `from` to `end - 1`. */
export interface ValidOffsets {
  readonly from: number;
  readonly end: number;
}

/**
 * `history` are the leader epochs of the log. Returns undefined if the object has no valid offset from `logStartOffset`
 * on.
 */
export function validOffsets(
  { baseOffset, endOffset, leaderEpoch }: Pick<ObjectFacts, 'baseOffset' | 'endOffset' | 'leaderEpoch'>,
  history: readonly EpochStart[],
  logStartOffset: number,
): ValidOffsets | undefined {
  const epochEnd = epochEndIn(history, leaderEpoch, Infinity) ?? { epoch: leaderEpoch, endOffset: Infinity };
  if (epochEnd.epoch !== leaderEpoch) return undefined;
  // The first known epoch counts from offset 0, because the history of an imported log may begin after its first
  // record.
  const epochStart = history.find(({ epoch }, at) => at > 0 && epoch === leaderEpoch)?.startOffset ?? 0;
  const from = Math.max(baseOffset, epochStart, logStartOffset);
  const end = Math.min(endOffset, epochEnd.endOffset);
  return from < end ? { from, end } : undefined;
}
