// Reads big-endian integers from bytes. A DataView would do the same, but creating one costs more than decoding a small request.
// The caller checks the bounds.

export const int16At = (bytes: Uint8Array, at: number): number => ((bytes[at]! << 24) >> 16) | bytes[at + 1]!;

export const int32At = (bytes: Uint8Array, at: number): number =>
  (bytes[at]! << 24) | (bytes[at + 1]! << 16) | (bytes[at + 2]! << 8) | bytes[at + 3]!;

/** Exact up to 2^53 - 1. */
export const int64At = (bytes: Uint8Array, at: number): number =>
  int32At(bytes, at) * 4294967296 + (int32At(bytes, at + 4) >>> 0);
