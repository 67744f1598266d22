// Compares the point files that partitions name with a listing of the bucket, page by page.

import type { SavedPartitionFile } from '../../../../common/protocol/generated/record/saved-partition.ts';
import { mapInSteps } from '../../../../common/protocol/steps/steps.ts';
import { partitionKey } from '../rules/point-format.ts';
import { NamedFiles } from '../rules/points/named-files.ts';
import type { SavedLog } from '../rules/points/saved-log-format.ts';
import type { PointStore } from './point-store.ts';

export interface FileCheck {
  /** The last file of each partition that is missing or has another size, by `partitionKey`. */
  readonly lastLost: ReadonlyMap<string, SavedPartitionFile>;
  /** The keys of the files that `caudal kept destroy` has replaced by empty objects. */
  readonly destroyed: ReadonlySet<string>;
  /** The keys of the files that none of the partitions names. Undefined if there are too many to remember. */
  readonly unnamed: ReadonlySet<string> | undefined;
}

const unnamedMax = 50_000;

/** A listed key may be a slice of the text of its whole page, and would keep that text in memory. */
export const copyOfKey = (key: string): string => key.split('').join('');

/** With `topicId`, it lists only the files of that topic. Rejects with ObjectStoreError. */
export async function checkPointFiles(
  store: PointStore,
  partitions: readonly SavedLog[],
  topicId?: string,
): Promise<FileCheck> {
  const named = new NamedFiles(store.clusterId, partitions);
  const isListed = new Map(partitions.map((saved) => [saved, new Uint8Array(saved.files.length)]));
  const destroyed = new Set<string>();
  const unnamed = new Set<string>();
  await store.visitPointFiles((objects) => {
    for (const { key, bytes } of objects) {
      if (bytes === 0) destroyed.add(copyOfKey(key));
      const found = named.find(key);
      if (found === undefined && unnamed.size <= unnamedMax) unnamed.add(copyOfKey(key));
      if (found?.file.bytes === bytes) isListed.get(found.saved)![found.at] = 1;
    }
  }, topicId);
  const lastLost = new Map<string, SavedPartitionFile>();
  await store.inSlices(
    mapInSteps(isListed, ([saved, flags]) => {
      const at = flags.lastIndexOf(0);
      if (at >= 0) lastLost.set(partitionKey(saved), saved.files.fileAt(at));
    }),
  );
  return { lastLost, destroyed, unnamed: unnamed.size <= unnamedMax ? unnamed : undefined };
}
