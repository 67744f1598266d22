// Reads the batches of the invalid objects of one partition, for an export. Objects and point files may overlap, but each record is read once.
//
// A transaction may begin before the invalid records. Its marker has then left the log, so the log may have aborted its first records. They
// are read too, from the earlier point files of the same restore point. Those in objects are not: a log gets the markers of its objects again.
// For example, a transaction has records at 490 and 510, and commits at 520. A restore ends the log at 500, and aborts the record at 490.
// The export has both records. The code calls those below 500 the *first records*.
//
// See `docs/internals/histories.md`.

import type { Crc32c } from '../../../../common/port/checksum.ts';
import type { KeptOutcome } from '../../../../common/protocol/kept/kept-outcome.ts';
import type { AbortedTxn } from '../../../../common/protocol/generated/record/aborted-txn.ts';
import {
  batchBaseOffset,
  batchBytes,
  batchHeader,
  batchLastOffset,
  batchRecordsCount,
  isControlBatch,
  isTransactionalBatch,
} from '../../../../common/protocol/record-batch.ts';
import { markerIn } from '../../../../common/protocol/transaction-marker.ts';
import { decodeTrailer, isIntactBlock } from '../rules/object-format.ts';
import type { RemoteObject } from '../rules/object-key.ts';
import type { PointStore } from '../points/point-store.ts';
import type { InvalidObject } from '../rules/invalid-parts.ts';
import { type PointFileRange, rangesOfFile } from '../rules/points/file-ranges.ts';

/**
 * A batch of data, never a transaction marker. The export must skip its records below `from` and from `end` on: they are
 * valid, or are read with another part.
 */
export interface InvalidBatch {
  readonly kind: 'batch';
  readonly bytes: Uint8Array;
  readonly from: number;
  readonly end: number;
  /** `undecided` if the marker of its transaction is not in the bucket. */
  readonly outcome: KeptOutcome;
}

/** No intact object has these offsets. */
export interface DamagedOffsets {
  readonly kind: 'damaged';
  readonly key: string;
  readonly from: number;
  readonly end: number;
}

interface Marker {
  readonly leaderEpoch: number;
  readonly offset: number;
  readonly commits: boolean;
}

/** Verified batches. `aborted` is undefined for a point file, which has no list of its aborted transactions. */
interface Batches {
  readonly bytes: Uint8Array;
  readonly aborted: readonly AbortedTxn[] | undefined;
}

const producerOf = (batch: Uint8Array): number => Number(batchHeader(batch, 0).producerId);

function* split(bytes: Uint8Array): Generator<Uint8Array> {
  for (let at = 0; at < bytes.length; at += batchBytes(bytes, at))
    yield bytes.subarray(at, at + batchBytes(bytes, at));
}

const isIn = ({ baseOffset, endOffset }: PointFileRange, batch: Uint8Array): boolean =>
  batchLastOffset(batch, 0) >= baseOffset && batchLastOffset(batch, 0) < endOffset;

/** Returns the ranges of the point files before the invalid records of `one`, in the restore point that has it. */
function rangesBefore({ stored, from, invalidation }: InvalidObject): PointFileRange[] {
  if (stored.kind !== 'point-file' || invalidation.removed !== undefined) return [];
  return [...stored.saved.files]
    .flatMap((pointFile) => rangesOfFile(stored.saved, pointFile))
    .filter(({ baseOffset }) => baseOffset < from)
    .map((range) => ({ ...range, endOffset: Math.min(range.endOffset, from) }));
}

export class InvalidRecords {
  readonly #crc32c: Crc32c;
  readonly #store: PointStore;
  /** The invalid objects and point files, sorted by leader epoch and offset. */
  readonly #objects: readonly InvalidObject[];
  /** The transaction markers by producer id, in the order of the objects. Undefined until a batch needs them. */
  #markers: Map<number, Marker[]> | undefined;
  /** The first batches of transactions that were read. A transaction may have invalid records in several leader epochs. */
  readonly #readFirst = new Set<string>();

  constructor(store: PointStore, crc32c: Crc32c, objects: readonly InvalidObject[]) {
    this.#crc32c = crc32c;
    this.#store = store;
    this.#objects = objects;
  }

  /**
   * Yields the batches in the order of leader epochs and offsets. With `wanted`, the other objects only supply markers.
   * The first records of transactions are read from `firstOffset` on. Rejects with ObjectStoreError.
   */
  async *read(
    wanted: readonly InvalidObject[] = this.#objects,
    firstOffset = 0,
  ): AsyncGenerator<InvalidBatch | DamagedOffsets> {
    for (const objects of Map.groupBy(wanted, ({ leaderEpoch }) => leaderEpoch).values()) {
      const pointFiles = objects.filter(({ stored }) => stored.kind === 'point-file');
      if (pointFiles.length > 0 && firstOffset < objects[0]!.from)
        yield* this.#readFirstRecords(pointFiles, firstOffset);
      yield* this.#readEpoch(objects);
    }
  }

  async *#readFirstRecords(
    pointFiles: readonly InvalidObject[],
    from: number,
  ): AsyncGenerator<InvalidBatch | DamagedOffsets> {
    const { invalidation, leaderEpoch, key } = pointFiles[0]!;
    const earlier = rangesBefore(pointFiles[0]!).filter(({ endOffset }) => endOffset > from);
    if (earlier.length === 0) return;
    const { firstOffsets, ranges } = await this.#splitTransactions(pointFiles, earlier);
    for (const range of ranges) {
      const content = await this.#store.readPointFile(invalidation, range.pointFile);
      if (content === undefined) yield { kind: 'damaged', key, from: range.baseOffset, end: range.endOffset };
      for (const bytes of split(content ?? new Uint8Array(0))) {
        const offset = batchBaseOffset(bytes, 0);
        const first = firstOffsets.get(producerOf(bytes)) ?? Infinity;
        if (!isIn(range, bytes) || offset < Math.max(first, from)) continue;
        const isInvalid = this.#objects.some(
          (one) => one.leaderEpoch === range.leaderEpoch && one.from <= offset && offset < one.end,
        );
        const place = `${range.leaderEpoch} ${offset}`;
        if (isInvalid || this.#readFirst.has(place)) continue;
        this.#readFirst.add(place);
        const outcome = await this.#outcomeOf(bytes, leaderEpoch, undefined);
        if (outcome !== 'aborted')
          yield { kind: 'batch', bytes, from: range.baseOffset, end: range.endOffset, outcome };
      }
    }
  }

  /**
   * Returns the first offsets, by producer, of the transactions that begin in `earlier` and go on in `pointFiles`. `ranges` are those of `earlier`
   * that have their records or are damaged. It reads backwards, until each producer has had a marker.
   */
  async #splitTransactions(
    pointFiles: readonly InvalidObject[],
    earlier: readonly PointFileRange[],
  ): Promise<{ firstOffsets: Map<number, number>; ranges: PointFileRange[] }> {
    const producers = new Set<number>();
    for (const one of pointFiles)
      for await (const batches of this.#download(one, one.from))
        for (const batch of split(batches?.bytes ?? new Uint8Array(0)))
          if (isTransactionalBatch(batch, 0) && batchBaseOffset(batch, 0) >= one.from)
            producers.add(producerOf(batch));
    const firstOffsets = new Map<number, number>();
    const ranges = new Set<PointFileRange>();
    for (const range of earlier.toReversed()) {
      if (producers.size === 0) break;
      const content = await this.#store.readPointFile(pointFiles[0]!.invalidation, range.pointFile);
      if (content === undefined) {
        // It may have the marker before a transaction, so older records cannot be told from those of other transactions.
        ranges.add(range);
        break;
      }
      for (const batch of [...split(content)].reverse()) {
        if (!isIn(range, batch) || !isTransactionalBatch(batch, 0) || !producers.has(producerOf(batch)))
          continue;
        if (isControlBatch(batch, 0)) producers.delete(producerOf(batch));
        else if (batchRecordsCount(batch, 0) > 0) {
          firstOffsets.set(producerOf(batch), batchBaseOffset(batch, 0));
          ranges.add(range);
        }
      }
    }
    return { firstOffsets, ranges: [...ranges].reverse() };
  }

  async *#readEpoch(objects: readonly InvalidObject[]): AsyncGenerator<InvalidBatch | DamagedOffsets> {
    // The offsets below `next` are done: they were read, were reported as damaged, or are not invalid.
    let next = 0;
    // A damaged object is reported only for those offsets that no later object supplies.
    let damaged: InvalidObject | undefined;
    const lostBelow = (offset: number): DamagedOffsets[] => {
      if (damaged === undefined) return [];
      const end = Math.min(offset, damaged.end);
      return next < end ? [{ kind: 'damaged', key: damaged.key, from: next, end }] : [];
    };
    for (const one of objects) {
      yield* lostBelow(one.from);
      next = Math.max(next, one.from);
      if (next >= one.end) continue;
      let isIntact = true;
      for await (const batches of this.#download(one, next)) {
        isIntact = batches !== undefined;
        if (batches === undefined) break;
        for (const bytes of split(batches.bytes)) {
          const end = batchLastOffset(bytes, 0) + 1;
          if (end <= next || batchBaseOffset(bytes, 0) >= one.end) continue;
          if (!isControlBatch(bytes, 0)) {
            const outcome = await this.#outcomeOf(bytes, one.leaderEpoch, batches.aborted);
            yield { kind: 'batch', bytes, from: next, end: one.end, outcome };
          }
          next = Math.min(end, one.end);
        }
        if (next >= one.end) break;
      }
      if (isIntact) next = one.end;
      else if (one.end > (damaged?.end ?? 0)) damaged = one;
    }
    yield* lostBelow(Infinity);
  }

  /** Yields undefined for a part that is missing or damaged. */
  async *#download(
    { stored, invalidation }: InvalidObject,
    from: number,
  ): AsyncGenerator<Batches | undefined> {
    if (stored.kind === 'object') return yield* this.#downloadObject(stored.object, from);
    const bytes = await this.#store.readPointFile(invalidation, stored.pointFile);
    yield bytes && { bytes, aborted: undefined };
  }

  async *#downloadObject(object: RemoteObject, from: number): AsyncGenerator<Batches | undefined> {
    const crc32c = this.#crc32c;
    const { key, dataBytes, trailerBytes } = object;
    const trailer = await this.#store.download(key, [dataBytes, trailerBytes], (bytes) =>
      decodeTrailer(bytes, object, crc32c),
    );
    if (trailer === undefined) return yield undefined;
    let position = 0;
    for (const block of trailer.blocks) {
      if (block.endOffset > from)
        yield await this.#store.download(key, [position, block.bytes], (bytes) =>
          isIntactBlock(bytes, block, crc32c) ? { bytes, aborted: trailer.aborted } : undefined,
        );
      position += block.bytes;
    }
  }

  /** An object ends at or below the last stable offset. So each of its transactions that is not aborted is committed. */
  async #outcomeOf(
    batch: Uint8Array,
    leaderEpoch: number,
    aborted: Batches['aborted'],
  ): Promise<KeptOutcome> {
    if (!isTransactionalBatch(batch, 0)) return 'committed';
    const producerId = producerOf(batch);
    const offset = batchBaseOffset(batch, 0);
    if (aborted !== undefined)
      return aborted.some(
        (one) =>
          Number(one.producerId) === producerId && one.firstOffset <= offset && offset <= one.lastOffset,
      )
        ? 'aborted'
        : 'committed';
    this.#markers ??= await this.#readMarkers();
    const markers = this.#markers.get(producerId) ?? [];
    const end = markers.find((marker) => marker.leaderEpoch >= leaderEpoch && marker.offset > offset);
    if (end === undefined) return 'undecided';
    return end.commits ? 'committed' : 'aborted';
  }

  /** Downloads all objects and point files a second time, to find the markers. Only a transaction in a point file needs that. */
  async #readMarkers(): Promise<Map<number, Marker[]>> {
    const markers = new Map<number, Marker[]>();
    for (const one of this.#objects)
      for await (const batches of this.#download(one, one.from))
        for (const batch of split(batches?.bytes ?? new Uint8Array(0))) {
          const offset = batchBaseOffset(batch, 0);
          if (!isControlBatch(batch, 0) || offset < one.from || offset >= one.end) continue;
          const own = markers.get(producerOf(batch)) ?? [];
          own.push({ leaderEpoch: one.leaderEpoch, offset, commits: markerIn(batch, 0)?.kind === 'commit' });
          markers.set(producerOf(batch), own);
        }
    return markers;
  }
}
