// Finds the schema id of a key or a value in Confluent's wire format, which `common/schemas/wire-format.ts` describes. It follows the same
// rules as the reader there, but works in place: it allocates nothing for a record.
//
// The magic byte 0 and an id of four bytes are at the start of the field or in a header. A header may instead have the magic byte 1 and a
// GUID.

import { int32At } from '../../../../common/base/big-endian.ts';
import { ProtocolError } from '../../../../common/protocol/protocol-error.ts';
import { Reader } from '../../../../common/protocol/reader.ts';
import type { RecordCursor } from '../../../../common/protocol/record-cursor.ts';
import type { FieldRules } from './field-rules.ts';
import type { SchemaHandle } from '../../registry/rules/schema-directory.ts';

/** No schema has messages that are nested so deeply. */
const indexesMax = 100;
const noBytes = new Uint8Array(0);
const magicAndIdBytes = 5;
const guidBytes = 16;

export const headerNameOf = (field: FieldRules['field']): string => `__${field}_schema_id`;

export class SchemaIdCursor {
  readonly #reader = new Reader(noBytes);
  readonly #headerName: string;
  bytes: Uint8Array = noBytes;
  /** The schema id, or the first four bytes of the GUID. */
  number = 0;
  /** The position of the GUID in `bytes`, or -1 for a schema id. */
  guidAt = -1;
  isInHeader = false;
  /** The bytes after the id or the GUID are `bytes[restStart, restEnd)`. */
  restStart = 0;
  restEnd = 0;

  constructor(field: FieldRules['field']) {
    this.#headerName = headerNameOf(field);
  }

  /** The field is `record.bytes[start, end)`, and the headers of the record are checked. Returns false if it names no schema. */
  read(record: RecordCursor, start: number, end: number): boolean {
    const { bytes } = record;
    this.bytes = bytes;
    this.restStart = start;
    this.restEnd = end;
    // The byte after the value begins the count of headers.
    this.isInHeader = bytes[record.valueEnd] !== 0 && this.#findHeader(record);
    const at = this.restStart;
    const hasGuid = this.isInHeader && bytes[at] === 1;
    this.guidAt = hasGuid ? at + 1 : -1;
    this.restStart += hasGuid ? 1 + guidBytes : magicAndIdBytes;
    if (this.restStart > this.restEnd) return false;
    this.number = int32At(bytes, at + 1);
    return hasGuid || (bytes[at] === 0 && this.number > 0);
  }

  /** The last header of the name counts. If its value is null, the field has the id. */
  #findHeader(record: RecordCursor): boolean {
    const reader = this.#reader;
    reader.reset(record.bytes, record.valueEnd, record.end);
    let foundAt = 0;
    let foundLength = -1;
    for (let left = reader.varint(); left > 0; left--) {
      const nameLength = reader.varint();
      const isWanted = nameLength === this.#headerName.length && this.#isNameAt(reader.position);
      reader.position += nameLength;
      const length = reader.varint();
      if (isWanted) {
        foundAt = reader.position;
        foundLength = length;
      }
      reader.position += Math.max(0, length);
    }
    if (foundLength < 0) return false;
    this.restStart = foundAt;
    this.restEnd = foundAt + foundLength;
    return true;
  }

  #isNameAt(at: number): boolean {
    const name = this.#headerName;
    for (let index = 0; index < name.length; index++)
      if (this.bytes[at + index] !== name.charCodeAt(index)) return false;
    return true;
  }

  hasGuid(guid: Uint8Array): boolean {
    for (let index = 0; index < guidBytes; index++)
      if (this.bytes[this.guidAt + index] !== guid[index]) return false;
    return true;
  }

  /** Returns a copy. */
  guid(): Uint8Array {
    return new Uint8Array(this.bytes.subarray(this.guidAt, this.guidAt + guidBytes));
  }

  handle(): SchemaHandle {
    if (this.guidAt < 0) return this.number;
    const hex = Array.from(this.guid(), (byte) => byte.toString(16).padStart(2, '0')).join('');
    return hex.replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
  }

  /** The message indexes after the id: the path to the record's type in a Protobuf file. Undefined if they are malformed. */
  indexes(): number[] | undefined {
    const reader = this.#reader;
    reader.reset(this.bytes, this.restStart, this.restEnd);
    try {
      const count = reader.varint();
      if (count < 0 || count > indexesMax) return undefined;
      return count === 0 ? [0] : Array.from({ length: count }, () => reader.varint());
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      return undefined;
    }
  }

  /** Allocates nothing, unlike `indexes`. True if the bytes after the id begin with these message indexes of Protobuf. */
  hasIndexes(indexes: readonly number[]): boolean {
    const reader = this.#reader;
    reader.reset(this.bytes, this.restStart, this.restEnd);
    try {
      const count = reader.varint();
      if (count === 0) return indexes.length === 1 && indexes[0] === 0;
      if (count !== indexes.length) return false;
      for (const index of indexes) if (reader.varint() !== index) return false;
      return true;
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      return false;
    }
  }
}
