/** Parses times on the command line. A wrong time moves offsets or deletes records, so one that is likely a mistake is refused. */
import { InvalidArgumentError } from 'commander';

/** Units by the number of digits that the present time has in them. As milliseconds, these times are in 1970 or after the year 30000. */
const otherUnits: Readonly<Record<number, string>> = { 10: 'seconds', 16: 'microseconds', 19: 'nanoseconds' };

export function parseEpochMs(digits: string): number {
  const unit = /^[12]/.test(digits) ? otherUnits[digits.length] : undefined;
  if (unit === undefined) return Number(digits);
  const meant = Number(digits.padEnd(13, '0').slice(0, 13));
  throw new InvalidArgumentError(
    `A number is milliseconds since 1970, but this one looks like ${unit}. For ${timeText(meant)}, write ${meant}.`,
  );
}

/** Parses ISO 8601. A date alone is in UTC, and a time without a zone is local. Returns NaN for any other text. */
export function parseDateMs(text: string): number {
  const day = /^\d{4}-\d\d-\d\d(?!\d)/.exec(text)?.[0];
  if (day === undefined) return NaN;
  // JavaScript turns 30 February into 2 March.
  if (!timeText(Date.parse(day)).startsWith(day))
    throw new InvalidArgumentError(`The day ${day} does not exist.`);
  return Date.parse(text);
}

export function timeText(ms: number): string {
  const date = new Date(ms);
  return Number.isNaN(date.getTime()) ? `${ms} ms after 1970` : date.toISOString();
}
