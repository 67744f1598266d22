// The expected result of compaction. Below the cleaned offset, only the last record of each key remains. A tombstone may be removed
// once it has been the last record of its key, in the cleaned part, for delete.retention.ms. All other records are unchanged, in
// order and at their offsets.

import { strict as assert } from 'node:assert';
import type { KafkaRecord } from '../../../common/protocol/record.ts';

const textOf = (bytes: Uint8Array | null): string | null =>
  bytes === null ? null : Buffer.from(bytes).toString('latin1');

/** Everything that a consumer sees of a record, as text. */
export const contentOf = ({ timestamp, key, value, headers }: KafkaRecord): string =>
  JSON.stringify([
    timestamp,
    textOf(key),
    textOf(value),
    headers.map((header) => [header.key, textOf(header.value)]),
  ]);

interface Written {
  readonly offset: number;
  readonly key: string | null;
  readonly isTombstone: boolean;
  readonly content: string;
  readonly value: string | null;
}

export interface CompactionState {
  readonly cleanedOffset: number;
  /** The highest offset that a cleaning may have reached. It is above the cleaned offset if a crash has lost the latter. */
  readonly reachedOffset?: number;
  readonly logStartOffset?: number;
  /** Wall clock, milliseconds. */
  readonly now: number;
}

export class CompactionModel {
  readonly #deleteRetentionMs: number;
  readonly #history: Written[] = [];
  /** Time at which each tombstone was first in the cleaned part, by offset. */
  readonly #cleanedAt = new Map<number, number>();

  constructor(deleteRetentionMs: number) {
    this.#deleteRetentionMs = deleteRetentionMs;
  }

  /** Adds acknowledged records. */
  write(records: readonly KafkaRecord[]): void {
    for (const record of records) {
      const { offset, key, value } = record;
      const content = contentOf(record);
      const written = {
        offset,
        key: textOf(key),
        isTombstone: value === null,
        content,
        value: textOf(value),
      };
      this.#history.push(written);
    }
  }

  /** Call this when a cleaning has reached `offset`, at `now` at the earliest. */
  cleaned(offset: number, now: number): void {
    for (const one of this.#history)
      if (one.isTombstone && one.offset < offset && !this.#cleanedAt.has(one.offset))
        this.#cleanedAt.set(one.offset, now);
  }

  /** Returns the offset of the last record of each key below `end`. */
  #lastBelow(end: number): Map<string, number> {
    const last = new Map<string, number>();
    for (const { offset, key } of this.#history) if (key !== null && offset < end) last.set(key, offset);
    return last;
  }

  #mayBeGone(one: Written, last: ReadonlyMap<string, number>, now: number): boolean {
    if (one.key === null || last.get(one.key)! > one.offset) return true;
    const cleanedAt = this.#cleanedAt.get(one.offset);
    return one.isTombstone && cleanedAt !== undefined && now >= cleanedAt + this.#deleteRetentionMs;
  }

  /** Compares the records of the log with the history. */
  check(records: readonly KafkaRecord[], state: CompactionState, where: string): void {
    const { cleanedOffset, reachedOffset = cleanedOffset, logStartOffset = 0, now } = state;
    const present = new Map<number, string>();
    let before = -1;
    for (const record of records) {
      assert.ok(record.offset > before, `${where}: offset ${record.offset} follows ${before}`);
      before = record.offset;
      present.set(record.offset, contentOf(record));
    }
    const last = this.#lastBelow(reachedOffset);
    const lastCleaned = this.#lastBelow(cleanedOffset);
    for (const one of this.#history) {
      const there = present.get(one.offset);
      present.delete(one.offset);
      if (one.offset < logStartOffset) continue;
      const name = `${where}: offset ${one.offset}, key ${one.key}`;
      if (there !== undefined) {
        assert.equal(there, one.content, `${name} is unchanged`);
        const outdated =
          one.offset < cleanedOffset && (one.key === null || lastCleaned.get(one.key)! > one.offset);
        assert.ok(!outdated, `${name} is outdated, but everything below ${cleanedOffset} was cleaned`);
      } else
        assert.ok(
          one.offset < reachedOffset && this.#mayBeGone(one, last, now),
          `${name} is missing; offsets below ${reachedOffset} may have been cleaned`,
        );
    }
    assert.deepEqual([...present.keys()], [], `${where}: records that were never written`);
    this.#checkReaders(records, logStartOffset, where);
  }

  /** Checks that a reader from any offset to the end gets the same last values as without compaction. */
  #checkReaders(records: readonly KafkaRecord[], logStartOffset: number, where: string): void {
    const end = (this.#history.at(-1)?.offset ?? -1) + 1;
    const step = Math.max(1, Math.floor(end / 7));
    for (let from = logStartOffset; from < end; from += step) {
      const expected = new Map<string, string | null>();
      for (const { offset, key, value } of this.#history)
        if (key !== null && offset >= from) set(expected, key, value);
      const seen = new Map<string, string | null>();
      for (const { offset, key, value } of records)
        if (key !== null && offset >= from) set(seen, textOf(key)!, textOf(value));
      assert.deepEqual(sorted(seen), sorted(expected), `${where}: last values for a reader from ${from}`);
    }
  }
}

function set(map: Map<string, string | null>, key: string, value: string | null): void {
  if (value === null) map.delete(key);
  else map.set(key, value);
}

const sorted = (map: ReadonlyMap<string, string | null>): [string, string | null][] =>
  [...map].sort(([a], [b]) => (a < b ? -1 : 1));
