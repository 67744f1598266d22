// The bucket of a running broker. Tiering and backups both use it. Only a broker with a bucket loads this file.
//
//   rules/     keys, formats and decisions. `rules/object-key.ts` shows the layout of the bucket
//   owner/     only one cluster may change the bucket, also after a restore or when data folders were copied
//   points/    reads and writes the files of restore points
//   invalid/   keeps records that have left their logs for a period
//   kept/      lets people list, read and destroy those records
//
// `docs/internals/object-storage.md` has the invariants.

import type { Uuid } from '../../../common/base/brand.ts';
import type { Tasks } from '../../../common/flow/tasks.ts';
import type { ObjectStore } from '../../../common/port/object-store.ts';
import type { BrokerConfig } from '../../core/config/config-tables.ts';
import type { Storage } from '../../host/storage.ts';
import type { BrokerPorts } from '../../ports.ts';
import { BucketFeature, type BucketFeatureOptions } from './bucket-feature.ts';
import { BucketLink, type BucketLinkOptions } from './bucket-link.ts';
import { InvalidReview } from './invalid/invalid-review.ts';
import { InvalidationStore } from './invalid/invalidation-store.ts';
import { RemovedObjects } from './removed-objects.ts';

export interface OpenBucketOptions extends BucketFeatureOptions {
  readonly ports: BrokerPorts;
  readonly tasks: Tasks;
  readonly bucket: ObjectStore;
  readonly storage: Storage;
  readonly config: () => BrokerConfig;
  readonly isActiveController: () => boolean;
  readonly hasOldController: BucketLinkOptions['hasOldController'];
  /** Undefined for the only broker of a cluster. */
  readonly incarnationId: Uuid | undefined;
}

const invalidationAttempts = 3;

function linkOf(options: OpenBucketOptions): BucketLink {
  const { ports, storage, config, incarnationId } = options;
  const heartbeatMs = config().caudalRemoteHeartbeatMs;
  const { directory } = storage.store.context;
  const folder = { disk: ports.disk, directory, place: storage.place, config: config(), incarnationId };
  return new BucketLink({ ...options, ...storage.identity, heartbeatMs, folder });
}

export class OpenBucket {
  readonly link: BucketLink;
  /**
   * `feature.isRaised` is true once the cluster has the feature level `caudal.remote.version`. The controller grants it
   * only if all nodes can read objects, so nothing is uploaded before.
   */
  readonly feature: BucketFeature;
  readonly invalidations: InvalidationStore;
  /** Deletes the objects of partitions that no longer exist. */
  readonly removed: RemovedObjects;
  /** Reviews the invalid objects: those with records that an unclean election or a restore has given up. */
  readonly review: InvalidReview;

  constructor(options: OpenBucketOptions) {
    const { clusterId } = options.storage.identity;
    this.link = linkOf(options);
    this.feature = new BucketFeature(options);
    const { calls, catalog, points } = this.link;
    const retry = <T>(work: () => Promise<T>): Promise<T> => calls.retry(invalidationAttempts, work);
    this.invalidations = new InvalidationStore({ calls, crc32c: options.ports.crc32c, clusterId, retry });
    const shared = { ...options, calls, clusterId, invalidations: this.invalidations };
    this.removed = new RemovedObjects({
      ...shared,
      catalog,
      isActive: () => options.isActiveController() && this.mayWrite && !calls.isClosed,
    });
    this.review = new InvalidReview({ ...shared, points });
  }

  /** False stops all uploads and deletions. */
  get mayWrite(): boolean {
    return this.feature.isRaised && this.link.ownership.mayChange;
  }
}
