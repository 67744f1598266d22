// A share partition during one leader epoch, with the members that fetch from it. It loads the state, and loads it again when it has
// changed.
//
// Nobody tells a leader that a group was reset or deleted. That happens only to an empty group, so the leader compares its state with the
// stored one before a new member gets records.

import type { TimerHandle } from '../../../../common/port/timers.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import type { QueueDepth } from '../../../core/share/partition/share-partition.ts';
import type { ShareSettings } from '../../../core/share/share-settings.ts';
import type { SharePartitionKey, StateResult } from '../../../core/share/state/share-state.ts';
import { shareLimits } from '../../../limits.ts';
import { writtenAt } from '../../../log/read/record-age.ts';
import type { PartitionLeader } from '../../replication/partition-leader.ts';
import type { FetchWaiter } from '../../replication/read/pending-fetches.ts';
import { LoadedPartition, type ShareCounts } from './loaded-partition.ts';
import type { ShareLeaderDependencies } from './share-dependencies.ts';
import { ShareLog } from './share-log.ts';
import { clientErrorOf, isFenced, notLeader, readStoredState } from './stored-state.ts';

export interface QueueStatus extends QueueDepth {
  readonly startOffset: number;
  readonly members: number;
  /** The approximate time of the oldest unfinished record. -1 without one, or if it is not known. */
  readonly oldestTimestamp: number;
  /** Why the last write of dead letters has failed. */
  readonly deadLetterError: string | null;
}

export interface ShareWaiter {
  /** The partition has ready records, or has ended. */
  onReady(partition: LedSharePartition): void;
}

export interface LedSharePartitionOptions {
  readonly dependencies: ShareLeaderDependencies;
  readonly key: SharePartitionKey;
  readonly leader: PartitionLeader;
  readonly settings: ShareSettings;
  readonly onEnd: () => void;
}

export class LedSharePartition implements FetchWaiter {
  readonly #options: LedSharePartitionOptions;
  readonly log: ShareLog;
  readonly counts: ShareCounts = {
    gap: 0,
    accept: 0,
    release: 0,
    reject: 0,
    renew: 0,
    expired: 0,
    deadLetters: 0,
    failedDeadLetterWrites: 0,
  };
  /** In the order of their arrival, so the longest wait ends first. */
  readonly waiters: Set<ShareWaiter> = new Set();
  /** The owners whose sessions have this partition. */
  readonly #members = new Set<string>();
  /** Those that came after the last check of the state had begun. */
  readonly #newMembers = new Set<string>();
  #settings: ShareSettings;
  #loaded: LoadedPartition | undefined;
  #isChecking = false;
  #nextCheck: PromiseWithResolvers<void> | undefined;
  #idleTimer: TimerHandle;
  #wasUsed = false;
  /** Set when the partition has ended. The next request creates a new one. */
  error: StateResult | undefined;

  constructor(options: LedSharePartitionOptions) {
    this.#options = options;
    this.#settings = options.settings;
    this.log = new ShareLog(options.dependencies, options.leader);
    this.configure(options.settings);
    this.#idleTimer = this.#afterIdleTime();
    options.leader.fetches.add(this, false);
  }

  get key(): SharePartitionKey {
    return this.#options.key;
  }

  get loaded(): LoadedPartition | undefined {
    return this.#loaded;
  }

  get memberCount(): number {
    return this.#members.size;
  }

  /** Undefined while the state is not loaded. */
  get status(): QueueStatus | undefined {
    const { loaded, log, memberCount } = this;
    if (loaded === undefined) return undefined;
    const { startOffset } = loaded.partition;
    const oldest = Math.max(startOffset, log.startOffset);
    return {
      ...loaded.partition.depth(log.limit),
      startOffset,
      members: memberCount,
      oldestTimestamp: (oldest < log.limit ? writtenAt(log.leader.stored.log, oldest) : undefined) ?? -1,
      deadLetterError: loaded.deadLetters.problem ?? null,
    };
  }

  /** Why a fetch gets no records. Acknowledgements are still accepted without a session: the share coordinator fences a replaced leader. */
  get fetchError(): StateResult | undefined {
    return this.error ?? (this.log.mayBeReplaced ? notLeader : undefined);
  }

  /** Undefined while the member must wait for the state. */
  loadedFor(owner: string): LoadedPartition | undefined {
    return this.#members.has(owner) && !this.#newMembers.has(owner) ? this.#loaded : undefined;
  }

  configure(settings: ShareSettings): void {
    this.#settings = settings;
    this.log.isCommitted = settings.isolationLevel === 'read_committed';
    this.#loaded?.configure(settings);
  }

  attach(owner: string): void {
    this.#members.add(owner);
    this.#newMembers.add(owner);
    void this.check();
  }

  /** The member keeps its locks. The shares of the others grow. */
  detach(owner: string): void {
    this.#members.delete(owner);
    this.#newMembers.delete(owner);
    this.#wasUsed = true;
    this.#loaded?.onChange();
    this.abandonLoad();
  }

  /** Ends a load for which no member waits. While the share coordinator is away, requests could otherwise pile them up. */
  abandonLoad(): void {
    if (this.#loaded === undefined && this.#members.size === 0) this.end(notLeader);
  }

  /** Resolves when the partition has the state that is stored now, or has ended. */
  check(): Promise<void> {
    const { promise } = (this.#nextCheck ??= Promise.withResolvers());
    if (!this.#isChecking) void this.#runChecks();
    return promise;
  }

  /** Like `check`, for a reader that is no member. */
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
      if (this.#loaded !== undefined && !(await this.#isCurrent(this.#loaded))) this.#unload(notLeader);
      if (this.#loaded === undefined && this.error === undefined) await this.#load();
      for (const member of members) this.#newMembers.delete(member);
      this.#loaded?.onChange();
      resolve();
    }
    this.#isChecking = false;
  }

  readonly #isWanted = (): boolean => this.error === undefined;

  /** With a group coordinator of Kafka, a group that was deleted may return with the same state epoch. It then lacks the committed progress. */
  async #isCurrent(loaded: LoadedPartition): Promise<boolean> {
    if (loaded.isPreview) return false;
    const { committed } = loaded.writer;
    const stored = await this.#options.dependencies.shareStates.readSummary(this.key, this.#isWanted);
    const hasProgress =
      stored.startOffset === committed.startOffset
        ? Math.max(0, stored.deliveryCompleteCount) >= committed.deliveryCompleteCount
        : stored.startOffset > committed.startOffset;
    return (
      stored.errorCode === errorCode.NONE &&
      stored.stateEpoch === loaded.stateEpoch &&
      hasProgress &&
      stored.startOffset <= loaded.partition.startOffset
    );
  }

  async #load(): Promise<void> {
    const { dependencies, key, leader } = this.#options;
    const mayStart = this.#members.size > 0;
    const read = { key, leader, reset: this.#settings.autoOffsetReset, mayStart, isWanted: this.#isWanted };
    const { stored, isPreview } = await readStoredState(dependencies, read);
    if (this.error !== undefined) return;
    if (stored.errorCode !== errorCode.NONE) return this.end(clientErrorOf(stored));
    this.#loaded = new LoadedPartition({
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
    if (result.errorCode !== errorCode.FENCED_STATE_EPOCH) return this.end(clientErrorOf(result));
    this.#unload(notLeader);
    void this.check();
  }

  #unload(refusal: StateResult): void {
    this.#loaded?.close(refusal);
    this.#loaded = undefined;
  }

  #wake(): void {
    for (const waiter of this.waiters) waiter.onReady(this);
  }

  onPartitionChange(): void {
    if (this.#options.leader.hasEnded) this.end(notLeader);
    else this.#loaded?.onChange();
  }

  #afterIdleTime(): TimerHandle {
    return this.#options.dependencies.timers.after(shareLimits.idlePartitionMs, () => {
      const isIdle = !this.#wasUsed && this.#members.size === 0 && this.#loaded?.partition.isAtRest !== false;
      if (isIdle) return this.end(notLeader);
      this.#wasUsed = false;
      this.#idleTimer = this.#afterIdleTime();
      // A session may outlive the membership of its client, and dead letters may wait for a group that was deleted.
      void this.check();
    });
  }

  end(error: StateResult): void {
    if (this.error !== undefined) return;
    this.error = error;
    this.#unload(error);
    this.#idleTimer.cancel();
    this.#options.leader.fetches.remove(this);
    this.#options.onEnd();
    this.#wake();
  }
}
