// Decides which leader epochs a log has after a restore or an unclean election has extended it by objects.
// It gets only the epochs that its base or a trailer proves. The absence of an invalidation proves nothing.
//
// See `docs/internals/histories.md#rebuild-a-log`.

import type { LeaderEpoch, Offset } from '../../../../../common/base/brand.ts';
import { type EpochStart, LeaderEpochs } from '../../../../../common/base/leader-epochs.ts';
import { affects, type EpochRange, type Invalidation, type LogHistory } from '../invalidation.ts';

export interface RebuiltLog {
  readonly startOffset: number;
  readonly epochs: readonly EpochStart[];
}

/** `base` is a partition of a restore point, or the elected log. `inTrailer` are the epochs in the trailer of `newest`. */
export function rebuiltLog(
  base: Omit<LogHistory, 'endOffset'>,
  newest: EpochRange,
  inTrailer: readonly EpochStart[],
  objects: readonly EpochRange[],
): RebuiltLog {
  const { startOffset } = base;
  const [first, ...later] = inTrailer;
  // Only the first records of an imported log have no epochs.
  if (first === undefined)
    return {
      startOffset,
      epochs: [{ epoch: newest.leaderEpoch as LeaderEpoch, startOffset: newest.baseOffset as Offset }],
    };
  if (first.startOffset <= startOffset) return { startOffset, epochs: inTrailer };
  // Two logs with the same epoch are equal below it (KIP-101).
  const shared = base.epochs.find(({ epoch }) => epoch === first.epoch);
  if (shared !== undefined) {
    const from = Math.min(shared.startOffset, first.startOffset) as Offset;
    const earlier = base.epochs.filter((one) => one.startOffset < from) as EpochStart[];
    return { startOffset, epochs: [...earlier, { ...first, startOffset: from }, ...later] };
  }
  // An epoch has one writer, so its earlier objects belong to the same log.
  const from = objects
    .filter(({ leaderEpoch }) => leaderEpoch === first.epoch)
    .reduce<number>((lowest, { baseOffset }) => Math.min(lowest, baseOffset), first.startOffset) as Offset;
  return { startOffset: Math.max(startOffset, from), epochs: [{ ...first, startOffset: from }, ...later] };
}

/**
 * Returns the object that may have the last imported records before a rebuilt log. If its trailer has no epochs, then
 * neither have the earlier objects. Nobody has deleted them, so the log keeps the start of its base.
 */
export function importCandidate<Range extends EpochRange>(
  baseStart: number,
  { startOffset, epochs }: RebuiltLog,
  objects: readonly Range[],
  notes: readonly Invalidation[],
): Range | undefined {
  if (startOffset <= baseStart) return undefined;
  const last = objects
    .filter(({ leaderEpoch, baseOffset }) => leaderEpoch < epochs[0]!.epoch && baseOffset < startOffset)
    .sort((left, right) => left.leaderEpoch - right.leaderEpoch || left.endOffset - right.endOffset)
    .at(-1);
  return last?.endOffset === startOffset && !notes.some((note) => affects(note, last)) ? last : undefined;
}

/** Forgets the epochs below the start, so that the next trailer tells this start. */
export function epochsFrom(startOffset: number, epochs: LogHistory['epochs']): EpochStart[] {
  const list = new LeaderEpochs(epochs as EpochStart[]);
  list.truncateFromStart(startOffset as Offset);
  return [...list.starts];
}
