// Divides the messages of the formats 0 and 1 in a log into runs, which readers treat like record batches. A run is one wrapper, or
// adjacent uncompressed messages with the same format and type of timestamp. A log may change its format between any two entries.

import { compressionCodec } from '../../port/compression.ts';
import { attribute, batchMagic, currentMagic } from '../record-batch.ts';
import type { KafkaRecord } from '../record.ts';
import { entryField, MessageCursor, MessageSetError } from './message-cursor.ts';
import { recordsOfEntry } from './message-set.ts';

export interface MessageRun {
  /** A view of the entries. */
  readonly bytes: Uint8Array;
  /** Undefined for a wrapper: only its compressed value has this offset. */
  readonly firstOffset: number | undefined;
  readonly lastOffset: number;
  /** The codec and the type of timestamp, as in a record batch. */
  readonly attributes: number;
}

/** True if the entry at `start` has format 0 or 1. False if `bytes` end before its magic byte. */
export const isOldEntry = (bytes: Uint8Array, start: number): boolean =>
  start + entryField.magic < bytes.length && batchMagic(bytes, start) < currentMagic;

const attributesOf = (entry: MessageCursor): number =>
  entry.codec | (entry.isLogAppendTime ? attribute.logAppendTime : 0);

/** Throws MessageSetError if `offset` is outside [min, max]. */
export function checkOffset(offset: number, min: number, max: number): void {
  if (offset < min || offset > max)
    throw new MessageSetError('corrupt', `a message has offset ${offset}, which is out of order`);
}

/** Returns the run that begins at `start`, or undefined if its first entry is incomplete. Throws MessageSetError. */
export function messageRunAt(bytes: Uint8Array, start: number): MessageRun | undefined {
  const entry = new MessageCursor().open(bytes, start);
  if (!entry.next()) return undefined;
  const attributes = attributesOf(entry);
  const { magic } = entry;
  const isWrapper = entry.codec !== compressionCodec.none;
  const firstOffset = isWrapper ? undefined : entry.offset;
  let lastOffset = -1;
  let end: number;
  do {
    // The checksum does not cover the offset.
    checkOffset(entry.offset, lastOffset + 1, Number.MAX_SAFE_INTEGER - 1);
    lastOffset = entry.offset;
    end = entry.end;
  } while (
    !isWrapper &&
    batchMagic(bytes, end) === magic &&
    entry.next() &&
    attributesOf(entry) === attributes
  );
  return { bytes: bytes.subarray(start, end), firstOffset, lastOffset, attributes };
}

/** Returns a cursor on the first entry of a run. */
export function firstEntryOf(run: Uint8Array): MessageCursor {
  const entry = new MessageCursor().open(run);
  entry.next();
  return entry;
}

/**
 * Returns the records of a run, from the cursor on its first entry. A wrapper needs `payload`, its decompressed value. Throws
 * MessageSetError.
 */
export function recordsOfRun(entry: MessageCursor, payload: Uint8Array | undefined): KafkaRecord[] {
  const records = recordsOfEntry(entry, payload);
  let previous = -1;
  for (const { offset } of records) {
    checkOffset(offset, previous + 1, entry.offset);
    previous = offset;
  }
  while (entry.next()) records.push(...recordsOfEntry(entry));
  return records;
}
