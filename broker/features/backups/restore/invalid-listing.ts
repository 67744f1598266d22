// Lists the invalid objects of a bucket without a cluster, for `caudal restore list` and `caudal restore export`.

import type { RestoreRun } from './restore-run.ts';
import { invalidCatalog, type NamedInvalidObject } from '../../bucket/invalid/invalid-catalog.ts';

/** `topic` is a name or an id. Without it, the result has all topics. Rejects with ObjectStoreError. */
export async function invalidObjectsIn(
  run: RestoreRun,
  clusterId: string,
  topic?: string,
): Promise<NamedInvalidObject[]> {
  run.meter.beginStep(() => 'looking for invalid objects');
  const invalidationStore = run.invalidationsOf(clusterId);
  const retry = <T>(work: () => Promise<T>): Promise<T> => run.retry(work);
  const { objects } = await invalidCatalog(
    { calls: run.calls, clusterId, retry, invalidationStore, pointStore: run.pointsOf(clusterId) },
    await invalidationStore.list(),
    (topicId, name) => topic === undefined || topic === topicId || topic === name,
  );
  return objects;
}
