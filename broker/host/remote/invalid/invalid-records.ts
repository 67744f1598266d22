// Reads the batches of the invalid objects of one partition, for an export. Objects and copies may overlap, but each record is read once.
//
// - An *invalidation* is a note in the bucket that an unclean election or a restore has removed records from a log.
//   Objects with those records are *invalid*, and are kept for a period, so that they can be exported.
// - A *copy* is a file of a restore point with batches that no object of tiered storage has.
// - The *trailer* is the index at the end of an object: its blocks of batches, the leader epochs of the log, and its
//   aborted transactions (`core/remote/object-format.ts`).

import type { Crc32c } from '../../../../common/port/checksum.ts';
import type { KeptOutcome } from '../../../../common/protocol/kept/kept-outcome.ts';
import type { AbortedTxn } from '../../../../common/protocol/generated/record/aborted-txn.ts';
import {
  batchBaseOffset,
  batchBytes,
  batchHeader,
  batchLastOffset,
  isControlBatch,
  isTransactionalBatch,
} from '../../../../common/protocol/record-batch.ts';
import { markerIn } from '../../../../common/protocol/transaction-marker.ts';
import { decodeTrailer, isIntactBlock } from '../../../core/remote/object-format.ts';
import type { RemoteObject } from '../../../core/remote/object-key.ts';
import type { PointStore } from '../points/point-store.ts';
import type { InvalidObject } from './invalid-objects.ts';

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

/** Verified batches. `aborted` is undefined for a copy, which has no list of its aborted transactions. */
interface Batches {
  readonly bytes: Uint8Array;
  readonly aborted: readonly AbortedTxn[] | undefined;
}

const producerOf = (batch: Uint8Array): number => Number(batchHeader(batch, 0).producerId);

function* split(bytes: Uint8Array): Generator<Uint8Array> {
  for (let at = 0; at < bytes.length; at += batchBytes(bytes, at))
    yield bytes.subarray(at, at + batchBytes(bytes, at));
}

export class InvalidRecords {
  readonly #crc32c: Crc32c;
  readonly #store: PointStore;
  /** The invalid objects and copies, sorted by leader epoch and offset. */
  readonly #objects: readonly InvalidObject[];
  /** The transaction markers by producer id, in the order of the objects. Undefined until a batch needs them. */
  #markers: Map<number, Marker[]> | undefined;

  constructor(store: PointStore, crc32c: Crc32c, objects: readonly InvalidObject[]) {
    this.#crc32c = crc32c;
    this.#store = store;
    this.#objects = objects;
  }

  /**
   * Yields the batches in the order of leader epochs and offsets. With `wanted`, the other objects only supply markers.
   * Rejects with ObjectStoreError.
   */
  async *read(
    wanted: readonly InvalidObject[] = this.#objects,
  ): AsyncGenerator<InvalidBatch | DamagedOffsets> {
    for (const objects of Map.groupBy(wanted, ({ leaderEpoch }) => leaderEpoch).values())
      yield* this.#readEpoch(objects);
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
    { source, invalidation }: InvalidObject,
    from: number,
  ): AsyncGenerator<Batches | undefined> {
    if (source.kind === 'object') return yield* this.#downloadObject(source.object, from);
    const bytes = await this.#store.readCopy(invalidation, source.copy);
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

  /** Downloads all objects and copies a second time, to find the markers. Only a transaction in a copy needs that. */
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
