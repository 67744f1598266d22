// A share partition with the state that was read once. It connects the pure partition with the log, the clock and the share coordinator.
// It never returns to an earlier state: after a failed write it is closed, and the state is loaded again.

import type { TimerHandle } from '../../../../common/port/timers.ts';
import type { AcknowledgementBatch } from '../../../core/share/partition/acknowledgements.ts';
import { type DeliveryCounts, SharePartition } from '../../../core/share/partition/share-partition.ts';
import type { ShareSettings } from '../../../core/share/share-settings.ts';
import type {
  ReadStateResult,
  SharePartitionKey,
  StateResult,
} from '../../../core/share/state/share-state.ts';
import { shareLimits } from '../../../limits.ts';
import { bytesFrom } from '../../../log/read/bytes-behind.ts';
import { type DeadLetterCounts, DeadLetters } from './dead-letters.ts';
import type { FetchedRecords } from './fetched-records.ts';
import { KeyScanner } from './key-scanner.ts';
import type { ShareLeaderDependencies } from './share-dependencies.ts';
import { type BatchRead, releaseChunks, type ShareLog } from './share-log.ts';
import { StateWriter } from './state-writer.ts';
import { trimmedBatch } from './trimmed-batch.ts';

export type ShareCounts = DeliveryCounts & DeadLetterCounts;

export interface LoadedPartitionOptions {
  readonly dependencies: ShareLeaderDependencies;
  readonly key: SharePartitionKey;
  readonly log: ShareLog;
  readonly stored: ReadStateResult;
  /** The group has no start offset yet. The partition shows where it would start, and stores nothing. */
  readonly isPreview: boolean;
  readonly settings: ShareSettings;
  readonly counts: ShareCounts;
  /** Records are ready. */
  readonly onReady: () => void;
  readonly onFailed: (result: StateResult) => void;
}

export class LoadedPartition {
  readonly #options: LoadedPartitionOptions;
  readonly partition: SharePartition;
  readonly writer: StateWriter;
  readonly scanner: KeyScanner;
  readonly deadLetters: DeadLetters;
  #settings: ShareSettings;
  #timer: TimerHandle | undefined;
  #timerAt = Infinity;
  #isScheduled = false;
  /** One read of files runs at a time. Two would find the same records, and only one could acquire them. */
  #reading: Promise<void> | undefined;
  /** Sizes of the last batch that was read. They tell how much to read next. */
  #recordBytes = 0;
  #batchBytes = 0;
  isClosed = false;

  constructor(options: LoadedPartitionOptions) {
    const { dependencies, key, log, stored, settings, counts, onFailed } = options;
    const partition = new SharePartition(stored, settings, counts, dependencies.clock.monotonic());
    const target = { ...key, stateEpoch: stored.stateEpoch, leaderEpoch: log.leader.leaderEpoch };
    const { onChange } = this;
    this.#options = options;
    this.#settings = settings;
    this.partition = partition;
    this.writer = new StateWriter({ dependencies, partition, target, onCommitted: onChange, onFailed });
    this.scanner = new KeyScanner(partition, log, dependencies.crc32c);
    this.deadLetters = new DeadLetters({
      dependencies,
      groupId: key.groupId,
      partition,
      log,
      counts,
      onChange,
    });
    this.settle();
  }

  get stateEpoch(): number {
    return this.#options.stored.stateEpoch;
  }

  get isPreview(): boolean {
    return this.#options.isPreview;
  }

  get #now(): number {
    return this.#options.dependencies.clock.monotonic();
  }

  configure(settings: ShareSettings): void {
    this.#settings = settings;
    this.partition.configure(settings);
    this.onChange();
  }

  /** The partition or its log has changed. Several calls in a row cause one `settle`. */
  readonly onChange = (): void => {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    queueMicrotask(() => {
      this.#isScheduled = false;
      this.settle();
    });
  };

  /** Starts all work that is due. */
  settle(): void {
    const { log, isPreview, onReady } = this.#options;
    if (this.isClosed || log.leader.hasEnded) return;
    const { partition } = this;
    this.#skipDeleted();
    this.scanner.advance(this.onChange);
    this.deadLetters.advance(this.#settings.deadLetters);
    if (!isPreview) void this.writer.store();
    if (partition.nextDeadline < this.#timerAt) this.#setTimer(partition.nextDeadline);
    if (partition.nextReady(0, log.limit) !== undefined) onReady();
  }

  #skipDeleted(): void {
    const [{ startOffset }, { log }] = [this.partition, this.#options];
    if (startOffset < log.startOffset) this.partition.skip(startOffset, log.startOffset);
  }

  #setTimer(at: number): void {
    this.#timer?.cancel();
    this.#timerAt = at;
    this.#timer = this.#options.dependencies.timers.after(Math.max(1, Math.ceil(at - this.#now)), () => {
      this.#timerAt = Infinity;
      this.partition.expire(this.#now);
      this.settle();
    });
  }

  /** Resolves when the acknowledgements are committed. */
  acknowledge(owner: string, batches: readonly AcknowledgementBatch[]): StateResult | Promise<StateResult> {
    const refusal = this.partition.acknowledge(owner, batches, this.#now);
    if (refusal !== undefined) return refusal;
    this.onChange();
    return this.writer.store();
  }

  releaseAll(owner: string, isLost: boolean): void {
    this.partition.releaseAll(owner, isLost, this.#now);
    this.onChange();
  }

  /** Estimates the bytes that a fetch would find. */
  get readyBytes(): number {
    const { log } = this.#options;
    const next = this.partition.nextReady(0, log.limit);
    return next === undefined ? 0 : (bytesFrom(log.leader.stored.log, next.first) ?? Infinity);
  }

  /** Acquires records. If it returns a promise, the caller waits for it, and then calls again. */
  fill(fetched: FetchedRecords): Promise<void> | undefined {
    const { log } = this.#options;
    const { claim, budget } = fetched;
    fetched.hasFailed ||= this.scanner.hasFailed;
    // Repeats a read of keys that has found nothing.
    this.scanner.advance(this.onChange);
    while (
      !this.isClosed &&
      !budget.isCancelled &&
      !claim.isFull &&
      fetched.reads < shareLimits.readsPerFetch
    ) {
      this.#skipDeleted();
      const next = this.partition.nextReady(fetched.nextOffset, log.limit);
      const room = Math.min(this.partition.roomOf(claim.terms), claim.terms.recordsMax - claim.size);
      if (next === undefined || room <= 0) break;
      if (this.#reading !== undefined) return this.#reading;
      fetched.reads++;
      const wantedBytes = (Math.min(room, next.end - next.first) - 1) * this.#recordBytes + this.#batchBytes;
      const read = log.poll(next.first, Math.max(1, Math.min(Math.ceil(wantedBytes), budget.bytes)));
      if (read === undefined) break;
      if (!(read instanceof Promise)) this.#acquire(fetched, read);
      else {
        this.#reading = read.then((result) => {
          this.#reading = undefined;
          this.#acquire(fetched, result);
        });
        return this.#reading;
      }
    }
    return undefined;
  }

  #acquire(fetched: FetchedRecords, read: BatchRead): void {
    const { claim, budget } = fetched;
    const { log, dependencies } = this.#options;
    fetched.hasFailed ||= read.hasFailed;
    const mayDeliver = !this.isClosed && !log.leader.hasEnded && !log.mayBeReplaced;
    if (!mayDeliver || budget.isCancelled || read.end === read.first) {
      claim.isFull = true;
      return releaseChunks(read);
    }
    const [now, bytesBefore, { limit }] = [this.#now, fetched.bytes, log];
    let offset = read.first;
    for (const batch of read.batches) {
      if (batch.first > offset) this.partition.skip(offset, batch.first);
      offset = batch.end;
      this.#batchBytes = batch.length;
      this.#recordBytes = batch.length / (batch.end - batch.first);
      const sizeBefore = claim.size;
      if (batch.end > limit || (batch.length > budget.bytes && !budget.isEmpty)) claim.isFull = true;
      else if (this.partition.acquire(claim, batch, now))
        fetched.add(trimmedBatch(batch, claim.acquired, claim.size - sizeBefore, dependencies.crc32c));
      if (claim.isFull) break;
    }
    if (!claim.isFull && offset < read.end) this.partition.skip(offset, read.end);
    fetched.nextOffset = read.end;
    if (fetched.bytes > bytesBefore) for (const chunk of read.chunks) fetched.chunks.push(chunk);
    else releaseChunks(read);
    this.onChange();
  }

  /** `refusal` answers the acknowledgements that wait. */
  close(refusal: StateResult): void {
    this.isClosed = true;
    this.#timer?.cancel();
    this.deadLetters.close();
    this.writer.close(refusal, this.#options.log.leader.hasEnded);
  }
}
