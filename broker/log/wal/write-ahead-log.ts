// The write-ahead log of one disk, shared by all its durable partitions. An appended batch survives a power cut once `onDurable`
// has reported it. The format is in wal-format.ts, the files are in wal-ring.ts, recovery is in wal-recovery.ts.
//
// Rules:
// - At most one write is in flight. Appends during that write form the next group. There is no timer: an idle
//   disk commits at once, a slow one gets larger groups.
// - The entries of one partition keep their order. A small append may pass the waiting batches of other partitions.
// - `onDurable(nextOffset)` is called at most once per client and group, in order. Truncated batches are never reported, even if
//   they were in flight.
// - A failed write is final. `onFailure` is called once, nothing is retried or reported after it, and later calls do nothing.
//   Only a write that finds no space is repeated (wal-writes.ts).
// - When the ring is full of live data, groups wait until `release` frees a file. If only more disk space can help, `isStalled` is
//   true. Callers must then reject writes at once, since they might wait forever.
// - A file with a truncation, start offset or drop is freed only by a checkpoint that began after it (`mark`). Otherwise truncated
//   records could reappear. A replay must read such entries before it trusts a recovery point, which may be above the truncation.
// - After `open`, the entries can be read repeatedly. Then `reset` declares them dead, and opens the log for appends. New entries never
//   go into the last file of an earlier run.

import { assert } from '../../../common/base/assert.ts';
import type { Offset, PartitionId, TopicId } from '../../../common/base/brand.ts';
import type { Crc32c } from '../../../common/port/checksum.ts';
import type { Disk } from '../../../common/port/disk.ts';
import type { Logger } from '../../../common/port/logger.ts';
import type { Random } from '../../../common/port/random.ts';
import { batchBytes, batchMagic, currentMagic } from '../../../common/protocol/record-batch.ts';
import { openWalFiles, type WalFile } from './wal-file.ts';
import {
  appendEntryBytes,
  blockBytes,
  entryKind,
  headBytes,
  headerBytes,
  roundUp,
  type WalRingId,
} from './wal-format.ts';
import { type SyncedRun, WalClient, WalGroup } from './wal-group.ts';
import { WalGroupPool } from './wal-group-pool.ts';
import { WalGrowth } from './wal-growth.ts';
import { WalHistory, walKey } from './wal-history.ts';
import { WalMemory } from './wal-reader.ts';
import { scanRing } from './wal-recovery.ts';
import { reservedBytes, type WalLimits, WalRing } from './wal-ring.ts';
import { WalWrites } from './wal-writes.ts';

export interface WalOptions {
  readonly disk: Disk;
  readonly directory: string;
  readonly crc32c: Crc32c;
  readonly random: Random;
  readonly logger: Logger;
  readonly limits: WalLimits;
  /** `durableGroup` at the last shutdown, if that was clean. */
  readonly closedAt?: number | undefined;
  /** Called once, when the disk has failed. Nothing becomes durable after that. */
  readonly onFailure: (error: Error) => void;
}

export interface WalUsage {
  readonly liveBytes: number;
  readonly ringBytes: number;
  /** 0 to 1. */
  readonly share: number;
}

/** The pending bytes would exceed `pendingBytesMax`. */
export class WalOverflowError extends Error {
  override readonly name = 'WalOverflowError';
}

type State = 'recovered' | 'open' | 'closing' | 'failed' | 'closed';

const sequenceBeforeFirst = -1;
/** Larger appends pass no others. They would take the little room that full groups have. */
const smallAppendBytes = 16 << 10;

export class WriteAheadLog {
  readonly #options: WalOptions;
  readonly #ring = new WalRing();
  #history: WalHistory | undefined;
  #ringId: WalRingId;
  #sequence = sequenceBeforeFirst;
  #state: State = 'recovered';
  readonly #growth: WalGrowth;
  /** Files whose size differs from `fileBytes`. They are removed once the log has moved on. */
  readonly #retired: WalFile[] = [];

  readonly #clients = new Map<string, WalClient>();
  #open: WalGroup;
  readonly #queue: WalGroup[] = [];
  readonly buffers: WalGroupPool;
  readonly writes: WalWrites = new WalWrites(() => this.#state === 'open');
  #inFlight = false;
  /** The durable group whose clients are being notified. */
  #reporting: WalGroup | undefined;
  #commitAsked = false;
  #pendingBytes = 0;
  #controls = 0;
  #durableControls = 0;
  #idleWaiters: (() => void)[] = [];

  private constructor(options: WalOptions, files: readonly WalFile[], history: WalHistory) {
    const { fileBytes, filesMax, usualFiles = filesMax, groupBytes } = options.limits;
    assert(filesMax >= usualFiles && usualFiles >= 2, 'a ring has at least two files');
    assert(fileBytes % blockBytes === 0 && groupBytes % blockBytes === 0, 'sizes are whole blocks');
    assert(groupBytes <= fileBytes - reservedBytes, 'a group fits into a file');
    this.#options = options;
    this.#history = history;
    const { scan } = history;
    this.#ringId = scan.ringId ?? { high: options.random.uint32(), low: options.random.uint32() };
    this.#growth = new WalGrowth({
      ...options,
      ring: this.#ring,
      fileNumberMax: Math.max(0, ...files.map((file) => file.number)),
      onEnd: () => this.#pump(),
      onFailure: (error) => this.#fail(error),
    });
    // The file of the newest group comes last: it is written again only when the log has moved on.
    const order = [...files.filter((file) => file !== scan.tail), ...(scan.tail ? [scan.tail] : [])];
    for (const file of order) (file.size === fileBytes ? this.#ring.free : this.#retired).push(file);
    this.buffers = new WalGroupPool(options.disk, options.limits.groupBytes);
    this.#open = this.buffers.take(0);
  }

  /** Opens the files and finds the existing entries. Throws WalDamagedError and DiskError. */
  static async open(options: WalOptions): Promise<WriteAheadLog> {
    const { disk, directory, crc32c, logger } = options;
    const files = await openWalFiles(disk, directory);
    try {
      const memory = new WalMemory(Math.max(0, ...files.map(({ size }) => size)));
      const scan = await scanRing(files, crc32c, memory, options.closedAt);
      // The last group is valid but may not be durable: the process may have died before the write completed.
      if (options.closedAt === undefined) await scan.tail?.file.sync();
      const groups = scan.live.reduce((sum, file) => sum + file.groups.length, 0);
      logger.info('write-ahead log scanned', { directory, files: files.length, groups });
      return new WriteAheadLog(options, files, new WalHistory(scan, crc32c, memory));
    } catch (error) {
      for (const file of files) file.file.close();
      throw error;
    }
  }

  /** The entries of an earlier run, until `reset` is called. */
  get history(): WalHistory {
    assert(this.#history !== undefined, 'the log was opened for appends');
    return this.#history;
  }

  /**
   * Declares all entries dead, durably, and opens the log for appends. The caller has already made their effects durable. The numbers
   * of new groups are above `coveredGroup`, even if the files were lost.
   */
  async reset(coveredGroup: number = sequenceBeforeFirst): Promise<void> {
    const { tail, tailEnd, lastHeader, generationMax } = this.history.scan;
    const ring = this.#ring;
    this.#history = undefined;
    ring.generation = generationMax;
    if (tail === undefined || lastHeader === undefined) {
      if (ring.free.length === 0) ring.free.push(await this.#growth.makeFile());
      assert(ring.place(blockBytes) === 'write', 'a new ring has a file');
      this.#sequence = coveredGroup;
      await this.#writeNote();
    } else {
      this.#sequence = lastHeader.sequence;
      ring.followOn(lastHeader);
      tail.generation = lastHeader.generation;
      if (lastHeader.firstLive <= tail.generation) await this.#declareDead(tail, tailEnd);
    }
    await this.#growth.ensureTwoFiles();
    // An administrator changes the size of the files to erase their records. A quiet broker might write no group for long.
    if (this.#retired.length > 0 && ring.place(blockBytes) === 'write') {
      await this.#writeNote();
      this.#removeRetired();
    }
    this.#state = 'open';
    this.#growth.barIfFull(blockBytes);
  }

  /** Returns the handle of a partition. It stays the same until the partition is dropped. The last `onDurable` is used. */
  client(topicId: TopicId, partition: PartitionId, onDurable: (nextOffset: Offset) => void): WalClient {
    const key = walKey(topicId, partition);
    let client = this.#clients.get(key);
    if (client === undefined) {
      client = new WalClient(topicId, partition, onDurable);
      this.#clients.set(key, client);
    }
    client.onDurable = onDurable;
    return client;
  }

  /** Copies whole, valid batches into a group. Their base offset and leader epoch must be set. */
  append(client: WalClient, bytes: Uint8Array): void {
    if (!this.#accepts(client)) return;
    if (this.#pendingBytes + bytes.byteLength > this.#options.limits.pendingBytesMax)
      throw new WalOverflowError(`more than ${this.#options.limits.pendingBytesMax} bytes wait for the disk`);
    const before = this.#pendingBytes;
    for (let at = 0, group = this.#firstGroupFor(client, bytes); at < bytes.byteLength; group = this.#open) {
      assert(batchMagic(bytes, at) === currentMagic, 'only batches of the current format are appended');
      const used = group.usedBytes;
      const next = group.append(client, bytes, at);
      this.#pendingBytes += group.usedBytes - used;
      if (next === at && group === this.#open)
        this.#seal(batchBytes(bytes, at) + headBytes + appendEntryBytes);
      at = next;
    }
    assert(this.#pendingBytes > before, 'an append has at least one batch');
  }

  /** The first group of the queue may be in flight. So a small append tries the second, unless it would pass an entry that concerns it. */
  #firstGroupFor(client: WalClient, bytes: Uint8Array): WalGroup {
    const queue = this.#queue;
    if (queue.length < 2 || bytes.byteLength > smallAppendBytes) return this.#open;
    const { group } = client;
    const hasLaterEntry = group !== queue[0] && group !== queue[1] && group?.has(client) === true;
    return hasLaterEntry || this.#controls > this.#durableControls ? this.#open : queue[1]!;
  }

  /** Records that the partition's log was truncated to `end`. */
  truncate(client: WalClient, end: Offset, onDurable?: () => void): void {
    if (!this.#accepts(client)) return;
    this.#ring.truncate(client, end);
    for (const group of this.#pendingGroups()) group.truncate(client, end);
    this.#control(client, entryKind.truncate, { at: end, onDurable });
  }

  /**
   * Records that the partition's segments are durable below an offset, which `onDurable` then reports. The entry stays until a checkpoint
   * has reached that offset.
   */
  synced(client: WalClient, run: SyncedRun): void {
    if (!this.#accepts(client)) return;
    const used = this.#open.usedBytes;
    if (this.#open.synced(client, run)) this.#pendingBytes += this.#open.usedBytes - used;
    else {
      this.#seal(0);
      this.synced(client, run);
    }
  }

  /** Bytes of the partition's batches in the open group. */
  openBytes(client: WalClient): number {
    return this.#open.bytesOf(client);
  }

  startOffset(client: WalClient, start: Offset, onDurable?: () => void): void {
    if (!this.#accepts(client)) return;
    this.#control(client, entryKind.startOffset, { at: start, onDurable });
  }

  /** Records that the partition was deleted. The handle must not be used after that. With `onDurable`, the partition may return. */
  drop(client: WalClient, onDurable?: () => void): void {
    if (!this.#accepts(client)) return;
    this.#ring.forget(client);
    for (const group of this.#pendingGroups()) group.forget(client);
    const key = walKey(client.topicId, client.partition);
    const onDropped = (): void => {
      this.#ring.active!.drops.add(key);
      onDurable!();
    };
    this.#control(client, entryKind.drop, { at: 0, onDurable: onDurable && onDropped });
    client.dropped = true;
    this.#clients.delete(key);
  }

  /** True if a start could still read an entry that has dropped the partition. */
  hasDrop({ topicId, partition }: WalClient): boolean {
    const key = walKey(topicId, partition);
    return [...this.#ring.live, ...this.#ring.free].some(({ drops }) => drops.has(key));
  }

  /** Writes everything that was added. Called at the end of a turn. */
  commit(): void {
    if (this.#open.isEmpty && this.#queue.length === 0) return;
    this.#commitAsked = true;
    this.#pump();
  }

  /** True if `append` would accept `bytes` more in `batches` batches, in any number of calls. */
  hasRoom(bytes: number, batches: number): boolean {
    const entries = batches * (appendEntryBytes + headBytes);
    if (this.#isShort(bytes) && this.#ring.live.length <= 1) return false;
    if (this.writes.isOutOfSpace || !this.#growth.canHold(bytes + entries)) return false;
    return this.#pendingBytes + bytes + entries <= this.#options.limits.pendingBytesMax;
  }

  /**
   * True if new entries might never become durable: the only file has no room for a group, and the disk has no space for another.
   * No checkpoint helps then. This is known before anything has to wait. Also true while a write waits for space.
   */
  get isStalled(): boolean {
    return this.writes.isOutOfSpace || (this.#isShort(0) && this.#ring.live.length <= 1);
  }

  /** True if `bytes` more would have to wait for a checkpoint, because the disk has no space for another file. */
  needsRelease(bytes: number): boolean {
    return this.#isShort(bytes) && this.#ring.live.length > 1;
  }

  /** False if an entry that is added now may have to wait for a checkpoint. */
  get hasPlaceForEntry(): boolean {
    const padding = (this.#queue.length + 1) * blockBytes;
    const bytes = this.#pendingBytes + padding + this.#options.limits.groupBytes;
    return this.#ring.hasPlace(bytes) || this.#growth.willHold(bytes);
  }

  #isShort(bytes: number): boolean {
    const { groupBytes } = this.#options.limits;
    return (
      this.#growth.isOutOfSpace &&
      !this.#ring.hasPlace(this.#pendingBytes + Math.max(bytes, groupBytes) + groupBytes)
    );
  }

  /** Retries the creation of a file for which the disk had no space. */
  growAgain(): void {
    if (this.#state === 'open') this.#growth.again();
  }

  /** Appended bytes that are not durable yet. */
  pendingBytes(): number {
    return this.#pendingBytes;
  }

  /** Lets the log grow to `bytes` on demand, within its limits. Returns the granted size. */
  allow(bytes: number): number {
    const granted = this.#growth.allow(bytes);
    if (this.#state === 'open' && this.#queue.length > 0) this.#pump();
    return granted;
  }

  usage(): WalUsage {
    const liveBytes = this.#ring.liveBytes;
    const { ringBytes } = this.#growth;
    // A large group may wait although few files are live. It needs a checkpoint as if the ring were full.
    const waits = this.#queue.length > 0 && !this.#inFlight && this.#growth.running === undefined;
    return { liveBytes, ringBytes, share: waits && this.#ring.live.length > 1 ? 1 : liveBytes / ringBytes };
  }

  /**
   * Number of the newest durable group. Its entries, and all before them, are in the page cache of the segments too. Entries that are
   * added later belong to groups with higher numbers.
   */
  get durableGroup(): number {
    return this.#history?.scan.lastHeader?.sequence ?? this.#sequence;
  }

  /** Call this before a checkpoint reads what it makes durable, and pass the result to `release` after the checkpoint. */
  mark(): number {
    return this.#controls;
  }

  /** Frees the oldest files whose entries a checkpoint covers. `recoveryPoint` returns undefined for a deleted partition. */
  release(
    recoveryPoint: (topicId: TopicId, partition: PartitionId) => Offset | undefined,
    mark: number,
  ): void {
    if (this.#state !== 'open') return;
    assert(mark <= this.#controls, 'a checkpoint covers only existing entries');
    this.#ring.release((client) => recoveryPoint(client.topicId, client.partition), mark);
    this.#growth.released();
    this.#pump();
  }

  /** Writes the pending groups that fit into the ring, waits for them, and closes the files. */
  async close(): Promise<void> {
    if (this.#state === 'closed' || this.#state === 'closing') return;
    if (this.#state === 'open') {
      this.#commitAsked = true;
      this.#state = 'closing';
    }
    this.writes.resume();
    const idle = new Promise<void>((resolve) => this.#idleWaiters.push(resolve));
    this.#pump();
    await idle;
    await this.#growth.running;
    this.#state = 'closed';
    this.#ring.close();
    for (const file of this.#retired) file.file.close();
  }

  /**
   * Returns false after a failure. Entries other than appends have no size limit: they are small, and describe what has happened
   * already.
   */
  #accepts(client: WalClient): boolean {
    assert(!client.dropped, 'the partition was dropped');
    if (this.#state === 'failed') return false;
    assert(this.#state === 'open', 'the write-ahead log is not open for appends');
    return true;
  }

  #control(
    client: WalClient,
    kind: 2 | 3 | 4,
    entry: { readonly at: number; readonly onDurable: (() => void) | undefined },
  ): void {
    const number = ++this.#controls;
    const used = this.#open.usedBytes;
    if (!this.#open.control(client, kind, entry.at, number)) {
      this.#seal(0);
      const fits = this.#open.control(client, kind, entry.at, number);
      assert(fits, 'an empty group has room for an entry');
      this.#pendingBytes += this.#open.usedBytes;
    } else this.#pendingBytes += this.#open.usedBytes - used;
    if (entry.onDurable !== undefined) this.#open.callbacks.push(entry.onDurable);
  }

  *#pendingGroups(): Generator<WalGroup, void, undefined> {
    if (this.#reporting !== undefined) yield this.#reporting;
    yield* this.#queue;
    yield this.#open;
  }

  /** Closes the open group. The next one has room for at least `bytes`. */
  #seal(bytes: number): void {
    const needed = roundUp(headerBytes + bytes);
    assert(needed <= this.#growth.groupBytesMax, 'a batch is larger than a file of the write-ahead log');
    if (!this.#open.isEmpty) this.#queue.push(this.#open);
    else this.buffers.giveBack(this.#open);
    this.#open = this.buffers.take(needed);
  }

  /** Starts the next write unless one is in flight. */
  #pump(): void {
    if (this.#inFlight) return;
    if (this.#state !== 'open' && this.#state !== 'closing') return this.#notifyIdle();
    if (this.#queue.length === 0 && this.#commitAsked && !this.#open.isEmpty) this.#seal(0);
    const group = this.#queue[0];
    if (group === undefined) {
      this.#commitAsked = false;
      return this.#notifyIdle();
    }
    assert(!group.isEmpty, 'a queued group has entries');
    const placement = this.#ring.place(group.paddedBytes);
    if (placement === 'write') this.#ring.pin(group);
    this.#growth.early(placement === 'wait' ? group.paddedBytes : 0);
    if (placement === 'wait') {
      if (this.#growth.running === undefined) this.#notifyIdle();
      return;
    }
    this.#inFlight = true;
    const write = placement === 'note' ? this.#writeNote() : this.#writeGroup(group);
    write.then(
      () => this.#onWritten(placement === 'note' ? undefined : group),
      (error: unknown) => this.#fail(error),
    );
  }

  #onWritten(group: WalGroup | undefined): void {
    this.#inFlight = false;
    // After a failure elsewhere, `close` does not wait for this write.
    if (this.#state === 'failed' || this.#state === 'closed') return this.#notifyIdle();
    this.#reporting = group;
    if (group !== undefined) {
      const oldest = this.#queue.shift();
      assert(oldest === group, 'groups become durable in their order');
      this.#pendingBytes -= group.usedBytes;
      this.#durableControls = Math.max(this.#durableControls, group.lastControl);
      assert(
        this.#queue.length > 0 || this.#pendingBytes === this.#open.usedBytes,
        'the pending bytes are those of the pending groups',
      );
      this.#removeRetired();
    }
    // Starts the next write first, so that the device is busy while the clients of this group are notified.
    this.#pump();
    if (group !== undefined) this.#report(group);
  }

  #report(group: WalGroup): void {
    for (let slot = 0; slot < group.clients.length; slot++) {
      const nextOffset = group.acks[slot] as number;
      if (nextOffset >= 0) (group.clients[slot] as WalClient).onDurable(nextOffset as Offset);
    }
    for (const callback of group.callbacks) callback();
    this.#reporting = undefined;
    this.buffers.giveBack(group);
    this.writes.onWritten();
  }

  #writeGroup(group: WalGroup): Promise<void> {
    const ring = this.#ring;
    const { active } = ring;
    assert(active !== undefined, 'a group is placed before it is written');
    assert(
      group.isEmpty || active.position + group.paddedBytes <= active.size,
      'entries end within their file',
    );
    const header = { generation: active.generation, firstLive: ring.firstLive };
    const bytes = group.seal(
      { ...header, sequence: this.#sequence + 1, ringId: this.#ringId },
      this.#options.crc32c,
    );
    const { file, position } = active;
    const onWritten = (): void => {
      this.#sequence++;
      ring.written(header, bytes.byteLength);
    };
    return file
      .writeDurable(bytes, position)
      .then(onWritten, (error: unknown) => this.writes.repeat(file, bytes, position, error).then(onWritten));
  }

  /** Writes a group without entries. Only its header matters. */
  #writeNote(): Promise<void> {
    return this.#writeGroup(new WalGroup(this.#options.disk.allocateAligned(blockBytes)));
  }

  /** Declares all entries in the ring dead, by a header that names the next generation as the first live one. */
  async #declareDead(tail: WalFile, position: number): Promise<void> {
    const ring = this.#ring;
    const note = new WalGroup(this.#options.disk.allocateAligned(blockBytes));
    const header = { generation: tail.generation, firstLive: ring.generation + 1 };
    const place = { ...header, sequence: this.#sequence + 1, ringId: this.#ringId };
    await tail.file.writeDurable(note.seal(place, this.#options.crc32c), position);
    this.#sequence++;
    ring.durableFirstLive = header.firstLive;
  }

  /**
   * Removes the files of another size. The newest group is in a file of the right size now, so a start does not need them. If a
   * file cannot be removed, the next start tries again.
   */
  #removeRetired(): void {
    const { disk, logger } = this.#options;
    for (const { file } of this.#retired.splice(0)) {
      file.close();
      try {
        disk.remove(file.path);
      } catch (error) {
        logger.warn('a write-ahead file was not removed', { path: file.path, error });
      }
    }
  }

  #fail(reason: unknown): void {
    this.#inFlight = false;
    if (this.#state === 'failed') return this.#notifyIdle();
    this.#state = 'failed';
    this.#queue.length = 0;
    this.#open.clear();
    this.#pendingBytes = 0;
    const error = reason instanceof Error ? reason : new Error(String(reason));
    this.#options.logger.error('write-ahead log failed', { directory: this.#options.directory, error });
    this.#options.onFailure(error);
    this.#notifyIdle();
  }

  #notifyIdle(): void {
    for (const resolve of this.#idleWaiters.splice(0)) resolve();
  }
}
