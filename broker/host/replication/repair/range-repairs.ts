// Repairs the quarantined positions of this broker's logs, with the batches of other replicas or of the bucket. The replica keeps its
// role meanwhile. A log has one attempt at a time. After a failed one, the next follows after a growing pause.

import { backoffMs } from '../../../../common/base/backoff.ts';
import type { Offset } from '../../../../common/base/brand.ts';
import { ConcurrencyLimit } from '../../../../common/flow/concurrency-limit.ts';
import { SharedRuns } from '../../../../common/flow/shared-runs.ts';
import type { Tasks } from '../../../../common/flow/tasks.ts';
import { DiskError, isNoSpace } from '../../../../common/port/disk.ts';
import type { TimerHandle } from '../../../../common/port/timers.ts';
import type {
  ReadReplicaRequest,
  ReadReplicaResponse,
} from '../../../../common/protocol/generated/read-replica.ts';
import { CleaningAborted, Pacer } from '../../../log/cleaner/pacer.ts';
import { CorruptLogError } from '../../../log/corrupt-log.ts';
import type { QuarantinedPosition } from '../../../log/repair/quarantine.ts';
import type { DamagedRange } from '../../../log/repair/damage-scan.ts';
import type { BatchSource } from '../../../log/repair/batch-source.ts';
import { patchNear } from '../../../log/repair/segment-patch.ts';
import { rewriteSegment, type SegmentRewrite } from '../../../log/repair/segment-rewrite.ts';
import { SegmentChanged } from '../../../log/repair/segment-scan.ts';
import type { StoredPartition } from '../../../log/stored-partition.ts';
import { mayBeOutdated, readReplica, repairSources, type SourceOptions } from './replica-reads.ts';

export interface RepairStatistics {
  repairedRanges: number;
}

export interface RangeRepairsOptions extends SourceOptions {
  readonly tasks: Tasks;
  readonly statistics: RepairStatistics;
  readonly checkpoint: () => Promise<void>;
  /** The limit for the copy of a segment. */
  readonly bytesPerSecond: () => number;
}

interface LogAttempts {
  readonly runs: SharedRuns;
  retry?: TimerHandle;
}

const logsAtOnceMax = 4;
const firstRetryMs = 250;
const retryMsMax = 30_000;
/** By then, a replica that was only busy or being truncated has answered. */
const reportedFailure = 3;

export class RangeRepairs {
  readonly #options: RangeRepairsOptions;
  readonly #attempts = new WeakMap<StoredPartition, LogAttempts>();
  readonly #limit = new ConcurrencyLimit(logsAtOnceMax);

  constructor(options: RangeRepairsOptions) {
    this.#options = options;
  }

  answer(request: ReadReplicaRequest): Promise<ReadReplicaResponse> {
    return readReplica(this.#options.replicas, request);
  }

  /** Resolves after an attempt that begins from now on. Never rejects. */
  attempt(stored: StoredPartition, failures = 0): Promise<void> {
    const attempts = this.#attempts.get(stored) ?? { runs: new SharedRuns() };
    this.#attempts.set(stored, attempts);
    return attempts.runs.run(async () => {
      attempts.retry?.cancel();
      await this.#limit.run(() => this.#repairLog(stored, failures === reportedFailure));
      if (!stored.log.isDamaged || stored.log.closed) return;
      const { tasks } = this.#options;
      const retry = (): void => tasks.run(() => this.attempt(stored, failures + 1));
      attempts.retry = tasks.after(backoffMs(failures, firstRetryMs, retryMsMax), retry);
    });
  }

  async #repairLog(stored: StoredPartition, reportsFailure: boolean): Promise<void> {
    const { replicas, tasks } = this.#options;
    const { store } = replicas;
    const { log } = stored;
    const { remote } = log;
    const hasCompacted = stored.compactionEnd > log.localStartOffset;
    const sources = repairSources(
      this.#options,
      log,
      hasCompacted,
      remote && [(wanted) => remote.readIntact(wanted)],
    );
    // A reader may wait for the newest report.
    const bySegment = Map.groupBy(log.quarantined.repairable.reverse(), ({ segment }) => segment);
    for (const positions of bySegment.values()) {
      if (tasks.isStopped || store.state === 'offline') return;
      try {
        const left = await this.#repairSegment(this.#rewriteOf(stored, positions[0]!, sources), positions);
        if (reportsFailure) for (const range of left) this.#reportFailure(stored, range);
      } catch (error) {
        this.#onError(stored, error);
      }
    }
  }

  /** Resolves to the ranges that remain. */
  async #repairSegment(
    rewrite: SegmentRewrite,
    positions: readonly QuarantinedPosition[],
  ): Promise<DamagedRange[]> {
    const left = new Map<number, DamagedRange>();
    for (const quarantined of positions) {
      const ranges = await patchNear(rewrite, quarantined.position);
      if (ranges.length === 0) rewrite.stored.log.quarantined.remove(quarantined);
      for (const range of ranges) left.set(range.start.position, range);
    }
    if (left.size > 0) await rewriteSegment(rewrite, [...left.values()]);
    return rewrite.segment.removed ? [] : [...left.values()];
  }

  #rewriteOf(
    stored: StoredPartition,
    { segment }: QuarantinedPosition,
    sources: BatchSource[],
  ): SegmentRewrite {
    const { replicas, tasks, statistics, checkpoint, bytesPerSecond } = this.#options;
    const { store } = replicas;
    const { clock, budget, logger } = store.context;
    const isAborted = (): boolean => stored.log.closed || tasks.isStopped || store.state === 'offline';
    const pacer = new Pacer({ clock, budget, pause: (ms) => tasks.sleep(ms), bytesPerSecond, isAborted });
    const onRepaired = ({ start, end, reason }: DamagedRange): void => {
      const fields = { log: stored.log.name, firstOffset: start.offset, lastOffset: end.offset - 1, reason };
      if (end.offset <= stored.log.logStartOffset)
        return logger.warn('damaged bytes of deleted records are gone', fields);
      statistics.repairedRanges++;
      logger.warn('damaged records are repaired', fields);
    };
    const followStart = (offset: Offset): Promise<void> => this.#followStart(stored, offset);
    return { store, stored, segment, sources, pacer, checkpoint, onRepaired, followStart };
  }

  /** An in-sync replica has deleted the records below `offset`, so they were committed. A leader waits until it knows that by itself. */
  async #followStart(stored: StoredPartition, offset: Offset): Promise<void> {
    const { replicas } = this.#options;
    const { store } = replicas;
    const topic = replicas.storedTopic(stored.log.topicId);
    const replica = topic?.replicas[stored.log.partition];
    if (replica?.leader !== undefined && offset > replica.highWatermark) return;
    const fields = { log: stored.log.name, logStartOffset: offset };
    store.context.logger.warn('a repair deletes records that another replica has deleted', fields);
    // After a loss, this log may have other records at these offsets.
    if (mayBeOutdated(topic, stored)) return store.deleteRecordsBefore(stored, offset, 'unchecked-replica');
    replica?.advanceHighWatermark(offset);
    await store.deleteRecordsBefore(stored, offset, replica?.followedStartReason() ?? 'leader-start');
  }

  #reportFailure({ log }: StoredPartition, { start, end, reason }: DamagedRange): void {
    this.#options.replicas.store.context.logger.error('damaged records cannot be repaired yet', {
      log: log.name,
      firstOffset: start.offset,
      continuesAt: end.offset,
      reason,
      fix: 'start the other replicas, or see "Quarantined ranges" in docs/reference/rare-incidents.md',
    });
  }

  #onError({ log }: StoredPartition, error: unknown): void {
    const { store } = this.#options.replicas;
    if (error instanceof SegmentChanged || error instanceof CleaningAborted) return;
    if (error instanceof CorruptLogError) return void log.quarantine(error);
    if (!(error instanceof DiskError)) throw error;
    if (log.closed) return;
    if (isNoSpace(error))
      store.context.logger.warn('a repair found no space', { log: log.name, reason: error.message });
    else store.onWriteFailure(error);
  }
}
