// Proves in the phase `holding` that the copy of a partition has every record of the source partition.
//
// The high watermark of the source is no proof. A new leader may report an old one, and a record with acks=1 is acknowledged above it. But a
// fetch is out of range only beyond the leader's whole log. So the leader fetches one offset after its own end.
//
// For example, the copy ends at 120. The end is proven if a fetch at 121 is out of range, and the source's latest offset is 120.
//
// See `docs/internals/mirror-log.md#the-copy`.

import { latestTimestamp } from '../../../../client/offsets.ts';
import { assert } from '../../../../common/base/assert.ts';
import { sourceProblem } from '../source/source-problem.ts';
import type { CopyContext } from './copy-context.ts';
import type { CopyLink, PartitionCopy } from './partition-copy.ts';

/** A proof holds only for one attempt of the promotion, one link, and one end of the copy. */
interface EndProof {
  readonly attempt: number;
  readonly link: CopyLink;
  readonly end: number;
}

type FinalEndState = { readonly kind: 'unproven' | 'asking' } | ({ readonly kind: 'proven' } & EndProof);

export class FinalEnd {
  readonly #context: CopyContext;
  readonly #copy: PartitionCopy;
  #state: FinalEndState = { kind: 'unproven' };

  constructor(context: CopyContext, copy: PartitionCopy) {
    this.#context = context;
    this.#copy = copy;
  }

  /** True if the source's end is proven and committed. Otherwise it asks the source cluster, so that a later call may return true. */
  poll(attempt: number): boolean {
    const { link, writer, progress, isChecked, leader } = this.#copy;
    if (link === undefined || !isChecked || progress.sourceEnd !== writer.end) return false;
    const state = this.#state;
    if (
      state.kind === 'proven' &&
      state.attempt === attempt &&
      state.link === link &&
      state.end === writer.end
    )
      return writer.isCommitted;
    if (state.kind !== 'asking' && this.#context.writesInFlight(leader) === 0)
      this.#context.tasks.run(() => this.#ask({ attempt, link, end: writer.end }));
    return false;
  }

  async #ask(claim: EndProof): Promise<void> {
    const { questions, place } = claim.link;
    const phase = this.#copy.topic.image.mirror?.phase;
    assert(phase === 'holding', 'the final end is proven only while no new write is forwarded');
    let result: FinalEndState = { kind: 'unproven' };
    this.#state = { kind: 'asking' };
    try {
      if (!(await questions.isOutOfRange(place, claim.end + 1))) return;
      // A log that is shorter, or that begins later, is out of range too.
      const { offset } = await questions.offsetAt(place, latestTimestamp);
      if (offset === claim.end) result = { kind: 'proven', ...claim };
    } catch (error) {
      const problem = sourceProblem(error);
      if (this.#copy.link === claim.link) this.#copy.retry(problem);
    } finally {
      this.#state = result;
    }
  }
}
