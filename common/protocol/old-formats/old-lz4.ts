// The LZ4 frames of format 0. Kafka before 0.10 computed the checksum of the frame header over the magic number too, against the
// specification (KIP-57). Readers of format 0 therefore ignore that checksum, and writers must repeat the mistake.

import { xxhash32 } from '../../base/hash/xxhash32.ts';

const magicBytes = 4;
const contentSizeFlag = 0x08;

/** The checksum follows the magic number, two bytes of flags, and an optional content size. */
const checksumPosition = (frame: Uint8Array): number =>
  ((frame[magicBytes] ?? 0) & contentSizeFlag) === 0 ? 6 : 14;

const checksumFrom = (frame: Uint8Array, start: number): number =>
  (xxhash32(frame, start, checksumPosition(frame)) >>> 8) & 0xff;

/** Returns a frame that every decoder accepts. It is a copy if the checksum was wrong, since the checksum of the wrapper covers it. */
export function withRightLz4Checksum(frame: Uint8Array): Uint8Array {
  const at = checksumPosition(frame);
  if (at >= frame.length) return frame;
  const right = checksumFrom(frame, magicBytes);
  if (frame[at] === right) return frame;
  const repaired = new Uint8Array(frame);
  repaired[at] = right;
  return repaired;
}

/** Gives a valid frame the checksum that readers of format 0 expect. Changes `frame`, and returns it. */
export function withOldLz4Checksum(frame: Uint8Array): Uint8Array {
  frame[checksumPosition(frame)] = checksumFrom(frame, 0);
  return frame;
}
