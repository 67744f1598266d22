// Decides whether a hole in the records of a compacted source partition can hide a deletion. For example, the copy has the value of a key
// at offset 10, and pauses at 50. The source gets a tombstone at 60, and later removes both records. The copy would keep the value for ever.
//
// A tombstone stays for `delete.retention.ms` after it was written, and after the older records of its key were removed. The same holds for
// the marker of a transaction. So a hole matters only if its records could be that old, and if the copy has read records that long ago.

import type { SourceSettings } from '../sync/settings-plan.ts';
import { CopyFailedError } from './copy-problems.ts';
import type { CopyProgress } from './copy-progress.ts';

/** Bounds the time that the source has had to remove a tombstone which the copy needs. Times are monotonic, and -Infinity if they are unknown. */
export class CompactionLag {
  readonly #progress: CopyProgress;
  /** No record of the local log was read from the source cluster before this time. */
  #firstReadAt = -Infinity;
  /** By the timestamps, the records after the local end are not older than this time. It stands in for what earlier leaders have seen. */
  #uncopiedSince = -Infinity;

  constructor(progress: CopyProgress) {
    this.#progress = progress;
  }

  /** Takes the times that a new leader finds: the start of the copy from the metadata, and the timestamp of the last batch in its log. */
  onLoaded(copyBeganAt: number, lastBatchWrittenAt: number): void {
    this.#firstReadAt = Math.max(this.#firstReadAt, copyBeganAt);
    this.#uncopiedSince = lastBatchWrittenAt;
  }

  /** The copy had none of the source's present records before the fetch that it has sent at `askedAt`. */
  onFirstRecords(askedAt: number): void {
    this.#firstReadAt = askedAt;
  }

  /** `writtenAt` is from the timestamp of the batch. */
  onBatch(lastOffset: number, writtenAt: number): void {
    // A timestamp is wrong if the source partition has had the batch earlier.
    if (writtenAt <= (this.#progress.writtenBefore(lastOffset) ?? Infinity))
      this.#uncopiedSince = Math.max(this.#uncopiedSince, writtenAt);
  }

  lagMsAt(holeOffset: number, now: number): number {
    return now - Math.max(this.#firstReadAt, this.#progress.writtenAfter(holeOffset) ?? this.#uncopiedSince);
  }
}

/** Returns `delete.retention.ms` of the source topic. Infinity if that topic is not compacted, or does not tell it. */
export function tombstoneMsIn(settings: SourceSettings): number {
  const ms = Number(settings.get('delete.retention.ms')?.value);
  return settings.get('cleanup.policy')?.value.includes('compact') === true && ms >= 0 ? ms : Infinity;
}

/** Throws CopyFailedError if the hole at `offset` can hide a deletion. `tombstoneMs` is Infinity if neither topic is compacted. */
export function judgeHole(offset: number, lagMs: number, tombstoneMs: number): void {
  if (tombstoneMs === Infinity || lagMs < tombstoneMs) return;
  const message =
    `The copy has lagged for longer than delete.retention.ms (${tombstoneMs}), and the source cluster has compacted records from ` +
    `offset ${offset} on. So the copy may have missed tombstones or transaction markers. ` +
    'If a whole copy of the partition takes that long, raise the setting in the source cluster.';
  throw new CopyFailedError({ cause: 'missed-deletions', message }, 'certain');
}
