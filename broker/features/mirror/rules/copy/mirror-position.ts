// Chooses the next fetch offset of one mirrored partition, and decides whether the copy may go on with an answer.
//
// After each change of the connection or of either leader, the source partition must prove that it still has the copied records. For a copy
// that ends at offset 120, the steps are:
//
//   check-last    Fetches at 119. An equal batch with the known epoch is the proof. Otherwise the records of both logs must be compared.
//   await-end     The source's high watermark is below 120. A new leader may still have the records, and then commits them soon.
//                 A fetch at 120 tells: it is out of range only if the source's log is shorter.
//   copy          Fetches at 120. Records are appended only in this step.

import type { FetchResponsePartition } from '../../../../../common/protocol/generated/fetch.ts';
import { CopyFailedError } from './copy-problems.ts';
import { type BatchSummary, isSameBatch } from './source-batches.ts';

type CopyStep = 'check-last' | 'await-end' | 'copy';

type OffsetsVerdict =
  /** The source's high watermark is below the local end. */
  | 'source-behind'
  /** The high watermark has reached the local end again. The next fetch checks the last batch. */
  | 'source-caught-up'
  /** The fetch has skipped records, because the source partition begins earlier than it had told. */
  | 'fetched-too-far'
  | 'usable';

type FirstBatchVerdict =
  /** The batch follows a copy that is checked. */
  | 'continues'
  /** The batch shows that the source has a new leader. The next fetch checks the last batch. */
  | 'new-leader'
  /** The batch overlaps the copy, but a check has just covered that part. */
  | 'checked-already'
  /** The batch is the last copied one, with the known epoch. */
  | 'equals-last'
  | 'needs-comparison';

interface CopiedEnd {
  readonly logEnd: number;
  /** The last batch with records, and its epoch at the source. */
  readonly lastBatch: BatchSummary | undefined;
  readonly lastEpoch: number | undefined;
}

export class MirrorPosition {
  #step: CopyStep = 'check-last';
  #sourceStart = 0;
  /** The end of the log when the source partition last passed the check. */
  #checkedEnd = -1;
  /** The last epoch in a batch of the source that has caused a check. */
  #announcedEpoch: number | undefined;

  get isChecked(): boolean {
    return this.#step === 'copy';
  }

  /** The start of the source partition, as the present connection has told it. */
  get sourceStart(): number {
    return this.#sourceStart;
  }

  fetchOffset(logStart: number, logEnd: number): number {
    const bothHaveLast = logEnd > Math.max(this.#sourceStart, logStart);
    return this.#step === 'check-last' && bothHaveLast ? logEnd - 1 : Math.max(logEnd, this.#sourceStart);
  }

  /** The copy has a new connection, or the source partition has a new leader epoch. */
  onNewLink(): void {
    this.#sourceStart = 0;
    this.#step = 'check-last';
  }

  checkAgain(): void {
    this.#step = 'check-last';
  }

  onChecked(logEnd: number): void {
    if (!this.isChecked) this.#checkedEnd = logEnd;
    this.#step = 'copy';
  }

  /** The source has refused `fetchOffset`, and begins at `sourceStart`. Throws CopyFailedError unless that explains the refusal. */
  onOutOfRange(fetchOffset: number, sourceStart: number): void {
    if (sourceStart > fetchOffset && Number.isSafeInteger(sourceStart)) {
      this.#sourceStart = sourceStart;
      return;
    }
    const message =
      `The source partition ends before offset ${fetchOffset}, which this cluster has copied up to. ` +
      'The source cluster has lost records, or the topic was created again.';
    throw new CopyFailedError({ cause: 'source-truncated', message }, 'suspected');
  }

  /** Takes the start and the end from an answer without an error. */
  onOffsets(
    { logStartOffset, highWatermark }: Pick<FetchResponsePartition, 'logStartOffset' | 'highWatermark'>,
    fetchOffset: number,
    logEnd: number,
  ): OffsetsVerdict {
    if (!Number.isSafeInteger(highWatermark) || highWatermark < logEnd) {
      this.#step = 'await-end';
      return 'source-behind';
    }
    if (this.#step === 'await-end') {
      this.checkAgain();
      return 'source-caught-up';
    }
    if (logStartOffset >= 0) this.#sourceStart = Math.min(logStartOffset, fetchOffset, highWatermark);
    return fetchOffset <= Math.max(logEnd, this.#sourceStart) ? 'usable' : 'fetched-too-far';
  }

  /** Judges the first batch of an answer. `epoch` is in its header, and `metadataEpoch` in the source's metadata. Either is -1 if unknown. */
  onFirstBatch(
    first: BatchSummary,
    epoch: number,
    metadataEpoch: number,
    { logEnd, lastBatch, lastEpoch }: CopiedEnd,
  ): FirstBatchVerdict {
    const hasOtherEpoch = epoch >= 0 && epoch !== (lastEpoch ?? epoch);
    if (this.isChecked && first.baseOffset >= logEnd) {
      // A source without epochs in its metadata shows a new leader only in its batches.
      const isNewEpoch = metadataEpoch < 0 && hasOtherEpoch && epoch !== this.#announcedEpoch;
      if (!isNewEpoch) return 'continues';
      this.#announcedEpoch = epoch;
      this.checkAgain();
      return 'new-leader';
    }
    if (this.isChecked && this.#checkedEnd === logEnd) return 'checked-already';
    const isLast = lastBatch !== undefined && isSameBatch(lastBatch, first);
    return isLast && !hasOtherEpoch ? 'equals-last' : 'needs-comparison';
  }
}
