// Reads the messages in an entry of the formats 0 and 1. The caller decompresses a wrapper, because it may have to wait for that.
//
// - A wrapper has at least one message. Its messages have its format, and are no wrappers.
// - In format 0, they have absolute offsets. In format 1, the offsets are relative, and the wrapper has the absolute offset of the last.
// - A wrapper of format 1 with LogAppendTime gives its timestamp to all its messages.

import { compressionCodec } from '../../port/compression.ts';
import type { KafkaRecord } from '../record.ts';
import { MessageCursor, MessageSetError } from './message-cursor.ts';
import { withRightLz4Checksum } from './old-lz4.ts';

/** The bytes of a wrapper that its codec decompresses. Throws MessageSetError. */
export function compressedValue({ bytes, valueStart, valueLength, magic, codec }: MessageCursor): Uint8Array {
  if (valueLength < 0) throw new MessageSetError('invalid', 'a compressed message has no value');
  const value = bytes.subarray(valueStart, valueStart + valueLength);
  return magic === 0 && codec === compressionCodec.lz4 ? withRightLz4Checksum(value) : value;
}

/** Moves `inner` to the next message in the decompressed value of `wrapper`. Returns false after the last. Throws MessageSetError. */
export function nextInWrapper(inner: MessageCursor, wrapper: MessageCursor): boolean {
  const isFirst = inner.start === inner.end;
  if (!inner.next()) {
    if (isFirst) throw new MessageSetError('invalid', 'a compressed message contains no message');
    if (!inner.isAtEnd) throw new MessageSetError('invalid', 'a compressed message ends inside a message');
    return false;
  }
  if (inner.magic !== wrapper.magic)
    throw new MessageSetError(
      'invalid',
      `a compressed message of format ${wrapper.magic} contains one of format ${inner.magic}`,
    );
  if (inner.codec !== compressionCodec.none)
    throw new MessageSetError('invalid', 'a compressed message contains another compressed message');
  return true;
}

/** The number to add to the offsets inside `wrapper`. `lastOffset` is that of its last message. Throws MessageSetError. */
export function innerOffsetBase(wrapper: MessageCursor, lastOffset: number): number {
  // Some producers leave the offset of the wrapper at 0.
  if (wrapper.magic === 0 || wrapper.offset === 0) return 0;
  if (wrapper.offset < lastOffset)
    throw new MessageSetError(
      'invalid',
      `a compressed message has offset ${wrapper.offset}, and its last message ${lastOffset}`,
    );
  return wrapper.offset - lastOffset;
}

const fieldOf = (bytes: Uint8Array, start: number, length: number): Uint8Array | null =>
  length < 0 ? null : bytes.subarray(start, start + length);

/** The record of the current `message`, with its offset as stored. The second cursor gives the timestamp. */
export function recordOf(message: MessageCursor, { timestamp }: MessageCursor): KafkaRecord {
  const { bytes, offset } = message;
  const key = fieldOf(bytes, message.keyStart, message.keyLength);
  const value = fieldOf(bytes, message.valueStart, message.valueLength);
  return typeof timestamp === 'number'
    ? { offset, timestamp, key, value, headers: [] }
    : { offset, timestamp: Number(timestamp), largeTimestamp: timestamp, key, value, headers: [] };
}

/**
 * The records of the current entry, with absolute offsets. A wrapper needs `payload`, its decompressed value. Keys and values are views.
 * Throws MessageSetError.
 */
export function recordsOfEntry(entry: MessageCursor, payload?: Uint8Array): KafkaRecord[] {
  if (entry.codec === compressionCodec.none) return [recordOf(entry, entry)];
  const records: KafkaRecord[] = [];
  const inner = new MessageCursor().open(payload ?? new Uint8Array(0));
  while (nextInWrapper(inner, entry)) records.push(recordOf(inner, entry.isLogAppendTime ? entry : inner));
  const base = innerOffsetBase(entry, inner.offset);
  return base === 0 ? records : records.map((record) => ({ ...record, offset: base + record.offset }));
}
