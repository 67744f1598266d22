// Iterates over the entries of a message set, which Kafka used before record batches. Format 1 (KIP-32) adds the timestamp to format 0:
//
//   0 offset i64 | 8 size i32 | 12 crc u32 | 16 magic i8 | 17 attributes i8 | 18 timestamp i64 (format 1) | key | value
//
// `size` counts from byte 12. The CRC-32 covers byte 16 to the end. Key and value each follow their length, an i32 that is -1 for null.
// An entry with a codec is a wrapper: its value is a compressed message set (`message-set.ts`).
//
// Invariants: the size, checksum and lengths of the current entry are verified. A cursor can be reused, and allocates nothing.

import { int32At, int64At } from '../../base/big-endian.ts';
import { crc32 as portableCrc32 } from '../../base/hash/crc32.ts';
import { type Long, longAt } from '../../base/long.ts';
import type { Crc32 } from '../../port/checksum.ts';
import { type CompressionCodec, compressionCodec } from '../../port/compression.ts';
import { ProtocolError } from '../protocol-error.ts';
import { attribute, currentMagic } from '../record-batch.ts';

/** Positions in an entry. The magic has the same position in a record batch. */
export const entryField = { size: 8, crc: 12, magic: 16, attributes: 17, timestamp: 18 } as const;
/** Bytes before the part that `size` counts. */
export const entrySizeOverhead = 12;
/** Size of an entry without key and value, by format. */
export const emptyEntryBytes = [26, 34] as const;
export const noTimestamp = -1;

/** True if the conversion of a producer's set needs a codec. A wrapper after the first entry is refused without being opened. */
export const isWrapperFirst = (set: Uint8Array): boolean =>
  ((set[entryField.attributes] ?? 0) & attribute.codecMask) !== 0;

/** `corrupt`: the bytes may have been damaged on their way. `invalid`: the checksum is right, so their writer has made them wrong. */
export type MessageSetFault = 'corrupt' | 'invalid';

export class MessageSetError extends ProtocolError {
  readonly fault: MessageSetFault;
  constructor(fault: MessageSetFault, message: string) {
    super(message);
    this.fault = fault;
  }
}

export class MessageCursor {
  readonly #crc32: Crc32;
  #setEnd = 0;
  bytes: Uint8Array = new Uint8Array(0);
  /** The entry, including its offset and size, is `bytes[start, end)`. */
  start = 0;
  end = 0;
  magic: 0 | 1 = 0;
  codec: CompressionCodec = compressionCodec.none;
  /** The key is `bytes[keyStart, keyStart + keyLength)`; `keyLength` is -1 if the key is null. The same applies to the value. */
  keyStart = 0;
  keyLength = -1;
  valueStart = 0;
  valueLength = -1;

  constructor(crc32: Crc32 = portableCrc32) {
    this.#crc32 = crc32;
  }

  /** Moves before the first entry of `bytes[start, end)`. Returns this cursor. */
  open(bytes: Uint8Array, start = 0, end: number = bytes.length): this {
    this.bytes = bytes;
    this.start = start;
    this.end = start;
    this.#setEnd = end;
    return this;
  }

  /** A wrapper has the offset of its last message. Inside a wrapper of format 1, offsets are relative. */
  get offset(): number {
    return int64At(this.bytes, this.start);
  }

  get timestamp(): Long {
    return this.magic === 0 ? noTimestamp : longAt(this.bytes, this.start + entryField.timestamp);
  }

  get isLogAppendTime(): boolean {
    const attributes = this.bytes[this.start + entryField.attributes]!;
    return this.magic === 1 && (attributes & attribute.logAppendTime) !== 0;
  }

  /** True if no bytes follow the current entry. If it is false after the last entry, the set ends with a truncated one. */
  get isAtEnd(): boolean {
    return this.end === this.#setEnd;
  }

  /**
   * Moves to the next entry. Returns false if no complete entry follows: an old broker cuts a Fetch response at any byte. Throws
   * MessageSetError, also for a record batch.
   */
  next(): boolean {
    const { bytes, end: start } = this;
    if (this.#setEnd - start < entrySizeOverhead) return false;
    const size = int32At(bytes, start + entryField.size);
    const end = start + entrySizeOverhead + size;
    if (end - start < emptyEntryBytes[0])
      throw new MessageSetError('corrupt', `a message claims ${size} bytes, too few for its fields`);
    if (end > this.#setEnd) return false;
    const magic = bytes[start + entryField.magic]!;
    if (magic !== 0 && magic !== 1)
      throw new MessageSetError(
        magic === currentMagic ? 'invalid' : 'corrupt',
        `a message set has an entry of format ${magic}`,
      );
    if (int32At(bytes, start + entryField.crc) >>> 0 !== this.#crc32(bytes, start + entryField.magic, end))
      throw new MessageSetError('corrupt', 'the checksum of a message is wrong');
    const codec = bytes[start + entryField.attributes]! & attribute.codecMask;
    if (codec > compressionCodec.lz4)
      throw new MessageSetError('invalid', `format ${magic} does not support the compression codec ${codec}`);
    this.start = start;
    this.end = end;
    this.magic = magic;
    this.codec = codec as CompressionCodec;
    this.#findKeyAndValue();
    return true;
  }

  #findKeyAndValue(): void {
    this.keyStart = this.start + emptyEntryBytes[this.magic] - 4;
    this.keyLength = this.#lengthOfField(this.keyStart);
    this.valueStart = this.keyStart + Math.max(0, this.keyLength) + 4;
    this.valueLength = this.#lengthOfField(this.valueStart);
    if (this.valueStart + Math.max(0, this.valueLength) !== this.end) throw wrongLengths();
  }

  /** Kafka takes each negative length for null. */
  #lengthOfField(fieldStart: number): number {
    if (fieldStart > this.end) throw wrongLengths();
    return Math.max(-1, int32At(this.bytes, fieldStart - 4));
  }
}

const wrongLengths = (): MessageSetError =>
  new MessageSetError('invalid', 'the key and value of a message do not match its size');
