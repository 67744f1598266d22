// Reads ASN.1 in the encodings BER and DER, as far as keystores and the names in certificates need it. Invalid input throws an Error.

export const asn1Tag = { integer: 0x02, context0: 0xa0 } as const;

const constructedBit = 0x20;

export class Asn1 {
  readonly tag: number;
  /** The whole element, with tag and length. */
  readonly encoded: Buffer;
  readonly #content: Buffer;

  /** Reads the first element of `bytes`. */
  constructor(bytes: Buffer) {
    this.tag = bytes.readUInt8(0);
    const first = bytes.readUInt8(1);
    const isIndefinite = first === 0x80;
    const start = first > 0x80 ? 2 + first - 0x80 : 2;
    let end = start;
    if (isIndefinite)
      while (bytes.readUInt16BE(end) !== 0) end += new Asn1(bytes.subarray(end)).encoded.length;
    else end += first > 0x80 ? bytes.readUIntBE(2, start - 2) : first;
    if (end > bytes.length) throw new Error('it ends too early');
    this.#content = bytes.subarray(start, end);
    this.encoded = bytes.subarray(0, isIndefinite ? end + 2 : end);
  }

  get children(): Asn1[] {
    const children: Asn1[] = [];
    for (let at = 0; at < this.#content.length; at += children.at(-1)!.encoded.length)
      children.push(new Asn1(this.#content.subarray(at)));
    return children;
  }

  /** Returns a descendant: `at(1, 0)` is the first child of the second child. */
  at(index: number, ...below: number[]): Asn1 {
    const child = this.children[index];
    if (child === undefined) throw new Error('a field is missing');
    return below[0] === undefined ? child : child.at(below[0], ...below.slice(1));
  }

  /** The content of a string. BER may split it into parts. */
  get bytes(): Buffer {
    if ((this.tag & constructedBit) === 0) return this.#content;
    return Buffer.concat(this.children.map((part) => part.bytes));
  }

  get integer(): number {
    return this.#content.readUIntBE(0, this.#content.length);
  }

  /** An object identifier, such as `2.5.4.3`. */
  get objectId(): string {
    const numbers: bigint[] = [];
    let value = 0n;
    for (const byte of this.#content) {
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
