// The fetchers of this broker: one for each leader that it follows and each fetch mode. A partition changes its fetch mode when it falls
// far behind, and when it has caught up.

import type { BrokerId } from '../../../../common/base/brand.ts';
import { FollowerFetcher, type FollowerFetcherOptions } from './follower-fetcher.ts';
import type { FetchMode, PartitionFollower } from './partition-follower.ts';

type FetchersOptions = Omit<FollowerFetcherOptions, 'onModeChange'>;

export class FollowerFetchers {
  readonly #options: FetchersOptions;
  readonly #fetchers = new Map<string, FollowerFetcher>();
  readonly #fetcherOf = new Map<PartitionFollower, FollowerFetcher>();
  #isClosed = false;

  constructor(options: FetchersOptions) {
    this.#options = options;
  }

  start(follower: PartitionFollower): void {
    if (this.#isClosed) return;
    const fetcher = this.#fetcherFor(follower.leader, follower.fetchMode);
    this.#fetcherOf.set(follower, fetcher);
    fetcher.add(follower);
  }

  #fetcherFor(leader: BrokerId, mode: FetchMode): FollowerFetcher {
    const key = `${leader}/${mode}`;
    let fetcher = this.#fetchers.get(key);
    if (fetcher === undefined) {
      const onModeChange = (follower: PartitionFollower): void => {
        this.stop(follower);
        this.start(follower);
      };
      fetcher = new FollowerFetcher(leader, mode, { ...this.#options, onModeChange });
      this.#fetchers.set(key, fetcher);
    }
    return fetcher;
  }

  stop(follower: PartitionFollower): void {
    this.#fetcherOf.get(follower)?.remove(follower);
    this.#fetcherOf.delete(follower);
  }

  /** Closes all connections. Later calls of `start` have no effect. */
  close(): void {
    this.#isClosed = true;
    for (const fetcher of this.#fetchers.values()) fetcher.close();
  }
}
