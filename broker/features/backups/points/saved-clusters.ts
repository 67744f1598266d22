// Finds the clusters that have restore points under the prefix of a bucket. All calls reject with ObjectStoreError.
//
// Each cluster keeps its objects in one folder, whose name is its URL-encoded cluster id.

import { clusterPrefix } from '../../bucket/rules/object-key.ts';
import type { ListedPoint } from '../../bucket/rules/point-key.ts';
import type { BucketCalls } from '../../bucket/bucket-calls.ts';
import type { PointStore } from '../../bucket/points/point-store.ts';

export interface BucketReader {
  readonly calls: BucketCalls;
  /** Repeats a call that has failed. */
  retry<T>(work: () => Promise<T>): Promise<T>;
  pointsOf(clusterId: string): PointStore;
}

export interface SavedCluster {
  readonly clusterId: string;
  /** The restore points, oldest first. There is at least one. */
  readonly points: readonly ListedPoint[];
}

/** Returns undefined if the name of the folder cannot be the prefix of a cluster. */
function clusterIdOf(folder: string): string | undefined {
  try {
    const id = decodeURIComponent(folder.slice(0, -1));
    return id !== '' && clusterPrefix(id) === folder ? id : undefined;
  } catch (error) {
    if (error instanceof URIError) return undefined;
    throw error;
  }
}

export const newestTimeOf = ({ points }: SavedCluster): number => points.at(-1)!.timeMs;

/** Returns the sorted ids of all clusters in the bucket, also of those without a restore point. */
export async function clusterIdsIn(reader: BucketReader): Promise<string[]> {
  const folders = await reader.retry(async () => {
    const found: string[] = [];
    for await (const page of reader.calls.pages({ prefix: '', groupsFolders: true }))
      found.push(...page.folders);
    return found;
  });
  return folders.flatMap((folder) => clusterIdOf(folder) ?? []);
}

/** Returns the clusters that have a restore point, sorted by id, and without the cluster `exceptId`. */
export async function savedClusters(reader: BucketReader, exceptId?: string): Promise<SavedCluster[]> {
  const clusters: SavedCluster[] = [];
  for (const clusterId of await clusterIdsIn(reader))
    if (clusterId !== exceptId) clusters.push({ clusterId, points: await reader.pointsOf(clusterId).list() });
  return clusters.filter(({ points }) => points.length > 0);
}

/** The size of all objects of a cluster. It costs one request for each 1,000 objects. */
export const bytesOfCluster = (reader: BucketReader, clusterId: string): Promise<number> =>
  reader.retry(async () => {
    let sum = 0;
    for await (const { objects } of reader.calls.pages({ prefix: clusterPrefix(clusterId) }))
      for (const { bytes } of objects) sum += bytes;
    return sum;
  });
