/** The options of the commands that change the phase of mirrored topics, and the wait for the end of that change. */
import {
  isInTransition,
  type MirrorView,
  untilMirrorSettles,
  viewOfTopics,
} from '../../client/admin/mirrors.ts';
import type { Cluster } from '../../client/cluster.ts';
import { CommandError } from '../terminal/failure.ts';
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
