// The state of the bucket as one broker knows it: the answer of `GET /v1/bucket`.

import type { BackupProgress } from './backup-progress.ts';

export interface BucketProblem {
  /**
   * The first four are errors of the bucket (`common/port/object-store.ts`), and `unavailable` also stands for all its other errors.
   * - `feature`: the cluster has a node that cannot read the objects.
   * - `superseded`: another cluster was restored from this one, and owns the objects now.
   * - `wrong-bucket`: the bucket lacks the last restore point of this cluster.
   * - `damaged`: an object is missing or has wrong bytes.
   */
  readonly reason:
    | 'no-bucket'
    | 'credentials'
    | 'denied'
    | 'unavailable'
    | 'feature'
    | 'superseded'
    | 'wrong-bucket'
    | 'damaged';
  readonly message: string;
  /** Wall-clock time in milliseconds. */
  readonly since: number;
}

export interface RestorePointStatus {
  /** Wall-clock time in milliseconds. The point has all records that were committed a second before it, except in failed partitions. */
  readonly time: number;
  readonly failedPartitions: number;
  /** Only for the newest point: the time back to which restores reach. Missing if an older release has written that point. */
  readonly oldestTime?: number;
}

export interface RestoreSource extends RestorePointStatus {
  readonly number: number;
  /** The partitions that lack records of the point, because their objects were gone. Missing if there are none. */
  readonly incompletePartitions?: number;
  /** All logs of the point end at one moment, so each transaction is whole or absent. Missing in release 0.5.0. */
  readonly isCut?: boolean;
  /** The name of the cluster that wrote the point. Missing if release 0.2.0 has restored it. */
  readonly writer?: string;
  /** Only in a clone: the id of the cluster that wrote the point. */
  readonly clusterId?: string;
}

export interface OtherCluster {
  readonly clusterId: string;
  /** Wall-clock time of its newest restore point, in milliseconds. */
  readonly time: number;
}

export interface BucketStatus {
  /** Null if the settings name no bucket. */
  readonly url: string | null;
  /** False until the first test of the bucket has ended. */
  readonly isTested: boolean;
  readonly problem: BucketProblem | null;
  /** Settings of the bucket itself that need attention (`BucketFinding`). Missing if there are none. */
  readonly findings?: readonly { readonly level: 'unfit' | 'advice'; readonly message: string }[];
  /** An estimate of the bytes that wait for their upload, in the partitions that this broker leads. */
  readonly pendingBytes: number;
  /** Bytes of those partitions in the bucket. */
  readonly storedBytes: number;
  /** Only the active controller knows the state of the restore points. Other brokers answer null. */
  readonly restorePoint: RestorePointStatus | null;
  /** The point from which this cluster was last restored. Older releases do not send it. */
  readonly restoredFrom?: RestoreSource | null;
  /** Other clusters with restore points under the same prefix, the newest first. Only the active controller knows them. */
  readonly otherClusters?: readonly OtherCluster[] | null;
  /** The restore point and the restores of topics that run. Missing if there are none. Only the active controller knows them. */
  readonly progress?: readonly BackupProgress[];
}
