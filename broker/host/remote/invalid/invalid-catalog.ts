// The invalid objects of a bucket with the names of their topics, for `caudal restore list` and `caudal restore export`. It needs no cluster.
//
// - An *invalidation* is a note in the bucket that an unclean election or a restore has removed records from a log.
//   Objects with those records are *invalid*, and are kept for a period, so that they can be exported.
// - The parameter `run` is the `RestoreRun`: the access to the bucket, with retries and the report of progress.

import type { TopicId } from '../../../../common/base/brand.ts';
import { processInParallel } from '../../../log/parallel-work.ts';
import type { RestoreRun } from '../restore/restore-run.ts';
import { findInvalidObjects, type InvalidObject, readPoints } from './invalid-objects.ts';

export interface NamedInvalidObject extends InvalidObject {
  readonly clusterId: string;
  /** The name that the topic had at the time of its newest invalidation. */
  readonly topic: string;
}

const downloadsInFlight = 16;

/** `topic` is a name or an id. Without it, the result has all topics. Rejects with ObjectStoreError. */
export async function invalidObjectsIn(
  run: RestoreRun,
  clusterId: string,
  topic?: string,
): Promise<NamedInvalidObject[]> {
  run.step = () => 'looking for invalid objects';
  const invalidationStore = run.invalidationsOf(clusterId);
  const allInvalidations = await invalidationStore.list();
  const names = new Map<TopicId, string>();
  await processInParallel(
    Map.groupBy(allInvalidations, (invalidation) => invalidation.topicId),
    () => downloadsInFlight,
    async ([topicId, own]) => {
      names.set(topicId, await invalidationStore.topicName(topicId, own));
    },
  );
  const invalidations = allInvalidations.filter(
    ({ topicId }) => topic === undefined || topic === topicId || topic === names.get(topicId),
  );
  if (invalidations.length === 0) return [];
  const store = run.pointsOf(clusterId);
  const points = await readPoints(store, await store.list());
  const retry = <T>(work: () => Promise<T>): Promise<T> => run.retry(work);
  const found = await findInvalidObjects({ calls: run.calls, clusterId, retry, invalidations, points });
  return found.map((one) => ({ ...one, clusterId, topic: names.get(one.invalidation.topicId)! }));
}
