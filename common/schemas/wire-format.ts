/**
 * Confluent's wire format. A key or a value starts with byte 0 and a schema id of four bytes. Or the header `__key_schema_id` or
 * `__value_schema_id` has byte 1 and a GUID of 16 bytes. For Protobuf, message indexes follow the id or the GUID: the path from the
 * file to the message, as a count and zigzag varints. A single 0 stands for the first message.
 */
import { largeVarlongBytes } from '../base/long.ts';
import { SchemaError } from './codec.ts';
import { depthMax } from './limits.ts';
import { VarintReader } from './varint.ts';

export interface RecordPart {
  readonly topic: string;
  readonly part: 'key' | 'value';
  readonly headers: readonly { readonly key: string; readonly value: Uint8Array | null }[];
}

export interface SchemaMark {
  /** A schema id or a GUID. */
  readonly id: number | string;
  /** The bytes after the id. */
  readonly rest: Uint8Array;
  readonly isInHeader: boolean;
}

export const uuidText = (bytes: Uint8Array): string =>
  Buffer.from(bytes)
    .toString('hex')
    .replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');

function idMark(bytes: Uint8Array, isInHeader: boolean): SchemaMark | undefined {
  if (bytes[0] !== 0 || bytes.length < 5) return undefined;
  const id = new DataView(bytes.buffer, bytes.byteOffset).getInt32(1);
  // Ids start at 1. A small long, which is a common key, starts with five zeros.
  return id > 0 ? { id, rest: bytes.subarray(5), isInHeader } : undefined;
}

/** Returns undefined if the bytes do not name a schema. */
export function markOf(bytes: Uint8Array, { part, headers }: RecordPart): SchemaMark | undefined {
  const name = `__${part}_schema_id`;
  const header = headers.findLast(({ key }) => key === name)?.value ?? null;
  if (header === null) return idMark(bytes, false);
  if (header[0] === 1 && header.length >= 17)
    return { id: uuidText(header.subarray(1, 17)), rest: header.subarray(17), isInHeader: true };
  const mark = idMark(header, true);
  if (mark === undefined) throw new SchemaError(`the header ${name} has neither a schema id nor a GUID`);
  return mark;
}

export function readIndexes(bytes: Uint8Array): { readonly indexes: number[]; readonly rest: Uint8Array } {
  const reader = new VarintReader(bytes);
  const count = reader.int();
  if (count < 0 || count > depthMax) throw new SchemaError(`it declares ${count} message indexes`);
  const indexes = count === 0 ? [0] : Array.from({ length: count }, () => reader.int());
  return { indexes, rest: reader.take(reader.left) };
}

/** `indexes` is empty for other formats than Protobuf. */
export function prefixOf(id: number, indexes: readonly number[]): Uint8Array {
  const start = Buffer.alloc(5);
  start.writeInt32BE(id, 1);
  if (indexes.length === 0) return start;
  const numbers = indexes.join() === '0' ? [0] : [indexes.length, ...indexes];
  return Buffer.concat([start, ...numbers.map(largeVarlongBytes)]);
}
