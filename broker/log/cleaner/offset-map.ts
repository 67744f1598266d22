// Hash map from key to newest offset, for the part of a log that is being cleaned. It stores 128 bits of a keyed hash instead of
// the key, so an entry takes 24 bytes. Open addressing with linear probing. Keys that do not fit are left for the next cleaning.
//
// The table starts small and grows with the keys. Most ranges have far fewer keys than records, and a table that fits into the CPU
// caches is several times faster.

import { Chaskey } from '../../../common/base/hash/chaskey.ts';

/** Bytes of one slot: four words of the hash, and the offset. */
export const slotBytes = 24;
const hashAt = (slot: number): number => slot * 6;
const offsetAt = (slot: number): number => slot * 3 + 2;

/** Growth factor of the table. While entries are copied, both the old and the new table are in memory. */
const growth = 4;
const firstSlotsMin = 4096;
/** Slots that are copied between two checks of the clock. */
const slotsPerStep = 1024;

/** The garbage collector might keep a table beside the next one, or for as long as the broker is idle. */
const free = (table: Int32Array<ArrayBuffer>): void => void table.buffer.transfer(0);

export interface OffsetMapOptions {
  /** Places for entries, at most. */
  readonly slots: number;
  /** Share of the slots that may be taken, below 1. */
  readonly loadFactor: number;
  /** Random secret of 4 * 32 bits, so that clients cannot provoke collisions. */
  readonly key: readonly [number, number, number, number];
}

export class OffsetMap {
  readonly #hash: Chaskey;
  readonly #slotsMax: number;
  readonly #loadFactor: number;
  #slots: number;
  /** Two views of the same memory, so that a lookup needs one cache line. */
  #hashes: Int32Array<ArrayBuffer>;
  /** Offset plus one; 0 where the slot is free. */
  #offsets: Float64Array;
  size = 0;
  /** The offset of the last record added; later offsets are not covered. */
  latestOffset = -1;

  constructor({ slots, loadFactor, key }: OffsetMapOptions) {
    this.#slotsMax = Math.max(2, Math.floor(slots));
    this.#loadFactor = loadFactor;
    this.#slots = this.#slotsMax;
    while (this.#slots >= firstSlotsMin * growth) this.#slots = Math.floor(this.#slots / growth);
    this.#hash = new Chaskey(key);
    this.#hashes = new Int32Array(hashAt(this.#slots));
    this.#offsets = new Float64Array(this.#hashes.buffer);
  }

  /** The memory during the last growth. */
  get bytesMax(): number {
    return this.#slotsMax * slotBytes * (1 + 1 / growth);
  }

  /** Share of the slots that are taken. */
  get utilization(): number {
    return this.size / this.#slotsMax;
  }

  /** Entries that fit before the table must grow. */
  get #capacity(): number {
    return Math.max(1, Math.min(this.#slots - 1, Math.floor(this.#slots * this.#loadFactor)));
  }

  /** The slot of the key `bytes[start, end)`, or the free one where it belongs. */
  #find(bytes: Uint8Array, start: number, end: number): number {
    this.#hash.update(bytes, start, end);
    return this.#slotOf(this.#hash.words, 0);
  }

  /** The same for the hash at `words[from, from + 4)`. */
  #slotOf(words: Int32Array, from: number): number {
    const a = words[from]!;
    const b = words[from + 1]!;
    const c = words[from + 2]!;
    const d = words[from + 3]!;
    const hashes = this.#hashes;
    // A multiplication distributes as well as a remainder and is much faster. Exact below 2^31 slots.
    let slot = Math.floor((a >>> 0) * (this.#slots / 2 ** 32));
    while (this.#offsets[offsetAt(slot)] !== 0) {
      const at = hashAt(slot);
      if (hashes[at] === a && hashes[at + 1] === b && hashes[at + 2] === c && hashes[at + 3] === d) break;
      slot = slot + 1 === this.#slots ? 0 : slot + 1;
    }
    return slot;
  }

  /**
   * Grows until `keys` new keys fit, or up to the largest table. Must run to its end before the map is used again. The caller may
   * pause between two steps.
   */
  *makeRoom(keys: number): Generator<void, void, undefined> {
    while (this.size + keys > this.#capacity && this.#slots < this.#slotsMax) yield* this.#grow();
  }

  *#grow(): Generator<void, void, undefined> {
    const hashes = this.#hashes;
    const offsets = this.#offsets;
    const larger = this.#slots * growth;
    // The first size came from dividing the maximum, with rounding. The last step uses the exact maximum.
    this.#slots = larger * growth > this.#slotsMax ? this.#slotsMax : larger;
    this.#hashes = new Int32Array(hashAt(this.#slots));
    this.#offsets = new Float64Array(this.#hashes.buffer);
    for (let old = 0; offsetAt(old) < offsets.length; old++) {
      if (old % slotsPerStep === 0) yield;
      if (offsets[offsetAt(old)] === 0) continue;
      const slot = this.#slotOf(hashes, hashAt(old));
      for (let word = 0; word < hashAt(1); word++)
        this.#hashes[hashAt(slot) + word] = hashes[hashAt(old) + word]!;
    }
    free(hashes);
  }

  /** The map must not be used after this call. */
  release(): void {
    free(this.#hashes);
  }

  /** Stores `offset` as the newest of the key. Returns false, and stores nothing, when a new key does not fit: call `makeRoom`. */
  put(bytes: Uint8Array, start: number, end: number, offset: number): boolean {
    const slot = this.#find(bytes, start, end);
    if (this.#offsets[offsetAt(slot)] === 0) {
      if (this.size >= this.#capacity) return false;
      this.size++;
      this.#hashes.set(this.#hash.words, hashAt(slot));
    }
    this.#offsets[offsetAt(slot)] = offset + 1;
    this.latestOffset = offset;
    return true;
  }

  /** Yields the newest offset of every key, unordered, in groups. */
  *newest(): Generator<readonly number[], void, undefined> {
    for (let from = 0; from < this.#slots; from += slotsPerStep) {
      const offsets: number[] = [];
      for (let slot = from; slot < Math.min(this.#slots, from + slotsPerStep); slot++) {
        const stored = this.#offsets[offsetAt(slot)]!;
        if (stored !== 0) offsets.push(stored - 1);
      }
      yield offsets;
    }
  }

  /** The newest offset of the key, or -1 when the map has none. */
  get(bytes: Uint8Array, start: number, end: number): number {
    return this.#offsets[offsetAt(this.#find(bytes, start, end))]! - 1;
  }
}

/** Number of slots for a range of `offsets` offsets: enough for as many keys, within `budgetBytes` including growth. */
export function slotsFor(offsets: number, budgetBytes: number, loadFactor: number): number {
  const needed = Math.ceil((offsets + 1) / loadFactor) + 1;
  return Math.max(2, Math.min(needed, Math.floor(budgetBytes / slotBytes / (1 + 1 / growth))));
}
