// Reads big-endian integers from bytes. A DataView would do the same, but creating one costs more than decoding a small request.
// The caller checks the bounds.

export const int16At = (bytes: Uint8Array, at: number): number => ((bytes[at]! << 24) >> 16) | bytes[at + 1]!;

export const int32At = (bytes: Uint8Array, at: number): number =>
  (bytes[at]! << 24) | (bytes[at + 1]! << 16) | (bytes[at + 2]! << 8) | bytes[at + 3]!;

/** Exact up to 2^53 - 1. */
export function int64At(bytes: Uint8Array, at: number): number {
  const high = (bytes[at]! << 24) | (bytes[at + 1]! << 16) | (bytes[at + 2]! << 8) | bytes[at + 3]!;
  const low = (bytes[at + 4]! << 24) | (bytes[at + 5]! << 16) | (bytes[at + 6]! << 8) | bytes[at + 7]!;
  // The sum is a float, also if it is small. V8 would then allocate a number for each field that stores such an offset.
  return high === low >> 31 ? low : high * 4294967296 + (low >>> 0);
}
