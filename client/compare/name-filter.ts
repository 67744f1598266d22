/**
 * Selects topics or groups by patterns. A pattern matches a whole name, and `*` stands for any text. A pattern with other syntax of regular
 * expressions, such as `\.` or `|`, is a regular expression.
 */
import {
  hasBothForms,
  hasRegexSyntax,
  wholeNameRegex,
  withoutWildcards,
} from '../../common/base/text/name-pattern.ts';

export interface NameFilter {
  /** Empty for all names. */
  readonly include: readonly string[];
  readonly exclude: readonly string[];
}

export const allNames: NameFilter = { include: [], exclude: [] };

function matchesWildcards(pattern: string, name: string): boolean {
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

const matchesRegex = (pattern: string, name: string): boolean => wholeNameRegex(pattern)?.test(name) === true;

/** A mix of both forms, such as `orders|billing-*`, is none. It would match only a part of what it means, and so could pass as equal. */
const isRegex = (pattern: string): boolean =>
  hasRegexSyntax(pattern) && withoutWildcards(pattern) === pattern;

/** The id of a group may look like a regular expression. So a pattern that matches one of the `names` without that syntax is none. */
const isRegexAmong = (pattern: string, names: readonly string[]): boolean =>
  isRegex(pattern) && !names.some((name) => matchesWildcards(pattern, name));

export const matchesPattern = (pattern: string, name: string): boolean =>
  matchesWildcards(pattern, name) || (isRegex(pattern) && matchesRegex(pattern, name));

export const selects = ({ include, exclude }: NameFilter, name: string): boolean =>
  (include.length === 0 || include.some((pattern) => matchesPattern(pattern, name))) &&
  !exclude.some((pattern) => matchesPattern(pattern, name));

/** Like `selects`, for names that may have any character. */
export function selectedAmong({ include, exclude }: NameFilter, names: readonly string[]): string[] {
  const matchesOf = (pattern: string): string[] => {
    const matches = isRegexAmong(pattern, names) ? matchesRegex : matchesWildcards;
    return names.filter((name) => matches(pattern, name));
  };
  const included = new Set(include.length === 0 ? names : include.flatMap(matchesOf));
  const excluded = new Set(exclude.flatMap(matchesOf));
  return names.filter((name) => included.has(name) && !excluded.has(name));
}

const isExact = (pattern: string): boolean => !pattern.includes('*') && !hasRegexSyntax(pattern);

/** The items of the filter that can match only one name. */
export const exactNames = (filter: NameFilter): string[] =>
  filter.include.filter((pattern) => isExact(pattern) && selects(filter, pattern));

const probeText = 'caudal-compare-probe';

/** Returns a text with which all matches of a regular expression begin. It may be empty. */
function regexPrefix(pattern: string): string {
  if (pattern.includes('|')) return '';
  return /^(?:(?:[\w-]|\\\.)(?![*?{]))*/.exec(pattern)![0].replaceAll('\\', '');
}

/**
 * Returns an invented name for each pattern that can match several names. Brokers leave out of their lists what the user may not describe,
 * without an error. A request for such a name shows whether the right of the user covers the whole pattern.
 */
export const probeNames = (
  { include }: NameFilter,
  listed: readonly string[],
): { pattern: string; name: string }[] =>
  (include.length === 0 ? ['*'] : include).flatMap((pattern) => {
    if (isRegexAmong(pattern, listed)) return { pattern, name: regexPrefix(pattern) + probeText };
    return pattern.includes('*') ? { pattern, name: pattern.replaceAll('*', probeText) } : [];
  });

/** Returns a remark for each pattern such as `shop.*` that would select more of the `names` in `caudal mirror`. Parentheses make it a regular expression. */
export const narrowerPatterns = (
  { include, exclude }: NameFilter,
  names: readonly string[],
): { pattern: string; message: string }[] =>
  [...include, ...exclude].filter(hasBothForms).flatMap((pattern) => {
    const missed = names.find((name) => matchesRegex(pattern, name) && !matchesPattern(pattern, name));
    if (missed === undefined || !isRegex(`(${pattern})`)) return [];
    return {
      pattern,
      message: `its dot stands for itself, so it does not match ${missed}; to match that too, put the pattern in parentheses`,
    };
  });
