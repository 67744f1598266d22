/** Shows the plan of an action that cannot be undone, and asks for consent. */
import { printableLines } from '../../common/base/printable.ts';
import { confirmed } from './confirm.ts';
import { CommandError, UsageError } from './failure.ts';
import type { OutputForm } from './render.ts';

export interface ConsentOptions {
  readonly yes: boolean;
  readonly output: OutputForm;
}

/**
 * Resolves if the user agrees. A script needs `--yes`. For JSON and YAML, stdout must have one document, so the plan goes to stderr if
 * somebody has to read it.
 */
export async function agreeToPlan(
  plan: string,
  question: string,
  { yes, output }: ConsentOptions,
): Promise<void> {
  if (output === 'text' || output === 'wide') process.stdout.write(printableLines(plan));
  else if (!yes) process.stderr.write(printableLines(plan));
  if (yes) return;
  if (!process.stdin.isTTY || !process.stderr.isTTY)
    throw new UsageError('nothing was changed; this cannot be undone, so it needs --yes without a terminal');
  if (!(await confirmed(question))) throw new CommandError('nothing was changed');
}
