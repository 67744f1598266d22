// Looks for other clusters under the prefix of the bucket, while this node is the active controller. Finding one often
// means that this cluster should have been restored from it, and has started empty by mistake. Also,
// `caudal.remote.restore` with `latest` or `auto` cannot choose between two clusters.
//
// The search is repeated only while there are other clusters, so that the report ends when somebody deletes their objects.

import type { OtherCluster } from '../../../../common/admin-api/bucket-status.ts';
import { ObjectStoreError } from '../../../../common/port/object-store.ts';
import type { BrokerPorts } from '../../../ports.ts';
import { isoTime } from '../../bucket/rules/iso-time.ts';
import { type BucketReader, newestTimeOf, savedClusters } from './saved-clusters.ts';

export interface OtherClustersOptions {
  readonly ports: Pick<BrokerPorts, 'clock' | 'logger'>;
  readonly reader: BucketReader;
  readonly ownId: string;
  readonly isActiveController: () => boolean;
}

const repeatMs = 300_000;
const reportedMax = 20;

export class OtherClusters {
  readonly #options: OtherClustersOptions;
  #found: readonly OtherCluster[] | undefined;
  /** The time of the next search. Infinity while a search runs, and after one that has found nothing. */
  #searchAt = -Infinity;

  constructor(options: OtherClustersOptions) {
    this.#options = options;
  }

  /**
   * The other clusters, newest first. Undefined unless this node is the active controller, and before the bucket has
   * answered.
   */
  get found(): readonly OtherCluster[] | undefined {
    return this.#options.isActiveController() ? this.#found : undefined;
  }

  /** Begins a search if one is due. */
  tick(): void {
    const { ports, isActiveController } = this.#options;
    if (isActiveController() && ports.clock.monotonic() >= this.#searchAt) void this.#search();
  }

  async #search(): Promise<void> {
    const { ports, reader, ownId } = this.#options;
    this.#searchAt = Infinity;
    try {
      const found = (await savedClusters(reader, ownId))
        .map((cluster) => ({ clusterId: cluster.clusterId, time: newestTimeOf(cluster) }))
        .toSorted((left, right) => right.time - left.time)
        .slice(0, reportedMax);
      for (const { clusterId, time } of found)
        if (this.#found?.some((known) => known.clusterId === clusterId) !== true)
          ports.logger.warn('the bucket has restore points of another cluster', {
            clusterId,
            newestPoint: isoTime(time),
          });
      this.#found = found;
      if (found.length === 0) return;
    } catch (error) {
      if (!(error instanceof ObjectStoreError)) throw error;
    }
    this.#searchAt = ports.clock.monotonic() + repeatMs;
  }
}
