/**
 * Compares the records of one partition within bounds that were fixed before. It walks through both logs in offset order.
 *
 * Invariant: every offset below `#position` that belongs to the sample, or to the whole log with `all`, has been compared exactly once.
 */
import type { Finding } from '../report.ts';
import { type BothSides, type Comparison, otherSide, sideNames, type SideName } from '../sides.ts';
import type { PartitionName } from './leader-queue.ts';
import { partitionLabel } from './leader-requests.ts';
import { entryDifference, entryName, type LogEntry } from './log-entry.ts';
import { keptKey, MissingKeys } from './missing-keys.ts';
import { type LogBounds, type ReadSpan, RecordsDeletedError, type SideLogs } from './side-logs.ts';

/** A sample has this many runs of records: the first records, the last ones, and runs at equal distances between them. */
const sampleRuns = 5;
const sampleRunLength = 100;
/** A sample reads shorter logs whole. That is quicker than several reads, which would often fetch the same batch. */
const wholeSampleOffsetsMax = 2_000;
/** The check of compaction reads the whole partition. A sample does it only for partitions with at most this many offsets. */
const sampleCheckOffsetsMax = 100_000;
/** More differences of one partition are only counted. Otherwise, one shifted log would fill the report. */
const listedPerPartition = 3;

export interface PartitionTask {
  readonly name: PartitionName;
  readonly logs: BothSides<SideLogs>;
  readonly bounds: BothSides<LogBounds>;
  /** The `cleanup.policy`. Undefined if it could not be read. */
  readonly policy: BothSides<string | undefined>;
  /** True after a promotion or a failover. Each side then compacts with records that the other one never gets. */
  readonly hasCopyEnded: boolean;
  /** Called with the number of offsets that have been passed since the last call. */
  readonly onAdvance: (offsets: number) => void;
}

/** Neither retention nor DeleteRecords applies to a topic that is only compacted. So compaction must explain a later start of its log. */
const mayDelete = (policy: string | undefined): boolean => policy !== 'compact';

/** The offsets that both sides must have, unless compaction has removed them. */
export function commonBounds(bounds: BothSides<LogBounds>, policy: PartitionTask['policy']): LogBounds {
  const { OLD, NEW } = bounds;
  const deletedBefore = sideNames.filter((side) => mayDelete(policy[side])).map((side) => bounds[side].start);
  const start = Math.max(Math.min(OLD.start, NEW.start), ...deletedBefore);
  const end = Math.max(start, Math.min(OLD.end, NEW.end));
  return { start, stable: Math.max(start, Math.min(OLD.stable, NEW.stable)), end };
}

function spansOf({ start, stable, end }: LogBounds, all: boolean): ReadSpan[] {
  const runs = [{ from: start, entriesMax: Infinity }];
  if (!all && end - start > wholeSampleOffsetsMax) {
    const step = (end - sampleRunLength - start) / (sampleRuns - 1);
    for (let run = 0; run < sampleRuns; run++)
      runs[run] = { from: start + Math.round(run * step), entriesMax: sampleRunLength };
  }
  return runs.flatMap(({ from, entriesMax }) => {
    const stablePart = { from, to: stable, isStable: true, entriesMax };
    const openPart = { from: Math.max(from, stable), to: end, isStable: false, entriesMax };
    return from + entriesMax > stable ? [stablePart, openPart] : [stablePart];
  });
}

export class PartitionComparison {
  readonly #comparison: Comparison;
  readonly #task: PartitionTask;
  readonly #common: LogBounds;
  readonly #spans: ReadSpan[];
  readonly #missingKeys: MissingKeys;
  readonly #checksCompaction: boolean;
  /** By side, the number of entries that it lacks although it may compact the topic. */
  readonly #missing = { OLD: 0, NEW: 0 };
  /** By side, the log start offset. Retention may raise it during the comparison. */
  readonly #starts: Record<SideName, number>;
  #position: number;
  #reportedPosition: number;
  #differences = 0;

  constructor(comparison: Comparison, task: PartitionTask) {
    const all = comparison.options.all === true;
    this.#comparison = comparison;
    this.#task = task;
    this.#common = commonBounds(task.bounds, task.policy);
    this.#spans = spansOf(this.#common, all);
    this.#missingKeys = new MissingKeys(comparison.options.crc32c);
    this.#checksCompaction = all || this.#common.end - this.#common.start <= sampleCheckOffsetsMax;
    this.#starts = { OLD: task.bounds.OLD.start, NEW: task.bounds.NEW.start };
    this.#position = this.#common.start;
    this.#reportedPosition = this.#common.start;
  }

  /**
   * Compares until the end, or until `keysMax` keys are missing. In the second case it returns false, and the caller continues with
   * `checkCompaction` and another call. Rejects with SideError.
   */
  async compare(keysMax: number): Promise<boolean> {
    for (let span = this.#spans[0]; span !== undefined; span = this.#spans[0]) {
      try {
        if (!(await this.#compareSpan({ ...span, from: Math.max(span.from, this.#position) }, keysMax)))
          return false;
        this.#spans.shift();
      } catch (error) {
        if (!(error instanceof RecordsDeletedError)) throw error;
        this.#starts[error.side] = error.start;
        if (mayDelete(this.#task.policy[error.side]))
          this.#position = Math.max(this.#position, Math.min(error.start, this.#common.end));
      }
    }
    this.#position = this.#common.end;
    this.#reportProgress();
    return true;
  }

  /** Reports the missing records that compaction does not explain. Rejects with SideError. */
  async checkCompaction(): Promise<void> {
    if (this.#missingKeys.size === 0) return;
    for (const { side, offset } of await this.#missingKeys.check(this.#task.logs, this.#task.name)) {
      this.#missing[side]--;
      const reason = `${side} has no later record of its key, so compaction does not explain that`;
      this.#addDifference(offset, `only ${otherSide(side)} has a record; ${reason}`);
    }
  }

  /** Reports a log that ends later than the other one, and an open transaction. */
  reportEnds(): void {
    const { OLD, NEW } = this.#task.bounds;
    const { stable, end } = this.#common;
    const ends = `the log ends at offset ${OLD.end} in OLD, and at ${NEW.end} in NEW`;
    if (NEW.end > OLD.end) {
      this.#add({ kind: 'difference', offset: OLD.end, message: `NEW is ahead: ${ends}` });
    } else if (NEW.end < OLD.end) {
      this.#add({ kind: 'lag', cause: 'behind', message: `NEW is ${OLD.end - NEW.end} behind: ${ends}` });
    } else if (stable < end) {
      const message = `a transaction is open, so the outcomes from offset ${stable} on are not known yet`;
      this.#add({ kind: 'unchecked', offset: stable, message });
    }
  }

  /** Reports the records that retention or compaction has removed from only one side. */
  reportCleanup(): void {
    const { bounds, policy } = this.#task;
    const kind = this.#comparison.options.acceptsCleanup === true ? 'note' : 'lag';
    for (const side of sideNames) {
      const other = otherSide(side);
      const startsLater = this.#starts[side] > this.#starts[other] && this.#starts[other] < bounds[other].end;
      if (startsLater && mayDelete(policy[side])) {
        const starts = `the log starts at offset ${this.#starts.OLD} in OLD, and at ${this.#starts.NEW} in NEW`;
        this.#add({ kind, cause: 'retention', message: `${side} has deleted more: ${starts}` });
      }
      if (this.#missing[side] === 0) continue;
      const lacks = `it lacks ${this.#missing[side]} of the records that were read in ${other}`;
      if (policy[side] === undefined) {
        this.#add({ kind: 'unchecked', message: `the cleanup.policy of ${side} is unknown, and ${lacks}` });
      } else {
        const doubt = this.#checksCompaction ? '' : '; only a comparison of all records checks their keys';
        const isExplained = this.#task.hasCopyEnded && this.#checksCompaction;
        this.#add({
          kind: isExplained ? 'note' : kind,
          cause: 'compaction',
          message: `${side} has compacted more: ${lacks}${doubt}`,
        });
      }
    }
  }

  async #compareSpan(span: ReadSpan, keysMax: number): Promise<boolean> {
    const { logs, name } = this.#task;
    const oldCursor = logs.OLD.cursor(name, { ...span, from: Math.max(span.from, this.#starts.OLD) });
    const newCursor = logs.NEW.cursor(name, { ...span, from: Math.max(span.from, this.#starts.NEW) });
    for (let count = 0; count < span.entriesMax; count++) {
      if (oldCursor.needsFill || newCursor.needsFill) {
        // Both reads must end before an error leaves, because a partition may have only one open request per side.
        for (const result of await Promise.allSettled([oldCursor.fill(), newCursor.fill()]))
          if (result.status === 'rejected') throw result.reason;
        this.#reportProgress();
      }
      if (this.#missingKeys.size >= keysMax) return false;
      const oldOffset = oldCursor.entry?.record.offset ?? Infinity;
      const newOffset = newCursor.entry?.record.offset ?? Infinity;
      const offset = Math.min(oldOffset, newOffset);
      if (offset === Infinity) break;
      if (oldOffset < newOffset) this.#onMissing('NEW', oldCursor.entry!);
      else if (newOffset < oldOffset) this.#onMissing('OLD', newCursor.entry!);
      else this.#onPair(oldCursor.entry!, newCursor.entry!);
      this.#comparison.findings.addCompared('records', 1);
      this.#position = offset + 1;
      if (oldOffset === offset) oldCursor.advance();
      if (newOffset === offset) newCursor.advance();
    }
    return true;
  }

  #onPair(inOld: LogEntry, inNew: LogEntry): void {
    const difference = entryDifference(inOld, inNew, this.#comparison.options);
    if (difference !== undefined) this.#addDifference(inOld.record.offset, difference);
  }

  /** `side` has nothing at the offset of `entry`. */
  #onMissing(side: SideName, entry: LogEntry): void {
    const isCompacted = this.#task.policy[side]?.includes('compact');
    const { offset } = entry.record;
    if (isCompacted === false) {
      this.#addDifference(offset, `only ${otherSide(side)} has ${entryName(entry)}`);
      return;
    }
    this.#missing[side]++;
    const key = keptKey(entry);
    if (key !== null && this.#checksCompaction) this.#missingKeys.add(side, key, offset);
  }

  #addDifference(offset: number, message: string): void {
    this.#differences++;
    if (this.#differences > listedPerPartition)
      this.#comparison.findings.addUnlisted('records', 'difference');
    else this.#add({ kind: 'difference', offset, message: `offset ${offset}: ${message}` });
  }

  #add(finding: Omit<Finding, 'area' | 'subject'>): void {
    const { name } = this.#task;
    this.#comparison.findings.add({ area: 'records', subject: partitionLabel(name), ...name, ...finding });
  }

  #reportProgress(): void {
    this.#task.onAdvance(this.#position - this.#reportedPosition);
    this.#reportedPosition = this.#position;
  }
}
