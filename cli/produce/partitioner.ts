/**
 * Chooses the partition of a record. With a key, it is the same partition as in the Java client. Records without a key go to one
 * partition until they fill a large batch, then to the next: a few large batches cost less than many small ones.
 */
import { partitionForKey } from '../../common/base/hash/murmur2.ts';

/** Bytes of records without a key, after which the next partition is used. */
const stickyBytes = 64 * 1024;

export class Partitioner {
  /** All partitions of the topic, from 0 to n - 1. */
  readonly #partitions: readonly number[];
  #current: number;
  #bytes = 0;

  /** `first` selects the first partition for records without a key. It can be any number. */
  constructor(partitions: readonly number[], first: number) {
    this.#partitions = partitions;
    this.#current = first % partitions.length;
  }

  partitionOf(key: Uint8Array | null, recordBytes: number): number {
    const count = this.#partitions.length;
    if (key !== null) return this.#partitions[partitionForKey(key, count)] ?? 0;
    if (this.#bytes >= stickyBytes) {
      this.#current = (this.#current + 1) % count;
      this.#bytes = 0;
    }
    this.#bytes += recordBytes;
    return this.#partitions[this.#current] ?? 0;
  }
}
