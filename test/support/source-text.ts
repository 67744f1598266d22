/**
 * Blanks out parts of TypeScript text, so that checks only see code. Blanks have the same length as the text, so offsets and line
 * numbers stay correct.
 */

export type Blanked = 'comments' | 'comments and texts';

const regularExpressionMayFollow = /(?:^|[(,=:[!&|?{};+\-*%<>~^]|\b(?:return|typeof|case|in|of|do|else))\s*$/;
const blank = (text: string): string => text.replace(/[^\n]/g, ' ');

/** Replaces comments by spaces, and with 'comments and texts' also the content of strings and templates. Code in `${}` stays. */
export function blanked(source: string, parts: Blanked): string {
  return new Blanker(source, parts === 'comments and texts').run();
}

class Blanker {
  readonly #source: string;
  readonly #texts: boolean;
  #out = '';
  #at = 0;

  constructor(source: string, texts: boolean) {
    this.#source = source;
    this.#texts = texts;
  }

  run(): string {
    this.#code('');
    return this.#out;
  }

  /** Copies code until `end` closes it, or the source ends. */
  #code(end: string): void {
    let depth = 0;
    while (this.#at < this.#source.length) {
      const rest = this.#source.slice(this.#at, this.#at + 2);
      const char = rest.charAt(0);
      if (char === end && depth === 0) return;
      if (char === '{') depth++;
      if (char === '}') depth--;
      if (rest === '//') this.#skipTo('\n', 0, true);
      else if (rest === '/*') this.#skipTo('*/', 2, true);
      else if (char === "'" || char === '"') this.#quoted(char, this.#texts);
      else if (char === '`') this.#template();
      else if (char === '/' && regularExpressionMayFollow.test(this.#out.slice(-40)))
        this.#regularExpression();
      else this.#copy(1);
    }
  }

  #copy(count: number): void {
    this.#out += this.#source.slice(this.#at, this.#at + count);
    this.#at += count;
  }

  #skipTo(end: string, more: number, hide: boolean): void {
    const found = this.#source.indexOf(end, this.#at + more);
    const stop = found < 0 ? this.#source.length : found + more;
    const text = this.#source.slice(this.#at, stop);
    this.#out += hide ? blank(text) : text;
    this.#at = stop;
  }

  /** A string up to the next unescaped `quote`. The quotes stay. */
  #quoted(quote: string, hide: boolean): void {
    let stop = this.#at + 1;
    while (stop < this.#source.length && this.#source[stop] !== quote && this.#source[stop] !== '\n')
      stop += this.#source[stop] === '\\' ? 2 : 1;
    const text = this.#source.slice(this.#at + 1, stop);
    this.#out += quote + (hide ? blank(text) : text) + (this.#source[stop] ?? '');
    this.#at = stop + 1;
  }

  #template(): void {
    this.#copy(1);
    while (this.#at < this.#source.length && this.#source[this.#at] !== '`') {
      if (this.#source.startsWith('${', this.#at)) {
        this.#copy(2);
        this.#code('}');
        this.#copy(1);
        continue;
      }
      const count = this.#source[this.#at] === '\\' ? 2 : 1;
      const text = this.#source.slice(this.#at, this.#at + count);
      this.#out += this.#texts ? blank(text) : text;
      this.#at += count;
    }
    this.#copy(1);
  }

  #regularExpression(): void {
    let stop = this.#at + 1;
    let inClass = false;
    while (stop < this.#source.length && this.#source[stop] !== '\n') {
      const char = this.#source[stop];
      if (char === '/' && !inClass) break;
      if (char === '[') inClass = true;
      if (char === ']') inClass = false;
      stop += char === '\\' ? 2 : 1;
    }
    const text = this.#source.slice(this.#at, stop + 1);
    this.#out += this.#texts ? `/${blank(text.slice(2))}/`.slice(0, text.length) : text;
    this.#at = stop + 1;
  }
}

/** The module names that a file imports or re-exports, also dynamically. */
export function importsOf(source: string): string[] {
  const code = blanked(source, 'comments');
  const hidden = blanked(source, 'comments and texts');
  const found: string[] = [];
  // `hidden` gives the position of a module name, so imports inside strings do not count. `code` gives its text.
  for (const match of hidden.matchAll(/(?:\bfrom|\bimport\s*\(?)\s*(['"])( *)\1/g)) {
    const start = match.index + match[0].length - match[2]!.length - 1;
    found.push(code.slice(start, start + match[2]!.length));
  }
  return found;
}

/** The line of an offset, counted from 1. */
export function lineAt(source: string, offset: number): number {
  return source.slice(0, offset).split('\n').length;
}
