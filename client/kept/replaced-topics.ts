/** The records of a replaced topic become kept records only at its purge. Until then, they are in a deleted topic, and each list must say so. */
import { deletedTopicsOn } from '../admin/deleted-topics.ts';
import type { Connection } from '../connection.ts';
import type { KeptGap } from './kept-list.ts';

export interface ReplacedTopicQuery {
  readonly topic?: string | undefined;
  readonly since?: number;
  readonly id?: string;
}

/** Call it before `listKept`. In that order, a topic that is purged meanwhile is still named. */
export async function replacedTopicGaps(
  connection: Connection,
  { topic, since = 0, id }: ReplacedTopicQuery,
): Promise<KeptGap[]> {
  const { topics = [] } = (await deletedTopicsOn(connection)) ?? {};
  return topics
    .filter(({ isReplaced, deletedAtMs }) => isReplaced && deletedAtMs >= since)
    .filter(({ name, topicId }) => name === (topic ?? name) && topicId === (id ?? topicId))
    .map(({ name, topicId }) => ({
      place: `deleted topic ${name}`,
      problem: `a mirror has replaced it, and its records are listed only after its purge; \`caudal topic undelete ${name} --id=${topicId} --as NAME\` brings them back now`,
    }));
}
