// Finds the clusters of a bucket, and the restore point that a value of `caudal.remote.restore` names: `latest` or the id of a cluster,
// and optionally `@` and the number of a point.

import { clusterPrefix } from '../../../core/remote/object-key.ts';
import type { ListedPoint } from '../../../core/remote/point-key.ts';
import { RestoreError, type RestoreRun } from './restore-run.ts';

export interface SavedCluster {
  readonly clusterId: string;
  /** Oldest first. */
  readonly points: readonly ListedPoint[];
}

export interface ChosenPoint extends SavedCluster {
  readonly point: ListedPoint;
}

/** Undefined for a folder that no cluster has made. */
function clusterIdOf(folder: string): string | undefined {
  try {
    const id = decodeURIComponent(folder.slice(0, -1));
    return id !== '' && clusterPrefix(id) === folder ? id : undefined;
  } catch (error) {
    if (error instanceof URIError) return undefined;
    throw error;
  }
}

/** Only clusters with a restore point. */
export async function savedClusters(run: RestoreRun): Promise<SavedCluster[]> {
  const folders = await run.retry(async () => {
    const found: string[] = [];
    for await (const page of run.calls.pages({ prefix: '', groupsFolders: true }))
      found.push(...page.folders);
    return found;
  });
  const clusters: SavedCluster[] = [];
  for (const clusterId of folders.flatMap((folder) => clusterIdOf(folder) ?? []))
    clusters.push({ clusterId, points: await run.pointsOf(clusterId).list() });
  return clusters.filter(({ points }) => points.length > 0);
}

async function chooseCluster(run: RestoreRun, name: string): Promise<SavedCluster> {
  const points = name === 'latest' || /^\.*$/.test(name) ? [] : await run.pointsOf(name).list();
  if (points.length > 0) return { clusterId: name, points };
  const clusters = await savedClusters(run);
  const ids = clusters.map(({ clusterId }) => clusterId).join(', ');
  if (clusters.length === 0)
    throw new RestoreError('the bucket has no restore point; check its URL, also the prefix');
  if (name !== 'latest')
    throw new RestoreError(`the bucket has no restore point of cluster ${name}, only of ${ids}`);
  if (clusters.length > 1)
    throw new RestoreError(`the bucket has several clusters, so name one of them: ${ids}`);
  return clusters[0]!;
}

export async function choosePoint(run: RestoreRun, source: string): Promise<ChosenPoint> {
  const [, name, number] = /^(.*?)(?:@(\d+))?$/s.exec(source)!;
  const cluster = await chooseCluster(run, name!);
  const point = cluster.points.findLast((one) => number === undefined || one.number === Number(number));
  if (point !== undefined) return { ...cluster, point };
  const numbers = cluster.points.map((one) => one.number).join(', ');
  throw new RestoreError(`cluster ${cluster.clusterId} has no restore point ${number}, only ${numbers}`);
}
