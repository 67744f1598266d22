// Deletes objects so that a later restore or election can tell the deletion from damage. A few objects go in the order of
// their offsets, which leaves no gap. If an older object may stay, a note tells the log start first.
//
// See `docs/internals/histories.md#gaps`.

import { processInParallel } from '../../../../common/flow/parallel-work.ts';
import { ObjectStoreError } from '../../../../common/port/object-store.ts';
import type { ListedInvalidation } from '../../bucket/rules/invalidation.ts';
import { deletionNote } from '../../bucket/rules/object-runs.ts';
import type { Garbage } from '../rules/keeping-judge.ts';
import type { ManagedPartition, ObjectManagerContext } from './managed-partition.ts';

export interface ListedGarbage {
  readonly objects: Garbage[];
  readonly confirmedStart: number;
  readonly hasKept: boolean;
}

const deletionsInFlight = 4;
const inOrderMax = 8;

export class GarbageDeletion {
  readonly #context: ObjectManagerContext;
  readonly #place: ManagedPartition;
  /** The review of the controller deletes the notes that a leader leaves behind. */
  #note: ListedInvalidation | undefined;

  constructor(context: ObjectManagerContext, place: ManagedPartition) {
    this.#context = context;
    this.#place = place;
  }

  /** Empties `garbage.objects`. Rejects with ObjectStoreError. */
  async run(garbage: ListedGarbage, remove: (one: Garbage) => Promise<void>): Promise<void> {
    const { confirmedStart, hasKept } = garbage;
    const objects = garbage.objects.splice(0);
    const isNoted = (hasKept || objects.length > inOrderMax) && (await this.#tell(confirmedStart));
    await processInParallel(objects, isNoted ? deletionsInFlight : 1, remove);
    if (!hasKept && !this.#place.leader.hasEnded) await this.#replaceNote(undefined);
  }

  /** Resolves to false after a failure. A full bucket refuses puts, and must still lose its expired objects. */
  async #tell(start: number): Promise<boolean> {
    const { invalidations, ports, config } = this.#context;
    const { leader, topic } = this.#place;
    if (start <= (this.#note?.offset ?? 0)) return true;
    const place = {
      topicId: topic.id,
      index: leader.partition,
      topic: topic.name,
      sinceMs: ports.clock.wall(),
    };
    try {
      const note = { ...deletionNote(leader.leaderEpoch, start), ...place };
      await this.#replaceNote(await invalidations.write(note, config().caudalKeptRecordsMs));
      return true;
    } catch (error) {
      if (!(error instanceof ObjectStoreError)) throw error;
      return false;
    }
  }

  async #replaceNote(note: ListedInvalidation | undefined): Promise<void> {
    const earlier = this.#note;
    this.#note = note;
    if (earlier !== undefined) await this.#context.invalidations.delete(earlier);
  }
}
