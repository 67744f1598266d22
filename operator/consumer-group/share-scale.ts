/**
 * Decides how many workers the backlog of a share group needs. Pure. Many workers can share a partition, so any size is useful.
 *
 * Rules:
 * - Only ready and locked records count. Records that wait for a back-off, a key or a dead letter add no workers.
 * - A partition counts for no more workers than could hold a lock at the same time. With order per key, that is one for each key.
 * - Without ready records, no worker is added.
 * - The size does not fall below the number of workers that hold locks.
 * - One worker stays while records wait only for their key. The next one is ready as soon as the last acknowledgement is committed.
 * - One worker stays until the start offsets are stored. Without them, new records may not count as a backlog.
 */
import type { ScaleSpec } from '../api/v1alpha1/group-scale.ts';
import type { GroupPartition } from './admin.ts';

export interface WorkerDemand {
  readonly replicas: number;
  /** An example of a partition with an unknown backlog. */
  readonly unknown?: string;
}

export function workersFor(
  partitions: readonly GroupPartition[],
  current: number,
  { minReplicas, maxReplicas, lagPerReplica }: ScaleSpec,
): WorkerDemand {
  let records = 0;
  let ready = 0;
  let busy = 0;
  let least = minReplicas;
  let unknown: string | undefined;
  for (const { topic, partition, committedOffset, backlog } of partitions) {
    if (backlog === undefined) {
      unknown ??= `${topic}-${partition}`;
      continue;
    }
    records += Math.min(backlog.ready + backlog.locked, backlog.usefulWorkers * lagPerReplica);
    ready += backlog.ready;
    busy += backlog.busyWorkers;
    const waitsOnlyForKey =
      backlog.waitingForKey > 0 && backlog.waitingForBackoff + backlog.waitingForDeadLetter === 0;
    if (committedOffset === undefined || waitsOnlyForKey) least = Math.max(least, 1);
  }
  const needed = Math.min(Math.ceil(records / lagPerReplica), ready === 0 ? current : Infinity);
  const replicas = Math.min(maxReplicas, Math.max(needed, Math.min(busy, current), least));
  return unknown === undefined ? { replicas } : { replicas, unknown };
}
