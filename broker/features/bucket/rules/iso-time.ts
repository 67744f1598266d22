// Formats a time without `Date`. This folder is *pure* code (ARCHITECTURE.md): it also runs in simulations, which
// have their own clock. `Date` can read the real clock, so pure code must not use it.

const dayMs = 86_400_000;

/** The lengths of the twelve months of a year. */
const daysIn = (year: number): number[] => {
  const isLeap = year % 4 === 0 && (year % 100 !== 0 || year % 400 === 0);
  return [31, isLeap ? 29 : 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31];
};

const digits = (value: number, count = 2): string => String(Math.floor(value)).padStart(count, '0');

/** As `toISOString`, for whole milliseconds since 1970. */
export function isoTime(ms: number): string {
  let year = 1970;
  let month = 0;
  let day = Math.floor(ms / dayMs);
  while (day >= daysIn(year)[month]!) {
    day -= daysIn(year)[month]!;
    if (month === 11) {
      year++;
      month = 0;
    } else month++;
  }
  const time = [(ms % dayMs) / 3_600_000, (ms / 60_000) % 60, (ms / 1_000) % 60].map((part) => digits(part));
  return `${year}-${digits(month + 1)}-${digits(day + 1)}T${time.join(':')}.${digits(ms % 1_000, 3)}Z`;
}
