// Deletes objects so that a later restore or election can tell the deletion from damage: a note comes first.
// A full bucket refuses the note, and must still get free space. It loses the objects that leave no new gap.
//
// See `docs/internals/histories.md#gaps`.

import { processInParallel } from '../../../../common/flow/parallel-work.ts';
import { ObjectStoreError } from '../../../../common/port/object-store.ts';
import { bucketLimits } from '../../../limits.ts';
import { notesOfDeletion } from '../../bucket/rules/history/deletion-notes.ts';
import type { DeletionFacts, Garbage } from '../rules/keeping-judge.ts';
import type { ManagedPartition, ObjectManagerContext } from './managed-partition.ts';

export interface ListedGarbage extends DeletionFacts {
  /** Those below the start come first, in the order of their offsets. */
  readonly objects: readonly Garbage[];
  readonly confirmedStart: number;
}

const deletionsInFlight = 4;

export class GarbageDeletion {
  readonly #context: ObjectManagerContext;
  readonly #place: ManagedPartition;
  #hasWarned = false;

  constructor(context: ObjectManagerContext, place: ManagedPartition) {
    this.#context = context;
    this.#place = place;
  }

  /** Rejects with ObjectStoreError. */
  async run(garbage: ListedGarbage, remove: (one: Garbage) => Promise<void>): Promise<void> {
    let { objects } = garbage;
    try {
      await this.#note(garbage);
    } catch (error) {
      if (!(error instanceof ObjectStoreError)) throw error;
      this.#warn(error);
      objects = await this.#removeWithoutNote(garbage, remove);
      if (objects.length === garbage.objects.length) throw error;
      await this.#note(garbage);
    }
    await processInParallel(objects, deletionsInFlight, remove);
  }

  async #note({ objects, confirmedStart, notes }: ListedGarbage): Promise<void> {
    const { invalidations, ports, config } = this.#context;
    const { leader, topic } = this.#place;
    const passed = objects.flatMap(({ object }) => (object.endOffset <= confirmedStart ? object : []));
    const sinceMs = ports.clock.wall();
    const place = { topicId: topic.id, index: leader.partition, topic: topic.name, sinceMs };
    await invalidations.apply(notesOfDeletion(passed, notes), place, 0, config().caudalKeptRecordsMs);
    this.#hasWarned = false;
  }

  /** Resolves to the objects that must wait for the note. */
  async #removeWithoutNote(
    { objects, confirmedStart, gapFrom, listedMs }: ListedGarbage,
    remove: (one: Garbage) => Promise<void>,
  ): Promise<Garbage[]> {
    const waiting: Garbage[] = [];
    for (const one of objects) {
      const { endOffset, uploadTime } = one.object;
      // The puts of earlier offsets were sent before this one. The listing may have missed those of a young object.
      const isYoung = listedMs < uploadTime + bucketLimits.lateRequestMs;
      const mayLeaveGap = waiting.length > 0 || gapFrom < endOffset || isYoung;
      if (mayLeaveGap && endOffset <= confirmedStart) waiting.push(one);
      else await remove(one);
    }
    return waiting;
  }

  #warn({ message }: ObjectStoreError): void {
    const { leader } = this.#place;
    if (this.#hasWarned || leader.hasEnded || this.#context.calls.isClosed) return;
    this.#hasWarned = true;
    this.#context.ports.logger.warn(
      'the bucket refuses the note of a deletion, so expired objects may stay',
      {
        log: leader.stored.log.name,
        reason: message,
      },
    );
  }
}
