// The log of one partition: its segments, offsets, leader epochs and producer state. Only its own transitions change them. Each change
// of an offset or a segment ends in `#check`, which has the invariants. Order of the offsets:
//
//   logStartOffset <= localStartOffset <= writtenOffset <= logEndOffset
//
// The segment list is never empty. Only the last segment grows, through `pending`. All other changes of the files run in `steps`. The
// callers decide when records are durable and visible (stored-partition.ts, broker/host).

import { assert } from '../../common/base/assert.ts';
import type { LeaderEpoch, Offset, TopicId } from '../../common/base/brand.ts';
import { type EpochStart, LeaderEpochs } from '../../common/base/leader-epochs.ts';
import { ProducerState } from '../core/partition/producer-state.ts';
import { LogCheckpoints } from './checkpoint/log-checkpoints.ts';
import type { CorruptLogError } from './corrupt-log.ts';
import type { LogConfig } from './log-config.ts';
import { type FoundFolder, LogFolder } from './log-folder.ts';
import { LogSteps } from './log-steps.ts';
import { PendingBatches } from './pending-batches.ts';
import { LogSnapshots } from './producers/log-snapshots.ts';
import { Quarantine } from './repair/quarantine.ts';
import type { RemoteLog } from './read/read-result.ts';
import { type TailCache, TailRanges } from './read/tail-cache.ts';
import { AbortedRepair } from './recovery/aborted-repair.ts';
import { Segment, type SegmentContext } from './segment/segment.ts';

export interface PartitionLogOptions {
  readonly topic: string;
  readonly partition: number;
  readonly topicId: TopicId;
  readonly config: LogConfig;
  readonly context: SegmentContext;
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
  readonly folder?: FoundFolder;
  readonly cleanedOffset?: number;
}

export class PartitionLog {
  readonly partition: number;
  readonly topicId: TopicId;
  readonly context: SegmentContext;
  readonly folder: LogFolder;
  readonly epochs: LeaderEpochs;
  readonly producers: ProducerState;
  readonly snapshots: LogSnapshots;
  readonly tail: TailRanges;
  readonly pending: PendingBatches;
  readonly steps: LogSteps = new LogSteps(this);
  readonly checkpoints: LogCheckpoints = new LogCheckpoints();
  readonly abortedRepair: AbortedRepair = new AbortedRepair(this);
  readonly quarantined: Quarantine = new Quarantine();
  #topic: string;
  #config: LogConfig;
  #remote: RemoteLog | undefined;
  #segments: Segment[];
  #start: Offset;
  #localStart: number;
  #written: Offset;
  #end: Offset;
  #cleaned: number;
  #truncations = 0;
  #segmentChanges = 0;
  #isClosed = false;

  constructor(options: PartitionLogOptions, state?: PartitionLogState) {
    this.#topic = options.topic;
    this.partition = options.partition;
    this.topicId = options.topicId;
    this.#config = options.config;
    this.context = options.context;
    this.context.log = this;
    this.folder = new LogFolder(this, state?.folder);
    this.pending = new PendingBatches(this, options.tail);
    this.tail = new TailRanges(options.tail);
    this.epochs = state?.epochs ?? new LeaderEpochs();
    this.producers = state?.producers ?? new ProducerState();
    this.snapshots = state?.snapshots ?? new LogSnapshots(this.context);
    this.#segments = state === undefined ? [new Segment(this.context, 0, 0, 0)] : [...state.segments];
    this.#start = state?.logStartOffset ?? (0 as Offset);
    this.#localStart = state?.localStartOffset ?? 0;
    this.#end = Math.max(this.active.nextOffset, this.#start) as Offset;
    this.#written = this.#end;
    this.#cleaned = Math.min(state?.cleanedOffset ?? 0, this.#end);
    this.producers.keep();
    this.#check();
  }

  /** Its cost does not grow with the log, because each append calls it. */
  #check(): void {
    const { active, localStartOffset, epochs } = this;
    assert(active !== undefined, 'a log has at least one segment');
    assert(0 <= this.#start && localStartOffset <= this.#written, 'a log starts within its written records');
    assert(this.#written <= this.#end, 'a log has written only its own batches');
    assert(active.nextOffset <= this.#written, 'the segments have only written batches');
    assert(!active.sealed, 'the last segment can grow');
    assert(this.recoveryPoint <= this.#written, 'a checkpoint covers only written records');
    assert(this.#cleaned <= this.#written, 'only written records are compacted');
    assert((epochs.pairs.numbers.at(-1) ?? 0) <= this.#end, 'no leader epoch begins beyond the log end');
  }

  get topic(): string {
    return this.#topic;
  }

  get config(): LogConfig {
    return this.#config;
  }

  /** Reads the records below the local start. Undefined on a broker without a bucket. */
  get remote(): RemoteLog | undefined {
    return this.#remote;
  }

  get hasFolder(): boolean {
    return this.folder.exists;
  }

  /** True once this log no longer owns its folder. */
  get closed(): boolean {
    return this.#isClosed;
  }

  /** True if other replicas may have the right bytes at a quarantined position. */
  get isDamaged(): boolean {
    return this.quarantined.size > 0 && this.quarantined.repairable.length > 0;
  }

  /** Number of truncations since the log was opened. If it changes, earlier positions in the log are invalid. */
  get truncations(): number {
    return this.#truncations;
  }

  /** Counts each change of the segments other than their growth. */
  get segmentChanges(): number {
    return this.#segmentChanges;
  }

  get logStartOffset(): Offset {
    return this.#start;
  }

  /** Everything below was compacted. Advances once the cleaned segments are durable under their final names. */
  get cleanedOffset(): Offset {
    return this.#cleaned as Offset;
  }

  /** Everything below is durable in the segments. Advances only at checkpoints. */
  get recoveryPoint(): Offset {
    return (this.checkpoints.pending?.validEnd ?? 0) as Offset;
  }

  /** Records below are in the segment files, but maybe only in the page cache. */
  get writtenOffset(): Offset {
    return this.#written;
  }

  get logEndOffset(): Offset {
    return this.#end;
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

  /** True if the log is open, and no truncation has begun since `truncations` had this value. */
  isAt(truncations: number): boolean {
    return !this.closed && !this.steps.isTruncating && this.truncations === truncations;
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

  /** A deletion that keeps the topic changes its name, and so does an undelete. */
  rename(topic: string): void {
    this.#topic = topic;
  }

  configure(config: LogConfig): void {
    this.#config = config;
  }

  useBucket(remote: RemoteLog | undefined): void {
    this.#remote = remote;
  }

  close(): void {
    this.#isClosed = true;
  }

  /** Records a damaged position, and begins its repair. Returns true if it was not known yet. */
  quarantine(error: CorruptLogError): boolean {
    // The directory may have moved since the read.
    const baseOffset = Number(/(\d{20})\.[^/]+$/.exec(error.path)?.[1] ?? 0);
    const isNew = this.quarantined.add(this.#segments[this.segmentIndexFor(baseOffset)]!, error);
    if (isNew && !error.isAsSent) this.context.files.repairs?.onDamage(this);
    return isNew;
  }

  /** Starts a leader epoch of this broker. An epoch without records needs a start offset too (KAFKA-7415). */
  beginEpoch(epoch: LeaderEpoch): void {
    if ((this.epochs.latest()?.epoch ?? -Infinity) < epoch) this.epochs.assign(epoch, this.#end);
    this.#check();
  }

  /** Removes leader epochs without records. The next leader may have begun another epoch at the log end. */
  endEpochs(): void {
    this.epochs.truncateFromEnd(this.#end);
    this.#check();
  }

  /** A batch is in memory now. */
  onPlaced(epoch: LeaderEpoch, baseOffset: Offset, nextOffset: Offset): void {
    assert(this.#end <= baseOffset && baseOffset < nextOffset, 'a batch has offsets after all earlier ones');
    // The latest epoch may have no records. A follower can then get further batches of the epoch before.
    if (this.epochs.pairs.numbers.at(-2) !== epoch) this.endEpochs();
    // The first epoch also covers a gap. Otherwise a returning replica could keep records of an older epoch at the missing offsets.
    this.epochs.assign(epoch, this.epochs.pairs.length === 0 ? this.#end : baseOffset);
    this.#end = nextOffset;
    this.#check();
  }

  /** All placed batches are in the segments. */
  onWritten(): void {
    assert(this.active.nextOffset === this.#end, 'the active segment ends where the log ends');
    this.#written = this.#end;
    this.producers.keep();
    this.#check();
  }

  /** The placed batches are refused, and no segment counts them. */
  onRolledBack(): void {
    this.producers.rollback(this.#written);
    this.snapshots.forget((offset) => offset > this.#written);
    this.tail.clear();
    this.#end = this.#written;
    // The epoch that begins here stays. A leader needs it to tell its followers where their logs diverge.
    this.epochs.truncateFromEnd((this.#end + 1) as Offset);
    this.#check();
  }

  /** Seals the active segment, within a write or a roll. Throws DiskError. */
  beginSegment(baseOffset: Offset): void {
    const old = this.active;
    assert(baseOffset >= old.nextOffset, 'segments do not overlap');
    old.proof.seal(baseOffset);
    old.seal();
    this.folder.onNamesChanged();
    this.#segments.push(new Segment(this.context, baseOffset, 0, baseOffset));
  }

  /** Makes `segment` the active one again, within a failed write. Returns the segments that the write has begun. */
  reopen(segment: Segment): Segment[] {
    segment.sealed = false;
    return this.#segments.splice(this.#segments.lastIndexOf(segment) + 1);
  }

  /** Rolls the active segment, unless it is empty or being truncated. Returns true if it did. Throws DiskError. */
  roll(): boolean {
    assert(this.pending.count === 0, 'a log with unwritten batches was rolled');
    if (this.active.size === 0 || this.steps.isTruncating) return false;
    this.pending.trim();
    this.beginSegment(this.#end);
    this.snapshots.note(this.#end, this.producers);
    this.#check();
    return true;
  }

  /** The next checkpoint looks at all segments again, and does not use the journal. */
  onSegmentsChanged(): void {
    this.#segmentChanges++;
    this.folder.onNamesChanged();
  }

  /** Advances the log start offset. Records below it are deleted with their segments. */
  advanceStart(offset: Offset): void {
    if (offset <= this.#start) return;
    this.#start = offset;
    this.epochs.truncateFromStart(offset);
    this.#check();
  }

  advanceLocalStart(offset: Offset): void {
    this.#localStart = Math.max(this.#localStart, offset);
    this.#check();
  }

  /** A compaction has ended at `offset`. */
  onCleaned(offset: Offset): void {
    this.#cleaned = offset;
    this.#check();
  }

  /** Removes the first `count` segments from the log and renames their files. Returns the new names, to be unlinked later. */
  dropSegments(count: number): string[] {
    const dropped = this.#segments.splice(0, count);
    this.onSegmentsChanged();
    this.#check();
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
    this.#segments.splice(this.#segments.indexOf(inputs[0]!), inputs.length, output);
    this.onSegmentsChanged();
    this.tail.dropBelow(output.nextOffset);
    this.#check();
    return inputs.flatMap((segment) => segment.markDeleted());
  }

  /** Deletes all records. The log is then empty and continues at `offset`. */
  truncateFullyTo(offset: Offset): string[] {
    const deleted = this.#segments.flatMap((segment) => segment.markDeleted());
    this.#segments = [new Segment(this.context, offset, 0, offset)];
    this.epochs.truncateFromStart(offset);
    this.#start = offset;
    this.#setEnd(offset);
    return deleted;
  }

  /** Continues an empty log at `offset`. The bucket has the records from its start up to there. */
  resumeAt(offset: Offset, epochs: readonly EpochStart[]): void {
    const start = this.#start;
    this.truncateFullyTo(offset);
    this.#start = start;
    for (const { epoch, startOffset } of epochs) this.epochs.assign(epoch, startOffset);
    this.advanceLocalStart(offset);
  }

  /** Truncates segment `index` at `position`, and removes all later segments. The log then ends at `offset`. */
  truncateAt(index: number, position: number, offset: Offset): string[] {
    assert(index >= 0 && index < this.#segments.length, 'the truncated segment is in the log');
    assert(offset <= this.logEndOffset, 'a truncation does not extend the log');
    this.context.segmentsWithAborts = undefined;
    this.#segments[index]!.truncate(position, offset);
    const dropped = this.#segments.splice(index + 1);
    this.#setEnd(offset);
    return dropped.flatMap((segment) => segment.markDeleted());
  }

  #setEnd(offset: Offset): void {
    assert(this.pending.count === 0, 'a log with unwritten batches was truncated');
    this.#truncations++;
    this.onSegmentsChanged();
    this.#start = Math.min(this.#start, offset) as Offset;
    this.#localStart = Math.min(this.#localStart, offset);
    this.#cleaned = Math.min(this.#cleaned, offset);
    this.#written = offset;
    this.#end = offset;
    this.checkpoints.onTruncated(offset, this.#segments[this.segmentIndexFor(offset - 1)]!.baseOffset);
    this.tail.clear();
    this.endEpochs();
  }
}
