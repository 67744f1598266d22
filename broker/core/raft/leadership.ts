// The state of the quorum's leader in one epoch: how far each replica has copied the log, and what is committed.
//
// A record is committed once a majority of the voters has it on the disk, and a record of this epoch as well. Without the second
// condition, a later leader could still replace the record (Raft, section 5.4.2).

import { assert } from '../../../common/base/assert.ts';
import type { LeaderEpoch, MonotonicMs, Offset } from '../../../common/base/brand.ts';
import { isSameReplica, type ReplicaKey, type Voter, type VoterSet } from './voter-set.ts';

export interface ReplicaProgress {
  readonly replica: ReplicaKey;
  /** The replica has all records below it on its disk. */
  readonly offset: Offset;
  readonly fetchedAt: MonotonicMs;
  /** The replica still followed this leader at this time. */
  readonly followedAt: number;
  /** The replica had all records of the leader at this time. Undefined if it never had. */
  readonly caughtUpAt: MonotonicMs | undefined;
  /** End of the leader's log at the last fetch. */
  readonly endOffset: Offset;
}

/** The leader forgets a replica after this time without a fetch: a node gets a new directory id with each new disk. */
const silentMsMax = 300_000;

/** A replica fetches at least this often. */
export const fetchIntervalMs = 500;

const keyOf = ({ id, directoryId }: ReplicaKey): string => `${id} ${directoryId}`;

export class Leadership {
  readonly epoch: LeaderEpoch;
  /** Offset of the first record of this epoch. */
  readonly startOffset: Offset;
  readonly #self: ReplicaKey;
  readonly #since: MonotonicMs;
  readonly #progress = new Map<string, ReplicaProgress>();

  constructor(start: {
    readonly epoch: LeaderEpoch;
    readonly startOffset: Offset;
    readonly self: ReplicaKey;
    readonly now: MonotonicMs;
  }) {
    this.epoch = start.epoch;
    this.startOffset = start.startOffset;
    this.#self = start.self;
    this.#since = start.now;
  }

  /** Voters and observers that have fetched in this epoch. */
  get replicas(): Iterable<ReplicaProgress> {
    return this.#progress.values();
  }

  /** The replica has all records below `offset` on its disk. `endOffset` is the end of the leader's log. */
  fetched(
    replica: ReplicaKey,
    offset: Offset,
    { now, endOffset }: { readonly now: MonotonicMs; readonly endOffset: Offset },
  ): void {
    assert(offset <= endOffset, 'a replica that is ahead of the leader has diverged, and does not count');
    const before = this.progressOf(replica);
    let caughtUpAt = before?.caughtUpAt;
    if (offset >= endOffset) caughtUpAt = now;
    // While the leader writes, a replica never has the newest records.
    else if (before !== undefined && offset >= before.endOffset) caughtUpAt = before.fetchedAt;
    this.#note({ replica, offset, fetchedAt: now, caughtUpAt, endOffset });
  }

  /** The replica copies a snapshot. */
  fetchedSnapshot(replica: ReplicaKey, now: MonotonicMs): void {
    const unknown = { offset: 0 as Offset, caughtUpAt: undefined, endOffset: this.startOffset };
    this.#note({ ...(this.progressOf(replica) ?? unknown), replica, fetchedAt: now });
  }

  #note(progress: Omit<ReplicaProgress, 'followedAt'>): void {
    // A consumer has the id -1.
    if (progress.replica.id < 0) return;
    const key = keyOf(progress.replica);
    if (!this.#progress.has(key))
      for (const [other, { fetchedAt }] of this.#progress)
        if (progress.fetchedAt - fetchedAt > silentMsMax) this.#progress.delete(other);
    // A fetch that arrives after this time may have waited in a socket while this process was paused.
    const expectedAt = (this.#progress.get(key)?.fetchedAt ?? this.#since) + fetchIntervalMs;
    this.#progress.set(key, { ...progress, followedAt: Math.min(progress.fetchedAt, expectedAt) });
  }

  /** True if the replica had all records of the leader after `since`, and the node has not fetched with another disk since then. */
  hasCaughtUp(replica: ReplicaKey, since: number): boolean {
    const progress = this.progressOf(replica);
    if (progress === undefined || (progress.caughtUpAt ?? -Infinity) <= since) return false;
    return !this.#progress
      .values()
      .some((other) => other.replica.id === replica.id && other.fetchedAt > progress.fetchedAt);
  }

  /** True for the leader, and for a node that has missed at most one fetch. */
  hears(id: number, now: MonotonicMs): boolean {
    const isRecent = ({ replica, fetchedAt }: ReplicaProgress): boolean =>
      replica.id === id && now - fetchedAt < 3 * fetchIntervalMs;
    return id === this.#self.id || this.#progress.values().some(isRecent);
  }

  progressOf(replica: ReplicaKey): ReplicaProgress | undefined {
    return this.#progress.get(keyOf(replica));
  }

  /** The offset below which all records are committed. Undefined before the first record of this epoch is. */
  committed(voters: VoterSet, flushedOffset: Offset): Offset | undefined {
    const reached = this.#ofMajority(voters, 'offset', flushedOffset) as Offset;
    return reached > this.startOffset ? reached : undefined;
  }

  /** The last time at which a majority followed this leader. It may have elected another one since. */
  confirmedAt(voters: VoterSet, now: MonotonicMs): number {
    return this.#ofMajority(voters, 'followedAt', now);
  }

  /** The highest value that a majority has reached. `own` is the value of the leader. */
  #ofMajority(voters: VoterSet, field: 'offset' | 'followedAt', own: number): number {
    const values = voters.voters
      .map((voter) => (isSameReplica(voter, this.#self) ? own : (this.progressOf(voter)?.[field] ?? 0)))
      .sort((left, right) => right - left);
    return values[voters.majority - 1] ?? 0;
  }

  /** The other voters. The one with the longest log comes first. */
  successors(voters: VoterSet): readonly Voter[] {
    const reached = (replica: ReplicaKey): number => this.progressOf(replica)?.offset ?? -1;
    return voters.othersThan(this.#self).toSorted((left, right) => reached(right) - reached(left));
  }

  /** Voters that have not fetched after `since`. */
  silent(voters: VoterSet, since: number): readonly ReplicaKey[] {
    return voters
      .othersThan(this.#self)
      .filter((voter) => (this.progressOf(voter)?.fetchedAt ?? this.#since) < since);
  }
}
