/** Formats a time as Kubernetes does: RFC 3339, UTC, in whole seconds. */
import type { WallMs } from '../../common/base/brand.ts';

export function rfc3339(at: WallMs): string {
  // oxlint-disable-next-line no-restricted-globals -- turns a number into text; reads no clock
  return new Date(at).toISOString().replace(/\.\d{3}Z$/, 'Z');
}

/** The same with microseconds, as in Leases and Events. */
export function rfc3339Micro(at: WallMs): string {
  // oxlint-disable-next-line no-restricted-globals -- turns a number into text; reads no clock
  return new Date(at).toISOString().replace('Z', '000Z');
}

/** Returns undefined if `text` is not a valid time. */
export function parseRfc3339(text: string): WallMs | undefined {
  // oxlint-disable-next-line no-restricted-globals -- turns text into a number; reads no clock
  const at = Date.parse(text);
  return Number.isNaN(at) ? undefined : (at as WallMs);
}
