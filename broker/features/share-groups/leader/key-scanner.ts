// Reads record keys ahead of delivery, for a group with order per key. The `DeliveryTracker` takes keys only up to its lock limit.
// The scanner keeps the remaining keys of its last read, so that it decompresses each batch once.
//
// `tracker.scanOffset` is the offset whose key the tracker needs next. `log.limit` is the end of the records
// that members may get. See `docs/internals/share-groups.md#decisions`.

import { releaseChunks } from '../../../../common/base/chunk.ts';
import type { Crc32c } from '../../../../common/port/checksum.ts';
import type { DeliveryTracker } from '../rules/partition/delivery-tracker.ts';
import { shareLimits } from '../../../limits.ts';
import type { BatchRead, ShareLog } from './share-log.ts';

/** The key hashes of the records from `first` up to `end`. An offset that is not in `offsets` has nothing to deliver. */
interface ScannedKeys {
  first: number;
  readonly end: number;
  readonly offsets: number[];
  /** The key hash for each entry of `offsets`. Undefined for a record without a key. */
  readonly keys: (number | undefined)[];
  /** Index in `offsets` of the first record that the tracker may still need. */
  next: number;
}

export class KeyScanner {
  readonly #tracker: DeliveryTracker;
  readonly #log: ShareLog;
  readonly #crc32c: Crc32c;
  #scanned: ScannedKeys | undefined;
  #reading: Promise<void> | undefined;
  /** The last read has failed. */
  hasFailed = false;

  constructor(tracker: DeliveryTracker, log: ShareLog, crc32c: Crc32c) {
    this.#tracker = tracker;
    this.#log = log;
    this.#crc32c = crc32c;
  }

  /** The read in flight, for callers that want to wait for it. Undefined if it reads from the bucket, which may take long. */
  get reading(): Promise<void> | undefined {
    return this.#log.leader.stored.log.isRemote(this.#tracker.scanOffset ?? Infinity)
      ? undefined
      : this.#reading;
  }

  /** Gives the tracker the keys that are known. If it needs more, reads them, and then calls `onRead`. */
  advance(onRead: () => void): void {
    const tracker = this.#tracker;
    for (let offset = tracker.scanOffset; offset !== undefined; offset = tracker.scanOffset) {
      if (offset >= this.#log.limit) return;
      const scanned = this.#scanned;
      if (scanned === undefined || offset < scanned.first || offset >= scanned.end) {
        this.#scanned = undefined;
        this.#reading ??= this.#read(offset, onRead);
        return;
      }
      while ((scanned.offsets[scanned.next] ?? Infinity) < offset) scanned.next++;
      scanned.first = offset;
      const found = scanned.offsets[scanned.next] ?? scanned.end;
      if (found === offset) tracker.addKey(offset, scanned.keys[scanned.next]);
      else {
        tracker.skip(offset, found);
        // `skip` leaves an offset that is locked or waits for its dead letter. The scan passes it as a record without a key.
        if (tracker.scanOffset === offset) tracker.addKey(offset, undefined);
      }
    }
  }

  async #read(offset: number, onRead: () => void): Promise<void> {
    // `offset` may be below the start of the log, because a deleted record stays unfinished while a member holds its lock.
    const first = Math.max(offset, this.#log.startOffset);
    const read = await this.#log.read(first, shareLimits.scanBytes);
    const scanned = await this.#keysOf(read);
    releaseChunks(read.chunks);
    this.#reading = undefined;
    this.hasFailed = read.hasFailed;
    if (scanned.end <= offset) return;
    this.#scanned = { ...scanned, first: offset };
    onRead();
  }

  async #keysOf({ first, end, batches }: BatchRead): Promise<ScannedKeys> {
    const offsets: number[] = [];
    const keys: (number | undefined)[] = [];
    for (const batch of batches) {
      const isDecoded = await this.#log.visitRecords(batch, (offset, { bytes, keyStart, keyEnd }) => {
        offsets.push(offset);
        keys.push(keyStart < 0 ? undefined : this.#crc32c(bytes, keyStart, keyEnd));
      });
      // Records that cannot be decoded count as records without a key. They are delivered, and the client reports the error.
      if (!isDecoded) {
        const from = Math.max(first, batch.first, (offsets.at(-1) ?? -1) + 1);
        for (let offset = from; offset < Math.min(batch.end, from + shareLimits.scanRecords); offset++) {
          offsets.push(offset);
          keys.push(undefined);
        }
      }
      if (!isDecoded || offsets.length >= shareLimits.scanRecords)
        return { first, end: Math.min(end, (offsets.at(-1) ?? batch.end - 1) + 1), offsets, keys, next: 0 };
    }
    return { first, end, offsets, keys, next: 0 };
  }
}
