// Writes a message set of format 0 or 1 into one growing buffer. `message-cursor.ts` describes the layout.
//
// A short message costs no allocation, because an old consumer gets one message for each record.

import { type Long, setLargeLong } from '../../base/long.ts';
import type { Crc32 } from '../../port/checksum.ts';
import { emptyEntryBytes, entryField, entrySizeOverhead } from './message-cursor.ts';

export interface MessageHead {
  offset: number;
  /** The codec, and in format 1 the type of the timestamp. The bits are those of a record batch. */
  attributes: number;
  /** Format 0 has none. */
  timestamp: Long;
}

/** The key is `bytes[keyStart, keyEnd)`, or null if `keyStart` is -1. The same applies to the value. A `RecordCursor` has this form. */
export interface MessageFields {
  readonly bytes: Uint8Array;
  readonly keyStart: number;
  readonly keyEnd: number;
  readonly valueStart: number;
  readonly valueEnd: number;
}

/** Up to this length, a loop copies faster than `set`, which needs a new view of the source. */
const loopCopyBytesMax = 160;

const viewOf = (bytes: Uint8Array): DataView => new DataView(bytes.buffer, bytes.byteOffset, bytes.length);

export class MessageWriter {
  readonly #magic: 0 | 1;
  readonly #crc32: Crc32;
  #bytes: Uint8Array;
  #view: DataView;
  /** The bytes of the last message. Most messages come from the same bytes as the one before, so their view is kept. */
  #source: Uint8Array;
  #sourceView: DataView;
  /** Number of bytes written. The caller may lower it to discard the end. */
  length = 0;

  constructor(magic: 0 | 1, crc32: Crc32, capacity = 1024) {
    this.#magic = magic;
    this.#crc32 = crc32;
    this.#bytes = new Uint8Array(capacity);
    this.#view = viewOf(this.#bytes);
    this.#source = this.#bytes;
    this.#sourceView = this.#view;
  }

  /** A view that is valid until the next write. */
  get written(): Uint8Array {
    return this.#bytes.subarray(0, this.length);
  }

  sizeOf({ keyStart, keyEnd, valueStart, valueEnd }: MessageFields): number {
    const keyBytes = keyStart < 0 ? 0 : keyEnd - keyStart;
    const valueBytes = valueStart < 0 ? 0 : valueEnd - valueStart;
    return emptyEntryBytes[this.#magic] + keyBytes + valueBytes;
  }

  write(head: MessageHead, fields: MessageFields): void {
    const start = this.length;
    const end = start + this.sizeOf(fields);
    if (end > this.#bytes.length) this.#grow(end);
    if (fields.bytes !== this.#source) {
      this.#source = fields.bytes;
      this.#sourceView = viewOf(fields.bytes);
    }
    const view = this.#view;
    this.#setLong(start, head.offset);
    view.setInt32(start + entryField.size, end - start - entrySizeOverhead);
    view.setInt8(start + entryField.magic, this.#magic);
    view.setInt8(start + entryField.attributes, head.attributes);
    if (this.#magic === 1) this.#setLong(start + entryField.timestamp, head.timestamp);
    // The two length fields are the end of an empty entry.
    const keyAt = start + emptyEntryBytes[this.#magic] - 8;
    const valueAt = this.#setField(keyAt, fields.keyStart, fields.keyEnd);
    this.#setField(valueAt, fields.valueStart, fields.valueEnd);
    view.setUint32(start + entryField.crc, this.#crc32(this.#bytes, start + entryField.magic, end));
    this.length = end;
  }

  /** Writes an entry without a key, whose value is a compressed message set. */
  writeWrapper(head: MessageHead, compressed: Uint8Array): void {
    this.write(head, {
      bytes: compressed,
      keyStart: -1,
      keyEnd: -1,
      valueStart: 0,
      valueEnd: compressed.length,
    });
  }

  #setLong(at: number, value: Long): void {
    if (typeof value !== 'number') return setLargeLong(this.#bytes, at, value);
    const high = Math.floor(value / 2 ** 32);
    this.#view.setInt32(at, high);
    this.#view.setUint32(at + 4, value - high * 2 ** 32);
  }

  /** Returns the position after the field. */
  #setField(at: number, start: number, end: number): number {
    const view = this.#view;
    view.setInt32(at, start < 0 ? -1 : end - start);
    let to = at + 4;
    if (start < 0) return to;
    if (end - start > loopCopyBytesMax) {
      this.#bytes.set(this.#source.subarray(start, end), to);
      return to + end - start;
    }
    const source = this.#sourceView;
    let from = start;
    for (; from + 4 <= end; from += 4, to += 4) view.setInt32(to, source.getInt32(from, true), true);
    for (; from < end; from++, to++) view.setInt8(to, source.getInt8(from));
    return to;
  }

  #grow(needed: number): void {
    const larger = new Uint8Array(Math.max(needed, Math.ceil(this.#bytes.length * 1.5)));
    larger.set(this.written);
    this.#bytes = larger;
    this.#view = viewOf(larger);
  }
}
