// Reads and writes the invalidations of one cluster (`broker/features/bucket/rules/invalidation.ts`). All calls reject with ObjectStoreError.
//
// See `docs/internals/histories.md`.

import type { TopicId } from '../../../../common/base/brand.ts';
import type { Crc32c } from '../../../../common/port/checksum.ts';
import { ObjectStoreError } from '../../../../common/port/object-store.ts';
import {
  type InvalidatedPartition,
  invalidationKey,
  invalidationsPrefix,
  keptUntil,
  type Invalidation,
  type ListedInvalidation,
  parseInvalidationKey,
  remainderOf,
  type EpochRange,
} from '../rules/invalidation.ts';
import type { BucketCalls } from '../bucket-calls.ts';
import { notesOfDeletion } from '../rules/history/deletion-notes.ts';
import type { NoteChanges } from '../rules/history/loss-notes.ts';
import { partitionPrefix } from '../rules/object-key.ts';

export interface InvalidationStoreOptions {
  readonly calls: BucketCalls;
  readonly crc32c: Crc32c;
  readonly clusterId: string;
  /** Repeats a call that has failed. */
  readonly retry: <T>(work: () => Promise<T>) => Promise<T>;
}

export interface NewInvalidation extends Invalidation, InvalidatedPartition {
  /** The name of the topic. The metadata may forget it before the objects are deleted. */
  readonly topic: string;
  /** The wall-clock time at which the period begins. */
  readonly sinceMs: number;
}

/** Limits the memory for one download, because the bucket may have objects that no broker has written. */
const nameBytesMax = 1_000;

export class InvalidationStore {
  readonly #options: InvalidationStoreOptions;

  constructor(options: InvalidationStoreOptions) {
    this.#options = options;
  }

  /** The invalidations of the cluster, of one topic, or of one partition. */
  list(topicId?: TopicId, index?: number): Promise<ListedInvalidation[]> {
    const { calls, clusterId, retry } = this.#options;
    const folders = [topicId, index].filter((folder) => folder !== undefined).map((folder) => `${folder}/`);
    const prefix = invalidationsPrefix(clusterId) + folders.join('');
    return retry(async () => {
      const invalidations: ListedInvalidation[] = [];
      for await (const { objects } of calls.pages({ prefix }))
        invalidations.push(
          ...objects.flatMap(({ key, bytes }) => parseInvalidationKey(clusterId, key, bytes) ?? []),
        );
      return invalidations;
    });
  }

  /** An invalidation is not read back after its upload, because its key has everything that protects the objects. */
  async write(invalidation: NewInvalidation, keepMs: number): Promise<ListedInvalidation> {
    const { calls, crc32c, clusterId, retry } = this.#options;
    // Names of topics have only ASCII characters.
    const content = Uint8Array.from(invalidation.topic, (character) => character.charCodeAt(0));
    const crc = crc32c(content, 0, content.length);
    const sinceMs = Math.ceil(invalidation.sinceMs);
    const key = invalidationKey(clusterId, {
      ...invalidation,
      sinceMs,
      untilMs: keptUntil(sinceMs, keepMs),
      crc,
    });
    await retry(() => calls.put(key, [content], crc));
    return parseInvalidationKey(clusterId, key, content.length)!;
  }

  delete({ key }: ListedInvalidation): Promise<void> {
    return this.#options.retry(() => this.#options.calls.deleteNote(key));
  }

  /** The offsets that the objects of each leader epoch span. Damaged objects count too. */
  objectRanges({ topicId, index }: InvalidatedPartition): Promise<EpochRange[]> {
    const { calls, clusterId, retry } = this.#options;
    return retry(async () => {
      const ranges = new Map<number, EpochRange>();
      for await (const objects of calls.objectsInSteps(partitionPrefix(clusterId, topicId, index), 0))
        for (const { leaderEpoch, baseOffset, endOffset } of objects) {
          const lowest = Math.min(baseOffset, ranges.get(leaderEpoch)?.baseOffset ?? Infinity);
          ranges.set(leaderEpoch, { leaderEpoch, baseOffset: lowest, endOffset });
        }
      return [...ranges.values()];
    });
  }

  /** Writes before it deletes, so that no lost record is ever without an invalidation. */
  async apply(
    { missing, disproved }: NoteChanges<ListedInvalidation>,
    place: Omit<NewInvalidation, keyof Invalidation>,
    logStart: number,
    keepMs: number,
  ): Promise<void> {
    for (const note of missing) await this.write({ ...note, ...place }, keepMs);
    for (const note of disproved) await this.#undo(note, logStart);
  }

  /**
   * Must succeed before `passed` is deleted. A bucket at its quota may still take an empty note. That is only the second
   * choice: if the period changes, release 0.3.0 writes such a note again with the topic id as the name of the topic.
   */
  async noteDeletion(
    passed: readonly EpochRange[],
    known: readonly ListedInvalidation[],
    place: Omit<NewInvalidation, keyof Invalidation>,
    keepMs: number,
  ): Promise<void> {
    const { missing, disproved } = notesOfDeletion(passed, known);
    for (const note of missing) {
      try {
        await this.write({ ...note, ...place }, keepMs);
      } catch (error) {
        if (!(error instanceof ObjectStoreError)) throw error;
        await this.write({ ...note, ...place, topic: '' }, keepMs);
      }
    }
    for (const note of disproved) await this.delete(note);
  }

  /** Deletes an invalidation whose records are in the log again. The records below `logStart` keep their note. */
  async #undo(undone: ListedInvalidation, logStart: number): Promise<void> {
    const remainder = remainderOf(undone, logStart);
    if (remainder !== undefined) {
      const topic = await this.topicName(undone.topicId, [undone]);
      await this.write({ ...remainder, topic }, undone.untilMs - undone.sinceMs);
    }
    await this.delete(undone);
  }

  /**
   * Reads the name of a topic from the newest of its invalidations that is intact. Without one, it resolves to the
   * topic id.
   */
  async topicName(topicId: TopicId, invalidations: readonly ListedInvalidation[]): Promise<string> {
    const { calls, crc32c, retry } = this.#options;
    const own = invalidations.filter(
      (invalidation) =>
        invalidation.topicId === topicId && invalidation.bytes > 0 && invalidation.bytes <= nameBytesMax,
    );
    for (const { key, bytes, crc } of own.sort((left, right) => right.sinceMs - left.sinceMs)) {
      const content = new Uint8Array(bytes);
      const isRead = await retry(async () => {
        try {
          await calls.get(key, 0, content);
          return true;
        } catch (error) {
          if (error instanceof ObjectStoreError && (error.code === 'not-found' || error.code === 'short'))
            return false;
          throw error;
        }
      });
      if (isRead && crc32c(content, 0, bytes) === crc) return String.fromCharCode(...content);
    }
    return topicId;
  }
}
