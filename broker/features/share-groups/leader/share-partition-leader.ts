// This broker as the leader of one share partition, for at most one leader epoch. `SharePartitionLeader` has what outlives a reload
// of the state: the members, the waiting fetches and the counters. Each load of the state creates a `DeliveryDriver`, which this
// class replaces when it is outdated.
//
// A leader is not told when a group is reset or deleted. Both need an empty group. So the leader runs a *check* before a new
// member gets records: it compares its state with the one at the share coordinator, and reloads if that has been replaced.

import { assert } from '../../../../common/base/assert.ts';
import type { Tasks } from '../../../../common/flow/tasks.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import type { QueueDepth } from '../rules/partition/delivery-tracker.ts';
import type { ShareSettings } from '../rules/share-settings.ts';
import type { SharePartitionKey, StateResult } from '../rules/state/share-state.ts';
import { shareLimits } from '../../../limits.ts';
import { writtenAt } from '../../../log/read/record-age.ts';
import type { PartitionLeader } from '../../../host/replication/partition-leader.ts';
import type { FetchWaiter } from '../../../host/replication/read/pending-fetches.ts';
import { DeliveryDriver, type ShareCounts } from './delivery-driver.ts';
import type { ShareLeaderDependencies } from './share-dependencies.ts';
import { ShareLog } from './share-log.ts';
import { clientErrorOf, isFenced, notLeader, readStoredState } from './stored-state.ts';
import { isSameState } from '../rules/partition/same-state.ts';
import { withoutOuterGaps } from '../../../../common/protocol/history/offset-gaps.ts';

export interface QueueStatus extends QueueDepth {
  readonly startOffset: number;
  readonly members: number;
  /** The approximate time of the oldest unfinished record. -1 without one, or if it is not known. */
  readonly oldestTimestamp: number;
  /** Why the last write of dead letters has failed. */
  readonly deadLetterError: string | null;
}

/** A fetch that waits for records of a share partition. */
export interface ShareWaiter {
  /** The partition has ready records, or has ended. */
  onReady(partition: SharePartitionLeader): void;
}

export interface SharePartitionLeaderOptions {
  readonly dependencies: ShareLeaderDependencies;
  readonly key: SharePartitionKey;
  readonly leader: PartitionLeader;
  readonly settings: ShareSettings;
  /** Called once when this object ends, so that the registry removes it. */
  readonly onEnd: () => void;
}

export class SharePartitionLeader implements FetchWaiter {
  readonly #options: SharePartitionLeaderOptions;
  readonly log: ShareLog;
  readonly counts: ShareCounts = {
    gap: 0,
    accept: 0,
    release: 0,
    reject: 0,
    renew: 0,
    expired: 0,
    deadLetters: 0,
    withheldDeadLetters: 0,
    failedDeadLetterWrites: 0,
  };
  /** The waiting fetches. They are woken in the order of their arrival, so the one that has waited longest gets records first. */
  readonly waiters: Set<ShareWaiter> = new Set();
  /** The members (`ShareSession.owner`) that fetch from this partition. */
  readonly #members = new Set<string>();
  /** Members that get no records yet. Each waits for the end of a check that began after it had joined. */
  readonly #newMembers = new Set<string>();
  #settings: ShareSettings;
  #driver: DeliveryDriver | undefined;
  #isChecking = false;
  /** The check that is requested and has not begun. Callers cannot share a running check, which may have read an older state. */
  #nextCheck: PromiseWithResolvers<void> | undefined;
  readonly #tasks: Tasks;
  /** True if a member has left, or `inspect` was called, in the current idle period. The partition then stays for one more. */
  #wasUsed = false;
  /** Why this object has ended, or undefined while it is in use. After the end, the next request creates a new one. */
  error: StateResult | undefined;

  constructor(options: SharePartitionLeaderOptions) {
    this.#options = options;
    this.#settings = options.settings;
    this.log = new ShareLog(options.dependencies, options.leader);
    this.configure(options.settings);
    this.#tasks = options.dependencies.tasks.child('partition');
    this.#tasks.repeat(shareLimits.idlePartitionMs, () => {
      this.#endIdlePeriod();
      return shareLimits.idlePartitionMs;
    });
    // This object waits on the partition like a consumer's fetch (false: not a follower's), and gets `onPartitionChange` calls.
    options.leader.fetches.add(this, false);
  }

  get key(): SharePartitionKey {
    return this.#options.key;
  }

  /** Undefined while the state is not loaded. */
  get driver(): DeliveryDriver | undefined {
    return this.#driver;
  }

  get memberCount(): number {
    return this.#members.size;
  }

  /** Undefined while the state is not loaded. */
  get status(): QueueStatus | undefined {
    const { driver, log, memberCount } = this;
    if (driver === undefined) return undefined;
    const { startOffset } = driver.tracker;
    const { gaps } = log.leader;
    const oldest = withoutOuterGaps(gaps, Math.max(startOffset, log.startOffset), log.limit);
    return {
      ...driver.tracker.depth(log.limit, gaps),
      startOffset,
      members: memberCount,
      oldestTimestamp:
        (oldest.from < oldest.end ? writtenAt(log.leader.stored.log, oldest.from) : undefined) ?? -1,
      deadLetterError: driver.deadLetters.problem ?? null,
    };
  }

  /**
   * The error for a fetch, if there is one. A broker whose session with the controller has expired delivers nothing. It still
   * accepts acknowledgements, because the share coordinator fences their write if another leader has read the state.
   */
  get fetchError(): StateResult | undefined {
    return this.error ?? (this.log.mayBeReplaced ? notLeader : undefined);
  }

  /** Returns the driver from which this member may fetch. Undefined while the member waits for a load or a check. */
  driverFor(owner: string): DeliveryDriver | undefined {
    return this.#members.has(owner) && !this.#newMembers.has(owner) ? this.#driver : undefined;
  }

  configure(settings: ShareSettings): void {
    this.#settings = settings;
    this.log.isReadCommitted = settings.isolationLevel === 'read_committed';
    this.#driver?.configure(settings);
  }

  attach(owner: string): void {
    this.#members.add(owner);
    this.#newMembers.add(owner);
    void this.check();
  }

  /** Removes a member, which keeps the locks that it has. The other members get a larger share of the lock limit. */
  detach(owner: string): void {
    this.#members.delete(owner);
    this.#newMembers.delete(owner);
    this.#wasUsed = true;
    this.#driver?.onChange();
    this.abandonLoad();
  }

  /**
   * Ends this object if its state is not loaded and no member waits for it. Otherwise pending loads could pile up while the share
   * coordinator is unavailable.
   */
  abandonLoad(): void {
    if (this.#driver === undefined && this.#members.size === 0) this.end(notLeader);
  }

  /** Loads the state, or reloads it if it is outdated. Resolves when the state is current, or this object has ended. */
  check(): Promise<void> {
    this.#nextCheck ??= Promise.withResolvers();
    const { promise } = this.#nextCheck;
    if (!this.#isChecking) void this.#runChecks();
    return promise;
  }

  /** Like `check`, for a caller that only describes the partition. It also keeps the partition from being dropped as idle. */
  inspect(): Promise<void> {
    this.#wasUsed = true;
    return this.check();
  }

  async #runChecks(): Promise<void> {
    this.#isChecking = true;
    while (this.#nextCheck !== undefined) {
      const { resolve } = this.#nextCheck;
      this.#nextCheck = undefined;
      const members = [...this.#newMembers];
      if (this.#driver !== undefined && !(await this.#isCurrent(this.#driver))) this.#unload(notLeader);
      if (this.#driver === undefined && this.error === undefined) await this.#load();
      for (const member of members) this.#newMembers.delete(member);
      this.#driver?.onChange();
      resolve();
    }
    this.#isChecking = false;
  }

  readonly #isWanted = (): boolean => this.error === undefined;

  async #isCurrent(driver: DeliveryDriver): Promise<boolean> {
    // A *preview* has a start offset that was selected only for a description and never stored. So it is always loaded again.
    if (driver.isPreview) return false;
    const { committed } = driver.writer;
    const stored = await this.#options.dependencies.shareStates.readSummary(this.key, this.#isWanted);
    return isSameState(stored, {
      stateEpoch: driver.stateEpoch,
      committed,
      startOffset: driver.tracker.startOffset,
    });
  }

  async #load(): Promise<void> {
    const { dependencies, key, leader } = this.#options;
    // Only a load for a member may store the first start offset. A description must not decide where the group begins.
    const mayStart = this.#members.size > 0;
    const { autoOffsetReset: reset, isolationLevel } = this.#settings;
    const isReadCommitted = isolationLevel === 'read_committed';
    const read = { key, leader, reset, isReadCommitted, mayStart, isWanted: this.#isWanted };
    const { stored, isPreview } = await readStoredState(dependencies, read);
    if (this.error !== undefined) return;
    if (stored.errorCode !== errorCode.NONE) return this.end(clientErrorOf(stored));
    // Each driver has its own locks, so a second one could give a record a second owner.
    assert(this.#driver === undefined, 'a share partition is loaded twice');
    this.#driver = new DeliveryDriver({
      dependencies,
      key,
      log: this.log,
      stored,
      isPreview,
      settings: this.#settings,
      counts: this.counts,
      onReady: () => this.#wake(),
      onFailed: (result) => this.#onWriteFailed(result),
    });
  }

  #onWriteFailed(result: StateResult): void {
    const { dependencies, key, leader } = this.#options;
    const fields = {
      group: key.groupId,
      topic: leader.topic,
      partition: key.partition,
      errorCode: result.errorCode,
    };
    if (!isFenced(result)) dependencies.logger.warn('the state of a share partition was not stored', fields);
    // A fenced state epoch means that the group was reset or created again. This broker still leads, so it only reloads.
    if (result.errorCode !== errorCode.FENCED_STATE_EPOCH) return this.end(clientErrorOf(result));
    this.#unload(notLeader);
    void this.check();
  }

  #unload(refusal: StateResult): void {
    this.#driver?.close(refusal);
    this.#driver = undefined;
  }

  #wake(): void {
    for (const waiter of this.waiters) waiter.onReady(this);
  }

  onPartitionChange(): void {
    if (this.#options.leader.hasEnded) this.end(notLeader);
    else this.#driver?.onChange();
  }

  /** An unused partition is dropped, and any other one is checked. */
  #endIdlePeriod(): void {
    const isIdle = !this.#wasUsed && this.#members.size === 0 && this.#driver?.tracker.canBeDropped !== false;
    if (isIdle) return this.end(notLeader);
    this.#wasUsed = false;
    // The group may have been reset or deleted although this partition is in use. A session can outlive the membership of its
    // client, and dead letters can wait without any member.
    void this.check();
  }

  end(error: StateResult): void {
    if (this.error !== undefined) return;
    this.error = error;
    this.#unload(error);
    this.#tasks.cancel();
    this.#options.leader.fetches.remove(this);
    this.#options.onEnd();
    this.#wake();
  }
}
