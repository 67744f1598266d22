// Deletes objects so that a later restore or election can tell the deletion from damage. A few objects go in the order of
// their offsets, which leaves no gap. If an older object may stay or arrive late, a note tells the log start first.
//
// See `docs/internals/histories.md#gaps`.

import { processInParallel } from '../../../../common/flow/parallel-work.ts';
import { ObjectStoreError } from '../../../../common/port/object-store.ts';
import { bucketLimits } from '../../../limits.ts';
import type { ListedInvalidation } from '../../bucket/rules/invalidation.ts';
import { deletionNote } from '../../bucket/rules/object-runs.ts';
import type { Garbage } from '../rules/keeping-judge.ts';
import type { ManagedPartition, ObjectManagerContext } from './managed-partition.ts';

export interface ListedGarbage {
  readonly objects: Garbage[];
  readonly confirmedStart: number;
  readonly hasKept: boolean;
  /** See `KeepingJudge.gapFrom`. */
  readonly gapFrom: number;
}

const deletionsInFlight = 4;
const inOrderMax = 8;

export class GarbageDeletion {
  readonly #context: ObjectManagerContext;
  readonly #place: ManagedPartition;
  /** The review of the controller deletes the notes that a leader leaves behind. */
  #note: ListedInvalidation | undefined;
  /** The end offsets of the objects that may still arrive, each with the last monotonic time for that. */
  readonly #latePuts = new Map<number, number>();

  constructor(context: ObjectManagerContext, place: ManagedPartition) {
    this.#context = context;
    this.#place = place;
  }

  get expectsLatePut(): boolean {
    return this.#latePuts.size > 0;
  }

  onUnansweredPut(endOffset: number): void {
    this.#latePuts.set(endOffset, this.#context.ports.clock.monotonic() + bucketLimits.lateRequestMs);
  }

  /** A listing from offset 0 has begun at `listedAt`. It has found the objects that had arrived by then. */
  forgetPutsBefore(listedAt: number): void {
    for (const [end, until] of this.#latePuts) if (until <= listedAt) this.#latePuts.delete(end);
  }

  /** Empties `garbage.objects`. Rejects with ObjectStoreError. */
  async run(garbage: ListedGarbage, remove: (one: Garbage) => Promise<void>): Promise<void> {
    const { confirmedStart, hasKept } = garbage;
    const objects = garbage.objects.splice(0);
    const gapFrom = this.#latePuts.keys().reduce((lowest, end) => Math.min(lowest, end), garbage.gapFrom);
    const leavesGap = ({ object: { endOffset } }: Garbage): boolean =>
      gapFrom < endOffset && endOffset <= confirmedStart;
    const wantsNote = hasKept || objects.length > inOrderMax || objects.some(leavesGap);
    const isNoted = wantsNote && (await this.#tell(confirmedStart));
    const allowed = isNoted ? objects : objects.filter((one) => !leavesGap(one));
    await processInParallel(allowed, isNoted ? deletionsInFlight : 1, remove);
    if (allowed.length < objects.length)
      throw new ObjectStoreError('other', 'the bucket has refused the note of a deletion');
    const isNoteNeeded = hasKept || gapFrom < (this.#note?.offset ?? 0);
    if (!isNoteNeeded && !this.#place.leader.hasEnded) await this.#replaceNote(undefined);
  }

  /** Resolves to false after a failure. A full bucket refuses puts, and must still lose its oldest objects. */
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
