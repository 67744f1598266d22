// A group of the write-ahead log while it collects entries: the bytes of one write, and the clients that wait for it.
//
// Invariants:
// - Appended bytes are copied at once, so the caller may reuse its memory.
// - A client has one slot per group, however often it appends.
// - In the steady state, an append allocates no memory.
//
// `acks[slot]` is the end offset of the client's log after this group, or -1 when there is nothing to report. `pins[slot]` is the
// recovery point that a checkpoint must reach before the group's file can be reused, or -1.

import { assert } from '../../../common/base/assert.ts';
import type { EpochPair } from '../../../common/base/leader-epochs.ts';
import type { Offset, PartitionId, TopicId } from '../../../common/base/brand.ts';
import type { Crc32c } from '../../../common/port/checksum.ts';
import {
  batchBaseOffset,
  batchBytes,
  batchLastOffsetDelta,
  batchLeaderEpoch,
} from '../../../common/protocol/record-batch.ts';
import {
  appendEntryBytes,
  dropEntryBytes,
  encodeKey,
  entryKind,
  headBytes,
  headerBytes,
  roundUp,
  offsetEntryBytes,
  type WalHeader,
  writeHeader,
  writeUint64,
} from './wal-format.ts';

/** Handle of a partition in the write-ahead log. Only the write-ahead log changes it. */
export class WalClient {
  readonly topicId: TopicId;
  readonly partition: PartitionId;
  readonly key: Uint8Array;
  onDurable: (nextOffset: Offset) => void;
  dropped = false;
  group: WalGroup | undefined;
  slot = 0;
  /** Bytes of its batches in `group`. */
  groupBytes = 0;

  constructor(topicId: TopicId, partition: PartitionId, onDurable: (nextOffset: Offset) => void) {
    this.topicId = topicId;
    this.partition = partition;
    this.key = encodeKey(topicId, partition);
    this.onDurable = onDurable;
  }
}

/** The segments of a log are durable below `end`. `epochs` are those of its last batches. */
export interface SyncedRun {
  readonly end: number;
  readonly epochs: readonly EpochPair[];
}

const bytesOfRun = (run: SyncedRun | undefined): number =>
  run === undefined ? 0 : (1 + 2 * run.epochs.length) * offsetEntryBytes;

export class WalGroup {
  readonly capacity: number;
  readonly clients: WalClient[] = [];
  readonly acks: number[] = [];
  readonly pins: number[] = [];
  readonly callbacks: (() => void)[] = [];
  /** Number of the last entry that is not an append, as `WriteAheadLog.mark` counts them; 0 for none. */
  lastControl = 0;
  entryCount = 0;
  readonly #bytes: Uint8Array;
  readonly #view: DataView;
  #table: Uint8Array = new Uint8Array(4096);
  #tableView: DataView = new DataView(this.#table.buffer);
  #payloadEnd: number = headerBytes;
  #tableEnd = 0;
  /** `seal` adds their entries to the table. They hold after all other entries of the group. */
  readonly #synced = new Map<WalClient, SyncedRun>();
  #syncedBytes = 0;
  /** Position, client and leader epoch of the last table entry, if it is an append: more batches can be added to it. */
  #lastAppendAt = 0;
  #lastAppendClient: WalClient | undefined;
  #lastAppendEpoch = 0;

  /** `bytes` is the memory that is written to the device: aligned, and a multiple of the block size. */
  constructor(bytes: Uint8Array) {
    this.capacity = bytes.byteLength;
    this.#bytes = bytes;
    this.#view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  }

  get isEmpty(): boolean {
    return this.entryCount === 0 && this.#synced.size === 0;
  }

  /** Bytes on the disk, padding included. */
  get paddedBytes(): number {
    return roundUp(headerBytes + this.usedBytes);
  }

  get usedBytes(): number {
    return this.#payloadEnd - headerBytes + this.#tableEnd + this.#syncedBytes;
  }

  get #freeBytes(): number {
    return this.capacity - headerBytes - this.usedBytes;
  }

  /** True if this group has the client's newest batch or `synced` entry. */
  has(client: WalClient): boolean {
    // `client.group` and `client.slot` cache the slot in the client's last group.
    return client.group === this && this.clients[client.slot] === client;
  }

  /** Bytes of the client's batches. Valid only in the newest group. */
  bytesOf(client: WalClient): number {
    return this.has(client) ? client.groupBytes : 0;
  }

  /**
   * Copies batches of `bytes`, from `start` on, until one does not fit or has another leader epoch. Returns the position of that
   * batch.
   */
  append(client: WalClient, bytes: Uint8Array, start: number): number {
    const first = this.#payloadEnd;
    const epoch = batchLeaderEpoch(bytes, start);
    const joins = this.#lastAppendClient === client && this.#lastAppendEpoch === epoch;
    let room = this.#freeBytes - (joins ? 0 : appendEntryBytes);
    let end = start;
    let count = 0;
    while (end < bytes.byteLength) {
      const length = batchBytes(bytes, end);
      if (length + headBytes > room || batchLeaderEpoch(bytes, end) !== epoch) break;
      room -= length + headBytes;
      end += length;
      count++;
    }
    if (count === 0) return start;
    this.#bytes.set(start === 0 && end === bytes.byteLength ? bytes : bytes.subarray(start, end), first);
    this.#payloadEnd += end - start;
    if (!joins) this.#startAppend(client, epoch);
    const last = this.#addHeads(first, count);
    const nextOffset = batchBaseOffset(this.#bytes, last) + batchLastOffsetDelta(this.#bytes, last) + 1;
    const slot = this.#slotOf(client);
    this.acks[slot] = nextOffset;
    client.groupBytes += end - start;
    if (nextOffset > (this.pins[slot] as number)) this.pins[slot] = nextOffset;
    return end;
  }

  /** Adds an entry without batches. Returns false when it does not fit. `number` counts such entries. */
  control(client: WalClient, kind: 2 | 3 | 4, at: number, number: number): boolean {
    const length = kind === entryKind.drop ? dropEntryBytes : offsetEntryBytes;
    if (length > this.#freeBytes) return false;
    this.#writeEntry(kind, client, length);
    if (kind !== entryKind.drop) writeUint64(this.#tableView, this.#tableEnd - 8, at);
    this.#lastAppendClient = undefined;
    this.lastControl = number;
    return true;
  }

  /** Notes that the segments are durable below `end`. Returns false when the entry does not fit. */
  synced(client: WalClient, run: SyncedRun): boolean {
    const addedBytes = bytesOfRun(run) - bytesOfRun(this.#synced.get(client));
    if (addedBytes > this.#freeBytes) return false;
    this.#synced.set(client, run);
    this.#syncedBytes += addedBytes;
    const slot = this.#slotOf(client);
    this.acks[slot] = Math.max(this.acks[slot] as number, run.end);
    this.pins[slot] = Math.max(this.pins[slot] as number, run.end);
    return true;
  }

  /** The entries keep their size. */
  #lowerSynced(client: WalClient, end: number): void {
    const run = this.#synced.get(client);
    if (run !== undefined && run.end > end) this.#synced.set(client, { ...run, end });
  }

  /** The client's log was truncated to `end`: lowers its acknowledged offset and its pin. */
  truncate(client: WalClient, end: number): void {
    const slot = this.clients.indexOf(client);
    if (slot < 0) return;
    if ((this.acks[slot] as number) > end) this.acks[slot] = end;
    if ((this.pins[slot] as number) > end) this.pins[slot] = end;
    this.#lowerSynced(client, end);
  }

  /** The client was dropped: clears its acknowledged offset and its pin. */
  forget(client: WalClient): void {
    const slot = this.clients.indexOf(client);
    if (slot < 0) return;
    this.acks[slot] = -1;
    this.pins[slot] = -1;
    this.#lowerSynced(client, 0);
  }

  /** Completes the group with its header and returns the bytes to write. */
  seal(
    place: Pick<WalHeader, 'generation' | 'firstLive' | 'sequence' | 'ringId'>,
    crc32c: Crc32c,
  ): Uint8Array {
    const tableStart = this.#payloadEnd;
    const end = headerBytes + this.usedBytes;
    const groupBytes = this.paddedBytes;
    assert(groupBytes <= this.capacity, 'a group fits into its memory');
    this.#bytes.set(this.#table.subarray(0, this.#tableEnd), tableStart);
    if (this.#synced.size > 0) this.#writeSynced(tableStart + this.#tableEnd);
    this.#bytes.fill(0, end, groupBytes);
    const header: WalHeader = {
      payloadBytes: tableStart - headerBytes,
      tableBytes: end - tableStart,
      entryCount: this.entryCount,
      groupBytes,
      generation: place.generation,
      firstLive: place.firstLive,
      sequence: place.sequence,
      ringId: place.ringId,
    };
    writeHeader(this.#bytes, this.#view, header, crc32c);
    return this.#bytes.subarray(0, groupBytes);
  }

  #writeSynced(start: number): void {
    let at = start;
    const write = (kind: number, { key }: WalClient, value: number): void => {
      this.#bytes[at] = kind;
      this.#bytes.set(key, at + 1);
      at += offsetEntryBytes;
      writeUint64(this.#view, at - 8, value);
    };
    for (const [client, { end, epochs }] of this.#synced) {
      for (const [epoch, startOffset] of epochs) {
        // A batch without a leader epoch has -1, and a recovery counts it as 0.
        write(entryKind.epoch, client, Math.max(0, epoch));
        // After a truncation to 0, an older release skips the last entry, and must skip this one too.
        write(entryKind.synced, client, Math.min(startOffset, end));
      }
      write(entryKind.synced, client, end);
    }
  }

  clear(): void {
    // Otherwise each quiet partition would keep the memory of its last group, after the pool has dropped that.
    for (const client of this.clients) if (client.group === this) client.group = undefined;
    if (this.#synced.size > 0) this.#synced.clear();
    this.#syncedBytes = 0;
    this.clients.length = 0;
    this.acks.length = 0;
    this.pins.length = 0;
    this.callbacks.length = 0;
    this.lastControl = 0;
    this.entryCount = 0;
    this.#payloadEnd = headerBytes;
    this.#tableEnd = 0;
    this.#lastAppendClient = undefined;
  }

  #startAppend(client: WalClient, epoch: number): void {
    this.#lastAppendAt = this.#tableEnd;
    this.#lastAppendClient = client;
    this.#lastAppendEpoch = epoch;
    this.#writeEntry(entryKind.append, client, appendEntryBytes);
    this.#tableView.setUint32(this.#lastAppendAt + 21, 0);
    this.#tableView.setUint32(this.#lastAppendAt + 25, 0);
  }

  /** Adds `count` batches, which start at `first`, to the last entry. Returns the position of the last batch. */
  #addHeads(first: number, count: number): number {
    this.#reserveTable(count * headBytes);
    const bytes = this.#bytes;
    const table = this.#table;
    let at = first;
    let last = first;
    for (let index = 0; index < count; index++) {
      for (let byte = 0; byte < headBytes; byte++) table[this.#tableEnd + byte] = bytes[at + byte] as number;
      this.#tableEnd += headBytes;
      last = at;
      at += batchBytes(bytes, at);
    }
    const view = this.#tableView;
    const entry = this.#lastAppendAt;
    view.setUint32(entry + 21, view.getUint32(entry + 21) + count);
    view.setUint32(entry + 25, view.getUint32(entry + 25) + at - first);
    return last;
  }

  #writeEntry(kind: number, client: WalClient, length: number): void {
    this.#reserveTable(length);
    this.#table[this.#tableEnd] = kind;
    this.#table.set(client.key, this.#tableEnd + 1);
    this.#tableEnd += length;
    this.entryCount++;
  }

  #slotOf(client: WalClient): number {
    if (this.has(client)) return client.slot;
    client.group = this;
    client.groupBytes = 0;
    client.slot = this.clients.length;
    this.clients.push(client);
    this.acks.push(-1);
    this.pins.push(-1);
    return client.slot;
  }

  #reserveTable(more: number): void {
    if (this.#tableEnd + more <= this.#table.byteLength) return;
    assert(this.#tableEnd + more <= this.capacity, 'the entry table is larger than its group');
    const grown = new Uint8Array(Math.max(this.#table.byteLength * 2, this.#tableEnd + more));
    grown.set(this.#table.subarray(0, this.#tableEnd));
    this.#table = grown;
    this.#tableView = new DataView(grown.buffer);
  }
}
