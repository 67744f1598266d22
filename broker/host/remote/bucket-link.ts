// The access of one broker to its bucket: the calls, and the two checks that tell if it may use them. Tiered storage
// and restore points share this object.
//
//   put, delete ---> calls --- first asks ---> ownership: does this cluster own the objects?
//   any request ---> calls --- on failure ---> check: does the bucket work?
//
// Both checks make their own requests through the same calls.
//
// A restored cluster keeps the cluster id, and so the keys, of the lost one. Only one of them *owns* the objects, and
// may change them. The restore points in the bucket tell which one (`points/ownership.ts`).

import { type ObjectStore, ObjectStoreError } from '../../../common/port/object-store.ts';
import { clusterPrefix } from '../../core/remote/object-key.ts';
import type { BrokerPorts } from '../../ports.ts';
import type { MetadataView } from '../metadata/metadata-view.ts';
import { BucketCalls } from './bucket-calls.ts';
import { BucketCheck } from './bucket-check.ts';
import { InvalidationStore } from './invalid/invalidation-store.ts';
import { Ownership } from './points/ownership.ts';
import { PointCatalog } from './points/point-catalog.ts';
import { PointStore } from './points/point-store.ts';

export interface BucketLinkOptions {
  readonly ports: Pick<BrokerPorts, 'clock' | 'timers' | 'random' | 'crc32c' | 'logger'>;
  readonly bucket: ObjectStore;
  readonly metadata: Pick<MetadataView, 'image'>;
  readonly clusterId: string;
  readonly nodeId: number;
}

/** The number of attempts for a request about restore points. */
export const pointAttempts = 6;

/** Changes the bucket without the check of the ownership. Only a cluster that takes its bucket back uses it. */
export interface UnguardedAccess {
  readonly calls: BucketCalls;
  readonly retry: <T>(work: () => Promise<T>) => Promise<T>;
  readonly points: PointStore;
  readonly invalidations: InvalidationStore;
}

export class BucketLink {
  readonly calls: BucketCalls;
  readonly check: BucketCheck;
  readonly ownership: Ownership;
  /** The restore points of this cluster. */
  readonly points: PointStore;
  /** Tells which topics the restore points have. */
  readonly catalog: PointCatalog;
  readonly unguarded: UnguardedAccess;
  readonly #ports: BucketLinkOptions['ports'];

  constructor({ ports, bucket, metadata, clusterId, nodeId }: BucketLinkOptions) {
    this.#ports = ports;
    this.calls = new BucketCalls(bucket, ports, {
      beforeChange: (key) => this.#requireOwnership(key),
      onFailure: (error) => this.check.onFailure(error),
    });
    this.check = new BucketCheck(this.calls, ports, `${clusterPrefix(clusterId)}tests/${nodeId}.txt`);
    // The listing makes only one attempt, because the put or delete that waits for it has its own retries.
    this.ownership = new Ownership({ ports, metadata, store: this.pointsOf(clusterId, 1) });
    this.points = this.pointsOf(clusterId);
    this.catalog = new PointCatalog(this.points);
    // The retries belong to the guarded calls, so that they end when those are closed.
    const retry = <T>(work: () => Promise<T>): Promise<T> => this.calls.retry(pointAttempts, work);
    const shared = { calls: new BucketCalls(bucket, ports), crc32c: ports.crc32c, clusterId, retry };
    const points = new PointStore({ ...shared, random: ports.random, checksChecksums: () => false });
    this.unguarded = { ...shared, points, invalidations: new InvalidationStore(shared) };
  }

  /** Returns the restore points of any cluster in the prefix. */
  pointsOf(clusterId: string, attempts: number = pointAttempts): PointStore {
    const { calls, check } = this;
    return new PointStore({
      calls,
      crc32c: this.#ports.crc32c,
      random: this.#ports.random,
      clusterId,
      retry: (work) => calls.retry(attempts, work),
      checksChecksums: () => check.checksChecksums === true,
    });
  }

  async #requireOwnership(key: string): Promise<void> {
    // The test object has no records, so any cluster may test the bucket.
    if (key === this.check.key) return;
    await this.ownership.refresh();
    const { problem } = this.ownership;
    if (problem !== undefined) throw new ObjectStoreError('denied', problem.message);
  }
}
