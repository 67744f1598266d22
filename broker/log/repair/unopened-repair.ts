// Repairs a log that a start could not open, and then opens it (`recovery/late-opening.ts`). Each failed recovery names one damaged batch.
// The other copies of the partition replace it, and the recovery runs again.
//
// A batch that no compaction has changed overwrites the damaged bytes. Otherwise the segment file is written anew.

import type { Offset } from '../../../common/base/brand.ts';
import { EpochPairs, LeaderEpochs } from '../../../common/base/leader-epochs.ts';
import { type DiskFile, DiskError } from '../../../common/port/disk.ts';
import {
  batchBaseOffset,
  batchBytes,
  batchCrc,
  batchHeaderBytes,
  batchLastOffset,
  batchLeaderEpoch,
  batchMagic,
  firstHole,
} from '../../../common/protocol/record-batch.ts';
import { emptyBatches } from '../batch/empty-batches.ts';
import { type DamagedBatch, DamagedLogError } from '../corrupt-log.ts';
import { unknownPosition, type UnopenedLog } from '../damaged-partitions.ts';
import type { RecoveryPoint } from '../files/recovery-checkpoint.ts';
import type { LogConfig } from '../log-config.ts';
import { openLate, type StoreWithDamage } from '../recovery/late-opening.ts';
import { syncedEpochOf } from '../recovery/partition-options.ts';
import { scanBatches } from '../segment/batch-scan.ts';
import { syncAndRelease } from '../segment/file-pool.ts';
import { segmentBaseOffset } from '../segment/segment.ts';
import { type BatchSource, unknownCompaction } from './batch-source.ts';
import { basesFrom, closedScan } from './closed-folders.ts';
import { type FileMark, nextIntact } from './damage-scan.ts';
import { isFiller, isIntact } from './intact-batches.ts';

export interface UnopenedOrder {
  readonly name: string;
  readonly config: LogConfig;
  readonly sources: readonly BatchSource[];
  /** No other replica can supply the whole log. */
  readonly isIrreplaceable: boolean;
}

/** Only a log with a recovery point has durable batches in its segments. */
type CheckpointedLog = UnopenedLog & { readonly point: RecoveryPoint };

interface Damage extends CheckpointedLog {
  readonly path: string;
  readonly file: DiskFile;
  readonly start: FileMark;
  /** The next intact batch. If the log was not durable up to there, it is the end of the file with the durable offset. */
  readonly end: FileMark;
  readonly headerAt: (position: number) => Promise<Uint8Array>;
  /** True if a log with this leader epoch at this offset has the history of this one. */
  readonly hasHistory: (offset: number, epoch: number) => boolean;
  /** Compaction may have changed the damaged batches. */
  readonly mayBeCompacted: boolean;
  /** The checksum of the first batch is right. So a base offset or a leader epoch is wrong. */
  readonly hasChecksum: boolean;
}

interface Replacement {
  readonly batches: readonly Uint8Array[];
  readonly compactionEnd: number;
}

const replacementBytesMax = 64 << 20;
const copyStepBytes = 1 << 20;

async function measure(
  log: CheckpointedLog,
  { path, ...start }: DamagedBatch,
  file: DiskFile,
): Promise<Damage> {
  const { context, recovery, point } = log;
  const { syncedOffset = 0, truncatedTo = Infinity } = recovery;
  const scan = closedScan(context, file, basesFrom(context, start.offset));
  const { file: reads, end: fileEnd } = scan;
  const headerAt = async (position: number): Promise<Uint8Array> => {
    const header = new Uint8Array(batchHeaderBytes);
    await reads.read(header, position);
    return header;
  };
  const next = await nextIntact(start, { ...scan, start });
  const durableEnd = Math.min(Math.max(point.offset, syncedOffset), truncatedTo);
  const end = next.offset <= durableEnd ? next : { ...fileEnd, offset: durableEnd };
  const epochs = new LeaderEpochs(EpochPairs.of(point.epochs));
  // The leader of the next batch has written all batches of its epoch.
  const nextEpoch = next.position < fileEnd.position && batchLeaderEpoch(await headerAt(next.position), 0);
  const hasHistory = (offset: number, epoch: number): boolean =>
    epoch === nextEpoch ||
    epoch === (offset < point.offset ? epochs.epochFor(offset as Offset) : syncedEpochOf(recovery, offset));
  const mayBeCompacted = start.offset < (point.compactionEnd ?? Infinity);
  const range = { from: start.position, to: end.position, isWhole: true };
  const hasChecksum =
    (await scanBatches({ file: reads, crc32c: context.crc32c, ...range }).next()).done !== true;
  return { ...log, path, file, start, end, headerAt, hasHistory, mayBeCompacted, hasChecksum };
}

/** Counts three parts of `header` that equal those of the batch. One damaged byte leaves two, which are enough to tell the batch. */
function equalParts(header: Uint8Array, batch: Uint8Array): number {
  const has = (field: (bytes: Uint8Array, at: number) => number): boolean =>
    field(header, 0) === field(batch, 0);
  // Zeros look like the first leader epoch.
  const hasEpoch = has(batchLeaderEpoch) && has(batchMagic);
  return [hasEpoch, has(batchCrc), has(batchBaseOffset) && has(batchBytes)].filter(Boolean).length;
}

/** Resolves to false if the source lacks the first damaged batch. Only that one must be whole for the next recovery to get further. */
async function overwrite(damage: Damage, source: BatchSource): Promise<boolean> {
  const { end, file } = damage;
  let { position, offset } = damage.start;
  const answer = await source({ startOffset: offset, endOffset: end.offset, dropsAborted: false });
  for (const batch of answer?.batches ?? []) {
    if (!isIntact(damage, batch) || batchBaseOffset(batch, 0) < offset) continue;
    const lastOffset = batchLastOffset(batch, 0);
    if (lastOffset >= end.offset || position + batch.length > end.position) continue;
    const isUnchanged = !damage.mayBeCompacted && firstHole(batch, offset) === undefined;
    const isKnown = isUnchanged && damage.hasHistory(lastOffset, batchLeaderEpoch(batch, 0));
    const parts = equalParts(await damage.headerAt(position), batch);
    // The source has the same damage. It may be this very folder.
    if (parts === 3 && damage.hasChecksum) break;
    if (!isKnown && parts < 2) continue;
    file.writeSync([batch], position);
    position += batch.length;
    offset = lastOffset + 1;
  }
  if (position === damage.start.position) return false;
  await syncAndRelease({ file, release: () => undefined });
  return true;
}

/** Empty batches stand for the offsets from `from` on. A recovery accepts no gap at the end of a segment, or at a recovery point. */
const filler = ({ context, end }: Damage, from: number, leaderEpoch: number): Uint8Array[] =>
  emptyBatches({ from, end: end.offset, leaderEpoch, timestamp: -1 }, context.crc32c);

/** What compaction has left of the damaged offsets at `source`. Undefined unless that is an open log that has them all. */
async function compactedAt(damage: Damage, source: BatchSource): Promise<Replacement | undefined> {
  const { start, end, mayBeCompacted: dropsAborted } = damage;
  const batches: Uint8Array[] = [];
  let next = start.offset;
  for (let startOffset = next, bytes = 0; bytes < replacementBytesMax;) {
    const answer = await source({ startOffset, endOffset: end.offset, dropsAborted });
    if (answer === undefined || answer.compactionEnd === unknownCompaction) return undefined;
    // A gap below the start of the source may not come from compaction, and consumers of this log would skip it.
    if (answer.logStartOffset > Math.max(startOffset, damage.kept.logStartOffset)) return undefined;
    const { endOffset, leaderEpoch, compactionEnd } = answer;
    if (endOffset <= startOffset || !answer.batches.every((batch) => isIntact(damage, batch)))
      return undefined;
    for (const batch of answer.batches) {
      const fits = batchBaseOffset(batch, 0) >= next && batchLastOffset(batch, 0) < end.offset;
      if (!fits && isFiller(batch)) continue;
      if (!fits) return undefined;
      batches.push(batch);
      bytes += batch.length;
      next = batchLastOffset(batch, 0) + 1;
    }
    startOffset = endOffset;
    if (endOffset < end.offset) continue;
    if (!damage.hasHistory(endOffset - 1, leaderEpoch)) return undefined;
    return { batches: [...batches, ...filler(damage, next, leaderEpoch)], compactionEnd };
  }
  return undefined;
}

/** The batches get other positions. So the recovery first forgets those that it knows, and will scan the segment from its start. */
async function rewrite(logs: StoreWithDamage, damage: Damage, replacement: Replacement): Promise<void> {
  const { kept, recovery, context, path, file, start, end } = damage;
  const { disk, directory, files } = context;
  const { snapshotAt: _, ...before } = damage.point;
  const baseOffset = segmentBaseOffset(path.slice(directory.length + 1), '.log')!;
  const isAtPoint = baseOffset === before.segment;
  const point = {
    ...(isAtPoint ? { ...before, position: 0, firstTimestamp: -1, indexed: undefined } : damage.point),
    // A source that has compacted less brings old records back.
    cleanedOffset: Math.min(before.cleanedOffset ?? 0, baseOffset),
    compactionEnd: Math.max(before.compactionEnd ?? kept.offset, replacement.compactionEnd),
    ...(before.unprovenEnd !== undefined && { unprovenEnd: kept.offset }),
  };
  if (!logs.damaged.isCurrent(damage)) return;
  const changed = { ...kept, segment: unknownPosition.segment, unfinished: { ...recovery, point } };
  logs.checkpointer.kept.set(`${kept.topic}-${kept.partition}`, changed);
  await logs.checkpointer.run();
  if (!logs.damaged.isCurrent(damage)) return;
  using copy = files.lease(`${path}.cleaned`);
  files.drop(`${path}.cleaned`);
  copy.file.truncate(0);
  const buffer = new Uint8Array(copyStepBytes);
  const append = async (from: number, to: number): Promise<void> => {
    for (let at = from; at < to; at += buffer.length) {
      const count = await file.read(buffer.subarray(0, to - at), at);
      copy.file.writeSync([buffer.subarray(0, count)], copy.file.size());
    }
  };
  await append(0, start.position);
  copy.file.writeSync(replacement.batches, start.position);
  await append(end.position, file.size());
  copy.file.setModifiedMs(file.modifiedMs());
  await syncAndRelease(copy);
  if (!logs.damaged.isCurrent(damage)) return;
  for (const suffix of ['.index', '.timeindex', '.timeproof', '.offsetproof']) {
    const index = path.replace(/\.log$/, suffix);
    if (disk.exists(index)) disk.remove(index);
  }
  await disk.syncDirectory(directory);
  if (!logs.damaged.isCurrent(damage)) return;
  files.drop(path);
  disk.rename(`${path}.cleaned`, path);
  await disk.syncDirectory(directory);
}

/** Resolves to false if no source has the batch, or the disk has no room for a copy of the segment. */
async function repairBatch(
  logs: StoreWithDamage,
  log: UnopenedLog,
  batch: DamagedBatch,
  { sources, isIrreplaceable }: UnopenedOrder,
): Promise<boolean> {
  const path = log.context.directory + batch.path.slice(batch.path.lastIndexOf('/'));
  const { point } = log.recovery;
  if (point === undefined || !log.context.disk.exists(path)) return false;
  using lease = log.context.files.lease(path);
  const damage = await measure(
    { ...log, point },
    { path, position: batch.position, offset: batch.offset },
    lease.file,
  );
  for (const source of sources) if (await overwrite(damage, source)) return true;
  // The wrong base offset may be that of the next batch. A rewrite would then remove an intact one.
  if (damage.hasChecksum) return false;
  let replacement: Replacement | undefined;
  for (const source of sources) replacement ??= await compactedAt(damage, source);
  // The records are deleted, and only their producers were needed.
  if (isIrreplaceable && damage.end.offset <= log.kept.logStartOffset)
    replacement ??= { batches: filler(damage, batch.offset, 0), compactionEnd: 0 };
  if (replacement === undefined || lease.file.size() > logs.store.margin.usableBytes()) return false;
  await rewrite(logs, damage, replacement);
  return true;
}

/** The attempts for one log. */
export class UnopenedRepair {
  readonly #logs: StoreWithDamage;
  /** The result of the last recovery, which need not run again before the files change. */
  #refusal: DamagedLogError | undefined;

  constructor(logs: StoreWithDamage) {
    this.#logs = logs;
  }

  /** The log is in the store afterwards, unless a batch has no intact copy, a file is missing, or the disk fails. Never rejects. */
  async attempt(order: UnopenedOrder): Promise<void> {
    const { store, damaged } = this.#logs;
    for (let repaired: string | undefined; ;) {
      const log = store.state === 'offline' || store.isClosed ? undefined : damaged.unopened(order.name);
      if (log === undefined) return;
      const refusal = this.#refusal;
      try {
        if (refusal === undefined) return await openLate(this.#logs, log, order.config);
        // The same refusal again shows that the repair has not helped.
        if (refusal.batch === undefined || refusal.message === repaired) return;
        if (!(await repairBatch(this.#logs, log, refusal.batch, order))) return;
        repaired = refusal.message;
        store.context.logger.warn('damaged records are repaired', {
          log: order.name,
          reason: refusal.message,
        });
        this.#refusal = undefined;
      } catch (error) {
        this.#refusal = undefined;
        if (!(error instanceof DamagedLogError || error instanceof DiskError)) throw error;
        if (!damaged.isCurrent(log)) return;
        // The folder may have moved meanwhile.
        if (error instanceof DiskError)
          return error.code === 'not-found' ? undefined : store.onWriteFailure(error);
        this.#refusal = error;
        damaged.set(order.name, error.message);
      }
    }
  }
}
