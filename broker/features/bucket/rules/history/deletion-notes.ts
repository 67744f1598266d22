// A leader writes a *deletion note* before it deletes objects below its start. The note has the highest leader
// epoch and the highest end of those objects. It tells a log that returns to an older start that its gap is no
// damage. It is an invalidation with an empty range of epochs, so it marks no record in any release.
//
// See `docs/internals/histories.md#gaps`.

import { leaderEpochJump } from '../../../../core/metadata/feature-records/restore-state.ts';
import type { EpochRange, Invalidation } from '../invalidation.ts';
import type { NoteChanges } from './loss-notes.ts';

export const deletionNote = (leaderEpoch: number, end: number): Invalidation => ({
  firstEpoch: leaderEpoch,
  endEpoch: leaderEpoch,
  offset: end,
});

export const isDeletionNote = ({ firstEpoch, endEpoch }: Invalidation): boolean => firstEpoch === endEpoch;

/** Leader epochs jump with each restore, so an epoch tells how many restores came before it. */
export const generationOfEpoch = (epoch: number): number => Math.floor(epoch / leaderEpochJump);

const includes = (note: Invalidation, other: Invalidation): boolean =>
  isDeletionNote(note) && other.endEpoch <= note.endEpoch && other.offset <= note.offset;

/** An owner may delete its own objects and keep the inherited ones. So a note speaks for one generation. */
export const announces = (note: Invalidation, deletion: Invalidation): boolean =>
  includes(note, deletion) && generationOfEpoch(note.endEpoch) === generationOfEpoch(deletion.endEpoch);

/** An object may end above the start if a loss has removed its last records. Its deletion needs a note too. */
export const partsBelow = (start: number, objects: readonly EpochRange[]): EpochRange[] =>
  objects
    .filter(({ baseOffset }) => baseOffset < start)
    .map((object) => ({ ...object, endOffset: Math.min(start, object.endOffset) }));

/** Returns the notes that the deletion of objects needs, and the older ones that they replace. */
export function notesOfDeletion<Note extends Invalidation>(
  objects: readonly EpochRange[],
  known: readonly Note[],
): NoteChanges<Note> {
  const byGeneration = Map.groupBy(objects, ({ leaderEpoch }) => generationOfEpoch(leaderEpoch));
  const needed = Array.from(byGeneration.values(), (same) => {
    const epoch = same.reduce((highest, { leaderEpoch }) => Math.max(highest, leaderEpoch), 0);
    const end = same.reduce((highest, { endOffset }) => Math.max(highest, endOffset), 0);
    const note = deletionNote(epoch, end);
    return known.find((one) => announces(one, note)) ?? note;
  });
  const isReplaced = (note: Note): boolean =>
    isDeletionNote(note) && !needed.includes(note) && needed.some((one) => includes(one, note));
  return {
    missing: needed.filter((note) => !known.some((one) => one === note)),
    disproved: known.filter(isReplaced),
  };
}
