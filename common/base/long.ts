// 64-bit values that a client chooses and gets back: committed offsets and timestamps. A bigint costs an allocation, so only values that
// no number holds exactly become one. Each value has one form, so `===` and `<` compare exactly.

import { int64At } from './big-endian.ts';

/** A number up to ±(2^53 - 1), and a bigint beyond. */
export type Long = number | bigint;

const longMax = 2n ** 63n - 1n;

/** Wraps around like a long of Java. */
function longOf(value: bigint): Long {
  const wrapped = BigInt.asIntN(64, value);
  const near = Number(wrapped);
  return Number.isSafeInteger(near) ? near : wrapped;
}

const bigintOf = (value: Long): bigint => (typeof value === 'number' ? BigInt(Math.trunc(value)) : value);

const viewAt = (bytes: Uint8Array, at: number): DataView =>
  new DataView(bytes.buffer, bytes.byteOffset + at, 8);

export function longAt(bytes: Uint8Array, at: number): Long {
  const near = int64At(bytes, at);
  return Number.isSafeInteger(near) ? near : viewAt(bytes, at).getBigInt64(0);
}

/** For values beyond 2^53. A number from 2^63 on stands for the largest long. */
export function setLargeLong(bytes: Uint8Array, at: number, value: Long): void {
  viewAt(bytes, at).setBigInt64(0, value > longMax ? longMax : BigInt(value));
}

export function longSum(one: Long, other: Long): Long {
  if (typeof one === 'number' && typeof other === 'number' && Math.abs(one + other) < 2 ** 53)
    return one + other;
  return longOf(bigintOf(one) + bigintOf(other));
}

export const longDifference = (one: Long, other: Long): Long => longSum(one, -other);

/** Decodes a zigzag varint of any size. */
export function largeVarlong(bytes: Uint8Array): Long {
  const raw = bytes.reduceRight((sum, byte) => (sum << 7n) | BigInt(byte & 127), 0n);
  return longOf((raw >> 1n) ^ -(raw & 1n));
}

/** Encodes a zigzag varint of any size. */
export function largeVarlongBytes(value: Long): Uint8Array {
  const exact = BigInt(value);
  const bytes: number[] = [];
  let left = BigInt.asUintN(64, (exact << 1n) ^ (exact >> 63n));
  for (; left > 127n; left >>= 7n) bytes.push(Number(left & 127n) | 128);
  return Uint8Array.of(...bytes, Number(left));
}

/** The replacer of `JSON.stringify` that writes all digits of a bigint. */
export const withLongs = (_key: string, value: unknown): unknown =>
  typeof value === 'bigint'
    ? (JSON as JSON & { rawJSON(text: string): unknown }).rawJSON(String(value))
    : value;
