// Stores the points of all logs. If logs have only grown, it appends their changes to the journal. Otherwise it replaces the recovery
// checkpoint and Kafka's offset files.

import type { Offset } from '../../../common/base/brand.ts';
import { CheckpointJournal } from '../files/checkpoint-journal.ts';
import {
  cleanerCheckpointName,
  highWatermarkCheckpointName,
  logStartCheckpointName,
  recoveryPointCheckpointName,
  writeOffsetCheckpoint,
} from '../files/offset-checkpoint.ts';
import {
  type RecoveryPoint,
  replaceRecoveryCheckpoint,
  snapshotFields,
} from '../files/recovery-checkpoint.ts';
import type { LogStore } from '../log-store.ts';
import type { PartitionLog } from '../partition-log.ts';
import type { StoredPartition } from '../stored-partition.ts';
import { isPlainAdvance, type PointState } from './plain-advance.ts';

/** These limit the age of Kafka's files, and the records that a start without the journal scans. */
const journalMsMax = 300_000;
const journaledBytesMax = 2 ** 31;

interface WrittenLog extends PointState {
  /** The point of the pending checkpoint. */
  readonly source: RecoveryPoint | undefined;
}

export interface LogChange {
  readonly stored: StoredPartition;
  readonly before: PointState | undefined;
  readonly after: WrittenLog;
}

/** A checkpoint that covers no records. */
const emptyPoint = (log: PartitionLog): RecoveryPoint => ({
  topic: log.topic,
  partition: log.partition,
  topicId: log.topicId,
  offset: 0,
  segment: log.segments[0]!.baseOffset,
  position: 0,
  firstTimestamp: -1,
  epochs: [],
  ...snapshotFields(0, undefined),
  logStartOffset: log.logStartOffset,
});

/** Adds the fields that change without a sync of the log. Returns `before` if nothing has changed. */
export function presentState(stored: StoredPartition, before: WrittenLog | undefined): WrittenLog {
  const { log, compactionEnd, unprovenEnd } = stored;
  const { topic, logStartOffset, cleanedOffset } = log;
  const { pending } = log.checkpoints;
  // A log that is being truncated may not have a point yet. Its start must be kept: the write-ahead log may release it now.
  const synced = pending ?? { point: emptyPoint(log), segmentChanges: undefined };
  // A later truncation lowers both.
  const highWatermark = Math.min(stored.highWatermark, synced.point.offset);
  if (
    before?.source === synced.point &&
    before.point.topic === topic &&
    before.point.logStartOffset === logStartOffset &&
    before.point.cleanedOffset === cleanedOffset &&
    before.point.compactionEnd === compactionEnd &&
    before.point.unprovenEnd === unprovenEnd &&
    before.point.highWatermark === highWatermark
  )
    return before;
  const point = {
    ...synced.point,
    topic,
    logStartOffset,
    cleanedOffset,
    compactionEnd,
    unprovenEnd,
    highWatermark,
  };
  return { point, segmentChanges: synced.segmentChanges, source: pending?.point };
}

function onDurable({ stored, after }: LogChange): void {
  stored.log.checkpoints.onDurable(after.point);
  stored.onCheckpoint();
}

export class CheckpointWriter {
  readonly #store: LogStore;
  #written = new Map<StoredPartition, WrittenLog>();
  #kept: readonly RecoveryPoint[] = [];
  /** Undefined before the first checkpoint of this process, and after a failed or brief one. */
  #journal: CheckpointJournal | undefined;
  #replacedAt = 0;
  #journaledBytes = 0;

  constructor(store: LogStore) {
    this.#store = store;
  }

  /**
   * `kept` are the points of damaged partitions. The pending checkpoints become durable. A brief checkpoint leaves Kafka's files to the
   * next one. Rejects with DiskError.
   */
  async write(kept: readonly RecoveryPoint[], isBrief: boolean): Promise<LogChange[]> {
    const { context } = this.#store;
    const logs = new Map<StoredPartition, WrittenLog>();
    const changes: LogChange[] = [];
    for (const stored of this.#store.partitions()) {
      const before = this.#written.get(stored);
      const after = presentState(stored, before);
      logs.set(stored, after);
      if (after !== before) changes.push({ stored, before, after });
    }
    const isPlain =
      logs.size === this.#written.size &&
      kept.length === this.#kept.length &&
      kept.every((point, index) => point === this.#kept[index]) &&
      changes.every(({ before, after }) => before !== undefined && isPlainAdvance(before, after));
    let journal = isPlain && !isBrief && !this.#isReplacementDue() ? this.#journal : undefined;
    this.#journal = undefined;
    if (journal === undefined) {
      const points = Array.from(logs.values(), ({ point }) => point);
      // Our own file first: once it exists, a start ignores the others, which identify topics by name alone.
      const base = await replaceRecoveryCheckpoint(context, [...kept, ...points]);
      changes.forEach(onDurable);
      this.#store.margin.checkpointBytes = base.bytes;
      journal = CheckpointJournal.begin(context, base);
      if (!isBrief) await this.#writeKafkaFiles(points);
      this.#replacedAt = context.clock.monotonic();
      this.#journaledBytes = 0;
    } else {
      const steps = changes.map(({ before, after }) => [before!.point, after.point] as const);
      await journal.append(steps);
      changes.forEach(onDurable);
      for (const [before, after] of steps) this.#journaledBytes += after.position - before.position;
    }
    this.#journal = isBrief ? undefined : journal;
    this.#written = logs;
    this.#kept = kept;
    return changes;
  }

  #isReplacementDue(): boolean {
    const journal = this.#journal;
    if (journal === undefined || journal.isFull || this.#store.isClosed) return true;
    const isOld = this.#store.context.clock.monotonic() - this.#replacedAt > journalMsMax;
    return (isOld && !journal.isEmpty) || this.#journaledBytes > journaledBytesMax;
  }

  async #writeKafkaFiles(points: readonly RecoveryPoint[]): Promise<void> {
    const { disk, directory } = this.#store.context;
    const cleaned = points.filter(({ cleanedOffset }) => cleanedOffset! > 0);
    const files = [
      [logStartCheckpointName, 'logStartOffset', points],
      [recoveryPointCheckpointName, 'offset', points],
      [highWatermarkCheckpointName, 'highWatermark', points],
      ...(cleaned.length > 0 ? [[cleanerCheckpointName, 'cleanedOffset', cleaned] as const] : []),
    ] as const;
    for (const [name, field, listed] of files) {
      const entries = listed.map((point) => ({
        topic: point.topic,
        partition: point.partition,
        offset: point[field] as Offset,
      }));
      await writeOffsetCheckpoint(disk, `${directory}/${name}`, entries);
    }
  }
}
