// Finds the followers that hold up the writes of one partition (docs/internals/sick-brokers.md).
//
// A follower is compared with the other replicas, and not with the time of the write. So nobody is late if all
// disks are slow. Time is counted in checks, so a pause of the leader's own process counts as one check.

import type { BrokerId, MonotonicMs } from '../../../common/base/brand.ts';
import type { PartitionImage } from '../metadata/partition-image.ts';
import type { DroppedFollowers } from './dropped-followers.ts';
import type { FollowerProgress } from './follower-progress.ts';

export const heldCheckMs = 250;

/** The state of a partition at one check. */
export interface ReplicaOffsets {
  /** The leader can acknowledge the records below it. */
  readonly own: number;
  readonly followers: readonly FollowerProgress[];
  /** The in-sync followers, without those that a reassignment adds. */
  readonly members: readonly FollowerProgress[];
  /** So many of `members` must remain. At least 1. */
  readonly membersMin: number;
}

/** Added replicas do not count, because a reassignment could otherwise end with a smaller ISR. */
export function replicaOffsetsOf(
  own: number,
  followers: readonly FollowerProgress[],
  { isr, addingReplicas }: Pick<PartitionImage, 'isr' | 'addingReplicas'>,
  minIsr: number,
): ReplicaOffsets {
  const members = followers.filter(({ id }) => isr.includes(id) && !addingReplicas.includes(id));
  return { own, followers, members, membersMin: Math.max(2, minIsr) - 1 };
}

export interface DropLimits {
  readonly now: MonotonicMs;
  readonly heldMsMax: number;
  readonly dropped: DroppedFollowers;
}

/** The limit for a suspected follower. A dropped follower must stay below it to return. */
export const shortLimitMs = (heldMsMax: number): number => heldMsMax / 4;

/** Measures how long one offset needs to reach the value that another one had at an earlier check. */
class OffsetDelay {
  ms = 0;
  /** The result of the measurement before this one. */
  previousMs = 0;
  #awaited = -Infinity;

  check(offset: number, ahead: number): void {
    if (offset < this.#awaited) {
      this.ms += heldCheckMs;
      return;
    }
    this.previousMs = this.ms;
    this.ms = 0;
    this.#awaited = ahead;
  }
}

export class HeldWrites {
  /** Of each follower, behind `#enough`. */
  readonly #delays = new Map<BrokerId, OffsetDelay>();
  /** Of `#enough`, behind the leader. */
  readonly #commonDelay = new OffsetDelay();
  /** The leader and `membersMin` followers have the records below it. */
  #enough = -1;

  check({ own, followers, members, membersMin }: ReplicaOffsets): void {
    const offsets = members.map(({ replicatedOffset }) => replicatedOffset).sort((a, b) => b - a);
    this.#enough = Math.min(own, offsets[Math.min(membersMin, offsets.length) - 1] ?? own);
    this.#commonDelay.check(this.#enough, own);
    for (const { id, replicatedOffset } of followers) {
      const delay = this.#delays.get(id) ?? new OffsetDelay();
      this.#delays.set(id, delay);
      delay.check(replicatedOffset, this.#enough);
    }
  }

  /** Time for which writes wait for followers that the partition cannot do without. */
  get commonDelayMs(): number {
    return Math.max(this.#commonDelay.ms, this.#commonDelay.previousMs);
  }

  isBehind({ replicatedOffset }: FollowerProgress): boolean {
    return replicatedOffset < this.#enough;
  }

  delayMs({ id }: FollowerProgress): number {
    return this.#delays.get(id)?.ms ?? 0;
  }

  /** True if the follower has been behind for too long. */
  isLate(follower: FollowerProgress, limits: DropLimits): boolean {
    if (!this.isBehind(follower)) return false;
    const { now, heldMsMax, dropped } = limits;
    const delayMs = this.delayMs(follower);
    // If all followers lag, at once or in turns, the cause may be the leader. The controller gets time to act.
    if (this.commonDelayMs >= heldMsMax / 2 || dropped.wasDropFutile(follower.id, now))
      return delayMs >= 3 * heldMsMax;
    if (!dropped.isSuspected(follower.id, now)) return delayMs >= heldMsMax;
    return isSilent(follower, limits) || delayMs >= shortLimitMs(heldMsMax);
  }

  /**
   * True if enough followers have the writes, and still fetch. When a leader becomes unreachable, one follower
   * often has one write more than the other. That does not make it healthy.
   */
  hasEnoughHealthy({ members, membersMin }: ReplicaOffsets, limits: DropLimits): boolean {
    return members.filter((one) => !this.isBehind(one) && !isSilent(one, limits)).length >= membersMin;
  }
}

const isSilent = ({ lastFetchAt }: FollowerProgress, { now, heldMsMax }: DropLimits): boolean =>
  now - lastFetchAt > heldMsMax / 2;
