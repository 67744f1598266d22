// Finds the restore point that a value of `caudal.remote.restore` names: `latest` or the id of a cluster, and optionally `@` and the number
// of a point. The value `auto` is like `latest`, but it accepts a bucket without a restore point.

import { sizeText } from '../../../../common/base/text/size-text.ts';
import { isoTime } from '../../bucket/rules/iso-time.ts';
import { bytesOfCluster, newestTimeOf, type SavedCluster, savedClusters } from '../points/saved-clusters.ts';
import type { ChosenPoint } from '../rules/restore/plan-draft.ts';
import { RestoreError, type RestoreRun } from './restore-run.ts';

/** An error message names at most this many clusters, because it must fit into the termination message of a pod. */
const listedMax = 5;

/** Names the clusters with the newest points first. */
async function clustersText(run: RestoreRun, clusters: readonly SavedCluster[]): Promise<string> {
  const listed = clusters.toSorted((left, right) => newestTimeOf(right) - newestTimeOf(left));
  const texts: string[] = [];
  for (const cluster of listed.slice(0, listedMax)) {
    const size = sizeText(await bytesOfCluster(run, cluster.clusterId));
    texts.push(`${cluster.clusterId} (newest point ${isoTime(newestTimeOf(cluster))}, ${size})`);
  }
  if (listed.length > listedMax) texts.push(`and ${listed.length - listedMax} more`);
  return texts.join(', ');
}

async function chooseCluster(run: RestoreRun, name: string): Promise<SavedCluster> {
  const points = name === 'latest' || /^\.*$/.test(name) ? [] : await run.pointsOf(name).list();
  if (points.length > 0) return { clusterId: name, points };
  const clusters = await savedClusters(run);
  if (clusters.length === 0)
    throw new RestoreError('the bucket has no restore point; check its URL, also the prefix');
  const acceptsAny = name === 'latest' || name === 'auto';
  if (acceptsAny && clusters.length === 1) return clusters[0]!;
  const listed = await clustersText(run, clusters);
  throw new RestoreError(
    acceptsAny
      ? `the bucket has several clusters, so name one of them: ${listed}`
      : `the bucket has no restore point of cluster ${name}, only of ${listed}`,
  );
}

export async function choosePoint(run: RestoreRun, origin: string): Promise<ChosenPoint> {
  const [, name, number] = /^(.*?)(?:@(\d+))?$/s.exec(origin)!;
  const cluster = await chooseCluster(run, name!);
  const point = cluster.points.findLast((one) => number === undefined || one.number === Number(number));
  if (point !== undefined) return { ...cluster, point };
  const numbers = cluster.points.map((one) => one.number).join(', ');
  throw new RestoreError(`cluster ${cluster.clusterId} has no restore point ${number}, only ${numbers}`);
}

/**
 * Resolves the origin `auto` for a node that starts, and returns other values unchanged. A node that has a cluster id
 * in its settings prefers that cluster. Resolves to undefined if the bucket has no restore point, so that the node may
 * found an empty cluster.
 */
export async function originOfStart(
  run: RestoreRun,
  origin: string,
  ownId: string | undefined,
): Promise<string | undefined> {
  if (origin !== 'auto') return origin;
  const clusters = await savedClusters(run);
  if (clusters.length === 0) return undefined;
  return clusters.some(({ clusterId }) => clusterId === ownId) ? ownId : origin;
}
