/**
 * The values of `--topic` in a promotion or a failover. A pattern that matches no topic may be mistyped, so it fails the command.
 * `--skip-unmatched` makes it a warning, so that one list of patterns fits applications with and without internal topics.
 *
 * Invariant: a list never becomes empty, because an empty list selects all topics.
 */
import { isPlainName } from '../../common/base/text/name-pattern.ts';
import { errorCode } from '../../common/protocol/error-codes.ts';
import { alterMirror, type MirrorAlteration, MirrorRefusedError } from '../../client/admin/mirrors.ts';
import type { Cluster } from '../../client/cluster.ts';
import { CommandError, printMessage } from '../terminal/failure.ts';
import type { TransitionOptions } from './transition.ts';
import { someOf } from './words.ts';

type Transition = Pick<MirrorAlteration, 'name' | 'action'>;

/** The cluster tries the pattern in a dry run, because its syntax of patterns differs from that of JavaScript. */
async function isUnmatched(cluster: Cluster, transition: Transition, pattern: string): Promise<boolean> {
  try {
    await alterMirror(cluster, { ...transition, topics: [pattern], validateOnly: true });
    return false;
  } catch (error) {
    if (!(error instanceof MirrorRefusedError)) throw error;
    // The request of the command itself reports any other refusal.
    return error.code === errorCode.UNKNOWN_TOPIC_OR_PARTITION;
  }
}

/** Returns the items for the request. The cluster refuses an unknown name, and a list in which nothing matches. */
export async function matchingItems(
  cluster: Cluster,
  transition: Transition,
  { topic: items, skipUnmatched }: TransitionOptions,
): Promise<readonly string[] | undefined> {
  if (items === undefined || items.length < 2) return items;
  const unmatched: string[] = [];
  for (const item of items)
    if (!isPlainName(item) && (await isUnmatched(cluster, transition, item))) unmatched.push(item);
  const rest = items.filter((item) => !unmatched.includes(item));
  if (unmatched.length === 0 || rest.length === 0) return items;
  const problem = `no topic of mirror ${transition.name} matches ${someOf(unmatched, true)}`;
  if (skipUnmatched !== true)
    throw new CommandError(
      `${problem}, so nothing was changed; correct the pattern, or pass --skip-unmatched to go on without it`,
    );
  printMessage(problem);
  return rest;
}
