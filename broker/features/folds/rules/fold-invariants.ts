// Asserts the invariants of the stored state of a fold. The controller checks each step of the driver, and each request that changes a fold.
//
// Only the change is checked, and not the state before it. After a failover, that state may come from the source cluster of a mirror.

import { assert } from '../../../../common/base/assert.ts';
import type { Fold, FoldPhase } from '../../../../common/protocol/fold.ts';
import { sameItems } from '../../../core/metadata/partition-image.ts';

const nextPhases: Readonly<Record<FoldPhase, readonly FoldPhase[]>> = {
  prepare: ['fold', 'done'],
  fold: ['drain', 'undo'],
  drain: ['gone', 'undo'],
  gone: ['done', 'undo'],
  undo: ['done'],
  done: ['prepare'],
};

/** `before` is undefined if the topic has never folded. */
export function assertFoldChange(before: Fold | undefined, after: Fold): void {
  const phase = before?.phase ?? 'done';
  assert(
    after.phase === phase || nextPhases[phase].includes(after.phase),
    `a fold does not go from the phase ${phase} to ${after.phase}`,
  );
  assert(
    (before?.history ?? []).every(
      ({ startOffset }, index) => startOffset <= (after.history[index]?.startOffset ?? -1),
    ),
    'a partition that returns uses no offset again',
  );
  if (before === undefined || phase === 'done') assertStart(before, after);
  else assertStep(before, after);
}

function assertStart(last: Fold | undefined, { id, from, to }: Fold): void {
  assert(to < from && from % to === 0, 'a topic folds to a divisor of its partition count');
  // The lane of a closed partition is the id of the fold plus its index (`producer-lanes.ts`).
  assert(last === undefined || id >= last.id + last.from, 'a new fold has new lanes');
}

function assertStep(before: Fold, after: Fold): void {
  const { id, from, to } = before;
  assert(after.id === id && after.from === from && after.to === to, 'a topic has one fold at a time');
  const closesNow = before.phase === 'prepare' && after.phase === 'fold';
  assert(
    closesNow ? after.cuts.length === to : sameItems(after.cuts, before.cuts),
    'each target gets its join offset once, when the partitions close',
  );
  const isFinalNow = before.phase === 'fold' && after.phase !== 'fold';
  assert(
    isFinalNow ? after.ends.length === from - to : sameItems(after.ends, before.ends),
    'each closed partition gets its end once, when the phase fold ends',
  );
  assert(before.inherits || !after.inherits, 'expired producer state is not inherited again');
  if (before.phase === 'gone' && after.phase === 'done')
    assert(after.writers.length === 0, 'a partition stays while a client writes to it');
}
