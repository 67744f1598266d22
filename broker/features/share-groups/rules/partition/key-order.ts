// Order per key (`caudal.share.ordering=key`): the unfinished offsets of each record key, oldest first. Only the oldest may be
// delivered.
//
// A key is represented by its hash. Two keys with the same hash wait for each other, which keeps the order of both.

export class KeyOrder {
  /** The keys of all unfinished records below this offset are known. Records from here on are not delivered yet. */
  scannedOffset = 0;
  readonly #offsetsOfKey = new Map<number, number[]>();
  readonly #keyOfOffset = new Map<number, number>();

  /** Adds a record behind all others. Returns true if it must wait for an earlier one. */
  add(offset: number, key: number): boolean {
    this.#keyOfOffset.set(offset, key);
    const offsets = this.#offsetsOfKey.get(key);
    if (offsets === undefined) this.#offsetsOfKey.set(key, [offset]);
    else offsets.push(offset);
    return offsets !== undefined;
  }

  /**
   * Removes a record whose final state is committed. Returns the offset that may be delivered now, if one has waited for it. A
   * final state is acknowledged or archived.
   */
  remove(offset: number): number | undefined {
    const key = this.#keyOfOffset.get(offset);
    if (key === undefined) return undefined;
    this.#keyOfOffset.delete(offset);
    const offsets = this.#offsetsOfKey.get(key)!;
    const index = offsets.indexOf(offset);
    offsets.splice(index, 1);
    if (offsets.length === 0) this.#offsetsOfKey.delete(key);
    return index === 0 ? offsets[0] : undefined;
  }
}
