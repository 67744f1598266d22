/**
 * Fingerprints of values, independent of the order of their fields. A reconciliation uses them to recognize objects from an earlier
 * one.
 */
import { SipHash128 } from '../../../common/base/hash/sip-hash.ts';

const digits = 10;

/** Serializes a value with sorted fields. */
export function canonical(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(canonical).join(',')}]`;
  if (typeof value !== 'object' || value === null) return JSON.stringify(value) ?? 'null';
  const fields = Object.entries(value)
    .filter(([, field]) => field !== undefined)
    .toSorted(([left], [right]) => (left < right ? -1 : 1))
    .map(([name, field]) => `${JSON.stringify(name)}:${canonical(field)}`);
  return `{${fields.join(',')}}`;
}

/** Returns a fingerprint of 10 lower-case hexadecimal digits, which is valid in object names. */
export function fingerprintOf(value: unknown): string {
  const bytes = new TextEncoder().encode(canonical(value));
  const hash = new SipHash128([0, 0, 0, 0]);
  hash.update(bytes, 0, bytes.length);
  const words = [...hash.words].map((word) => (word >>> 0).toString(16).padStart(8, '0'));
  return words.join('').slice(0, digits);
}
