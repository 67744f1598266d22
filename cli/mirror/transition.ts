/** The steps that `caudal mirror promote` and `stop` share: the plan with its question, and the wait for the end. */
import { printableLines } from '../../common/base/printable.ts';
import {
  isInTransition,
  type MirrorView,
  untilMirrorSettles,
  viewOfTopics,
} from '../../client/admin/mirrors.ts';
import type { Cluster } from '../../client/cluster.ts';
import { confirmed } from '../terminal/confirm.ts';
import { CommandError, UsageError } from '../terminal/failure.ts';
import { startProgress } from '../terminal/progress.ts';
import type { OutputForm } from '../terminal/render.ts';
import { commandText, counted, topicsText } from './words.ts';

export interface TransitionOptions {
  readonly topic?: readonly string[];
  readonly skipUnmatched?: boolean;
  readonly yes: boolean;
  readonly dryRun: boolean;
  readonly timeout: number;
  readonly output: OutputForm;
}

/** A promotion that does not get to the source's end gives up within this time, and then has a reason to report. */
const settleMsMin = 30_000;

/**
 * Shows the plan, and resolves if the user agrees. Neither action can be undone, so a script needs `--yes`. For JSON and YAML, stdout must
 * have one document, so the plan goes to stderr if somebody has to read it.
 */
export async function agreeToPlan(
  plan: string,
  question: string,
  { yes, output }: TransitionOptions,
): Promise<void> {
  if (output === 'text' || output === 'wide') process.stdout.write(printableLines(plan));
  else if (!yes) process.stderr.write(printableLines(plan));
  if (yes) return;
  if (!process.stdin.isTTY || !process.stderr.isTTY)
    throw new UsageError('nothing was changed; this cannot be undone, so it needs --yes without a terminal');
  if (!(await confirmed(question))) throw new CommandError('nothing was changed');
}

/** Returns the description of `topics` when none of them is in transition. */
export async function settledTopics(
  cluster: Cluster,
  name: string,
  topics: readonly string[],
  { timeout }: TransitionOptions,
): Promise<MirrorView> {
  const unfinishedIn = (mirror: MirrorView): string[] =>
    viewOfTopics(mirror, topics)
      .topics.filter(isInTransition)
      .map((topic) => topic.name);
  const progress = startProgress({ sharesTerminal: false });
  const mirror = await untilMirrorSettles(cluster, name, topics, {
    timeoutMs: Math.max(timeout, settleMsMin),
    onPoll: (polled) => progress.update(() => `Waiting for ${counted(unfinishedIn(polled).length, 'topic')}`),
  }).finally(() => progress.end());
  const unfinished = unfinishedIn(mirror);
  if (unfinished.length > 0)
    throw new CommandError(
      `the cluster still works on ${topicsText(unfinished)}; it goes on without this command, see ${commandText('describe', name)}`,
    );
  return viewOfTopics(mirror, topics);
}
