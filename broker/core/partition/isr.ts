// The followers of a partition and its in-sync replicas, as its leader knows them.
//
// The controller decides about changes of the ISR, and its response may be lost.
// So from the proposal until the partition epoch has changed, a replica counts if it is in the committed or in the proposed ISR.

import { assert } from '../../../common/base/assert.ts';
import type { BrokerId, MonotonicMs } from '../../../common/base/brand.ts';
import type { PartitionImage } from '../metadata/partition-image.ts';
import { FollowerProgress } from './follower-progress.ts';

/** The committed state of a partition that matters to its leader. */
export type CommittedIsr = Pick<PartitionImage, 'isr' | 'partitionEpoch'>;

const noFollowers: readonly FollowerProgress[] = [];

export class InSyncReplicas {
  #committed: CommittedIsr;
  /** Undefined while the controller is not asked for a change. */
  #proposed: readonly BrokerId[] | undefined;
  #followers = noFollowers;
  #inSync = noFollowers;

  constructor(committed: CommittedIsr) {
    this.#committed = committed;
  }

  get committed(): readonly BrokerId[] {
    return this.#committed.isr;
  }

  get partitionEpoch(): number {
    return this.#committed.partitionEpoch;
  }

  get proposed(): readonly BrokerId[] | undefined {
    return this.#proposed;
  }

  /** All other replicas, also those outside of the ISR. */
  get followers(): readonly FollowerProgress[] {
    return this.#followers;
  }

  /** The followers in the committed or in the proposed ISR. */
  get inSync(): readonly FollowerProgress[] {
    return this.#inSync;
  }

  /** Each fetch calls it for each partition, so it creates no closure. */
  follower(id: number): FollowerProgress | undefined {
    const followers = this.#followers;
    for (let at = 0; at < followers.length; at++) if (followers[at]!.id === id) return followers[at];
    return undefined;
  }

  /** Known followers keep their progress. */
  setFollowers(ids: readonly BrokerId[], now: MonotonicMs): void {
    this.#followers = ids.map((id) => this.follower(id) ?? new FollowerProgress(id, now));
    this.#findInSync();
  }

  /** True if the high watermark must wait for this replica. */
  mayContain(id: BrokerId): boolean {
    return this.committed.includes(id) || this.#proposed?.includes(id) === true;
  }

  /** One proposal at a time: the next one needs the partition epoch that results from this one. */
  propose(isr: readonly BrokerId[]): void {
    assert(this.#proposed === undefined, 'a leader has one ISR proposal at a time');
    this.#proposed = isr;
    this.#findInSync();
  }

  /** The controller has certainly decided about the proposal. */
  withdraw(): void {
    this.#proposed = undefined;
    this.#findInSync();
  }

  /**
   * Takes over a committed state, unless a newer one is known: the response of the controller may be faster than the metadata. A newer
   * state also decides about the proposal.
   */
  commit(state: CommittedIsr): void {
    if (state.partitionEpoch <= this.partitionEpoch) return;
    this.#committed = state;
    this.withdraw();
  }

  #findInSync(): void {
    if (this.#followers === noFollowers) return;
    this.#inSync = this.#followers.filter(({ id }) => this.mayContain(id));
    for (const follower of this.#inSync) follower.onInSync();
  }

  /** The lowest replicated offset in the ISR. `own` is that of the leader. Returns -1 while a follower has not fetched yet. */
  replicatedOffset(own: number): number {
    let lowest = own;
    for (const { replicatedOffset } of this.#inSync) if (replicatedOffset < lowest) lowest = replicatedOffset;
    return lowest;
  }

  /** Like `replicatedOffset`, but it does not pass a follower that is about to join. */
  committableOffset(own: number): number {
    let lowest = this.replicatedOffset(own);
    for (const { isAwaited, replicatedOffset } of this.#followers)
      if (isAwaited && replicatedOffset < lowest) lowest = replicatedOffset;
    return lowest;
  }

  /** The lowest log start offset in the ISR, and of the followers that are about to join. -1 while one has not fetched yet. */
  committableStart(own: number): number {
    const counted = this.#followers.filter(({ id, isAwaited }) => isAwaited || this.mayContain(id));
    return Math.min(own, ...counted.map(({ logStartOffset }) => logStartOffset));
  }

  /** Returns the ISR with these followers, or undefined if it has all of them. */
  with(isAdded: (one: FollowerProgress) => boolean): BrokerId[] | undefined {
    const added = this.#followers.filter((one) => !this.committed.includes(one.id) && isAdded(one));
    return added.length === 0 ? undefined : [...this.committed, ...added.map(({ id }) => id)];
  }

  /** Returns the ISR without these followers, or undefined if it has none of them. */
  without(isRemoved: (one: FollowerProgress) => boolean): BrokerId[] | undefined {
    const isr = this.committed;
    const removed = this.#followers.filter((one) => isr.includes(one.id) && isRemoved(one));
    return removed.length === 0 ? undefined : isr.filter((id) => removed.every((one) => one.id !== id));
  }
}
