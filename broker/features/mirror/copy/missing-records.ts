// Watches for records that the source partition has, and that are missing before the end of the copy. A restore of this cluster or a loss
// in its bucket causes that, and so does a source that gets deleted records back. A log cannot grow at its start, so a recovery must copy it
// again. The copy of new records goes on meanwhile.

import type { MirrorProblem } from '../../../../common/protocol/mirror/mirror-problem.ts';
import { sourceProblem } from '../source/source-problem.ts';
import type { ComparedRange } from './common-end.ts';
import type { CopyContext } from './copy-context.ts';
import { missingOffsets, wholeFrom } from './log-starts.ts';
import type { CopyLink, PartitionCopy } from './partition-copy.ts';

/** The missing records expire, so the source is asked again after this time. */
const askAgainMs = 5_000;

export class MissingRecordsWatch {
  readonly #context: CopyContext;
  readonly #copy: PartitionCopy;
  /** Undefined while the starts of the two logs are not compared. */
  #ranges: readonly ComparedRange[] | undefined;
  /** It is Infinity while a question is in flight. */
  #askAt = 0;

  constructor(context: CopyContext, copy: PartitionCopy) {
    this.#context = context;
    this.#copy = copy;
  }

  /** The number of missing offsets. Undefined if it is not known. */
  get count(): number | undefined {
    return this.#ranges?.reduce((sum, { start, end }) => sum + end - start, 0);
  }

  get problem(): MirrorProblem | undefined {
    const first = this.#ranges?.[0];
    if (first === undefined) return undefined;
    const message = `The source partition has the offsets ${first.start} to ${first.end - 1}, but the copy lacks them. \`caudal mirror recover\` copies the partition again.`;
    return { cause: 'records-missing', message };
  }

  /** Asks the source cluster only if its log begins before the local records. A later call then has the result. */
  poll(): void {
    const { link, isChecked, sourceStart } = this.#copy;
    if (link === undefined || this.#askAt === Infinity) return;
    if (sourceStart >= wholeFrom(this.#context, this.#copy)) {
      this.#ranges = [];
      this.#askAt = 0;
    } else if (isChecked && this.#context.ports.clock.monotonic() >= this.#askAt)
      void this.#ask(link, sourceStart);
  }

  async #ask(link: CopyLink, sourceStart: number): Promise<void> {
    if (this.#askAt === 0) this.#ranges = undefined;
    this.#askAt = Infinity;
    try {
      this.#ranges = await missingOffsets(this.#context, this.#copy, link, sourceStart);
    } catch (error) {
      const problem = sourceProblem(error);
      if (this.#copy.link === link) this.#copy.retry(problem);
    } finally {
      this.#askAt = this.#context.ports.clock.monotonic() + askAgainMs;
    }
  }
}
