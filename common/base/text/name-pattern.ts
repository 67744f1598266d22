/**
 * The patterns with which `caudal mirror` and `caudal compare` select topics and groups. Both take wildcards, as in `billing-*`, and regular
 * expressions, as in `shop\..*`. Each form matches a whole name.
 */

/** True for a text with only the characters of topic names. Its dots stand for themselves. */
export const isPlainName = (text: string): boolean => /^[\w.-]+$/.test(text);

/** True if the text has syntax that only regular expressions have. `.` and `*` do not count, because wildcards have them too. */
export const hasRegexSyntax = (text: string): boolean => /[\\()[\]{}|+?^$]/.test(text);

/** True for a text such as `shop.*`, which is valid in both forms. `caudal mirror` reads a regular expression, and `caudal compare` wildcards. */
export const hasBothForms = (text: string): boolean => text.includes('.*') && !hasRegexSyntax(text);

/** Returns the regular expression that selects the same names. Undefined unless the text can only be meant as wildcards. */
export function regexOfWildcards(text: string): string | undefined {
  if (!text.includes('*') || hasRegexSyntax(text) || hasBothForms(text)) return undefined;
  return text.replaceAll('.', '\\.').replaceAll('*', '.*');
}

/** Replaces each `*` that is probably meant for any text by `.*`. As a regular expression, `a|b-*` does not match `b-1`. */
export const withoutWildcards = (text: string): string => text.replaceAll(/(?<=^|(?<!\\)[\w-])\*/g, '.*');

/** Returns undefined if the text is no valid regular expression. */
export function wholeNameRegex(text: string): RegExp | undefined {
  try {
    return new RegExp(`^(?:${text})$`);
  } catch (error) {
    if (error instanceof SyntaxError) return undefined;
    throw error;
  }
}
