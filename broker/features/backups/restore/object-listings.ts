// Lists the objects of tiered storage, for code that has no log to ask. All calls reject with ObjectStoreError.

import type { TopicId } from '../../../../common/base/brand.ts';
import { processInParallel } from '../../../../common/flow/parallel-work.ts';
import type { ListedRemoteObject } from '../../bucket/bucket-calls.ts';
import type { InvalidatedPartition } from '../../bucket/rules/invalidation.ts';
import { clusterPrefix, partitionPrefix } from '../../bucket/rules/object-key.ts';
import type { RestoreRun } from './restore-run.ts';

type ListingAccess = Pick<RestoreRun, 'calls' | 'retry'>;

const requestsInFlight = 32;

/** The names of the folders below a prefix. */
function foldersIn(run: ListingAccess, prefix: string): Promise<string[]> {
  return run.retry(async () => {
    const names: string[] = [];
    for await (const { folders } of run.calls.pages({ prefix, groupsFolders: true }))
      names.push(...folders.map((folder) => folder.slice(prefix.length, -1)));
    return names;
  });
}

export async function partitionsWithObjects(
  run: ListingAccess,
  clusterId: string,
): Promise<InvalidatedPartition[]> {
  const prefix = clusterPrefix(clusterId);
  // The folder of a topic is named by its id, which has 22 characters. Other folders, such as `points`, are skipped.
  const topicIds = (await foldersIn(run, prefix)).filter((name) => /^[\w-]{22}$/.test(name)) as TopicId[];
  const found: InvalidatedPartition[] = [];
  await processInParallel(
    topicIds,
    () => requestsInFlight,
    async (topicId) => {
      for (const name of await foldersIn(run, `${prefix}${topicId}/`))
        if (/^\d{1,9}$/.test(name)) found.push({ topicId, index: Number(name) });
    },
  );
  return found;
}

/** Resolves to -1 for a partition without objects. */
export const highestEpochOf = (
  run: ListingAccess,
  clusterId: string,
  { topicId, index }: InvalidatedPartition,
): Promise<number> =>
  run.retry(async () => {
    let highest = -1;
    for await (const page of run.calls.objects(partitionPrefix(clusterId, topicId, index), 0, 1_000))
      for (const { leaderEpoch } of page) highest = Math.max(highest, leaderEpoch);
    return highest;
  });

/** The objects below the prefix of a partition, from the one with the offset `from` on. */
export const listObjects = (
  run: ListingAccess,
  prefix: string,
  from: number,
): Promise<ListedRemoteObject[]> =>
  run.retry(async () => {
    const all: ListedRemoteObject[] = [];
    for await (const page of run.calls.objects(prefix, from, 1_000)) all.push(...page);
    return all;
  });
