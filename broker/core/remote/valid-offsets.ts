// An object is valid for the offsets that the history of a log gives to its leader epoch. An offset never has two contents in one epoch.
// So late uploads of former leaders, and objects from before an unclean election, need no fence.

import type { EpochStart } from '../../../common/base/leader-epochs.ts';
import type { ObjectFacts } from './object-key.ts';

export interface ValidOffsets {
  readonly from: number;
  readonly end: number;
}

/** Undefined if the object has no valid offset from `logStartOffset` on. */
export function validOffsets(
  { baseOffset, endOffset, leaderEpoch }: Pick<ObjectFacts, 'baseOffset' | 'endOffset' | 'leaderEpoch'>,
  history: readonly EpochStart[],
  logStartOffset: number,
): ValidOffsets | undefined {
  const next = history.findLastIndex(({ epoch }) => epoch <= leaderEpoch) + 1;
  if (next > 0 && history[next - 1]!.epoch !== leaderEpoch) return undefined;
  // The history of an imported log may begin after its first record.
  const epochStart = next > 1 ? history[next - 1]!.startOffset : 0;
  const from = Math.max(baseOffset, epochStart, logStartOffset);
  const end = Math.min(endOffset, history[next]?.startOffset ?? Infinity);
  return from < end ? { from, end } : undefined;
}
