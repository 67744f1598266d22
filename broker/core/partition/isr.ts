// The in-sync replicas of a partition, as its leader knows them. The controller decides about changes, and its response may be lost.
// So from the proposal until the partition epoch has changed, a replica counts if it is in the committed or in the proposed ISR.

import { assert } from '../../../common/base/assert.ts';
import type { BrokerId, Offset } from '../../../common/base/brand.ts';
import type { PartitionImage } from '../metadata/partition-image.ts';
import type { FollowerProgress } from './follower-progress.ts';

/** The committed state of a partition that matters to its leader. */
export type CommittedIsr = Pick<PartitionImage, 'isr' | 'partitionEpoch'>;

export class InSyncReplicas {
  #committed: CommittedIsr;
  /** Undefined while the controller is not asked for a change. */
  #proposed: readonly BrokerId[] | undefined;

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

  /** True if the high watermark must wait for this replica. */
  mayContain(id: BrokerId): boolean {
    return this.committed.includes(id) || this.#proposed?.includes(id) === true;
  }

  /** One proposal at a time: the next one needs the partition epoch that results from this one. */
  propose(isr: readonly BrokerId[]): void {
    assert(this.#proposed === undefined, 'a leader has one ISR proposal at a time');
    this.#proposed = isr;
  }

  /** The controller has certainly refused the proposal. */
  withdraw(): void {
    this.#proposed = undefined;
  }

  /**
   * Takes over a committed state, unless a newer one is known: the response of the controller may be faster than the metadata. A newer
   * state also decides about the proposal.
   */
  commit(state: CommittedIsr): void {
    if (state.partitionEpoch <= this.partitionEpoch) return;
    this.#committed = state;
    this.#proposed = undefined;
  }
}

/** Returns the ISR with the followers that have everything below `neededOffset`, or undefined if there are none to add. */
export function isrWithCaughtUp(
  isr: readonly BrokerId[],
  followers: readonly FollowerProgress[],
  neededOffset: Offset,
  mayJoin: (follower: FollowerProgress) => boolean,
): readonly BrokerId[] | undefined {
  const added = followers.filter(
    (one) => one.replicatedOffset >= neededOffset && !isr.includes(one.id) && mayJoin(one),
  );
  return added.length === 0 ? undefined : [...isr, ...added.map(({ id }) => id)];
}

/** Returns the ISR without the followers for which `isLagging` is true, or undefined if all keep up. */
export function isrWithoutLagging(
  isr: readonly BrokerId[],
  followers: readonly FollowerProgress[],
  isLagging: (follower: FollowerProgress) => boolean,
): readonly BrokerId[] | undefined {
  const lagging = followers.filter((one) => isr.includes(one.id) && isLagging(one));
  return lagging.length === 0 ? undefined : isr.filter((id) => lagging.every((one) => one.id !== id));
}
