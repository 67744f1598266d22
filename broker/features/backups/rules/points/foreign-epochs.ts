// Tells the leader epochs of this cluster from those of another one, from which it takes its bucket back.
//
// For example, a partition is in epoch 7 here. The other cluster was restored from a point of epoch 3, so it began at 100,003. The epochs
// from 50,007 to 200,006 count as foreign, and their records become invalid. This cluster then goes on in epoch 200,007.
//
// See `docs/internals/object-storage.md#the-owner-of-a-bucket`.

import { removalsIn } from '../../../../core/metadata/feature-records/removals.ts';
import {
  epochAfterTakeover,
  generationOf,
  leaderEpochJump,
  restoreStateOf,
} from '../../../../core/metadata/feature-records/restore-state.ts';
import type { MetadataImage } from '../../../../core/metadata/image.ts';
import { storedTopic } from '../../../../core/metadata/topics.ts';
import type {
  InvalidatedPartition,
  Invalidation,
  ListedInvalidation,
  LogHistory,
} from '../../../bucket/rules/invalidation.ts';
import { type ListedPoint, ownerOfPoint, pointId } from '../../../bucket/rules/point-key.ts';

/**
 * True if the bucket has a point of this owner that its metadata does not know, as after a start from old snapshots of the disks. The
 * leader epochs of such disks may collide with those of newer objects.
 */
export function hasOlderDisks(image: MetadataImage, points: readonly ListedPoint[]): boolean {
  const { owner, begun } = restoreStateOf(image);
  const id = pointId(owner, begun);
  return points.some((one) => ownerOfPoint(one) === ownerOfPoint({ id }) && one.number > begun);
}

export class ForeignEpochs {
  readonly #image: MetadataImage;
  readonly #removals: ReturnType<typeof removalsIn>;
  readonly #generation: number;

  /** `generation` counts the takeovers of the bucket, with this one. */
  constructor(image: MetadataImage, generation: number) {
    this.#image = image;
    this.#removals = removalsIn(image);
    this.#generation = generation;
  }

  /** `highest` is the highest leader epoch of the partition in the bucket, or -1. */
  of(partition: InvalidatedPartition, highest: number): Pick<Invalidation, 'firstEpoch' | 'endEpoch'> {
    const next = epochAfterTakeover(this.#image, this.#ownEpoch(partition) ?? 0, this.#generation);
    return {
      firstEpoch: this.#firstEpoch(partition),
      endEpoch: Math.max(next, highest + leaderEpochJump / 2),
    };
  }

  /** The invalidations that the other cluster has written about the records of this one. */
  outdatedNotes(partition: InvalidatedPartition, notes: readonly ListedInvalidation[]): ListedInvalidation[] {
    // Without a log here, those notes are all that keeps the records which the other cluster has inherited.
    if (this.#ownEpoch(partition) === undefined) return [];
    return notes.filter(({ endEpoch }) => endEpoch > this.#firstEpoch(partition));
  }

  /** `log` is from the last point of this cluster, so it says nothing about the notes of a later election. */
  mayDisprove(log: InvalidatedPartition & LogHistory, { endEpoch, removed }: Invalidation): boolean {
    if (this.#ownEpoch(log) === undefined || removed !== undefined) return false;
    return Math.min(this.#lastLossEpoch(log), endEpoch) <= (log.epochs.at(-1)?.epoch ?? -1);
  }

  #lastLossEpoch({ topicId, index }: InvalidatedPartition): number {
    return storedTopic(this.#image.topics, topicId)?.partitions[index]?.losses?.at(-1)?.leaderEpoch ?? -1;
  }

  /** Undefined if this cluster does not have the partition. */
  #ownEpoch({ topicId, index }: InvalidatedPartition): number | undefined {
    return storedTopic(this.#image.topics, topicId)?.partitions[index]?.leaderEpoch;
  }

  #firstEpoch(partition: InvalidatedPartition): number {
    const { topicId } = partition;
    // A topic that the other cluster has created begins at epoch 0.
    if (storedTopic(this.#image.topics, topicId) === undefined && !this.#removals.has(topicId)) return 0;
    // The other cluster began a whole jump above an earlier epoch of this one, so half a jump separates the two.
    return (this.#ownEpoch(partition) ?? generationOf(this.#image) * leaderEpochJump) + leaderEpochJump / 2;
  }
}
