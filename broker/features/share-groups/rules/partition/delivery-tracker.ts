// The delivery rules of a share partition: one partition as one share group consumes it (KIP-932). `DeliveryTracker` is pure, with
// no log, clock or network. On the partition's leader, a `DeliveryDriver` (`broker/features/share-groups/leader`) connects it to those.
//
// The leader locks each record for one member, who then accepts, releases or rejects it:
//
//   available --fetch--> acquired --accept------------------------------------------------> acknowledged
//       ^                 |    |
//       |    release, or  |    | reject, or the last allowed delivery fails
//       |    lock expires |    |
//       +---- delayed <---+    +--> archiving --dead letter is committed------------------> archived
//            (back-off)
//
// A group without a back-off skips `delayed`, and one without a dead-letter topic skips `archiving`. An acknowledged or archived
// record is *finished*. This class keeps only the unfinished offsets, so its memory does not grow with the backlog:
//
//        finished      |   unfinished (`#ranges`) and finished, mixed   |   never delivered
//   -------------- startOffset ------------------------------------ #endOffset --------------> offsets
//
// Locks live only in memory. Other changes collect in `StateChanges`, and `beginWrite` hands them to the host. The host sends
// them to the share coordinator (`../state/state-machine.ts`), and calls `commitWrite` when they are committed. The next leader
// builds its `DeliveryTracker` from that stored state.
//
// - A record has at most one owner, and only that owner can acknowledge it.
// - The start offset is the first unfinished offset. It never falls.
// - An offset leaves the unfinished ones only with a final state for the next write. It is never acquired again.
// - A change takes effect in memory at once, and is never undone. If a write fails, the host drops this object.
// - The lock limit (`partitionMaxRecordLocks`) counts the unfinished records, and the finished ones until their write is
//   committed.
//
// `../../leader/share-sessions.ts` names the owners.

import { assert } from '../../../../../common/base/assert.ts';
import { errorCode } from '../../../../../common/protocol/error-codes.ts';
import type { ShareSettings } from '../share-settings.ts';
import { deliveryState, type StateBatch, type StateResult } from '../state/share-state.ts';
import { type AcknowledgementBatch, type AcknowledgeType, runsOf } from './acknowledgements.ts';
import type { Claim, ClaimTerms } from './claim.ts';
import { KeyOrder } from './key-order.ts';
import { isReady, type OffsetRange, OffsetRanges, type OffsetSpan, undelivered } from './offset-ranges.ts';
import { type DeadRange, StateChanges } from './state-changes.ts';
import { type OffsetGaps, offsetsBetween } from '../../../../../common/protocol/history/offset-gaps.ts';

export type DeliverySettings = Pick<
  ShareSettings,
  | 'recordLockDurationMs'
  | 'deliveryCountLimit'
  | 'partitionMaxRecordLocks'
  | 'renewAcknowledgeEnable'
  | 'deadLetters'
  | 'backoffMs'
  | 'backoffMaxMs'
  | 'ordering'
>;

export interface PartitionState {
  readonly startOffset: number;
  readonly stateBatches: readonly StateBatch[];
}

export interface StateWrite extends PartitionState {
  readonly deliveryCompleteCount: number;
}

/** The unfinished records of a share partition, counted by what they wait for. */
export interface QueueDepth {
  /** Records that wait only for a fetch. Includes those beyond the lock limit, which the leader has not looked at. */
  readonly ready: number;
  readonly locked: number;
  readonly waitingForBackoff: number;
  readonly waitingForKey: number;
  readonly waitingForDeadLetter: number;
  /** The number of records that could be locked at the same time. More workers than this would be idle. */
  readonly usefulWorkers: number;
  /** The number of members that hold locks. */
  readonly busyWorkers: number;
}

/** Counters for metrics: the records with each type of acknowledgement, and those whose lock has expired. */
export type DeliveryCounts = Record<AcknowledgeType | 'expired', number>;

/** Why a share session has ended: the member or the broker has closed it, or its connection has closed while it was open. */
export type SessionEnd = 'closed' | 'connection-lost';

const invalidState = (errorMessage: string): StateResult => ({
  errorCode: errorCode.INVALID_RECORD_STATE,
  errorMessage,
});

export const notAcquired: StateResult = invalidState('The member does not hold the lock of the record.');

const isLockedBy = (part: OffsetRange, owner: string): boolean =>
  part.state === 'acquired' && part.delivery!.owner === owner;

export class DeliveryTracker {
  readonly #ranges = new OffsetRanges();
  readonly #counts: DeliveryCounts;
  #settings: DeliverySettings;
  /** Undefined unless the group has order per key. */
  #keys: KeyOrder | undefined;
  /** The first offset that this object does not track yet. Records from here on count as never delivered. */
  #endOffset: number;
  /** The changes that the next write will store. */
  #changes = new StateChanges();
  /** The changes of the write in flight. */
  #writing: StateChanges | undefined;
  #writtenStartOffset: number;
  /** The value of `#finishedOffsets` when the last write began. */
  #writtenFinishedOffsets: number;
  /** Records whose dead letters may be written, because their state `archiving` is committed. */
  readonly #dead: DeadRange[] = [];
  #nextDeadline = Infinity;

  /** The tracker increments `counts`. The caller owns these counters, so that they outlive a reload of the state. */
  constructor(stored: PartitionState, settings: DeliverySettings, counts: DeliveryCounts, now: number) {
    this.#settings = settings;
    this.#counts = counts;
    this.#endOffset = stored.startOffset;
    this.#writtenStartOffset = stored.startOffset;
    for (const batch of stored.stateBatches) this.#load(batch, now);
    this.#writtenFinishedOffsets = this.#finishedOffsets;
    this.configure(settings);
  }

  #load(batch: StateBatch, now: number): void {
    const { deliveryCount, deliveryState: state } = batch;
    const first = Math.max(batch.firstOffset, this.#endOffset);
    const end = batch.lastOffset + 1;
    if (first >= end) return;
    if (first > this.#endOffset) this.#ranges.append(undelivered(this.#endOffset, first));
    this.#endOffset = end;
    if (state === deliveryState.acknowledged || state === deliveryState.archived) return;
    const range = { ...undelivered(first, end), deliveryCount };
    if (state !== deliveryState.archiving) return this.#ranges.append(this.#delayed(range, now));
    this.#ranges.append({ ...range, state: 'archiving' });
    // The stored state does not say why a record was given up. With deliveries left, a member must have rejected it.
    this.#dead.push({
      first,
      end,
      deliveryCount,
      isRejected: deliveryCount < this.#settings.deliveryCountLimit,
    });
  }

  configure(settings: DeliverySettings): void {
    this.#settings = settings;
    if (settings.ordering === 'key') this.#keys ??= new KeyOrder();
    else if (this.#keys !== undefined) {
      this.#keys = undefined;
      this.#ranges.update(0, this.#endOffset, (part) => ({ ...part, isBlocked: false }));
    }
  }

  get startOffset(): number {
    return this.#ranges.all[0]?.first ?? this.#endOffset;
  }

  /** Number of finished offsets from the start offset on. It is capped, because its field in requests has 32 bits. */
  get deliveryCompleteCount(): number {
    return Math.min(this.#endOffset - this.startOffset - this.#ranges.size, 2 ** 31 - 1);
  }

  get ranges(): readonly OffsetRange[] {
    return this.#ranges.all;
  }

  /** `expire` has nothing to do before this time. */
  get nextDeadline(): number {
    return this.#nextDeadline;
  }

  /** True if it has no locks, no waiting dead letters and no uncommitted changes. */
  get canBeDropped(): boolean {
    const { acquired, archiving } = this.#ranges.counts;
    return acquired + archiving === 0 && this.#writing === undefined && !this.hasChanges;
  }

  /** Number of finished offsets of the whole partition, including those below the start offset. */
  get #finishedOffsets(): number {
    return this.#endOffset - this.#ranges.size;
  }

  /** Number of records that count towards the lock limit. A load or a new setting can leave it above the limit. */
  get #trackedCount(): number {
    return this.#ranges.size + this.#changes.finishedCount + (this.#writing?.finishedCount ?? 0);
  }

  /** Number of offsets from `endOffset` on that fit under the lock limit. */
  get #roomForNew(): number {
    return Math.max(0, this.#settings.partitionMaxRecordLocks - this.#trackedCount);
  }

  locksOf(owner: string): number {
    return this.#ranges.locksOf(owner);
  }

  /** Number of further locks that a member may hold. Each member has an equal share, so that a few cannot take all. */
  roomOf({ owner, members }: Pick<ClaimTerms, 'owner' | 'members'>): number {
    const limit = this.#settings.partitionMaxRecordLocks;
    const share = Math.max(1, Math.floor(limit / members));
    return Math.min(limit - this.#ranges.counts.acquired, share - this.#ranges.locksOf(owner));
  }

  /** Returns the first run of offsets from `from` up to `limit` that a member could acquire. */
  nextReady(from: number, limit: number): OffsetSpan | undefined {
    const next = this.#ranges.firstReady(from) ?? this.#newOffsets(from, limit);
    const end = Math.min(next?.end ?? 0, limit, this.#keys?.scannedOffset ?? Infinity);
    return next !== undefined && next.first < end ? { first: next.first, end } : undefined;
  }

  /** Returns the never delivered offsets that fit under the lock limit. With order per key, only `addKey` admits those. */
  #newOffsets(from: number, limit: number): OffsetRange | undefined {
    const first = this.#endOffset;
    const end = Math.min(limit, first + this.#roomForNew);
    return this.#keys === undefined && from <= first && first < end ? undelivered(first, end) : undefined;
  }

  /**
   * Locks the ready offsets of one record batch for the claim. Returns true if there were any. Call it in offset order. A
   * `Claim` collects the records that one fetch acquires from this partition.
   */
  acquire(claim: Claim, { first, end }: OffsetSpan, now: number): boolean {
    const { recordsMax } = claim.terms;
    const known = Math.min(end, this.#keys?.scannedOffset ?? Infinity);
    const parts = this.#ranges.counts.ready === 0 ? [] : this.#ranges.between(first, known).filter(isReady);
    const fresh = this.#newOffsets(first, end);
    if (fresh !== undefined) parts.push(fresh);
    // With order per key, each further record would keep one more key from the other members.
    const isExact = claim.terms.isExact || this.#keys !== undefined;
    const room = Math.min(this.roomOf(claim.terms), isExact ? recordsMax - claim.size : Infinity);
    const before = claim.size;
    // A batch that is acquired only in part is sent again for its other records. So a claim splits only its first batch.
    const endsAtLockLimit = (fresh?.end ?? end) < end;
    const isSplit = endsAtLockLimit || parts.reduce((sum, part) => sum + part.end - part.first, 0) > room;
    if (isSplit && !isExact && before > 0) claim.isFull = true;
    for (const part of parts) {
      if (claim.isFull) break;
      const count = claim.take(part, room - (claim.size - before), this.#settings.deliveryCountLimit);
      if (count > 0) this.#lock({ ...part, end: part.first + count }, claim, now);
    }
    if (claim.size >= recordsMax || claim.size - before >= room) claim.isFull = true;
    return claim.size > before;
  }

  #lock(part: OffsetRange, { delivery }: Claim, now: number): void {
    const locksBefore = this.#ranges.counts.acquired;
    const deliveryCount = part.deliveryCount + 1;
    const deadline = this.#deadlineAt(now + this.#settings.recordLockDurationMs);
    const locked: OffsetRange = { ...part, state: 'acquired', deliveryCount, delivery, deadline };
    if (part.first >= this.#endOffset) this.#admit(locked);
    else
      this.#ranges.update(part.first, part.end, (current) => {
        assert(isReady(current), 'a record that is not ready was acquired');
        return locked;
      });
    const locks = this.#ranges.counts.acquired;
    // A finished offset is in no range, so `update` cannot have locked it.
    assert(locks - locksBefore === part.end - part.first, 'a finished record was acquired');
    assert(locks <= this.#settings.partitionMaxRecordLocks, 'too many locks');
  }

  /** Begins to track records that were never delivered. */
  #admit(range: OffsetRange): void {
    assert(range.first === this.#endOffset, 'new records were admitted out of order');
    this.#ranges.append(range);
    this.#endOffset = range.end;
    const limit = this.#settings.partitionMaxRecordLocks;
    assert(this.#trackedCount <= limit, 'new records were admitted beyond the lock limit');
  }

  /** Makes sure that `nextDeadline` is not later than this deadline, and returns the deadline. */
  #deadlineAt(deadline: number): number {
    this.#nextDeadline = Math.min(this.#nextDeadline, deadline);
    return deadline;
  }

  /**
   * Archives offsets that have nothing to deliver: deleted, compacted or aborted records, and transaction markers. Locked records
   * stay, so that their owner can acknowledge them. So do records that wait for their dead letter.
   */
  skip(first: number, end: number): void {
    this.#ranges.update(first, Math.min(end, this.#endOffset), (part) =>
      part.state === 'available' || part.state === 'delayed'
        ? this.#finished(part, deliveryState.archived)
        : part,
    );
    if (first > this.#endOffset || end <= this.#endOffset) return;
    this.#changes.add({ first: this.#endOffset, end }, deliveryState.archived, 0);
    this.#endOffset = end;
  }

  /** The offset whose key is needed next. Undefined without order per key, and at the lock limit. */
  get scanOffset(): number | undefined {
    if (this.#keys === undefined) return undefined;
    const { scannedOffset } = this.#keys;
    const next = this.#ranges.all[this.#ranges.indexAt(scannedOffset)];
    if (next !== undefined) return Math.max(next.first, scannedOffset);
    return this.#roomForNew > 0 ? this.#endOffset : undefined;
  }

  /** Takes the key hash of the record at `scanOffset`. A record without a key (undefined) waits for no other record. */
  addKey(offset: number, key: number | undefined): void {
    assert(this.#keys !== undefined && offset === this.scanOffset, 'a key was added out of order');
    this.#keys.scannedOffset = offset + 1;
    const isBlocked = key !== undefined && this.#keys.add(offset, key);
    if (offset === this.#endOffset) this.#admit({ ...undelivered(offset, offset + 1), isBlocked });
    else if (isBlocked) this.#ranges.update(offset, offset + 1, (part) => ({ ...part, isBlocked }));
  }

  /** Applies all acknowledgements, or returns an error and applies none. The batches must have passed `batchesProblem`. */
  acknowledge(owner: string, batches: readonly AcknowledgementBatch[], now: number): StateResult | undefined {
    for (const { firstOffset, lastOffset } of batches) {
      const refusal = this.#ownerRefusal(owner, firstOffset, lastOffset + 1);
      if (refusal !== undefined) return refusal;
    }
    const runs = batches.flatMap(runsOf);
    if (!this.#settings.renewAcknowledgeEnable && runs.some(({ type }) => type === 'renew'))
      return invalidState('The group does not allow the renewal of locks.');
    for (const { first, end, type } of runs) {
      this.#counts[type] += end - first;
      this.#ranges.update(first, end, (part) => {
        assert(isLockedBy(part, owner), 'a member has acknowledged a record without its lock');
        return this.#acknowledged(part, type, now);
      });
    }
    return undefined;
  }

  #ownerRefusal(owner: string, first: number, end: number): StateResult | undefined {
    if (first < this.#endOffset && end > this.#endOffset && this.#ranges.size > 0)
      return {
        errorCode: errorCode.INVALID_REQUEST,
        errorMessage: 'The batch ends after the acquired records.',
      };
    let owned = 0;
    for (const part of this.#ranges.between(first, end))
      if (isLockedBy(part, owner)) owned += part.end - part.first;
    return owned === end - first ? undefined : notAcquired;
  }

  #acknowledged(part: OffsetRange, type: AcknowledgeType, now: number): OffsetRange | undefined {
    switch (type) {
      case 'accept':
        return this.#finished(part, deliveryState.acknowledged);
      case 'gap':
        return this.#finished(part, deliveryState.archived);
      case 'release':
        return this.#failed(part, now);
      case 'reject':
        return this.#givenUp(part, true);
      case 'renew':
        return { ...part, deadline: this.#deadlineAt(now + this.#settings.recordLockDurationMs) };
    }
  }

  /** Notes the final state for the next write. Returns undefined, which makes `OffsetRanges.update` remove the range. */
  #finished(part: OffsetRange, state: number): undefined {
    this.#changes.add(part, state, part.deliveryCount);
    this.#changes.finished.push(part);
    this.#changes.finishedCount += part.end - part.first;
    return undefined;
  }

  /** Handles a failed delivery, such as a release or an expired lock. The records are retried up to the delivery count limit. */
  #failed(part: OffsetRange, now: number): OffsetRange | undefined {
    if (part.deliveryCount >= this.#settings.deliveryCountLimit) return this.#givenUp(part, false);
    this.#changes.add(part, deliveryState.available, part.deliveryCount);
    return this.#delayed(part, now);
  }

  /** Starts the back-off before the next delivery, if the group has one. It doubles with each delivery. */
  #delayed(part: OffsetRange, now: number): OffsetRange {
    const { backoffMs, backoffMaxMs } = this.#settings;
    if (backoffMs === 0 || part.deliveryCount === 0)
      return { ...part, state: 'available', deadline: Infinity };
    const waitMs = Math.min(backoffMs * 2 ** (part.deliveryCount - 1), backoffMaxMs);
    return { ...part, state: 'delayed', deadline: this.#deadlineAt(now + waitMs) };
  }

  /** Ends the deliveries of the records. With a dead-letter topic, they stay unfinished until `archive` is called. */
  #givenUp(part: OffsetRange, isRejected: boolean): OffsetRange | undefined {
    if (this.#settings.deadLetters === undefined) return this.#finished(part, deliveryState.archived);
    const { first, end, deliveryCount } = part;
    this.#changes.add(part, deliveryState.archiving, deliveryCount);
    this.#changes.dead.push({ first, end, deliveryCount, isRejected });
    return { ...part, state: 'archiving', deadline: Infinity };
  }

  /**
   * Releases the records of a member whose session has ended. The member may not have seen them, so the delivery does not count.
   * It does count after a lost connection in a group with a dead-letter topic. The record may have crashed the member,
   * and its dead letter remains if it is given up.
   */
  releaseAll(owner: string, reason: SessionEnd, now: number): void {
    if (this.#ranges.locksOf(owner) === 0) return;
    const countsAsFailure = reason === 'connection-lost' && this.#settings.deadLetters !== undefined;
    this.#ranges.update(0, this.#endOffset, (part) => {
      if (!isLockedBy(part, owner)) return part;
      if (countsAsFailure) return this.#failed(part, now);
      return { ...part, state: 'available', deliveryCount: part.deliveryCount - 1, deadline: Infinity };
    });
  }

  /** Ends the locks and the back-offs whose time has come. */
  expire(now: number): void {
    if (now < this.#nextDeadline) return;
    this.#nextDeadline = Infinity;
    this.#ranges.update(0, this.#endOffset, (part) => {
      if (part.deadline > now) {
        this.#deadlineAt(part.deadline);
        return part;
      }
      if (part.state === 'delayed') return { ...part, state: 'available', deadline: Infinity };
      this.#counts.expired += part.end - part.first;
      return this.#failed(part, now);
    });
  }

  /** The records whose dead letters are due, in the order in which they were given up. */
  get dead(): readonly DeadRange[] {
    return this.#dead;
  }

  /** Finishes the first `count` records of `dead`. Their dead letters are committed, or the group no longer wants any. */
  archive(count: number): void {
    for (let left = count; left > 0;) {
      const range = this.#dead[0]!;
      const end = Math.min(range.end, range.first + left);
      this.#ranges.update(range.first, end, (part) => {
        assert(part.state === 'archiving', 'a record was archived twice');
        return this.#finished(part, deliveryState.archived);
      });
      left -= end - range.first;
      if (end === range.end) this.#dead.shift();
      else this.#dead[0] = { ...range, first: end };
    }
  }

  get hasChanges(): boolean {
    return this.#changes.batches.length > 0;
  }

  /** Returns the changes since the last write. Only one write may be in flight, so `commitWrite` must come before the next call. */
  beginWrite(): StateWrite {
    const { startOffset } = this;
    assert(this.#writing === undefined, 'two state writes are in flight');
    assert(startOffset >= this.#writtenStartOffset, 'the start offset has fallen');
    const newlyFinished = this.#finishedOffsets - this.#writtenFinishedOffsets;
    assert(newlyFinished === this.#changes.countFinalStates(), 'a record was passed without a final state');
    this.#writtenStartOffset = startOffset;
    this.#writtenFinishedOffsets = this.#finishedOffsets;
    this.#writing = this.#changes;
    this.#changes = new StateChanges();
    const stateBatches = this.#writing.batches
      .filter(({ lastOffset }) => lastOffset >= startOffset)
      .map((batch) => ({ ...batch, firstOffset: Math.max(batch.firstOffset, startOffset) }));
    return { startOffset, stateBatches, deliveryCompleteCount: this.deliveryCompleteCount };
  }

  /** Starts what has waited for the commit of the write: dead letters, and the next record of each finished key. */
  commitWrite(): void {
    assert(this.#writing !== undefined, 'no state write is in flight');
    const { finished, dead } = this.#writing;
    this.#writing = undefined;
    for (const range of dead) this.#dead.push(range);
    if (this.#keys === undefined) return;
    for (const { first, end } of finished)
      for (let offset = first; offset < Math.min(end, this.#keys.scannedOffset); offset++) {
        const next = this.#keys.remove(offset);
        if (next !== undefined)
          this.#ranges.update(next, next + 1, (part) => ({ ...part, isBlocked: false }));
      }
  }

  /** `limit` is the end of the records that members may read. */
  depth(limit: number, gaps?: OffsetGaps): QueueDepth {
    const { ready, blocked, delayed, acquired, archiving } = this.#ranges.counts;
    const unseen = Math.max(0, offsetsBetween(gaps, this.#endOffset, limit));
    const room = Math.max(0, this.#settings.partitionMaxRecordLocks - this.#ranges.size);
    return {
      ready: ready + unseen,
      locked: acquired,
      waitingForBackoff: delayed,
      waitingForKey: blocked,
      waitingForDeadLetter: archiving,
      usefulWorkers: acquired + ready + (this.#keys === undefined ? Math.min(unseen, room) : 0),
      busyWorkers: this.#ranges.ownerCount,
    };
  }
}
