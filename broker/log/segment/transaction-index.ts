// The aborted transactions whose markers are in one segment: `<base offset>.txnindex`, in Kafka's format. Consumers with read_committed
// skip the records of these transactions, so a lost entry would show them. All entries are in memory too.
//
// The file cannot be rebuilt from its segment alone, because a transaction may begin in an earlier one. So it is not only written when
// the segment is sealed: each checkpoint writes and syncs the new entries before the recovery point advances. A recovery uses the
// entries below its recovery point, and finds the others in the log. It only reads the whole log if a file is missing or damaged
// (`aborted-transactions.ts`).

import type { Crc32c } from '../../../common/port/checksum.ts';
import type { DiskFile } from '../../../common/port/disk.ts';
import { type AbortedTxn, abortedTxnSchema } from '../../../common/protocol/generated/record/aborted-txn.ts';
import { Reader } from '../../../common/protocol/reader.ts';
import { Writer } from '../../../common/protocol/writer.ts';

/** An int16 version, and four int64. */
const entryBytes = 34;

function encode(transactions: readonly AbortedTxn[]): Uint8Array {
  const writer = new Writer(transactions.length * entryBytes);
  for (const one of transactions) {
    writer.int16(0);
    abortedTxnSchema.write(writer, one, 0);
  }
  return writer.toBytes();
}

/** Returns the number of `transactions` whose marker is below `offset`. They are in the order of their markers. */
export function countEndedBelow(transactions: readonly AbortedTxn[], offset: number): number {
  let low = 0;
  for (let high = transactions.length; low < high; ) {
    const middle = (low + high) >>> 1;
    if (transactions[middle]!.lastOffset < offset) low = middle + 1;
    else high = middle;
  }
  return low;
}

export class TransactionIndex {
  /** In the order of their markers. */
  #entries: AbortedTxn[] = [];
  /** Number of entries that the file has, from its start on. */
  #stored = 0;
  /** The file differs from `#entries`. */
  #isDue = false;
  /** Checksum of the first entries, and their number. */
  #summed = { checksum: 0, count: 0 };

  get entries(): readonly AbortedTxn[] {
    return this.#entries;
  }

  add(transaction: AbortedTxn): void {
    this.#entries.push(transaction);
    this.#isDue = true;
  }

  /** Removes the transactions whose marker is at `offset` or later. */
  truncate(offset: number): void {
    const count = this.#entries.findIndex(({ lastOffset }) => lastOffset >= offset);
    if (count < 0) return;
    this.#entries.length = count;
    this.#stored = Math.min(this.#stored, count);
    this.#isDue = true;
    if (this.#summed.count > count) this.#summed = { checksum: 0, count: 0 };
  }

  /** Damaged entries may have any offset. */
  clear(): void {
    this.truncate(-Infinity);
  }

  /** A checksum of all entries. It is not calculated again for entries that it had before. */
  checksum(crc32c: Crc32c): number {
    const bytes = encode(this.#entries.slice(this.#summed.count));
    let { checksum } = this.#summed;
    for (let at = 0; at < bytes.length; at += entryBytes)
      checksum = (Math.imul(checksum, 31) + crc32c(bytes, at, at + entryBytes)) >>> 0;
    this.#summed = { checksum, count: this.#entries.length };
    return checksum;
  }

  /**
   * Appends the transactions with records in [from, to) to `found`. Returns true if later segments need no search.
   * `to` is at most the last stable offset.
   */
  collect(from: number, to: number, found: AbortedTxn[]): boolean {
    for (let at = countEndedBelow(this.#entries, from); at < this.#entries.length; at++) {
      const one = this.#entries[at]!;
      if (one.firstOffset < to) found.push(one);
      if (one.lastStableOffset >= to) return true;
    }
    return false;
  }

  /** Takes the entries of the file whose marker is below `offset`. Those behind it may be left from a crash. */
  load(bytes: Uint8Array, offset: number): void {
    const reader = new Reader(bytes);
    this.#entries = [];
    while (reader.remaining >= entryBytes) {
      reader.int16();
      const one = abortedTxnSchema.read(reader, 0);
      if (one.lastOffset >= offset) break;
      this.#entries.push(one);
    }
    this.#stored = this.#entries.length;
    this.#summed = { checksum: 0, count: 0 };
    this.#isDue = bytes.length !== this.#stored * entryBytes;
  }

  get isDue(): boolean {
    return this.#isDue;
  }

  /** Writes the entries that `file` lacks, without a sync. Throws DiskError. */
  write(file: DiskFile): void {
    const at = this.#stored * entryBytes;
    file.truncate(at);
    file.writeSync([encode(this.#entries.slice(this.#stored))], at);
    this.#stored = this.#entries.length;
    this.#isDue = false;
  }
}
