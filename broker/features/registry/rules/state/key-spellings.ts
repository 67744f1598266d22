// Other registries spell the same key in other ways, and Redpanda gives each record its own spelling. Compaction treats each spelling
// as another key. So the state does the same: the newest spelling without a tombstone counts, and a deletion needs a tombstone for each.
//
// A *spelling* is the exact JSON text of a key. For example, Redpanda adds the field `seq` with the offset of the record.

import type { RegistryRecord } from '../records.ts';
import type { StoredEntry } from './stored-entries.ts';

export class KeySpellings {
  /** By our own spelling, from the oldest to the newest. A key that has only our own spelling is not listed. */
  readonly #entries = new Map<string, Map<string, StoredEntry>>();

  /** Notes a record with the key `spelling`, and returns the entry that counts now. `current` returns the one that counted before. */
  note(spelling: string, entry: StoredEntry, current: (entry: StoredEntry) => StoredEntry): StoredEntry {
    const { key } = entry;
    let entries = this.#entries.size === 0 ? undefined : this.#entries.get(key);
    if (entries === undefined) {
      if (spelling === key) return entry;
      const before = current(entry);
      entries = new Map(before.value === undefined ? [] : [[key, before]]);
      this.#entries.set(key, entries);
    }
    entries.delete(spelling);
    if (entry.value !== undefined) {
      entries.set(spelling, entry);
      return entry;
    }
    if (entries.size === 0) this.#entries.delete(key);
    return [...entries.values()].at(-1) ?? entry;
  }

  /** The oldest spelling comes first, so that no older value counts between two of the tombstones. */
  tombstones(key: string): RegistryRecord[] {
    return [...(this.#entries.get(key)?.keys() ?? [key])].map((spelling) => ({ key: spelling, value: null }));
  }
}
