// Lists the objects of tiered storage, for code that has no log to ask. All calls reject with ObjectStoreError.

import type { TopicId } from '../../../../common/base/brand.ts';
import { processInParallel } from '../../../../common/flow/parallel-work.ts';
import type { ListedRemoteObject } from '../../bucket/bucket-calls.ts';
import type { InvalidatedPartition } from '../../bucket/rules/invalidation.ts';
import { clusterPrefix, type RemoteObject } from '../../bucket/rules/object-key.ts';
import type { RestoreRun } from './restore-run.ts';
import { type JoinedObject, joinObjects } from '../rules/restore/joined-objects.ts';
import type { ValidOffsets } from '../../bucket/rules/valid-offsets.ts';
import { copyOfKey } from '../../bucket/points/file-check.ts';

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

export interface ObjectSelection {
  /** The listing begins with the object that has this offset. */
  readonly from: number;
  /** The offsets with which the caller compares the objects (`joinObjects`). */
  readonly edges: readonly number[];
}

/** Lists the objects below the prefix of a partition, and joins those of each page. `highestEpoch` counts damaged ones too. */
export const listObjects = (
  run: ListingAccess & { readonly ports: Pick<RestoreRun['ports'], 'timers'> },
  prefix: string,
  { from, edges }: ObjectSelection,
): Promise<{ objects: JoinedObject[]; highestEpoch: number }> =>
  run.retry(async () => {
    const { budget } = run.ports.timers;
    const objects: JoinedObject[] = [];
    let highestEpoch = -1;
    for await (const page of run.calls.objects(prefix, from, 1_000)) {
      for (const { leaderEpoch } of page) highestEpoch = Math.max(highestEpoch, leaderEpoch);
      for (const entry of joinObjects(
        page.filter(({ isWhole }) => isWhole),
        edges,
      ))
        objects.push({ ...entry, key: copyOfKey(entry.key) });
      if (budget.isSpent()) await budget.nextSlice();
    }
    return { objects, highestEpoch };
  });

/** The objects that end after `from`, and not after `end`. */
export const objectsBetween = (
  run: ListingAccess,
  prefix: string,
  { from, end }: ValidOffsets,
): Promise<ListedRemoteObject[]> =>
  run.retry(async () => {
    const found: ListedRemoteObject[] = [];
    for await (const page of run.calls.objects(prefix, from, 1_000)) {
      found.push(...page.filter(({ endOffset }) => endOffset <= end));
      if ((page.at(-1)?.endOffset ?? 0) > end) break;
    }
    return found;
  });

/** The objects for which an entry of `listObjects` stands. Some may have been deleted since. */
export async function objectsOf(
  run: ListingAccess,
  prefix: string,
  entry: JoinedObject,
): Promise<RemoteObject[]> {
  if (entry.joinedCount === undefined) return [entry];
  const listed = await objectsBetween(run, prefix, { from: entry.baseOffset, end: entry.endOffset });
  return listed.filter(({ isWhole, leaderEpoch }) => isWhole && leaderEpoch === entry.leaderEpoch);
}
