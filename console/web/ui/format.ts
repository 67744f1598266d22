/** Numbers as text with units. Missing values are a dash. Offsets never pass through a floating-point number. */

type Maybe<T> = T | null | undefined;
const missing = '–';
const grouped = new Intl.NumberFormat('en-US');
const threeDigits = new Intl.NumberFormat('en-US', { maximumSignificantDigits: 3 });
const compact = new Intl.NumberFormat('en-US', { notation: 'compact', maximumSignificantDigits: 3 });

/** Formats a count exactly, also a decimal string above 2^53. */
export const formatCount = (count: Maybe<number | bigint | string>): string =>
  count == null ? missing : grouped.format(typeof count === 'string' ? BigInt(count) : count);

/** Formats a count in a short, rounded form, such as 1.23M. */
export const formatCompact = (count: Maybe<number | string>): string =>
  count == null ? missing : compact.format(Number(count));

export function formatBytes(bytes: Maybe<number | string>): string {
  if (bytes == null) return missing;
  const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB', 'EiB'];
  let value = Number(bytes);
  let at = 0;
  for (; Math.abs(value) >= 999.5 && at < units.length - 1; at++) value /= 1024;
  return `${at === 0 ? Math.round(value) : threeDigits.format(value)} ${units[at]}`;
}

export const formatByteRate = (perSecond: Maybe<number>): string =>
  perSecond == null ? missing : `${formatBytes(perSecond)}/s`;

const periods = Object.entries({ s: 1, min: 60, h: 3600, d: 86_400 });

/** A slow rate gets a longer period: 3/min. */
export function formatRate(perSecond: Maybe<number>, unit = ''): string {
  if (perSecond == null) return missing;
  const fitting = periods.find(([, length]) => perSecond === 0 || perSecond * length >= 0.1);
  const [period, seconds] = fitting ?? periods.at(-1)!;
  return `${formatCompact(perSecond * seconds)}${unit && ` ${unit}`}/${period}`;
}

/** Formats a duration with at most two units, such as 2 h 5 min. */
export function formatDuration(ms: Maybe<number>): string {
  if (ms == null) return missing;
  if (ms < 0) return `-${formatDuration(-ms)}`;
  if (ms < 999.5) return ms === 0 ? '0 s' : `${Math.round(ms)} ms`;
  if (ms < 10_000) return `${Math.round(ms / 100) / 10} s`;
  const seconds = Math.round(ms / 1000);
  const parts = [
    [Math.floor(seconds / 86_400), 'd'],
    [Math.floor(seconds / 3600) % 24, 'h'],
    [Math.floor(seconds / 60) % 60, 'min'],
    [seconds % 60, 's'],
  ] as const;
  const first = parts.findIndex(([count]) => count > 0);
  const shown = parts.slice(first, first + 2).filter(([count]) => count > 0);
  return shown.map(([count, unit]) => `${formatCount(count)} ${unit}`).join(' ');
}

/** Local time: 2030-01-31 12:00:00. A producer can set any timestamp; one that is no date is shown as a number. */
export function formatTime(ms: Maybe<number>, { millis = false } = {}): string {
  if (ms == null) return missing;
  const local = new Date(ms - new Date(ms).getTimezoneOffset() * 60_000);
  if (Number.isNaN(local.getTime())) return `${ms} ms`;
  return local
    .toISOString()
    .replace('T', ' ')
    .slice(0, millis ? -1 : -5);
}

export const plural = (count: number | string, one: string, many = `${one}s`): string =>
  `${formatCount(count)} ${Number(count) === 1 ? one : many}`;
