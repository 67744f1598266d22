/**
 * Decides whether compaction explains records that one side lacks. It does if a consumer of that side ends with the same state of the key:
 * the side has a later record of the key, or the key is deleted on both sides. So a lost last value is a difference, and so is a lost
 * tombstone whose value is still there.
 *
 * Keys are kept as hashes of 53 bits, so their size does not matter.
 */
import { murmur2 } from '../../../common/base/hash/murmur2.ts';
import type { Crc32c } from '../../../common/port/checksum.ts';
import { type BothSides, otherSide, sideNames, type SideName } from '../sides.ts';
import type { PartitionName } from './leader-queue.ts';
import type { LogEntry } from './log-entry.ts';
import { RecordsDeletedError, type SideLogs } from './side-logs.ts';

interface KeyState {
  /** The highest offset of the key that the side lacks, or -1. */
  missingOffset: number;
  /** The offset of the last record of the key on the side, or -1. */
  lastOffset: number;
  /** True if that record is not a tombstone. */
  hasValue: boolean;
}

export interface LostRecord {
  /** The side that lacks the record. */
  readonly side: SideName;
  readonly offset: number;
}

/** Returns the key of an entry that compaction keeps until a later record replaces it. It may remove all other entries at any time. */
export const keptKey = ({ type, outcome, record }: LogEntry): Uint8Array | null =>
  type === 'record' && outcome !== 'aborted' ? record.key : null;

const newState = (): KeyState => ({ missingOffset: -1, lastOffset: -1, hasValue: false });

export class MissingKeys {
  readonly #crc32c: Crc32c;
  readonly #keys = new Map<number, BothSides<KeyState>>();

  constructor(crc32c: Crc32c) {
    this.#crc32c = crc32c;
  }

  get size(): number {
    return this.#keys.size;
  }

  add(side: SideName, key: Uint8Array, offset: number): void {
    const hash = this.#hash(key);
    const states = this.#keys.get(hash) ?? { OLD: newState(), NEW: newState() };
    states[side].missingOffset = offset;
    this.#keys.set(hash, states);
  }

  /** Reads both logs, and returns the missing records that compaction does not explain. Then it forgets all keys. */
  async check(logs: BothSides<SideLogs>, name: PartitionName): Promise<LostRecord[]> {
    for (const side of sideNames) await this.#findLastRecords(side, logs[side], name);
    const lost: LostRecord[] = [];
    for (const states of this.#keys.values()) {
      for (const side of sideNames) {
        const { missingOffset, lastOffset, hasValue } = states[side];
        const isDeleted = !hasValue && !states[otherSide(side)].hasValue;
        if (missingOffset > lastOffset && !isDeleted) lost.push({ side, offset: missingOffset });
      }
    }
    this.#keys.clear();
    return lost;
  }

  /** The bounds are read again, because the record that replaced a missing one may have arrived after the comparison began. */
  async #findLastRecords(side: SideName, logs: SideLogs, name: PartitionName): Promise<void> {
    const { start, stable } = await logs.bounds(name);
    const span = { from: start, to: stable, isStable: true, entriesMax: Infinity };
    for (let cursor = logs.cursor(name, span); ; cursor.advance()) {
      while (cursor.needsFill) {
        try {
          await cursor.fill();
        } catch (error) {
          if (!(error instanceof RecordsDeletedError)) throw error;
          cursor = logs.cursor(name, { ...span, from: error.start });
        }
      }
      if (cursor.entry === undefined) return;
      const key = keptKey(cursor.entry);
      const state = key === null ? undefined : this.#keys.get(this.#hash(key))?.[side];
      if (state === undefined) continue;
      state.lastOffset = cursor.entry.record.offset;
      state.hasValue = cursor.entry.record.value !== null;
    }
  }

  #hash(key: Uint8Array): number {
    return (murmur2(key) >>> 11) * 2 ** 32 + (this.#crc32c(key, 0, key.length) >>> 0);
  }
}
