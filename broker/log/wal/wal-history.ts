// The entries that an earlier run left in the write-ahead log, and the pins that keep its files.
//
// A file is needed until a checkpoint covers all its entries. Their offsets are known only after the entries were read. Then the
// log can continue after them (`WriteAheadLog.resume`), without deleting them first.

import type { Crc32c } from '../../../common/port/checksum.ts';
import { readEntries, verifyGroup, type WalEntry } from './wal-format.ts';
import { type WalMemory, WalReader } from './wal-reader.ts';
import { type ScannedFile, WalDamagedError, type WalScan } from './wal-recovery.ts';

/** Pins of one file. Per partition: the recovery point that a checkpoint must reach before the file can be reused. */
export type WalPins = Map<string, number>;

export const walKey = (topicId: string, partition: number): string => `${topicId}-${partition}`;

export class WalHistory {
  readonly scan: WalScan;
  /** One for each file of `scan.live`. Complete after an iteration over `entries`. */
  pins: WalPins[] = [];
  readonly #crc32c: Crc32c;
  readonly #memory: WalMemory;

  constructor(scan: WalScan, crc32c: Crc32c, memory: WalMemory) {
    this.scan = scan;
    this.#crc32c = crc32c;
    this.#memory = memory;
  }

  /**
   * Yields all entries in order. Can be called repeatedly. The bytes of an entry are valid until the next one is requested. Throws
   * WalDamagedError and DiskError.
   */
  async *entries(): AsyncGenerator<WalEntry, void, undefined> {
    this.pins = [];
    for (const scanned of this.scan.live) {
      const pins: WalPins = new Map();
      this.pins.push(pins);
      for await (const entry of this.#entriesOf(scanned)) {
        this.#note(pins, entry);
        yield entry;
      }
    }
  }

  /** Yields the entries of all groups that have entries other than appends. Throws like `entries`. */
  async *aroundControls(): AsyncGenerator<WalEntry, void, undefined> {
    for (const { file, groups } of this.scan.live)
      yield* this.#entriesOf({ file, groups: groups.filter(({ controls }) => controls) });
  }

  /** End offset of a partition's log after its last entry; -1 when it has none. */
  endOf(topicId: string, partition: number): number {
    const key = walKey(topicId, partition);
    return Math.max(-1, ...this.pins.map((pins) => pins.get(key) ?? -1));
  }

  #note(own: WalPins, entry: WalEntry): void {
    const key = walKey(entry.topicId, entry.partition);
    if (entry.kind === 'append') own.set(key, Math.max(entry.nextOffset, own.get(key) ?? -1));
    if (entry.kind === 'synced') own.set(key, Math.max(entry.offset, own.get(key) ?? -1));
    if (entry.kind !== 'truncate' && entry.kind !== 'drop') return;
    for (const pins of this.pins) {
      const pin = pins.get(key);
      if (pin === undefined) continue;
      if (entry.kind === 'drop') pins.delete(key);
      else if (pin > entry.offset) pins.set(key, entry.offset);
    }
  }

  async *#entriesOf({ file, groups }: ScannedFile): AsyncGenerator<WalEntry, void, undefined> {
    const last = groups.at(-1);
    if (last === undefined) return;
    const reader = new WalReader(file.file, last.position + last.header.groupBytes, this.#memory);
    try {
      for (const { position, header } of groups) {
        const { memory, at } = await reader.bytes(position, header.groupBytes);
        if (!verifyGroup(memory, at, header, this.#crc32c)) {
          throw new WalDamagedError(file.file.path, `group ${header.sequence} has changed between two reads`);
        }
        yield* readEntries(memory, at, header);
      }
    } finally {
      await reader.stop();
    }
  }
}
