/**
 * Converts a regular expression of Java to JavaScript's Unicode mode. Confluent's registry checks the patterns of a JSON Schema with
 * Java, which accepts more, such as `\-` outside a class.
 *
 * Invariant: a pattern that JavaScript accepts is not changed. A pattern that cannot be converted is not changed either, so the error
 * of the validator quotes the text of the user.
 */

/** Java's POSIX classes have only ASCII. Each is written as the content of a class. */
const posixClasses: ReadonlyMap<string, string> = new Map([
  ['Lower', 'a-z'],
  ['Upper', 'A-Z'],
  ['Alpha', 'a-zA-Z'],
  ['Digit', '0-9'],
  ['Alnum', 'a-zA-Z0-9'],
  ['XDigit', '0-9a-fA-F'],
  ['Punct', '\\x21-\\x2f\\x3a-\\x40\\x5b-\\x60\\x7b-\\x7e'],
  ['Graph', '\\x21-\\x7e'],
  ['Print', '\\x20-\\x7e'],
  ['Blank', '\\t\\x20'],
  ['Space', '\\t-\\r\\x20'],
  ['Cntrl', '\\x00-\\x1f\\x7f'],
]);

const anchors: ReadonlyMap<string, string> = new Map([
  ['\\A', '(?<![^])'],
  ['\\z', '(?![^])'],
  ['\\Z', '(?=(?:\\r\\n|[\\n\\r\\x85\\u2028\\u2029])?(?![^]))'],
]);

const escape = String.raw`\\Q.*?(?:\\E|$)|\\[pPx]\{[^}]*\}|\\[pP].|\\.`;
/** A `]` at the start of a class does not end it. */
const characterClass = String.raw`\[\^?\]?(?:\\.|[^\]\\])*\]`;
const outerTokens = new RegExp(String.raw`${escape}|${characterClass}|\{\d+(?:,\d*)?\}|.`, 'gsu');
const innerTokens = new RegExp(`${escape}|.`, 'gsu');

function isValid(pattern: string): boolean {
  try {
    new RegExp(pattern, 'u');
    return true;
  } catch {
    return false;
  }
}

const literal = (text: string): string =>
  text.replaceAll(/./gsu, (character) => `\\u{${character.codePointAt(0)!.toString(16)}}`);

function convertProperty(token: string, isInClass: boolean): string {
  const kind = token.slice(0, 2);
  const name = token.slice(2).replaceAll(/[{}]/g, '');
  const posix = posixClasses.get(name);
  if (posix !== undefined && !isInClass) return `[${kind === '\\P' ? '^' : ''}${posix}]`;
  if (posix !== undefined && kind === '\\p') return posix;
  const bare = name.replace(/^Is/, '');
  return [`${kind}{${bare}}`, `${kind}{Script=${bare}}`].find(isValid) ?? token;
}

function convertEscape(token: string, isInClass: boolean): string {
  if (token.startsWith('\\Q')) return literal(token.slice(2).replace(/\\E$/, ''));
  if (token.startsWith('\\x{')) return `\\u${token.slice(2)}`;
  if (/^\\[pP]/.test(token)) return convertProperty(token, isInClass);
  return /^\\[a-zA-Z0-9]/.test(token) ? token : literal(token.slice(1));
}

const isSet = (token: string | undefined): boolean => /^\\[dDsSwWpP]/.test(token ?? '');

/** Undefined for a nested class and for an intersection, whose signs JavaScript would take as characters. */
function convertClass(token: string): string | undefined {
  const start = token.startsWith('[^') ? '[^' : '[';
  const members = token.slice(start.length, -1).match(innerTokens) ?? [];
  if (members.some((member, at) => member === '[' || (member === '&' && members[at + 1] === '&')))
    return undefined;
  const converted = members.map((member, at) => {
    if (member.startsWith('\\')) return convertEscape(member, true);
    const isPlainHyphen = member === '-' && (isSet(members[at - 1]) || isSet(members[at + 1]));
    return isPlainHyphen || member === ']' ? literal(member) : member;
  });
  return `${start}${converted.join('')}]`;
}

function convertToken(token: string): string | undefined {
  if (token.startsWith('\\')) return anchors.get(token) ?? convertEscape(token, false);
  if (token.startsWith('[') && token.length > 1) return convertClass(token);
  return token === ']' || token === '}' ? literal(token) : token;
}

export function fromJavaPattern(pattern: string): string {
  if (isValid(pattern)) return pattern;
  // Flags at the start, such as `(?i)`, become a group around the rest.
  const [flagsText = '', flags] = /^\(\?([ims]+)\)/.exec(pattern) ?? [];
  const tokens = (pattern.slice(flagsText.length).match(outerTokens) ?? []).map(convertToken);
  if (tokens.includes(undefined)) return pattern;
  const converted = flags === undefined ? tokens.join('') : `(?${flags}:${tokens.join('')})`;
  return isValid(converted) ? converted : pattern;
}
