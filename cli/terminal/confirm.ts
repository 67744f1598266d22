/** Asks for confirmation before a deletion. If stdin or stderr is not a terminal, nobody can answer, so it returns true. */
import { createInterface } from 'node:readline/promises';

import { printableLines } from '../../common/base/printable.ts';

export const canAsk = (): boolean => process.stdin.isTTY && process.stderr.isTTY;

export async function confirmed(question: string): Promise<boolean> {
  if (!canAsk()) return true;
  const lines = createInterface({ input: process.stdin, output: process.stderr });
  try {
    const answer = await lines.question(`${printableLines(question)} [y/N] `);
    return /^y(es)?$/i.test(answer.trim());
  } finally {
    lines.close();
  }
}
