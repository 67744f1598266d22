// Lists of names and RE2 patterns, with which a mirror selects topics, groups, ACLs and settings. A pattern matches a whole name.
//
// An administrator writes the patterns, and the source cluster chooses the names. Neither can stall the event loop, because each match has
// a budget of steps.

import { TopicPattern } from '../../../core/group/pattern/topic-pattern.ts';
import { invalid, type Parsed, valid } from './parsed.ts';

/** About a millisecond. A list of 50 patterns such as `.*orders.*` needs less than half of it for a usual name. */
const stepsPerName = 50_000;
/** The id of a group can have 32,767 characters. */
const stepsPerCharacter = 10;

/** An item with only the characters of topic names is no pattern. So `orders.v1` does not select `orders-v1`. */
const plainName = /^[\w.-]+$/;

/** Splits at commas, except at those inside `{2,3}` or `[,;]`, and at `\,`. */
export function listItems(text: string): string[] {
  const items: string[] = [];
  let start = 0;
  let closing: string | undefined;
  for (let at = 0; at < text.length; at++) {
    const character = text[at];
    if (character === '\\') at++;
    else if (closing !== undefined) closing = character === closing ? undefined : closing;
    else if (character === '{') closing = '}';
    else if (character === '[') closing = ']';
    else if (character === ',') {
      items.push(text.slice(start, at));
      start = at + 1;
    }
  }
  items.push(text.slice(start));
  return items.map((item) => item.trim()).filter((item) => item !== '');
}

/** Patterns know only ASCII. With this replacement, `.` and `[^a]` match other characters too. */
const asAscii = (name: string): string => name.replace(/[\u0080-\u{10ffff}]/gu, '\x7f');

export class NameList {
  /** The items that are no patterns. */
  readonly plainNames: readonly string[];
  readonly #items: ReadonlySet<string>;
  readonly #pattern: TopicPattern | undefined;

  private constructor(items: readonly string[], pattern: TopicPattern | undefined) {
    this.plainNames = items.filter((item) => plainName.test(item));
    this.#items = new Set(items);
    this.#pattern = pattern;
  }

  static empty(): NameList {
    return new NameList([], undefined);
  }

  static parse(items: readonly string[]): Parsed<NameList> {
    const patterns = items.filter((item) => !plainName.test(item));
    if (patterns.length === 0) return valid(new NameList(items, undefined));
    const together = TopicPattern.compile(patterns.map((pattern) => `(?:${pattern})`).join('|'));
    if (typeof together === 'string' && /too (long|large)/.test(together))
      return invalid(`the patterns are too complex: ${together}`);
    // An item such as `a)(b` is valid only between the parentheses above.
    for (const pattern of patterns) {
      const alone = TopicPattern.compile(pattern);
      if (typeof alone !== 'string') continue;
      const hint = pattern.startsWith('*') ? '. Write .* for any text' : '';
      return invalid(`${pattern} is no valid regular expression: ${alone}${hint}`);
    }
    return typeof together === 'string' ? invalid(together) : valid(new NameList(items, together));
  }

  /** Returns undefined if the patterns need too many steps for this name. */
  has(name: string): boolean | undefined {
    if (this.#items.has('.*') || this.#items.has(name)) return true;
    if (this.#pattern === undefined) return false;
    return this.#pattern.matches(asAscii(name), { left: stepsPerName + stepsPerCharacter * name.length });
  }
}

/** True if `included` has the name and `excluded` does not. Undefined if one of them cannot tell. */
export function isSelected(included: NameList, excluded: NameList, name: string): boolean | undefined {
  const isIncluded = included.has(name);
  if (isIncluded !== true) return isIncluded;
  const isExcluded = excluded.has(name);
  return isExcluded === undefined ? undefined : !isExcluded;
}
