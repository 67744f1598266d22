// Marks the offsets in the dirty part that hold the newest record of their key, with one bit per offset. So copying the dirty part
// needs no lookup by key, and skips a batch of old records without opening it. Records of the clean part are looked up in the map
// by key.

import type { RecordCursor } from '../../../common/protocol/record-cursor.ts';
import type { OffsetMap } from './offset-map.ts';

/** Maximum number of offsets with a bit: 16 MB. Later offsets are looked up in the map. */
const offsetsMax = 2 ** 27;

export class NewestOffsets {
  readonly #map: OffsetMap;
  readonly #start: number;
  readonly #end: number;
  readonly #bits: Uint8Array;

  /** `start` is the first offset of the dirty part. */
  constructor(map: OffsetMap, start: number) {
    this.#map = map;
    this.#start = start;
    this.#end = Math.max(start, Math.min(map.latestOffset + 1, start + offsetsMax));
    this.#bits = new Uint8Array(Math.ceil((this.#end - start) / 8));
  }

  /** Last offset that the map covers. */
  get latestOffset(): number {
    return this.#map.latestOffset;
  }

  /** Must run to its end before the first lookup. The caller may pause between two steps. */
  *learn(): Generator<void, void, undefined> {
    for (const offsets of this.#map.newest()) {
      for (const offset of offsets) {
        const at = offset - this.#start;
        if (offset < this.#end) this.#bits[at >>> 3]! |= 1 << (at & 7);
      }
      yield;
    }
  }

  /** True when no newer record has the key of the record at the cursor. Its `offset` is at most `latestOffset`. */
  has(cursor: RecordCursor, offset: number): boolean {
    if (offset >= this.#start && offset < this.#end) return this.#isSet(offset - this.#start);
    return offset >= this.#map.get(cursor.bytes, cursor.keyStart, cursor.keyEnd);
  }

  /** True when the bits alone show that no offset in `[first, last]` holds the newest record of its key. */
  hasNone(first: number, last: number): boolean {
    if (first < this.#start || last >= this.#end) return false;
    const to = last - this.#start;
    let at = first - this.#start;
    while (at <= to)
      if ((at & 7) === 0 && to - at >= 7 && this.#bits[at >>> 3] === 0) at += 8;
      else if (this.#isSet(at)) return false;
      else at++;
    return true;
  }

  #isSet(at: number): boolean {
    return (this.#bits[at >>> 3]! & (1 << (at & 7))) !== 0;
  }
}
