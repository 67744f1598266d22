// The one reader of text files that people give us: settings, CSV, passwords, tokens, PEM. A file has the same text, whichever editor
// or shell has saved it.

import { isUtf8 } from 'node:buffer';
import { readFileSync } from 'node:fs';

/** Without a byte order mark, the first two characters must be ASCII. Each of them then has one zero byte. */
function utf16Of(bytes: Buffer): 'utf-16le' | 'utf-16be' | undefined {
  const start = bytes.toString('hex', 0, 4);
  if (/^fffe|^((?!00)[0-7].00){2}/.test(start)) return 'utf-16le';
  return /^feff|^(00(?!00)[0-7].){2}/.test(start) ? 'utf-16be' : undefined;
}

function decoded(bytes: Buffer): string {
  const utf16 = utf16Of(bytes);
  if (utf16 !== undefined) return new TextDecoder(utf16).decode(bytes);
  if (isUtf8(bytes)) return bytes.toString('utf8');
  return bytes.toString('latin1', bytes.toString('hex', 0, 3) === 'efbbbf' ? 3 : 0);
}

/**
 * Decodes UTF-16, UTF-8, or else ISO 8859-1, the encoding of Java properties. All lines of the result end with a line feed alone.
 * A byte order mark is removed from the start of each line, because `cat` leaves one for each file that it joins.
 */
export const decodeText = (bytes: Buffer): string =>
  decoded(bytes)
    .replaceAll(/\r\n?/g, '\n')
    .replaceAll(/^\ufeff+/gm, '');

/** Throws the error of the system, with the path in its message. */
export function readTextFile(path: string): string {
  try {
    return decodeText(readFileSync(path));
  } catch (error) {
    // Node names the path only if the file cannot be opened, so not for a folder.
    if (error instanceof Error && !('path' in error)) error.message += ` '${path}'`;
    throw error;
  }
}

/** Reads a file that has one password. Editors and `echo` add the line feed at its end. */
export const readPasswordFile = (path: string): string => readTextFile(path).replace(/\n+$/, '');
