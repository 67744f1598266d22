// The log of one partition: its segments, leader epochs and producer state. Order of its offsets:
//
//   logStartOffset <= localStartOffset <= writtenOffset <= logEndOffset
//
// `append` and `adopt` place batches in memory and advance `logEndOffset`. `write` runs once a turn: it writes all pending batches,
// with one gathering write per segment, and advances `writtenOffset`. If the write fails, all pending batches are rolled back. The
// callers decide when records are durable and visible (log-store.ts, broker/host).
//
// The segment list is never empty. Only the last segment grows.

import { assert } from '../../common/base/assert.ts';
import type { LeaderEpoch, Offset, TopicId, WallMs } from '../../common/base/brand.ts';
import type { Chunk } from '../../common/base/chunk.ts';
import { applyToProducers } from '../core/partition/batch-producers.ts';
import { LeaderEpochs } from '../../common/base/leader-epochs.ts';
import { ProducerState } from '../core/partition/producer-state.ts';
import type { Crc32c } from '../../common/port/checksum.ts';
import { DiskError } from '../../common/port/disk.ts';
import {
  batchBaseOffset,
  batchBytes,
  batchLastOffset,
  batchLeaderEpoch,
  batchNewestTime,
  crcStart,
  placeBatch,
  setBatchCrc,
  stampLogAppendTime,
} from '../../common/protocol/record-batch.ts';
import type { CorruptLogError } from './corrupt-log.ts';
import type { LogConfig } from './log-config.ts';
import { type PendingBatch, runsOf } from './pending-batch.ts';
import { Segment, type SegmentContext } from './segment/segment.ts';
import { mustRoll, relativeOffsetMax } from './roll-rule.ts';
import { LogSnapshots } from './producers/log-snapshots.ts';
import { AbortedRepair } from './recovery/aborted-repair.ts';
import { type TailCache, TailRanges, type TailSlice } from './read/tail-cache.ts';
import type { RemoteLog } from './read/read-result.ts';

export interface PartitionLogOptions {
  readonly topic: string;
  readonly partition: number;
  readonly topicId: TopicId;
  readonly config: LogConfig;
  readonly context: SegmentContext;
  readonly crc32c: Crc32c;
  readonly tail: TailCache;
}

/** State of a log that was loaded from an existing folder. */
export interface PartitionLogState {
  readonly segments: readonly Segment[];
  readonly logStartOffset: Offset;
  readonly localStartOffset?: Offset;
  readonly epochs: LeaderEpochs;
  readonly producers: ProducerState;
  readonly snapshots?: LogSnapshots;
}

export interface PlacedBatch {
  readonly baseOffset: Offset;
  readonly nextOffset: Offset;
  /** Timestamp set by the broker, or -1 with CreateTime. */
  readonly logAppendTime: number;
}

/** Maximum number of damaged positions that are kept per log. */
const quarantinedMax = 64;

export class PartitionLog {
  /** A deletion that keeps the topic changes it, and so does an undelete. */
  topic: string;
  readonly partition: number;
  readonly topicId: TopicId;
  config: LogConfig;
  readonly context: SegmentContext;
  readonly epochs: LeaderEpochs;
  readonly producers: ProducerState;
  readonly snapshots: LogSnapshots;
  readonly tail: TailRanges;
  readonly #tailCache: TailCache;
  readonly #crc32c: Crc32c;
  #segments: Segment[];
  logStartOffset: Offset;
  #localStart: number;
  /** Reads the records below the local start. The store sets it on a broker with a bucket (`LogStore.useBucket`). */
  remote: RemoteLog | undefined;
  logEndOffset: Offset;
  /** Records below are in the segment files, but maybe only in the page cache. */
  writtenOffset: Offset;
  /** Everything below is durable in the segments. Advances only at checkpoints. */
  recoveryPoint: Offset;
  /** Everything below was compacted. Advances once the cleaned segments are durable under their final names. */
  cleanedOffset: Offset = 0 as Offset;
  /** The leader epochs have changed since their file was written. */
  epochsDirty = false;
  /** The folder exists and belongs to this topic. */
  hasFolder: boolean;
  /** The file `partition.metadata` is durable. */
  metadataSynced: boolean;
  /** Files were created, renamed or removed since the last sync of the folder. Without a sync, a crash may revert that. */
  namesDirty = true;
  /** True once this log no longer owns its folder. */
  closed = false;
  /** Number of truncations since the log was opened. If it changes, earlier positions in the log are invalid. */
  truncations = 0;
  /** Counts the times that segments were dropped, replaced or truncated. */
  segmentChanges = 0;
  /** Damaged positions that reads have found, as `path@position`. They are reported, never truncated. */
  readonly quarantined: Set<string> = new Set();
  /** True if other replicas may have the right bytes at such a position. */
  isDamaged = false;
  readonly abortedRepair: AbortedRepair = new AbortedRepair(this);
  #pending: PendingBatch[] = [];
  #pendingBytes = 0;
  /** A rollback has failed, so the file of this segment may still have its batches. */
  #untrimmed: Segment | undefined;

  constructor(options: PartitionLogOptions, state?: PartitionLogState) {
    this.topic = options.topic;
    this.partition = options.partition;
    this.topicId = options.topicId;
    this.config = options.config;
    this.context = options.context;
    this.context.log = this;
    this.#crc32c = options.crc32c;
    this.#tailCache = options.tail;
    this.tail = new TailRanges(options.tail);
    this.epochs = state?.epochs ?? new LeaderEpochs();
    this.producers = state?.producers ?? new ProducerState();
    this.snapshots = state?.snapshots ?? new LogSnapshots(this.context);
    this.#segments = state === undefined ? [new Segment(this.context, 0, 0, 0)] : [...state.segments];
    assert(this.#segments.length > 0, 'a log has at least one segment');
    this.logStartOffset = state?.logStartOffset ?? (0 as Offset);
    this.#localStart = state?.localStartOffset ?? 0;
    this.logEndOffset = Math.max(this.active.nextOffset, this.logStartOffset) as Offset;
    this.writtenOffset = this.logEndOffset;
    this.recoveryPoint = this.logEndOffset;
    this.hasFolder = state !== undefined;
    this.metadataSynced = state !== undefined;
    this.producers.keep();
  }

  get directory(): string {
    return this.context.directory;
  }

  get name(): string {
    return `${this.topic}-${this.partition}`;
  }

  /** The records from the log start up to this offset are only in the bucket. */
  get localStartOffset(): Offset {
    return Math.max(this.#localStart, this.logStartOffset) as Offset;
  }

  get hasRemoteRecords(): boolean {
    return this.#localStart > this.logStartOffset;
  }

  /** True if the segments must not be asked for this offset. */
  isRemote(offset: number): boolean {
    return offset < this.#localStart && this.hasRemoteRecords;
  }

  advanceLocalStart(offset: Offset): void {
    this.#localStart = Math.max(this.#localStart, offset);
  }

  get segments(): readonly Segment[] {
    return this.#segments;
  }

  get active(): Segment {
    return this.#segments.at(-1)!;
  }

  /** Bytes of all segment files. */
  get size(): number {
    let size = 0;
    for (const segment of this.#segments) size += segment.size;
    return size;
  }

  get pendingBytes(): number {
    return this.#pendingBytes;
  }

  get pendingBatches(): number {
    return this.#pending.length;
  }

  /** Index of the last segment that begins at or before `offset`; 0 when there is none. */
  segmentIndexFor(offset: number): number {
    let low = 0;
    let high = this.#segments.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.#segments[middle]!.baseOffset <= offset) low = middle + 1;
      else high = middle;
    }
    return Math.max(0, low - 1);
  }

  /**
   * Places one validated batch at the end of the log. The caller has already checked the producer.
   *
   * - `owner` is the chunk that holds `bytes`, if it outlives this turn. Without it the bytes are copied.
   * - `now` is the wall clock. With LogAppendTime it becomes the timestamp of the batch. If it is undefined, the batch stays
   *   unchanged.
   */
  append(
    bytes: Uint8Array,
    owner: Chunk | undefined,
    epoch: LeaderEpoch,
    now: WallMs | undefined,
  ): PlacedBatch {
    const slice = this.#tailCache.admit(bytes, owner);
    const { start } = slice;
    const memory = slice.chunk.bytes;
    placeBatch(memory, start, this.logEndOffset, epoch);
    const appendTime = this.config.messageTimestampType === 'LogAppendTime' ? now : undefined;
    if (appendTime !== undefined) {
      stampLogAppendTime(memory, start, appendTime);
      setBatchCrc(memory, start, this.#crc32c(memory, start + crcStart, slice.end));
    }
    const baseOffset = this.logEndOffset;
    this.#add(slice, now);
    return { baseOffset, nextOffset: this.logEndOffset, logAppendTime: appendTime ?? -1 };
  }

  /**
   * Places batches that already have offsets and leader epochs: a copy of the leader's log, or of the write-ahead log. Offsets may
   * be missing before them, where the leader has compacted its log: then the result is true. `owner` and `now` are as in `append`.
   */
  adopt(bytes: Uint8Array, owner: Chunk | undefined, now: WallMs | undefined): boolean {
    const { held, chunk, start, end } = this.#tailCache.admit(bytes, owner);
    const memory = chunk.bytes;
    let hasGap = false;
    for (let at = start; at < end; ) {
      const next = at + batchBytes(memory, at);
      const skipped = batchBaseOffset(memory, at) - this.logEndOffset;
      assert(skipped >= 0, 'a batch was adopted below the log end');
      if (skipped > 0) hasGap = true;
      // Without this, a returning replica could keep records of an older epoch at the missing offsets.
      if (this.epochs.latest() === undefined)
        this.#assignEpoch(batchLeaderEpoch(memory, at), this.logEndOffset);
      this.#add({ held, chunk, start: at, end: next }, now);
      at = next;
    }
    return hasGap;
  }

  /** Adds one batch with its final offset and epoch. */
  #add(slice: TailSlice, now: WallMs | undefined): void {
    const { chunk, start, end } = slice;
    const memory = chunk.bytes;
    chunk.retain();
    const baseOffset = batchBaseOffset(memory, start) as Offset;
    const lastOffset = batchLastOffset(memory, start);
    assert(lastOffset >= baseOffset, 'a batch covers at least one offset');
    this.#assignEpoch(batchLeaderEpoch(memory, start), baseOffset);
    const aborted = applyToProducers(this.producers, memory, start);
    const maxTimestamp = batchNewestTime(memory, start);
    const time = maxTimestamp < 0 ? (now ?? -1) : Math.min(maxTimestamp, now ?? Infinity);
    const length = end - start;
    const followsGap = baseOffset > this.logEndOffset;
    this.#pending.push({ slice, length, lastOffset, maxTimestamp, time, now, aborted, followsGap });
    this.#pendingBytes += length;
    this.tail.add(slice, baseOffset, lastOffset + 1);
    this.logEndOffset = (lastOffset + 1) as Offset;
  }

  #assignEpoch(epoch: number, startOffset: Offset): void {
    assert(startOffset >= this.logEndOffset, 'a leader epoch begins after all earlier records');
    if (this.epochs.assign(epoch as LeaderEpoch, startOffset)) this.epochsDirty = true;
  }

  /** The pending batches, for the write-ahead log. */
  pendingRuns(): Uint8Array[] {
    return runsOf(this.#pending);
  }

  /**
   * Writes the pending batches. If the disk rejects the write, all of them are rolled back and DiskError is thrown. The caller must
   * then fail the requests that wait for them.
   */
  write(): void {
    const pending = this.#pending;
    if (pending.length === 0) return;
    const segments = this.#segments.length;
    const { active } = this;
    const sizeBefore = active.size;
    const nextOffsetBefore = active.nextOffset;
    try {
      this.#write(pending);
      assert(this.active.nextOffset === this.logEndOffset, 'the active segment ends where the log ends');
      this.writtenOffset = this.logEndOffset;
      this.producers.keep();
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      this.#rollBack({ segments, active, size: sizeBefore, nextOffset: nextOffsetBefore, triedWrite: true });
      throw error;
    }
  }

  #write(pending: readonly PendingBatch[]): void {
    let first = 0;
    let segment = this.active;
    let bytes = 0;
    for (let index = 0; index <= pending.length; index++) {
      const batch = pending[index];
      if (batch !== undefined && !mustRoll(this.#segments, this.config, bytes, batch)) {
        bytes += batch.length;
        continue;
      }
      if (index > first) this.#writeRun(segment, pending.slice(first, index));
      if (batch === undefined) break;
      // The segment begins where the one before it ends, since recovery accepts no gap there. The batch may begin later, but the
      // indexes limit the distance.
      segment = this.#roll(Math.max(segment.nextOffset, batch.lastOffset - relativeOffsetMax) as Offset);
      this.snapshots.noteRoll(segment.baseOffset, this.producers, pending.slice(0, index));
      first = index;
      bytes = batch.length;
    }
  }

  #writeRun(segment: Segment, batches: readonly PendingBatch[]): void {
    // The first write creates the file.
    if (segment.size === 0) this.namesDirty = true;
    const { time, now, lastOffset } = batches[0]!;
    assert(lastOffset >= segment.nextOffset, 'a segment grows only at its end');
    const isFirst = segment.firstTimestamp < 0 && time >= 0;
    segment.append(runsOf(batches), batches, this.config.indexIntervalBytes, now);
    if (isFirst) segment.firstTimestamp = time;
  }

  #roll(baseOffset: Offset): Segment {
    const old = this.active;
    assert(baseOffset >= old.nextOffset, 'segments do not overlap');
    if (old === this.#untrimmed) old.undoAppend(old.size);
    old.proof.seal(baseOffset);
    old.seal();
    this.namesDirty = true;
    this.#segments.push(new Segment(this.context, baseOffset, 0, baseOffset));
    return this.active;
  }

  /** Starts a leader epoch of this broker. An epoch without records needs a start offset too (KAFKA-7415). */
  beginEpoch(epoch: LeaderEpoch): void {
    const latest = this.epochs.latest();
    if (latest !== undefined && latest.epoch >= epoch) return;
    this.#assignEpoch(epoch, this.logEndOffset);
  }

  /** Rolls the active segment unless it is empty. Returns true if it did. */
  roll(): boolean {
    assert(this.#pending.length === 0, 'a log with unwritten batches was rolled');
    if (this.active.size === 0) return false;
    this.#roll(this.logEndOffset);
    this.snapshots.note(this.logEndOffset, this.producers);
    return true;
  }

  /** Rolls back all pending batches, as after a failed `write`. */
  rollBackUnwritten(): void {
    const { active } = this;
    const { size, nextOffset } = active;
    this.#rollBack({ segments: this.#segments.length, active, size, nextOffset, triedWrite: false });
  }

  #rollBack(mark: {
    readonly segments: number;
    readonly active: Segment;
    readonly size: number;
    readonly nextOffset: number;
    readonly triedWrite: boolean;
  }): void {
    const rolled = this.#segments.splice(mark.segments);
    this.namesDirty = true;
    const { active } = mark;
    this.producers.rollback(this.writtenOffset);
    this.snapshots.forgetAbove(this.writtenOffset);
    if (this.epochs.truncateFromEnd(this.writtenOffset)) this.epochsDirty = true;
    this.logEndOffset = this.writtenOffset;
    this.tail.clear();
    active.sealed = false;
    // If the files cannot be changed now, the next append overwrites the extra bytes. A roll or a recovery truncates the rest.
    try {
      for (const segment of rolled) segment.discard();
      if (active.size !== mark.size) active.truncate(mark.size, mark.nextOffset);
      else if (mark.triedWrite) active.undoAppend(mark.size);
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      active.forgetBeyond(mark.size, mark.nextOffset);
      this.#untrimmed = active;
    }
  }

  /** Records a damaged position. Returns true if it was not known yet. */
  quarantine({ path, position, isAsSent }: CorruptLogError): boolean {
    if (!isAsSent) this.isDamaged = true;
    const known = this.quarantined.size;
    if (known < quarantinedMax) this.quarantined.add(`${path}@${position}`);
    return this.quarantined.size > known;
  }

  /** Releases the memory of the batches that were written or rolled back. */
  release(): void {
    for (const batch of this.#pending) batch.slice.chunk.release();
    this.#pending = [];
    this.#pendingBytes = 0;
  }

  /** Advances the log start offset. Records below it are deleted with their segments. */
  advanceStart(offset: Offset): void {
    assert(offset <= this.writtenOffset, 'a log start beyond the log end');
    if (offset <= this.logStartOffset) return;
    this.logStartOffset = offset;
    if (this.epochs.truncateFromStart(offset)) this.epochsDirty = true;
  }

  /** Removes the first `count` segments from the log and renames their files. Returns the new names, to be unlinked later. */
  dropSegments(count: number): string[] {
    assert(count < this.#segments.length, 'the active segment cannot be dropped');
    const dropped = this.#segments.splice(0, count);
    this.segmentChanges++;
    this.namesDirty = true;
    const first = this.#segments[0]!;
    if (first.baseOffset > this.localStartOffset) this.advanceStart(first.baseOffset as Offset);
    return dropped.flatMap((segment) => segment.markDeleted());
  }

  /** True if `segments` are consecutive segments of this log, without the active one. */
  hasSealed(segments: readonly Segment[]): boolean {
    const at = this.#segments.indexOf(segments[0]!);
    return (
      at >= 0 &&
      at + segments.length < this.#segments.length &&
      segments.every((segment, index) => this.#segments[at + index] === segment)
    );
  }

  /**
   * Replaces `inputs` by `output`, which holds the same offsets, and renames the old files. The tail cache drops their batches;
   * pending reads keep their open files. Returns the new names, to be unlinked later. After a DiskError, only some files may be
   * renamed.
   */
  replaceSegments(inputs: readonly Segment[], output: Segment): string[] {
    assert(this.hasSealed(inputs), 'only sealed segments of this log can be replaced');
    assert(output.baseOffset === inputs[0]!.baseOffset, 'a cleaned segment begins where its inputs begin');
    this.namesDirty = true;
    this.#segments.splice(this.#segments.indexOf(inputs[0]!), inputs.length, output);
    this.segmentChanges++;
    this.tail.dropBelow(output.nextOffset);
    return inputs.flatMap((segment) => segment.markDeleted());
  }

  /** Deletes all records. The log is then empty and continues at `offset`. */
  truncateFullyTo(offset: Offset): string[] {
    const deleted = this.#segments.flatMap((segment) => segment.markDeleted());
    this.#segments = [new Segment(this.context, offset, 0, offset)];
    this.epochs.truncateFromStart(offset);
    this.#setEnd(offset);
    this.logStartOffset = offset;
    return deleted;
  }

  /** Truncates segment `index` at `position`, and removes all later segments. The log then ends at `offset`. */
  truncateAt(index: number, position: number, offset: Offset): string[] {
    assert(index >= 0 && index < this.#segments.length, 'the truncated segment is in the log');
    assert(offset <= this.logEndOffset, 'a truncation does not extend the log');
    const dropped = this.#segments.splice(index + 1);
    this.context.segmentsWithAborts = undefined;
    this.#segments[index]!.truncate(position, offset);
    this.#setEnd(offset);
    return dropped.flatMap((segment) => segment.markDeleted());
  }

  #setEnd(offset: Offset): void {
    this.truncations++;
    this.segmentChanges++;
    this.namesDirty = true;
    assert(this.#pending.length === 0, 'a log with unwritten batches was truncated');
    this.logStartOffset = Math.min(this.logStartOffset, offset) as Offset;
    this.#localStart = Math.min(this.#localStart, offset);
    this.logEndOffset = offset;
    this.writtenOffset = offset;
    this.recoveryPoint = Math.min(this.recoveryPoint, offset) as Offset;
    this.cleanedOffset = Math.min(this.cleanedOffset, offset) as Offset;
    this.endEpochs();
    this.tail.clear();
  }

  /** Removes leader epochs without records. The next leader may have begun another epoch at the log end. */
  endEpochs(): void {
    if (this.epochs.truncateFromEnd(this.logEndOffset)) this.epochsDirty = true;
  }
}
