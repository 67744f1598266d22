/** Quotes text of a client for a command that the user may copy into a shell. */
import { printable } from '../../common/base/printable.ts';

export function shellWord(text: string): string {
  if (/^[\w.:/@+-]+$/.test(text)) return text;
  if (printable(text) === text) return `'${text.replaceAll("'", String.raw`'\''`)}'`;
  // A POSIX shell without $'...' would end the text at \', so a quote is written as a number.
  const escaped = printable(text.replaceAll('\\', '\\\\').replaceAll("'", '\\x27'));
  return `$'${escaped.replaceAll(/\\\\|\\x(?=[89])/g, (start) => (start === '\\x' ? '\\u00' : start))}'`;
}
