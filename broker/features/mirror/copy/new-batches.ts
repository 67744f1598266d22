// Passes the checked batches of a source partition to the intake, one epoch of the source at a time. It notes these epochs, because an append
// overwrites them. It also stops at a batch that could end a transaction without a marker (`unmarked-transactions.ts`).

import {
  batchBaseOffset,
  batchBytes,
  batchLastOffset,
  batchLeaderEpoch,
} from '../../../../common/protocol/record-batch.ts';
import type { CopyProblems } from '../rules/copy/copy-problems.ts';
import { epochBytes } from '../rules/copy/source-batches.ts';
import type { SourceHistory } from '../rules/copy/source-history.ts';
import { restOfBatch } from './batch-rest.ts';
import type { CopyContext } from './copy-context.ts';
import type { CopyWriter } from './copy-writer.ts';
import type { LedPartition } from './log-starts.ts';
import type { RecordOrigin, RecordIntake } from './record-intake.ts';
import type { ReachedPartition } from './source-questions.ts';
import type { UnmarkedTransactions } from './unmarked-transactions.ts';

/** The parts of `PartitionCopy` that this file uses. */
interface ReceivingCopy extends LedPartition {
  readonly writer: CopyWriter;
  readonly intake: RecordIntake;
  readonly history: SourceHistory;
  readonly unmarked: UnmarkedTransactions;
  readonly problems: CopyProblems;
  readonly sourceStart: number;
  runAside(work: () => Promise<void>): void;
  pause(message: string): void;
}

interface ReachedSource extends ReachedPartition {
  isCaudal(): boolean;
}

export class NewBatches {
  readonly #context: CopyContext;
  readonly #copy: ReceivingCopy;

  constructor(context: CopyContext, copy: ReceivingCopy) {
    this.#context = context;
    this.#copy = copy;
  }

  /** Only a log of Caudal with objects can lose markers, and a compacted one has no objects. */
  #mayLackMarkers(link: ReachedSource): boolean {
    return link.isCaudal() && !this.#copy.topic.config.cleanupPolicy.includes('compact');
  }

  /** Appends what the log lacks of the batches. Returns false if not all of that was taken. */
  async take(link: ReachedSource, batches: Uint8Array, origin: RecordOrigin): Promise<boolean> {
    const { writer, leader } = this.#copy;
    let rest = batches;
    while (rest.length > 0 && batchBaseOffset(rest, 0) < writer.end) {
      const batch = rest.subarray(0, batchBytes(rest, 0));
      rest = rest.subarray(batch.length);
      if (batchLastOffset(batch, 0) < writer.end) continue;
      const newPart = await restOfBatch(batch, writer.end, leader.stored.log.name, this.#context.ports);
      if (!(await this.#takeEpoch(link, newPart, { ...origin, chunk: undefined }))) return false;
    }
    while (rest.length > 0) {
      const run = rest.subarray(0, epochBytes(rest));
      if (!(await this.#takeEpoch(link, run, origin))) return false;
      rest = rest.subarray(run.length);
    }
    return origin.isValid();
  }

  async #takeEpoch(link: ReachedSource, batches: Uint8Array, origin: RecordOrigin): Promise<boolean> {
    const copy = this.#copy;
    const { writer, intake, history, unmarked } = copy;
    if (!origin.isValid()) return false;
    const epoch = origin.isConverted ? -1 : batchLeaderEpoch(batches, 0);
    const baseOffset = batchBaseOffset(batches, 0);
    if (epoch !== (history.lastEpoch ?? -1)) unmarked.onNewEpoch(writer.end);
    const clear = this.#mayLackMarkers(link) ? unmarked.clearBytes(batches, origin) : batches.length;
    const isTaken = clear === 0 || (await intake.take(batches.subarray(0, clear), origin));
    if (writer.end > baseOffset) {
      history.onBatch(epoch, baseOffset);
      copy.problems.onProgress();
    }
    if (!isTaken || clear === batches.length) return isTaken;
    copy.runAside(async () => {
      if (!(await unmarked.admit(link, batches.subarray(clear), origin.lastStableOffset)))
        copy.pause(`The copy waits until the source's transactions have ended up to offset ${writer.end}.`);
    });
    return false;
  }

  /** The copy has all records of an answer with this last stable offset. */
  onCaughtUp(link: ReachedSource, lastStableOffset: number): void {
    const { unmarked, sourceStart: startOffset } = this.#copy;
    const ended = unmarked.unknown({ startOffset, lastStableOffset });
    if (ended.length > 0 && this.#mayLackMarkers(link))
      this.#copy.runAside(() => unmarked.askOutcomes(link, ended, startOffset));
  }
}
