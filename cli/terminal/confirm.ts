/** Asks for confirmation before a deletion. If stdin or stderr is not a terminal, nobody can answer, so it returns true. */
import { createInterface } from 'node:readline/promises';

import { printableLines } from '../../common/base/printable.ts';

export async function confirmed(question: string): Promise<boolean> {
  if (!process.stdin.isTTY || !process.stderr.isTTY) return true;
  const lines = createInterface({ input: process.stdin, output: process.stderr });
  try {
    const answer = await lines.question(`${printableLines(question)} [y/N] `);
    return /^y(es)?$/i.test(answer.trim());
  } finally {
    lines.close();
  }
}
