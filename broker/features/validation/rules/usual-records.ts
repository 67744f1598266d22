// The fast path of the scan. Most records of a batch have no headers, and begin with the same schema id as the record before them. One
// tight loop passes over those. It decides nothing else: at any other record it stops, and the scan looks at that record.

import { int32At } from '../../../../common/base/big-endian.ts';

/** The field is not validated. */
export const anyId = -1;
/** No id is known to be accepted. No record has this id. */
export const noId = 0;

export interface UsualIds {
  key: number;
  value: number;
}

const unusual = -1;

/** Returns the position after a varint of at most three bytes. */
function afterVarint(bytes: Uint8Array, at: number): number {
  if (bytes[at]! < 128) return at + 1;
  if (bytes[at + 1]! < 128) return at + 2;
  return bytes[at + 2]! < 128 ? at + 3 : unusual;
}

/** Returns the end of a key or a value that is null or has the id. Its length may have one or two bytes. */
function afterField(bytes: Uint8Array, at: number, id: number): number {
  const first = bytes[at]!;
  // The zigzag varint 1 is the length -1, which means null.
  if (first === 1) return at + 1;
  const zigzag = first < 128 ? first : (first & 127) | (bytes[at + 1]! << 7);
  if (zigzag >= 1 << 14 || (zigzag & 1) !== 0) return unusual;
  const start = first < 128 ? at + 1 : at + 2;
  const length = zigzag >>> 1;
  if (id === anyId) return start + length;
  return id !== noId && length >= 5 && bytes[start] === 0 && int32At(bytes, start + 1) === id
    ? start + length
    : unusual;
}

/** Returns the end of the record at `at`, or -1 if it is not a usual one. `bytes` ends with the last record of the batch. */
export function afterUsualRecord(bytes: Uint8Array, at: number, ids: UsualIds): number {
  // A record begins with its length, like a field.
  const end = afterField(bytes, at, anyId);
  if (end === unusual || end > bytes.length) return unusual;
  const afterAttributes = (bytes[at]! < 128 ? at + 1 : at + 2) + 1;
  const afterTimestamp = afterVarint(bytes, afterAttributes);
  if (afterTimestamp === unusual) return unusual;
  const afterOffset = afterVarint(bytes, afterTimestamp);
  if (afterOffset === unusual) return unusual;
  const afterKey = afterField(bytes, afterOffset, ids.key);
  if (afterKey === unusual) return unusual;
  const afterValue = afterField(bytes, afterKey, ids.value);
  // Positions only grow. So if the count of headers is the last byte, no field has left the record.
  return afterValue !== unusual && afterValue + 1 === end && bytes[afterValue] === 0 ? end : unusual;
}
