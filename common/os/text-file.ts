// Reads the text files that people give us, in any common encoding.

import { readFileSync } from 'node:fs';

import { decodeText } from '../base/text/text-decoding.ts';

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
