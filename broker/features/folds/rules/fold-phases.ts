// Decides when a fold enters its next phase, from a survey of the leaders of the topic (`broker/features/folds/fold-driver.ts`).
//
// A new controller can continue a fold, because the state of the fold is in the metadata. Only the timers of the grace period and the last
// survey are in memory. A new controller starts these again, which can only make a phase longer.
//
// `history` has an entry for each partition, and outlasts the fold. For example, a closed partition is
// emptied at offset 500. Its `startOffset` becomes 500, and it continues there if a growth adds it again.
//
// See `docs/internals/folds.md#phases`.

import { everyWriter, type Fold } from '../../../../common/protocol/fold.ts';
import type { SurveyFoldResponsePartition } from '../../../../common/protocol/generated/survey-fold.ts';
import { sameItems } from '../../../core/metadata/partition-image.ts';
import { endOf, closes, closedPartitionsOf } from '../../../core/metadata/feature-records/fold.ts';
import { assertFoldChange } from './fold-invariants.ts';
import { undone } from './partition-fold.ts';

/** The maximum number of clients in `writers` of one topic. A name has up to 150 characters. */
export const writersMax = 1_000;

export interface FoldFindings {
  /** The reports of the leaders, by partition. A partition whose leader has not answered is missing. */
  readonly reports: ReadonlyMap<number, SurveyFoldResponsePartition>;
  /** Clients that have written to a closed partition within the grace period. */
  readonly writers: readonly string[];
  /** The phase has lasted for the grace period. */
  readonly isAfterGrace: boolean;
  /**
   * `writers` has been empty for the grace period. Until then, an idle client may still have the closed partitions in its metadata cache.
   */
  readonly haveWritersLeft: boolean;
}

/** Returns the offsets that the leaders of these partitions have reported. Undefined until all of them are done with the phase. */
function offsetsOf({ reports }: FoldFindings, indices: readonly number[]): number[] | undefined {
  const done = indices.flatMap((index) => reports.get(index) ?? []).filter(({ isDone }) => isDone);
  return done.length === indices.length ? done.map(({ offset }) => offset) : undefined;
}

/** Returns `fold` itself if nothing changes. */
export function nextFold(fold: Fold, findings: FoldFindings): Fold {
  const next = afterSurvey(fold, findings);
  if (next !== fold) assertFoldChange(fold, next);
  return next;
}

function afterSurvey(fold: Fold, findings: FoldFindings): Fold {
  switch (fold.phase) {
    case 'prepare': {
      const joinOffsets = offsetsOf(findings, [...Array(fold.to).keys()]);
      return joinOffsets === undefined ? fold : { ...fold, phase: 'fold', cuts: joinOffsets };
    }
    case 'fold': {
      const ends = offsetsOf(findings, closedPartitionsOf(fold));
      if (ends === undefined) return fold;
      return fold.wantsUndo ? undone({ ...fold, ends }) : { ...fold, phase: 'drain', ends };
    }
    case 'drain':
    case 'gone':
      return afterDrain(withWriters(fold, findings), findings);
    case 'undo':
      return findings.isAfterGrace ? { ...fold, phase: 'done', history: resumed(fold) } : fold;
    case 'done':
      return fold;
  }
}

function withWriters(fold: Fold, findings: FoldFindings): Fold {
  const writers = findings.writers.length > writersMax ? [everyWriter] : findings.writers.toSorted();
  // Targets inherit producer state only for the grace period. Later, a target may have expired the state of an idle producer, and would
  // take the older state of the closed partition for the current one.
  const inherits = fold.inherits && !findings.isAfterGrace;
  return sameItems(writers, fold.writers) && inherits === fold.inherits
    ? fold
    : { ...fold, writers, inherits };
}

/** Returns the history at the end of a fold. The producer state that a closed partition has from before the fold is invalid from then on. */
const resumed = (fold: Fold): Fold['history'] =>
  fold.history.map((one, index) =>
    closes(fold, index) ? { ...one, resumeOffset: endOf(fold, index) } : one,
  );

function afterDrain(fold: Fold, findings: FoldFindings): Fold {
  const offsets = offsetsOf(findings, closedPartitionsOf(fold));
  if (offsets === undefined) return fold;
  // A late transaction marker can still move the end offset of an empty closed partition. `startOffset` must follow it.
  const history = fold.history.map((one, index) =>
    closes(fold, index) ? { ...one, startOffset: Math.max(one.startOffset, offsets[index - fold.to]!) } : one,
  );
  if (fold.phase === 'drain') return { ...fold, phase: 'gone', history };
  if (findings.isAfterGrace && findings.haveWritersLeft && fold.writers.length === 0)
    return { ...fold, phase: 'done', history: resumed({ ...fold, history }) };
  const hasMoved = history.some(({ startOffset }, index) => startOffset !== fold.history[index]!.startOffset);
  return hasMoved ? { ...fold, history } : fold;
}
