// Looks for damage that no reader has met yet. A round reads all logs of the disk back, slowly. The next round begins one period
// after the start of the last one, and nothing is read in between. A round counts once its damage has been read intact.

import type { TopicId } from '../../../common/base/brand.ts';
import type { Tasks } from '../../../common/flow/tasks.ts';
import type { LogStore } from '../log-store.ts';
import type { PartitionLog } from '../partition-log.ts';
import { ReadPace } from './read-pace.ts';
import {
  type LogRange,
  readScrubProgress,
  type ScrubProgress,
  writeScrubProgress,
} from './scrub-progress.ts';
import { type VerifiedSlice, verifySlice } from './verify-log.ts';

export interface ScrubSettings {
  /** 0 turns the scrubber off. */
  readonly caudalScrubBytesPerSecond: number;
  readonly caudalScrubPeriodMs: number;
}

/** A volume with 125 MB/s needs half a millisecond for a piece. */
const limits = { pieceBytes: 64 << 10, diskShare: 0.1, waitMsMax: 5_000 };
const sliceMs = 10_000;
const saveMs = 60_000;
const recheckMsMax = 60_000;
const retryMs = 1_000;
/** A log that cannot be read for so many slices counts as damaged, so that the round goes on. */
const stalledSlicesMax = 60;
/** The clock may jump meanwhile. */
const sleepMsMax = 86_400_000;
const damagedMax = 64;

const keyOf = ({ topicId, partition }: PartitionLog): string => `${topicId}/${partition}`;
const wholeLog = (key: string): LogRange => ({ key, startOffset: 0, endOffset: Number.MAX_SAFE_INTEGER });

export class Scrubber {
  /** The intact bytes that this process has read. */
  verifiedBytes = 0;
  readonly #store: LogStore;
  readonly #settings: () => ScrubSettings;
  readonly #pace: ReadPace;
  readonly #progress: ScrubProgress;
  /** The keys of the later logs of this round. The next one is last. */
  #laterKeys: string[];
  #stalledSlices = 0;
  #savedAt = -Infinity;
  #recheckAt = -Infinity;

  constructor(store: LogStore, tasks: Tasks, settings: () => ScrubSettings) {
    this.#store = store;
    this.#settings = settings;
    const bytesPerSecond = (): number => settings().caudalScrubBytesPerSecond;
    this.#pace = new ReadPace(store, tasks, { ...limits, bytesPerSecond });
    this.#progress = readScrubProgress(store.context);
    const { next } = this.#progress;
    this.#laterKeys = next === undefined ? [] : this.#allKeys().filter((key) => key > next.key);
  }

  /** No stored batch has been without a check for longer. Undefined until the first round counts. */
  get oldestCheckAgeMs(): number | undefined {
    const { checkedAtMs } = this.#progress;
    return checkedAtMs === undefined ? undefined : Math.max(0, this.#wallMs - checkedAtMs);
  }

  get #wallMs(): number {
    return this.#store.context.clock.wall();
  }

  get #now(): number {
    return this.#store.context.clock.monotonic();
  }

  get #recheckMs(): number {
    return Math.min(recheckMsMax, this.#settings().caudalScrubPeriodMs / 4);
  }

  get #isOff(): boolean {
    return this.#settings().caudalScrubBytesPerSecond === 0 || this.#store.state === 'offline';
  }

  /** Does a few seconds of work. Resolves to the time until the next call. */
  async step(): Promise<number> {
    if (this.#isOff) return Infinity;
    const progress = this.#progress;
    const periodMs = this.#settings().caudalScrubPeriodMs;
    if (progress.damaged.length > 0 && this.#now >= this.#recheckAt) await this.#recheck();
    if (progress.next !== undefined) return this.#continueRound(progress.next);
    if (progress.damaged.length === 0 && progress.checkedAtMs !== progress.beganAtMs) {
      progress.checkedAtMs = progress.beganAtMs!;
      this.save();
    }
    // A start in the future shows that the clock was wrong.
    const restMs = periodMs - Math.abs(this.#wallMs - (progress.beganAtMs ?? -Infinity));
    if (restMs > 0) return Math.min(restMs, progress.damaged.length > 0 ? this.#recheckMs : sleepMsMax);
    progress.beganAtMs = this.#wallMs;
    progress.damaged = [];
    this.#laterKeys = this.#allKeys();
    this.#beginNextLog();
    return 0;
  }

  save(): void {
    this.#savedAt = this.#now;
    const { context, state } = this.#store;
    // A write to a stalled disk would block the event loop.
    const isWritable = state === 'online' && context.disk.untilResponsive?.() === undefined;
    if (isWritable && this.#progress.beganAtMs !== undefined) writeScrubProgress(context, this.#progress);
  }

  #allKeys(): string[] {
    const keys = Array.from(this.#store.partitions(), ({ log }) => keyOf(log));
    return keys.sort().reverse();
  }

  #logOf(key: string): PartitionLog | undefined {
    const [topicId, partition] = key.split('/');
    return this.#store.byTopicId(topicId as TopicId, Number(partition))?.log;
  }

  #beginNextLog(): void {
    const key = this.#laterKeys.pop();
    this.#progress.next = key === undefined ? undefined : wholeLog(key);
    this.#stalledSlices = 0;
    if (key === undefined) this.save();
  }

  async #continueRound(range: LogRange): Promise<number> {
    const { key } = range;
    const deadline = this.#now + sliceMs;
    const slice = await this.#verify(range, () => this.#now >= deadline || this.#isOff);
    const { nextOffset, endOffset, damageEndOffset } = slice;
    const isStalled = Math.max(nextOffset, damageEndOffset) === range.startOffset && nextOffset < endOffset;
    this.#stalledSlices = isStalled ? this.#stalledSlices + 1 : 0;
    const skipOffset = this.#stalledSlices < stalledSlicesMax ? damageEndOffset : endOffset;
    if (skipOffset >= 0 && this.#progress.damaged.length < damagedMax)
      this.#progress.damaged.push({ key, startOffset: nextOffset, endOffset: skipOffset });
    // The end stays, because producers may be faster than the scrubber.
    const startOffset = Math.max(nextOffset, skipOffset);
    if (startOffset < endOffset) this.#progress.next = { key, startOffset, endOffset };
    else this.#beginNextLog();
    if (this.#now - this.#savedAt >= saveMs) this.save();
    return isStalled ? retryMs : 0;
  }

  /** Reads damaged ranges again after their repair. A restart forgets the quarantine, so this also renews it. */
  async #recheck(): Promise<void> {
    const damaged: LogRange[] = [];
    for (const range of this.#progress.damaged) {
      const awaitsRepair = this.#logOf(range.key)?.isDamaged === true;
      const slice = awaitsRepair ? undefined : await this.#verify(range, () => this.#isOff);
      if (slice === undefined) damaged.push(range);
      else if (slice.nextOffset < slice.endOffset) damaged.push({ ...range, startOffset: slice.nextOffset });
    }
    this.#progress.damaged = damaged;
    this.#recheckAt = this.#now + this.#recheckMs;
  }

  /** A log that has left this broker needs no check. */
  async #verify(range: LogRange, isOver: () => boolean): Promise<VerifiedSlice> {
    const log = this.#logOf(range.key);
    if (log === undefined) return { nextOffset: 0, endOffset: 0, damageEndOffset: -1, intactBytes: 0 };
    const slice = await verifySlice(log, { ...range, pace: this.#pace, isOver });
    this.verifiedBytes += slice.intactBytes;
    return slice;
  }
}
