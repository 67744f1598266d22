/** Reads and writes Protobuf's binary format without a schema. Descriptors and their options use it. */
import { SchemaError } from '../codec.ts';
import { nestingMax } from './model.ts';

export const wireTypes = { varint: 0, fixed64: 1, sized: 2, groupStart: 3, groupEnd: 4, fixed32: 5 } as const;

export interface WireField {
  readonly number: number;
  readonly wireType: number;
  /** The value without its tag and length. */
  readonly bytes: Uint8Array;
}

const damaged = (): SchemaError => new SchemaError('its bytes are cut off or damaged');

export function varintOf(bytes: Uint8Array): bigint {
  return BigInt.asUintN(
    64,
    bytes.reduceRight((value, byte) => (value << 7n) | BigInt(byte & 127), 0n),
  );
}

export class WireReader {
  readonly #bytes: Uint8Array;
  #at = 0;

  constructor(bytes: Uint8Array) {
    // The views of a Buffer cost much more than those of a plain array.
    this.#bytes = new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.length);
  }

  get isAtEnd(): boolean {
    return this.#at === this.#bytes.length;
  }

  field(depth = 0): WireField {
    const tag = this.#size();
    const number = Math.floor(tag / 8);
    const wireType = tag % 8;
    if (number === 0) throw damaged();
    if (wireType === wireTypes.groupStart) return { number, wireType, bytes: this.#group(number, depth + 1) };
    if (wireType === wireTypes.groupEnd && depth > 0) return { number, wireType, bytes: this.#take(0) };
    return { number, wireType, bytes: this.value(wireType) };
  }

  value(wireType: number): Uint8Array {
    if (wireType === wireTypes.fixed32) return this.#take(4);
    if (wireType === wireTypes.fixed64) return this.#take(8);
    if (wireType === wireTypes.sized) return this.#take(this.#size());
    if (wireType !== wireTypes.varint) throw damaged();
    let length = 1;
    while ((this.#bytes[this.#at + length - 1] ?? 0) > 127) if (++length > 10) throw damaged();
    return this.#take(length);
  }

  #group(number: number, depth: number): Uint8Array {
    if (depth > nestingMax) throw damaged();
    const start = this.#at;
    for (;;) {
      const end = this.#at;
      const field = this.field(depth);
      if (field.wireType !== wireTypes.groupEnd) continue;
      if (field.number !== number) throw damaged();
      return this.#bytes.subarray(start, end);
    }
  }

  #size(): number {
    let size = 0;
    for (let factor = 1; factor < 2 ** 35; factor *= 128) {
      const byte = this.#bytes[this.#at++];
      if (byte === undefined) break;
      size += (byte & 127) * factor;
      if (byte < 128) return size;
    }
    throw damaged();
  }

  #take(length: number): Uint8Array {
    if (length > this.#bytes.length - this.#at) throw damaged();
    this.#at += length;
    return this.#bytes.subarray(this.#at - length, this.#at);
  }
}

export function varintBytes(value: bigint | number): Uint8Array {
  if (value >= 0 && value < 128) return Uint8Array.of(Number(value));
  const bytes: number[] = [];
  let rest = BigInt.asUintN(64, BigInt(value));
  for (; rest > 127n; rest >>= 7n) bytes.push(Number(rest & 127n) | 128);
  return Uint8Array.of(...bytes, Number(rest));
}

export function fieldBytes({ number, wireType, bytes }: WireField): Uint8Array {
  const parts = [varintBytes(number * 8 + wireType), bytes];
  if (wireType === wireTypes.sized) parts.splice(1, 0, varintBytes(bytes.length));
  if (wireType === wireTypes.groupStart) parts.push(varintBytes(number * 8 + wireTypes.groupEnd));
  return Buffer.concat(parts);
}
