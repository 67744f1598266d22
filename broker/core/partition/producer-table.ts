// The producers of one partition by their id. Those that wrote last are objects, and the others are packed. No producer is both.

import { PackedProducers } from './packed-producers.ts';
import type { IdleProducer, ProducerEntry, ProducerList } from './producer-entry.ts';

/** With more objects, a table packs them all. Simulations lower it. */
export const producerPacking: { objectsMax: number } = { objectsMax: 256 };

/** An object with five batches. */
const objectBytes = 900;

export class ProducerTable implements ProducerList {
  #objects = new Map<number, ProducerEntry>();
  readonly #idleSince = new WeakMap<ProducerEntry, number>();
  #packed: PackedProducers | undefined;

  get length(): number {
    return this.#objects.size + (this.#packed?.size ?? 0);
  }

  get bytes(): number {
    return objectBytes * this.#objects.size + (this.#packed?.bytes ?? 0);
  }

  /** The table must not change meanwhile. Iterate over a copy for that. */
  *[Symbol.iterator](): Generator<ProducerEntry> {
    yield* this.#objects.values();
    if (this.#packed !== undefined) yield* this.#packed.entries();
  }

  /** It shares the memory of the producers. */
  copy(): ProducerTable {
    const copy = new ProducerTable();
    copy.#objects = new Map(this.#objects);
    copy.#packed = this.#packed?.copy();
    return copy;
  }

  sortedIds(): Float64Array {
    const ids = new Float64Array(this.length);
    this.#packed?.writeIds(ids);
    ids.set([...this.#objects.keys()], this.#packed?.size ?? 0);
    return ids.sort();
  }

  /** Only the packed ones. The table may change meanwhile. */
  idleProducers(idleBefore: number): Iterable<IdleProducer> {
    return this.#packed?.copy().idleProducers(idleBefore) ?? [];
  }

  get(producerId: number): ProducerEntry | undefined {
    return this.#objects.get(producerId) ?? this.#packed?.get(producerId);
  }

  set(entry: ProducerEntry): void {
    const { size } = this.#objects;
    if (this.#objects.set(entry.producerId, entry).size === size) return;
    this.#packed?.delete(entry.producerId);
    if (size >= producerPacking.objectsMax) this.pack();
  }

  delete(producerId: number): void {
    if (!this.#objects.delete(producerId)) this.#packed?.delete(producerId);
  }

  pack(): void {
    if (this.#objects.size === 0) return;
    this.#packed ??= new PackedProducers();
    for (const entry of this.#objects.values()) this.#packed.add(entry, this.#idleSince.get(entry));
    this.#objects.clear();
  }

  /** A new entry of the producer has no such time. */
  idleSince(producerId: number): number | undefined {
    const entry = this.#objects.get(producerId);
    return entry === undefined ? this.#packed?.idleSince(producerId) : this.#idleSince.get(entry);
  }

  setIdleSince(producerId: number, since: number): void {
    const entry = this.#objects.get(producerId);
    if (entry === undefined) this.#packed?.setIdleSince(producerId, since);
    else this.#idleSince.set(entry, since);
  }
}
