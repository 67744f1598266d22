/** Selects topics or groups by patterns. A pattern matches a whole name, and `*` stands for any text. */

export interface NameFilter {
  /** Empty for all names. */
  readonly include: readonly string[];
  readonly exclude: readonly string[];
}

export const allNames: NameFilter = { include: [], exclude: [] };

export function matchesPattern(pattern: string, name: string): boolean {
  const [first = '', ...middle] = pattern.split('*');
  const last = middle.pop();
  if (last === undefined) return name === pattern;
  if (!name.startsWith(first)) return false;
  let position = first.length;
  for (const part of middle) {
    const found = name.indexOf(part, position);
    if (found < 0) return false;
    position = found + part.length;
  }
  return name.length - last.length >= position && name.endsWith(last);
}

export const selects = ({ include, exclude }: NameFilter, name: string): boolean =>
  (include.length === 0 || include.some((pattern) => matchesPattern(pattern, name))) &&
  !exclude.some((pattern) => matchesPattern(pattern, name));

/** The names that the filter gives without a `*`. */
export const exactNames = (filter: NameFilter): string[] =>
  filter.include.filter((pattern) => !pattern.includes('*') && selects(filter, pattern));

/**
 * Returns an invented name for each pattern with a `*`. Brokers leave out of their lists what the user may not describe, without an error.
 * A request for such a name shows whether the right of the user covers the whole pattern.
 */
export const probeNames = ({ include }: NameFilter): { pattern: string; name: string }[] =>
  (include.length === 0 ? ['*'] : include)
    .filter((pattern) => pattern.includes('*'))
    .map((pattern) => ({ pattern, name: pattern.replaceAll('*', 'caudal-compare-probe') }));
