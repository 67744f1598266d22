/** Reads the zigzag varints of Avro and of Protobuf's message indexes, and the bytes between them. */
import { largeVarlong, type Long } from '../base/long.ts';
import { SchemaError } from './codec.ts';

export class VarintReader {
  #at = 0;
  readonly #bytes: Buffer;

  constructor(bytes: Uint8Array) {
    this.#bytes = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  }

  get left(): number {
    return this.#bytes.length - this.#at;
  }

  take(length: number): Buffer {
    if (length < 0) throw new SchemaError('a length is negative');
    if (length > this.left) throw new SchemaError('it ends too early');
    this.#at += length;
    return this.#bytes.subarray(this.#at - length, this.#at);
  }

  long(): Long {
    const start = this.#at;
    let raw = 0;
    for (let length = 0, weight = 1; ; length++, weight *= 128) {
      const byte = this.#bytes[this.#at++];
      if (byte === undefined) throw new SchemaError('it ends too early');
      if (length === 9 && byte > 1) throw new SchemaError('an integer has more than 64 bits');
      raw += (byte & 127) * weight;
      if (byte > 127) continue;
      // Seven bytes have 49 bits, which a number holds exactly.
      if (length >= 7) return largeVarlong(this.#bytes.subarray(start, this.#at));
      return raw % 2 === 0 ? raw / 2 : -(raw + 1) / 2;
    }
  }

  int(): number {
    const value = this.long();
    if (typeof value !== 'number' || (value | 0) !== value)
      throw new SchemaError('an integer has more than 32 bits');
    return value;
  }

  /** Reads a length, and that many bytes. */
  sized(): Buffer {
    return this.take(this.int());
  }
}
