// Writes the offset proofs (`offset-proof.ts`) that no cleaning has left: those of sealed segments that were
// compacted elsewhere, or by an older release. Their next cleaning may never come.
//
// A segment without gaps gets one too. Otherwise each start would have to scan it again.

import { DiskError } from '../../../common/port/disk.ts';
import { CorruptLogError } from '../corrupt-log.ts';
import type { LogStore } from '../log-store.ts';
import { isProofCurrent, OffsetProofBuilder } from '../segment/offset-proof.ts';
import type { Segment } from '../segment/segment.ts';
import type { StoredPartition } from '../stored-partition.ts';
import { batchesIn, type CleaningPass } from './cleaning-pass.ts';
import { CleaningAborted } from './pacer.ts';

const intervalMs = 60_000;
/** A run begins no further segment after so many bytes. */
const runBytesMax = 512 << 20;
/** The look at a proof counts as so many bytes. */
const lookBytes = 1 << 20;

export class MissingProofs {
  readonly #store: LogStore;
  /** `truncations` of each segment that needs no further look. */
  readonly #seen = new WeakMap<Segment, number>();
  #dueAt: number | undefined;

  constructor(store: LogStore) {
    this.#store = store;
  }

  /** `now` is the monotonic clock. `passOf` returns undefined for a log that must be left alone. */
  async writeIfDue(
    now: number,
    passOf: (stored: StoredPartition) => CleaningPass | undefined,
  ): Promise<void> {
    if (now < (this.#dueAt ??= now + intervalMs)) return;
    this.#dueAt = now + intervalMs;
    const { budget } = this.#store.context;
    let bytes = 0;
    for (const stored of this.#store.partitions()) {
      const { copiedGaps } = stored;
      const compactedEnd = Math.max(stored.log.cleanedOffset, stored.compactionEnd);
      const end = Math.min(Math.max(compactedEnd, copiedGaps?.end ?? 0), stored.recoverySegment);
      if (end <= stored.log.localStartOffset) continue;
      if (budget.isSpent()) await budget.nextSlice();
      for (const segment of stored.log.segments.slice(0, -1)) {
        if (segment.baseOffset >= end) break;
        if (segment.baseOffset >= compactedEnd && segment.nextOffset <= (copiedGaps?.from ?? 0)) continue;
        if (segment.size === 0 || this.#seen.get(segment) === segment.truncations) continue;
        const pass = passOf(stored);
        if (pass === undefined) break;
        await this.#prove(segment, pass);
        bytes += lookBytes + pass.counts.bytesRead;
        if (bytes >= runBytesMax) return;
      }
    }
  }

  /** Only a full disk leads to another attempt. No failure takes records out of service. */
  async #prove(segment: Segment, pass: CleaningPass): Promise<void> {
    const { log, pacer } = pass;
    const { truncations } = segment;
    const rest = async (): Promise<void> => {
      await pacer.rest();
      pacer.check();
      if (segment.truncations !== truncations) throw new CleaningAborted('the log was truncated');
    };
    try {
      await rest();
      if (!(await isProofCurrent(segment))) {
        const proof = new OffsetProofBuilder();
        for await (const { bytes, start } of batchesIn(segment, pass)) proof.add(bytes, start);
        if (!(await proof.write(segment, rest))) return;
      }
    } catch (error) {
      if (error instanceof CleaningAborted || log.closed) return;
      if (!(error instanceof CorruptLogError || error instanceof DiskError)) throw error;
      const fields = { log: log.name, reason: error.message };
      this.#store.context.logger.warn('a segment gets no checksums of its offsets', fields);
    }
    this.#seen.set(segment, truncations);
  }
}
