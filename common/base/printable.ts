// Escapes text that clients have chosen, such as a group id. Otherwise it could control a terminal, forge a line, or reverse the text
// beside it.

/** Control characters, separators of lines and paragraphs, and the controls of the writing direction. */
const unsafe = /[\p{Cc}\u2028-\u202e\u2066-\u2069]/gu;
const named: Readonly<Record<string, string>> = { '\n': '\\n', '\r': '\\r', '\t': '\\t' };

const hexOf = (character: string, digits: number): string =>
  character.charCodeAt(0).toString(16).padStart(digits, '0');

const escapeOf = (character: string): string =>
  named[character] ?? (character <= '\xff' ? `\\x${hexOf(character, 2)}` : `\\u${hexOf(character, 4)}`);

/** Returns one line, with escapes such as `\n` and `\x1b`. A second call changes nothing. */
export const printable = (text: string): string => text.replaceAll(unsafe, escapeOf);

/** Like `printable`, but keeps line feeds and tabs. */
export const printableLines = (text: string): string =>
  text.replaceAll(unsafe, (character) =>
    character === '\n' || character === '\t' ? character : escapeOf(character),
  );

/** Escapes the unsafe characters that JSON allows in a string. With the default `prefix`, a parser gets the same values. */
export const printableJson = (json: string, prefix = '\\u'): string =>
  json.replaceAll(unsafe, (character) => (character < ' ' ? character : prefix + hexOf(character, 4)));
