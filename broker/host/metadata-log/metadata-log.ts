// Commits metadata records. With a single voter, a record is committed once it is durable in the log. `append` writes its records as one
// batch, so all or none are committed. One append is in flight at a time; the caller collects records meanwhile.

import { assert } from '../../../common/base/assert.ts';
import { leaderEpoch, type LeaderEpoch, type Offset } from '../../../common/base/brand.ts';
import type { MetadataDelta } from '../../core/metadata/delta.ts';
import type { MetadataImage } from '../../core/metadata/image.ts';
import type { MetadataRecord } from '../../core/metadata/metadata-record.ts';
import type { Clock } from '../../../common/port/clock.ts';
import { DiskError } from '../../../common/port/disk.ts';
import type { Timers } from '../../../common/port/timers.ts';
import type { CommitLog } from './commit-log.ts';
import { encodeMetadataRecords, metadataBatchOf } from './metadata-batch.ts';
import { type MetadataFolderOptions, openMetadataFolder } from './metadata-folder.ts';
import { writeSnapshot, type SnapshotId, type SnapshotTools } from './metadata-snapshot.ts';
import type { RaftLog } from './raft-log.ts';

export interface MetadataLogOptions extends MetadataFolderOptions {
  readonly clock: Clock;
  /** Given if the event loop also serves clients. */
  readonly timers?: Timers;
  /** Bytes of records after a snapshot that trigger the next one (metadata.log.max.record.bytes.between.snapshots). */
  readonly snapshotBytes?: number;
}

export const snapshotBytesDefault: number = 20 << 20;

export interface OpenedMetadataLog {
  readonly log: MetadataLog;
  readonly image: MetadataImage;
  /** All changes from the empty image to this one. */
  readonly delta: MetadataDelta;
}

export class MetadataLog implements CommitLog {
  readonly #options: MetadataLogOptions;
  readonly #tools: SnapshotTools;
  readonly #log: RaftLog;
  readonly #epoch: LeaderEpoch;
  #snapshotting: Promise<void> | undefined;
  #isClosed = false;

  private constructor(options: MetadataLogOptions, tools: SnapshotTools, log: RaftLog) {
    this.#options = options;
    this.#tools = tools;
    this.#log = log;
    this.#epoch = leaderEpoch(Math.max(1, log.epoch));
  }

  /** Rejects with MetadataLogError when the log is damaged or unreadable, and with DiskError. */
  static async open(options: MetadataLogOptions): Promise<OpenedMetadataLog> {
    const { log, delta, tools } = await openMetadataFolder(options);
    return { log: new MetadataLog(options, tools, log), image: delta.toImage(), delta };
  }

  /** The offset of the next record. */
  get endOffset(): Offset {
    return this.#log.endOffset;
  }

  /** True after a failed sync: the log accepts no more records. */
  get isFailed(): boolean {
    return this.#log.isFailed;
  }

  /**
   * Resolves with the offset of the first record once all are committed. Rejects with MetadataLogError: `append-failed` when nothing was
   * written, `failed` when the result is unknown.
   */
  async append(records: readonly MetadataRecord[]): Promise<Offset> {
    assert(records.length > 0, 'an append has records');
    const encoded = await encodeMetadataRecords(records, this.#options.timers);
    const baseOffset = this.#log.endOffset;
    const place = { baseOffset, epoch: this.#epoch, timestamp: this.#options.clock.wall() };
    await this.#log.append(metadataBatchOf(encoded, place, this.#options.crc32c));
    return baseOffset;
  }

  /**
   * Starts a snapshot when enough was written since the last one. `image` is the state of the whole log. Resolves when the next append
   * may start; the snapshot is written in the background. Never rejects: without a snapshot, only start-up takes longer.
   */
  async maybeSnapshot(image: MetadataImage): Promise<void> {
    const threshold = this.#options.snapshotBytes ?? snapshotBytesDefault;
    if (this.isFailed || this.#isClosed || this.#snapshotting !== undefined) return;
    if (this.#log.bytesSinceSnapshot < threshold) return;
    assert(image.lastContainedOffset === this.endOffset - 1, 'a snapshot is of the whole log');
    const id = { endOffset: this.endOffset, epoch: this.#epoch };
    try {
      await this.#log.roll();
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      this.#options.logger.warn('the metadata log was not rolled', { reason: error.message });
      return;
    }
    this.#snapshotting = this.#writeSnapshot(image, id).finally(() => {
      this.#snapshotting = undefined;
    });
  }

  async #writeSnapshot(image: MetadataImage, id: SnapshotId): Promise<void> {
    const { logger, clock } = this.#options;
    try {
      const bytes = await writeSnapshot(this.#tools, image, { ...id, timestamp: clock.wall() });
      await this.#log.replaceBy(id);
      logger.info('metadata snapshot written', { endOffset: id.endOffset, bytes });
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      logger.warn('metadata snapshot not written', { endOffset: id.endOffset, reason: error.message });
    }
  }

  /** The caller has no append in flight. */
  async close(): Promise<void> {
    if (this.#isClosed) return;
    this.#isClosed = true;
    await this.#snapshotting;
    await this.#log.close();
  }
}
