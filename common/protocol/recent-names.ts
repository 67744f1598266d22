// Remembers the strings that short byte sequences were decoded to. Requests repeat the same few client ids, topic names and topic ids.
// A string that is used again needs no memory, and a lookup in a map does not compute its hash again.

/** Longest byte sequence. */
export const nameBytesMax = 48;
const slots = 256;

export class RecentNames<Name extends string> {
  readonly #decode: (bytes: Uint8Array) => Name;
  /** For each slot: the length, then the bytes. */
  readonly #keys = new Uint8Array(slots * (1 + nameBytesMax));
  readonly #names = Array.from<Name | undefined>({ length: slots });

  constructor(decode: (bytes: Uint8Array) => Name) {
    this.#decode = decode;
  }

  /** A new name replaces the one in its slot. */
  of(bytes: Uint8Array, start: number, length: number): Name {
    let hash = length;
    for (let at = start; at < start + length; at++) hash = (Math.imul(hash, 31) + bytes[at]!) | 0;
    const slot = hash & (slots - 1);
    const keys = this.#keys;
    const key = slot * (1 + nameBytesMax);
    let difference = keys[key]! ^ length;
    for (let at = 0; at < length; at++) difference |= keys[key + 1 + at]! ^ bytes[start + at]!;
    const known = this.#names[slot];
    if (difference === 0 && known !== undefined) return known;

    const own = bytes.subarray(start, start + length);
    const name = this.#decode(own);
    keys[key] = length;
    keys.set(own, key + 1);
    this.#names[slot] = name;
    return name;
  }
}
