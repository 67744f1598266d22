// Ranges of IP addresses in CIDR notation, such as 10.0.0.0/8. A single address is a range too.

import { addressBytes } from './host-address.ts';

export interface AddressRange {
  /** 4 or 16 bytes. */
  readonly bytes: Uint8Array;
  /** Number of leading bits that all addresses of the range share. */
  readonly bits: number;
}

const ipv4 = String.raw`\d{1,3}(?:\.\d{1,3}){3}`;
const groups = String.raw`[\da-f]{1,4}(?::[\da-f]{1,4})*`;
const ipv6 = `(?:${groups})?(?:::(?:${groups})?)?(?:(?:(?<=::)|:)${ipv4})?`;
const syntax = new RegExp(String.raw`^(${ipv4}|${ipv6})(?:%[^/]+)?(?:/(\d{1,3}))?$`, 'i');

/** A socket for both IP versions shows an IPv4 client as ::ffff:10.0.0.1. */
const mappedPrefix = [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff];

/** Returns undefined for an invalid text. IPv4 addresses in the notation of IPv6 become IPv4 addresses. */
export function addressRange(text: string): AddressRange | undefined {
  const [, address = '', length] = syntax.exec(text) ?? [];
  const bytes = addressBytes(address);
  const bits = length === undefined ? 8 * bytes.length : Number(length);
  if (bytes.length === 0 || bits > 8 * bytes.length) return undefined;
  const isMapped = bits >= 96 && mappedPrefix.every((byte, at) => bytes[at] === byte);
  return isMapped ? { bytes: bytes.subarray(12), bits: bits - 96 } : { bytes, bits };
}

export const isInRange = (address: Uint8Array, { bytes, bits }: AddressRange): boolean =>
  address.length === bytes.length &&
  bytes.every((byte, at) => (byte ^ address[at]!) >> Math.min(8, Math.max(0, 8 * at + 8 - bits)) === 0);

/** True if only this machine can reach `host`, which is a name or an IP address without brackets. */
export const isLoopback = (host: string): boolean =>
  /^(localhost|::1|(::ffff:)?127(\.\d{1,3}){3})$/i.test(host);
