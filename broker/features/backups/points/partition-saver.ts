// Saves one partition that this broker leads for a restore point. A tiered partition first uploads its stable records as objects.
// The committed batches that no object has are then written to the bucket unchanged, as point files.
//
// For example, the high watermark is 500, and a transaction is open from 400 on. Objects get the offsets below 400, and a point file
// gets 400 to 499. The files of the last point are reused, so an idle partition makes no request.
//
// With a note of the cut, the save ends at the noted offsets, however far the log and its objects have grown since. It also begins at
// the noted start: the segments of records that were deleted since are still on the disk (`cut-notes.ts`). Objects do not wait like that.

import type { Offset } from '../../../../common/base/brand.ts';
import { LeaderEpochs } from '../../../../common/base/leader-epochs.ts';
import { type ChunkPool, releaseChunks } from '../../../../common/base/chunk.ts';
import type {
  SavedPartition,
  SavedPartitionFile,
} from '../../../../common/protocol/generated/record/saved-partition.ts';
import { closes } from '../../../core/metadata/feature-records/fold.ts';
import { transactionTopicName } from '../../../host/coordinator/internal-topics.ts';
import type { BudgetQueue } from '../../../budget/budget-queue.ts';
import type { PartitionLeader } from '../../../host/replication/partition-leader.ts';
import type { HostedTopic } from '../../../host/replication/hosting/hosted-topics.ts';
import { shortenFirstGap } from '../../../log/batch/empty-batches.ts';
import { isCompacted } from '../../../log/log-config.ts';
import type { PartitionLog } from '../../../log/partition-log.ts';
import { readAdmitted } from '../../../log/read/admitted-reads.ts';
import { bytesBetween } from '../../../log/read/bytes-behind.ts';
import { nextOffsetOf, nothingRead, readCold } from '../../../log/read/log-reader.ts';
import type { BrokerPorts } from '../../../ports.ts';
import type { PointStore } from '../../bucket/points/point-store.ts';
import type { TieredStorage } from '../../tiering/tiered-storage.ts';
import type { LeaderObjectManager } from '../../tiering/upload/leader-object-manager.ts';
import {
  reusableFiles,
  earlierEndIn,
  fileBytes,
  filesBeforeCompaction,
  fileWithDeletedRecords,
  smallFileBytes,
} from '../rules/points/reusable-files.ts';
import { areOutdatedAffordable, outdatedByCompaction } from '../rules/points/outdated-files.ts';
import { firstEndingAfter } from '../../bucket/rules/points/file-list.ts';
import type { CutNote } from './cut-notes.ts';

export interface SaverContext {
  readonly ports: Pick<BrokerPorts, 'clock' | 'crc32c' | 'timers'>;
  readonly tiered: TieredStorage;
  readonly store: PointStore;
  readonly pool: ChunkPool;
  /** Limits the number of point files that are in memory at once. */
  readonly copying: BudgetQueue;
}

export interface SaveOrder {
  readonly topic: HostedTopic;
  readonly leader: PartitionLeader;
  readonly pointId: string;
  /** The size of the previous files, if they may keep records that compaction has removed. Otherwise 0. */
  readonly outdatedBytes: number;
  /** The partition in the last point, whose point files may be reused. */
  readonly previous: SavedPartition | undefined;
  readonly note?: CutNote | undefined;
  /**
   * Returns false once the controller has asked for another point, or has begun this one again. The save then stops.
   */
  readonly isWanted: () => boolean;
}

/** A point file of 8 MiB is in memory up to three times: when it is sent, when it is read back, and as garbage. */
const fileMemoryBytes = 24 << 20;

async function withFileMemory<Result>(memory: BudgetQueue, work: () => Promise<Result>): Promise<Result> {
  if (!memory.tryReserve(fileMemoryBytes))
    await new Promise<void>((start) => memory.reserve(fileMemoryBytes, start));
  try {
    return await work();
  } finally {
    memory.release(fileMemoryBytes);
  }
}

/** The partition cannot be saved now. */
export class SaveError extends Error {
  override readonly name = 'SaveError';
}

const pollMs = 100;
/**
 * Without a note, the longest wait for open transactions. The point may already have the group offsets of a transaction whose markers
 * have not reached this partition yet. A transaction that stays open for longer is aborted by a restore.
 */
const markersMsMax = 10_000;
/** The save fails if the uploads make no progress for this time. */
const uploadMsMax = 300_000;
const blockBytes = 1 << 20;

/** It is below the log start while the segments of deleted records are still on the disk. */
const firstOffsetOnDisk = (log: PartitionLog): number =>
  log.hasRemoteRecords ? log.localStartOffset : Math.min(log.segments[0]!.baseOffset, log.logStartOffset);

export class PartitionSaver {
  readonly #context: SaverContext;
  readonly #order: SaveOrder;
  #hasOutdatedFiles = false;
  /** The first offset of the point file that is being written. */
  #copyingFrom: number | undefined;

  constructor(context: SaverContext, order: SaveOrder) {
    this.#context = context;
    this.#order = order;
  }

  /** An estimate of the bytes that this save must still upload. Undefined if the save is about to fail. */
  get leftBytes(): number | undefined {
    const { leader, note, previous } = this.#order;
    const { log } = leader.stored;
    if (leader.hasEnded || log.closed) return undefined;
    const manager = this.#context.tiered.objectManagerOf(leader);
    const savedEnd = manager?.isTiered === true ? manager.uploadedEnd : previous?.endOffset;
    const from = Math.max(this.#copyingFrom ?? savedEnd ?? 0, log.localStartOffset);
    return bytesBetween(log, from, note?.endOffset ?? leader.highWatermark);
  }

  /**
   * The result has no `timeMs` yet: the controller sets it. Rejects with SaveError, ObjectStoreError, DiskError and
   * CorruptLogError.
   */
  async save(): Promise<SavedPartition> {
    const { topic, leader, note } = this.#order;
    const { log } = leader.stored;
    const { remoteLogCopyDisable, remoteStorageEnable } = topic.config;
    // A user keeps the records of an untiered topic out of restore points with `remote.log.copy.disable`.
    // For a topic with records in the bucket, that setting only stops the uploads, so the topic is still saved.
    const isLeftOut = remoteLogCopyDisable && !remoteStorageEnable && !log.hasRemoteRecords;
    const wanted = note?.endOffset ?? log.logEndOffset;
    // `__transaction_state` is saved as empty. A restore aborts all open transactions itself, and a restored
    // coordinator might commit some of them.
    const isEmptied = isLeftOut || topic.name === transactionTopicName;
    if (!isEmptied && note === undefined)
      await this.#wait(markersMsMax, () => leader.lastStableOffset >= wanted);
    // A new leader may not know yet which records of earlier epochs are committed, so it could save too few.
    if (!leader.knowsHighWatermark) throw new SaveError('too few replicas are in sync');
    const manager = this.#context.tiered.objectManagerOf(leader);
    const isTiered = manager?.isTiered === true;
    const stableOffset = note?.stableOffset ?? Math.min(wanted, leader.lastStableOffset);
    const objectsEnd = isTiered ? await this.#upload(manager, stableOffset) : 0;
    // A gap has offsets that are neither on this disk nor in an object.
    const gap = manager?.gaps[0];
    if (gap !== undefined) throw new SaveError(`the bucket lacks its offsets ${gap.from} to ${gap.end - 1}`);
    const needsObjects = isTiered || log.hasRemoteRecords;
    const cut = this.#usableNote(needsObjects || isEmptied);
    const ends = cut ?? { endOffset: leader.highWatermark, stableOffset: leader.lastStableOffset };
    const logStart = cut === undefined || needsObjects ? log.logStartOffset : cut.startOffset;
    const startOffset = isEmptied ? ends.endOffset : logStart;
    // An object has the later outcome of a transaction that was open at the cut. So point files get its records.
    const inObjects = Math.min(Math.max(objectsEnd, log.localStartOffset), cut?.stableOffset ?? Infinity);
    const filesOffset = isEmptied || !needsObjects ? startOffset : Math.max(startOffset, inObjects);
    const { topicId, partition: index, cleanedOffset } = log;
    const files =
      isEmptied || filesOffset >= wanted ? [] : await this.#filesFrom(filesOffset, { ...ends, startOffset });
    this.#requireLeader();
    const endOffset = files.at(-1)?.endOffset ?? filesOffset;
    const offsets = {
      startAtCut: cut !== undefined && !isEmptied && cut.startOffset < startOffset ? cut.startOffset : -1,
      startOffset,
      filesOffset,
      endOffset,
      cleanedOffset: this.#hasOutdatedFiles ? outdatedByCompaction : cleanedOffset,
    };
    const epochs = this.#epochsFrom(startOffset).starts.filter((start) => start.startOffset <= endOffset);
    const isCut = cut !== undefined && endOffset <= Math.max(cut.endOffset, startOffset);
    const flags = { isTiered, isLeftOut, isCut };
    // Only a restore fills `lostMarkers`, with the transaction markers that come after the restored records.
    return { topicId, index, timeMs: 0, ...flags, ...offsets, epochs, files, lostMarkers: [] };
  }

  /** Undefined if the log can no longer be saved as it was at the cut. */
  #usableNote(mayLackStart: boolean): CutNote | undefined {
    const { topic, leader, note } = this.#order;
    if (note === undefined) return undefined;
    const { log } = leader.stored;
    const { logStartOffset, partition } = log;
    const { fold } = topic.image;
    // The keys may have reached their new partition only after its note.
    if (fold !== undefined && closes(fold, partition) && logStartOffset > note.startOffset) return undefined;
    const filesOffset = mayLackStart ? Math.max(note.stableOffset, logStartOffset) : note.startOffset;
    return filesOffset < Math.min(note.endOffset, firstOffsetOnDisk(log)) ? undefined : note;
  }

  #requireLeader(): void {
    const { leader, isWanted } = this.#order;
    if (leader.hasEnded || leader.stored.log.closed) throw new SaveError('its leader has changed');
    if (!isWanted() || this.#context.tiered.calls.isClosed) throw new SaveError('the work was ended');
  }

  /** Waits until `isDone`, but at most for `limitMs`. The timeout is not an error. */
  async #wait(limitMs: number, isDone: () => boolean): Promise<void> {
    const { ports, tiered } = this.#context;
    for (const end = ports.clock.monotonic() + limitMs; !isDone() && ports.clock.monotonic() < end;) {
      await tiered.calls.pause(pollMs);
      this.#requireLeader();
    }
  }

  /** Resolves to the end of the objects, which is at least `wanted` unless the topic has stopped its uploads. */
  async #upload(manager: LeaderObjectManager, wanted: number): Promise<number> {
    const { tiered } = this.#context;
    // Unlike `uploadedEnd`, this waits for the whole listing of a new leader, which finds the gaps.
    const end = (): number => manager.uploaded?.end ?? this.#order.leader.stored.log.logStartOffset;
    const problem = (): string | undefined =>
      (tiered.bucket.link.ownership.problem ?? tiered.check.problem)?.message;
    // `hurry` makes the manager upload these records as soon as they are stable.
    if (end() < wanted) manager.hurry(wanted);
    while (end() < wanted && manager.isTiered) {
      const before = end();
      await this.#wait(uploadMsMax, () => end() > before || !manager.isTiered || problem() !== undefined);
      if (end() <= before && manager.isTiered)
        throw new SaveError(problem() ?? 'its uploads make no progress');
    }
    return end();
  }

  #epochsFrom(offset: number): LeaderEpochs {
    const { leader, note } = this.#order;
    const { epochs, logStartOffset } = leader.stored.log;
    if (note === undefined || offset >= logStartOffset) return epochs;
    const all = new LeaderEpochs(note.epochs);
    // A mirror may have copied further epochs since.
    for (const { epoch, startOffset } of epochs.starts)
      if (epoch > (all.latest()?.epoch ?? -1)) all.assign(epoch, startOffset);
    return all;
  }

  #epochBefore(offset: number): number {
    return this.#epochsFrom(offset - 1).epochFor((offset - 1) as Offset) ?? -1;
  }

  async #filesFrom(
    from: number,
    ends: Pick<CutNote, 'startOffset' | 'endOffset' | 'stableOffset'>,
  ): Promise<SavedPartitionFile[]> {
    const { leader, previous, pointId, outdatedBytes } = this.#order;
    const { log, expiredEnd } = leader.stored;
    const keepsOutdated = isCompacted(log.config) && areOutdatedAffordable(outdatedBytes, log.size);
    const reusable = reusableFiles(previous, {
      from,
      highWatermark: ends.endOffset,
      cleanedOffset: log.cleanedOffset,
      expiredEnd,
      keepsOutdated,
      pointId,
      epochBefore: (offset) => this.#epochBefore(offset),
    });
    const reusedEnd = reusable.at(-1)?.endOffset ?? Infinity;
    this.#hasOutdatedFiles = reusable.length > 0 && previous?.cleanedOffset !== log.cleanedOffset;
    const outdated = keepsOutdated ? undefined : fileWithDeletedRecords(reusable, ends.startOffset);
    let files = outdated === undefined ? reusable : [];
    const earlier = outdated ? [outdated] : filesBeforeCompaction(previous, log.cleanedOffset);
    // The new first file must end where the old one did, however small it is. Only then do the others continue it.
    const bytesMin = (): number =>
      next() < (outdated?.endOffset ?? 0) && reusable.length > 1 ? 0 : smallFileBytes;
    const next = (): number => files.at(-1)?.endOffset ?? from;
    let { endOffset: end, stableOffset } = ends;
    // Meanwhile, compaction keeps tombstones and markers, because the files may already have their records.
    using _ = leader.stored.beginPointSave();
    while (next() < end) {
      this.#copyingFrom = next();
      files.push(
        await withFileMemory(this.#context.copying, () => this.#writeFile(next(), end, earlier, bytesMin())),
      );
      if (next() === outdated?.endOffset) files = files.concat(reusable.slice(1));
      // Compaction may have removed a record meanwhile because of a newer one that was not stable. The point files then need the
      // newer record too, and the marker of its transaction.
      if (leader.stored.cleaningEnd > stableOffset) {
        end = leader.highWatermark;
        stableOffset = leader.lastStableOffset;
      }
    }
    // A cleaning may have begun before this save. The next attempt copies the whole log.
    if (next() > reusedEnd && leader.stored.expiredEnd > reusedEnd)
      throw new SaveError('tombstones have expired during the copy');
    return files;
  }

  async #writeFile(
    baseOffset: number,
    wantedEnd: number,
    earlier: readonly SavedPartitionFile[],
    bytesMin: number,
  ): Promise<SavedPartitionFile> {
    const { ports, pool, store, tiered } = this.#context;
    const { leader, pointId } = this.#order;
    const { log } = leader.stored;
    const parts: Uint8Array[] = [];
    let endOffset = baseOffset;
    let limitOffset = wantedEnd;
    let bytes = 0;
    const replaced = earlier[firstEndingAfter(earlier, baseOffset)];
    // A small rest of one earlier file may be merged with the whole next one.
    const bytesMax = replaced === undefined ? fileBytes : fileBytes + smallFileBytes;
    let hasEnded = false;
    while (!hasEnded && bytes < bytesMax && endOffset < limitOffset) {
      this.#requireLeader();
      const range = { offset: endOffset, limitOffset, maxBytes: blockBytes, minOneBatch: true };
      const read = await readAdmitted(log, range, 'background', () =>
        log.closed ? nothingRead : readCold(log, range, { pool, crc32c: ports.crc32c }),
      );
      const copies = read.parts.map((part) => new Uint8Array(part));
      releaseChunks(read.chunks);
      // The empty batch for a gap may begin within the file before, which has other batches for those offsets.
      if (copies.length > 0) shortenFirstGap(copies[0]!, endOffset, ports.crc32c);
      // Compaction has replaced all remaining records by newer ones, so the file needs those.
      if (read.bytes === 0 && limitOffset < Math.min(leader.stored.cleaningEnd, leader.highWatermark)) {
        limitOffset = leader.highWatermark;
        continue;
      }
      // A read silently skips segments that retention has deleted meanwhile, which would leave a gap in the point file.
      if (read.bytes === 0 || firstOffsetOnDisk(log) > endOffset)
        throw new SaveError('records were deleted during the copy');
      for (const batches of copies) {
        const length = earlierEndIn(batches, { bytes, endOffset }, earlier, bytesMin) ?? batches.length;
        if (length > 0) {
          parts.push(batches.subarray(0, length));
          endOffset = nextOffsetOf(parts);
          bytes += length;
        }
        hasEnded = length < batches.length;
        if (hasEnded) break;
      }
      await tiered.copyRate.take(read.bytes);
    }
    this.#requireLeader();
    const place = { pointId, baseOffset, endOffset, leaderEpoch: this.#epochBefore(endOffset) };
    return store.writePointFile({ topicId: log.topicId, index: log.partition }, place, parts, replaced);
  }
}
