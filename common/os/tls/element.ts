// An element of ASN.1, as node-forge parses it from BER or DER. Invalid input throws an Error.
//
// Invariant: the depth and the number of elements are limited, so no input takes much stack, memory or time.

import type { asn1 } from 'node-forge';
import { forge } from './forge.ts';

export const asn1Tag = { integer: 0x02, objectId: 0x06, context0: 0xa0 } as const;

const constructedBit = 0x20;
/** Keystores and certificates have about ten levels. */
const depthMax = 32;
/** A truststore has about 15 for each certificate. */
const elementsMax = 100_000;
/** The time to format an identifier grows with the square of its length. A UUID takes 20 bytes. */
const objectIdBytesMax = 256;

/** The parser has no limit for the number of elements. It takes two single bytes for each: the tag, and the start of the length. */
class LimitedInput extends forge.util.ByteStringBuffer {
  #left = 2 * elementsMax;

  override getByte(): number {
    if (--this.#left < 0) throw new Error(`it has more than ${elementsMax} elements`);
    return super.getByte();
  }
}

/** The types of the package lack these options. */
const parse = forge.asn1.fromDer as (input: LimitedInput, options: unknown) => asn1.Asn1;

export class Element {
  readonly #node: asn1.Asn1;

  private constructor(node: asn1.Asn1) {
    this.#node = node;
  }

  /** Reads the first element of `bytes`. */
  static read(bytes: Buffer): Element {
    const options = { parseAllBytes: false, decodeBitStrings: false, maxDepth: depthMax };
    return new Element(parse(new LimitedInput(bytes.toString('latin1')), options));
  }

  get tag(): number {
    const { tagClass, constructed, type } = this.#node;
    return tagClass | (constructed ? constructedBit : 0) | type;
  }

  /** The whole element with tag and length, encoded again. */
  get encoded(): Buffer {
    return Buffer.from(forge.asn1.toDer(this.#node).getBytes(), 'latin1');
  }

  get children(): Element[] {
    const { value } = this.#node;
    return typeof value === 'string' ? [] : value.map((child) => new Element(child));
  }

  /** Returns a descendant: `at(1, 0)` is the first child of the second child. */
  at(...path: number[]): Element {
    let node = this.#node;
    for (const index of path) {
      const child = node.value[index];
      if (typeof child !== 'object') throw new Error('a field is missing');
      node = child;
    }
    return new Element(node);
  }

  /** The content of a string. BER may split it into parts. */
  get bytes(): Buffer {
    const { value, type } = this.#node;
    if (typeof value !== 'string') return Buffer.concat(this.children.map((part) => part.bytes));
    // The parser has decoded this one type.
    return type === forge.asn1.Type.BMPSTRING
      ? Buffer.from(value, 'utf16le').swap16()
      : Buffer.from(value, 'latin1');
  }

  get integer(): number {
    const { bytes } = this;
    return bytes.readUIntBE(0, bytes.length);
  }

  /** An object identifier, such as `2.5.4.3`. The function of node-forge refuses those with a UUID, which Java accepts in a subject. */
  get objectId(): string {
    const { bytes } = this;
    if (bytes.length > objectIdBytesMax) throw new Error('an object identifier is too long');
    const numbers: bigint[] = [];
    let value = 0n;
    for (const byte of bytes) {
      value = (value << 7n) | BigInt(byte & 0x7f);
      if (byte >= 0x80) continue;
      numbers.push(value);
      value = 0n;
    }
    const [first = 0n, ...rest] = numbers;
    const root = first < 80n ? first / 40n : 2n;
    return [root, first - 40n * root, ...rest].join('.');
  }
}
