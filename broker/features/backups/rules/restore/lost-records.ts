// Decides which records in the bucket a restore loses. The result is a list of invalidations. Each one says: "the records of these
// leader epochs are invalid from this offset on".
//
// For example, `orders` has one partition in point 7, which ends at offset 500 in leader epoch 3. The old cluster then writes up to
// offset 800, adds a second partition, and saves both in point 8. A person restores point 7:
//
//   partition   fate       the new log                          invalidation
//   orders-0    restored   continues at 500 in epoch 100,003    the epochs below 100,003, from offset 500 on
//   orders-1    absent     does not exist                       the epochs below 100,000, from offset 0 on

import { assert } from '../../../../../common/base/assert.ts';
import type { TopicId } from '../../../../../common/base/brand.ts';
import { startOffsetOf } from '../../../../core/metadata/feature-records/fold.ts';
import { purged, removalsIn } from '../../../../core/metadata/feature-records/removals.ts';
import {
  leaderEpochJump,
  unusedEpochRecord,
} from '../../../../core/metadata/feature-records/restore-state.ts';
import type { MetadataImage } from '../../../../core/metadata/image.ts';
import type { MetadataRecord } from '../../../../core/metadata/metadata-record.ts';
import { storedTopic, storedTopics } from '../../../../core/metadata/topics.ts';
import {
  affects,
  type EpochRange,
  type InvalidatedPartition,
  type Invalidation,
  invalidationsOfNewEpoch,
  isUndone,
  type ListedInvalidation,
} from '../../../bucket/rules/invalidation.ts';
import { imageOf, partitionKey, type RestorePoint } from '../../../bucket/rules/point-format.ts';
import type { PlanDraft } from './plan-draft.ts';
import type { SavedLog } from '../../../bucket/rules/points/saved-log-format.ts';

/** The records that the bucket has of one partition. */
export interface RecordsInBucket extends InvalidatedPartition {
  readonly inPointFiles: EpochRange[];
  mayHaveObjects: boolean;
}

export type PartitionFate =
  | 'restored'
  /** The deletion of its topic was final before the point. Its objects are deleted as usual. */
  | 'purged'
  /** The point does not have the partition, usually because it was created later. */
  | 'absent';

export class LostRecords {
  readonly #image: MetadataImage;
  readonly #restored: ReadonlyMap<string, SavedLog>;
  readonly #found: PlanDraft['found'];
  readonly #firstEpoch: number;

  constructor({ point, found, firstEpoch }: Pick<PlanDraft, 'point' | 'found' | 'firstEpoch'>) {
    this.#image = imageOf(point.metadata);
    this.#restored = new Map(point.partitions.map((saved) => [partitionKey(saved), saved]));
    this.#found = found;
    this.#firstEpoch = firstEpoch;
  }

  fateOf(partition: InvalidatedPartition): PartitionFate {
    if (this.#restored.has(partitionKey(partition))) return 'restored';
    return removalsIn(this.#image).get(partition.topicId) === purged ? 'purged' : 'absent';
  }

  /** Returns only invalidations that may affect an object or a point file, because each one costs a request. */
  ofRestored(records: RecordsInBucket): Invalidation[] {
    const { inPointFiles, mayHaveObjects } = records;
    const log = this.logOf(records);
    const { saved: oldLog, highestEpoch } = this.#found.get(partitionKey(records))!;
    const { epoch, startOffset } = log.epochs.at(-1)!;
    assert(
      epoch >= this.#firstEpoch && startOffset === log.endOffset,
      'a restored log begins a new leader epoch at its end',
    );
    // In the example, `tail` covers the offsets from 500 on. `missedEpochs` covers all offsets of the epochs from 4 on, because
    // an unclean leader of the old cluster may have written below 500 again.
    const { tail, missedEpochs } = invalidationsOfNewEpoch(log, epoch, oldLog.epochs.at(-1)?.epoch);
    // A log that comes back without its records, as with `--empty-topic`, also loses the point files below its end.
    if (log.isLeftOut && log.startOffset === log.endOffset && inPointFiles.length > 0) {
      const offset = inPointFiles.reduce(
        (lowest, { baseOffset }) => Math.min(lowest, baseOffset),
        tail.offset,
      );
      return [{ ...tail, offset }];
    }
    const affectsFile = (invalidation: Invalidation): boolean =>
      inPointFiles.some((range) => affects(invalidation, range));
    const invalidations = mayHaveObjects || affectsFile(tail) ? [tail] : [];
    if (missedEpochs === undefined) return invalidations;
    // The restore may not have listed the objects of a log that was not tiered at the time of the point.
    const mayAffectObject = log.isTiered ? highestEpoch >= missedEpochs.firstEpoch : mayHaveObjects;
    return mayAffectObject || affectsFile(missedEpochs) ? [...invalidations, missedEpochs] : invalidations;
  }

  /** The new log of a restored partition. */
  logOf(partition: InvalidatedPartition): SavedLog {
    return this.#restored.get(partitionKey(partition))!;
  }

  /**
   * `objectEpoch` is the highest leader epoch of the partition's objects, or -1. A mirror may have raised the epochs beyond the first
   * one of the new cluster. The `notes` then make the partition begin above them, if it is added again.
   */
  ofAbsent(
    { topicId, index, inPointFiles }: RecordsInBucket,
    objectEpoch: number,
  ): { readonly invalidation: Invalidation; readonly notes: MetadataRecord[] } {
    const highest = inPointFiles.reduce(
      (epoch, { leaderEpoch }) => Math.max(epoch, leaderEpoch),
      objectEpoch,
    );
    const isFarBelow = highest + leaderEpochJump / 2 <= this.#firstEpoch;
    const endEpoch = isFarBelow ? this.#firstEpoch : highest + leaderEpochJump;
    const topic = storedTopic(this.#image.topics, topicId);
    // The topic may have had this partition once, and shrunk before the point. Only the records after that old end are lost.
    const offset = topic === undefined ? 0 : startOffsetOf(topic, index);
    return {
      invalidation: { firstEpoch: 0, endEpoch, offset },
      notes: topic === undefined || isFarBelow ? [] : [unusedEpochRecord(topicId, index, endEpoch)],
    };
  }

  /** The earlier invalidations whose records come back. In the example, a later restore of point 8 undoes both. */
  undone(
    earlier: readonly ListedInvalidation[],
  ): { readonly invalidation: ListedInvalidation; readonly logStart: number }[] {
    return earlier.flatMap((invalidation) => {
      const log = this.#restored.get(partitionKey(invalidation));
      return log !== undefined && isUndone(invalidation, log)
        ? { invalidation, logStart: log.startOffset }
        : [];
    });
  }
}

/** An invalidation stores the name of its topic. If the points disagree about a name, the last one counts. */
export function topicNamesIn(points: readonly RestorePoint[]): Map<TopicId, string> {
  const names = new Map<TopicId, string>();
  for (const { metadata } of points)
    for (const { id, name } of storedTopics(imageOf(metadata).topics)) names.set(id, name);
  return names;
}
