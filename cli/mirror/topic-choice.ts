/**
 * The values of `--topic` in the commands that act on the topics of a mirror. A pattern that matches no topic gets a warning, so that one
 * list of patterns fits applications with and without internal topics. An unknown name stays an error.
 *
 * Invariant: a list never becomes empty, because an empty list selects all topics.
 */
import { isPlainName } from '../../common/base/text/name-pattern.ts';
import { errorCode } from '../../common/protocol/error-codes.ts';
import { alterMirror, MirrorRefusedError, type MirrorVerb } from '../../client/admin/mirrors.ts';
import type { Cluster } from '../../client/cluster.ts';
import { printMessage } from '../terminal/failure.ts';

/** Returns the items without the `unmatched` patterns, and warns of these. If nothing else is left, it returns all items. */
export function withoutUnmatched(
  mirror: string,
  items: readonly string[],
  unmatched: readonly string[],
): readonly string[] {
  const rest = items.filter((item) => isPlainName(item) || !unmatched.includes(item));
  if (rest.length === 0) return items;
  for (const item of items)
    if (!rest.includes(item))
      printMessage(`no topic of mirror ${mirror} matches ${item}; check that pattern`);
  return rest;
}

/** The cluster tries each pattern in a dry run of `action`, because its syntax of patterns differs from that of JavaScript. */
export async function matchingItems(
  cluster: Cluster,
  { name, action }: { readonly name: string; readonly action: MirrorVerb },
  items: readonly string[] | undefined,
): Promise<readonly string[] | undefined> {
  if (items === undefined || items.length < 2) return items;
  const unmatched: string[] = [];
  for (const pattern of items.filter((item) => !isPlainName(item))) {
    try {
      await alterMirror(cluster, { name, action, topics: [pattern], validateOnly: true });
    } catch (error) {
      if (!(error instanceof MirrorRefusedError)) throw error;
      // The request of the command itself reports any other refusal.
      if (error.code === errorCode.UNKNOWN_TOPIC_OR_PARTITION) unmatched.push(pattern);
    }
  }
  return withoutUnmatched(name, items, unmatched);
}
