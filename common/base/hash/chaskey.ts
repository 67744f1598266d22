// Chaskey-12 (Mouha and others, 2014; ISO/IEC 29192-6): a keyed hash of 128 bits. Nobody can produce a collision without the key, and a
// random collision needs about 2^64 inputs. It needs only words of 32 bits, so it is several times faster than SipHash in JavaScript.

const blockBytes = 16;
const rounds = 12;

/** Four words of 32 bits, the lowest first. */
type Block = readonly [number, number, number, number];

/** Multiplication by two in GF(2^128). */
const doubled = ([a, b, c, d]: Block): Block => [
  (a << 1) ^ (0x87 & (d >> 31)),
  (b << 1) | (a >>> 31),
  (c << 1) | (b >>> 31),
  (d << 1) | (c >>> 31),
];

const rotated = (word: number, bits: number): number => (word << bits) | (word >>> (32 - bits));

/** Four bytes, the lowest first. The input is padded with a one at `end`, and then with zeros. */
function wordAt(bytes: Uint8Array, at: number, end: number): number {
  if (at + 4 <= end)
    return bytes[at]! | (bytes[at + 1]! << 8) | (bytes[at + 2]! << 16) | (bytes[at + 3]! << 24);
  let word = at <= end ? 1 : 0;
  for (let index = end - 1; index >= at; index--) word = (word << 8) | bytes[index]!;
  return word;
}

export class Chaskey {
  /** The key, then the masks of a whole and of a padded last block, then the mask of other blocks, which is zero. */
  readonly #keys: Int32Array;
  /** The last result, as four words of 32 bits, the lowest first. */
  readonly words: Int32Array = new Int32Array(4);

  constructor(key: Block) {
    this.#keys = Int32Array.of(...key, ...doubled(key), ...doubled(doubled(key)), 0, 0, 0, 0);
  }

  /** Hashes `bytes[start, end)` into `words`. */
  update(bytes: Uint8Array, start: number, end: number): void {
    const keys = this.#keys;
    let a = keys[0]!;
    let b = keys[1]!;
    let c = keys[2]!;
    let d = keys[3]!;
    let mask = 0;
    for (let at = start; at === start || at < end; at += blockBytes) {
      mask = at + blockBytes < end ? 12 : at + blockBytes === end ? 4 : 8;
      a ^= wordAt(bytes, at, end) ^ keys[mask]!;
      b ^= wordAt(bytes, at + 4, end) ^ keys[mask + 1]!;
      c ^= wordAt(bytes, at + 8, end) ^ keys[mask + 2]!;
      d ^= wordAt(bytes, at + 12, end) ^ keys[mask + 3]!;
      for (let round = 0; round < rounds; round++) {
        a = (a + b) | 0;
        b = rotated(b, 5) ^ a;
        c = (c + d) | 0;
        d = rotated(d, 8) ^ c;
        a = (rotated(a, 16) + d) | 0;
        d = rotated(d, 13) ^ a;
        c = (c + b) | 0;
        b = rotated(b, 7) ^ c;
        c = rotated(c, 16);
      }
    }
    const { words } = this;
    words[0] = a ^ keys[mask]!;
    words[1] = b ^ keys[mask + 1]!;
    words[2] = c ^ keys[mask + 2]!;
    words[3] = d ^ keys[mask + 3]!;
  }
}
