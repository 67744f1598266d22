// Deletes objects so that a later restore or election can tell the deletion from damage: a note comes first.
// While the bucket refuses the note, the objects stay.
//
// See `docs/internals/histories.md#gaps`.

import { processInParallel } from '../../../../common/flow/parallel-work.ts';
import { ObjectStoreError } from '../../../../common/port/object-store.ts';
import { partsBelow } from '../../bucket/rules/history/deletion-notes.ts';
import type { ListedInvalidation } from '../../bucket/rules/invalidation.ts';
import type { Garbage } from '../rules/keeping-judge.ts';
import type { ManagedPartition, ObjectManagerContext } from './managed-partition.ts';

export interface ListedGarbage {
  readonly objects: readonly Garbage[];
  readonly confirmedStart: number;
  readonly notes: readonly ListedInvalidation[];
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
    try {
      await this.#note(garbage);
    } catch (error) {
      if (error instanceof ObjectStoreError) this.#warn(error);
      throw error;
    }
    await processInParallel(garbage.objects, deletionsInFlight, remove);
  }

  async #note({ objects, confirmedStart, notes }: ListedGarbage): Promise<void> {
    const { invalidations, ports, config } = this.#context;
    const { leader, topic } = this.#place;
    const ranges = objects.map(({ object }) => object);
    const passed = partsBelow(confirmedStart, ranges);
    const sinceMs = ports.clock.wall();
    const place = { topicId: topic.id, index: leader.partition, topic: topic.name, sinceMs };
    await invalidations.noteDeletion(passed, notes, place, config().caudalKeptRecordsMs);
    this.#hasWarned = false;
  }

  #warn({ message }: ObjectStoreError): void {
    const { leader } = this.#place;
    if (this.#hasWarned || leader.hasEnded || this.#context.calls.isClosed) return;
    this.#hasWarned = true;
    this.#context.ports.logger.warn(
      'the bucket refuses the note of a deletion, so expired objects stay; if it is full, raise its quota',
      {
        log: leader.stored.log.name,
        reason: message,
      },
    );
  }
}
