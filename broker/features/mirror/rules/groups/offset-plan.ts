// Decides what a mirror does with one offset that a group has in the source cluster.

import type { Long } from '../../../../../common/base/long.ts';
import { errorCode } from '../../../../../common/protocol/error-codes.ts';
import type { HistoryVerdict } from './offset-history.ts';

/** An offset of the source cluster that the copy of the records has not reached. */
export interface UnreachedOffset {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  readonly endOffset: number;
}

interface AnsweredOffset {
  readonly topic: string;
  readonly partition: number;
  /** -1 if the group has none. */
  readonly offset: Long;
  readonly error: { readonly code: number } | undefined;
}

interface LocalOffsetFacts {
  readonly verdict: HistoryVerdict;
  readonly hasPartition: boolean;
  /** The local high watermark, if a leader has told it. */
  readonly endOffset: number | undefined;
  readonly hasLocalCommits: () => boolean;
}

type OffsetStep =
  /** The coordinator gets the offset, and limits it to `endOffset`. */
  | { readonly kind: 'store'; readonly endOffset: number }
  /** The group goes on without this offset. */
  | { readonly kind: 'skip' }
  /** The mirror has not created the partition here yet. */
  | { readonly kind: 'no-partition' }
  /** A later pass may copy the offset. Until then, the group does not start here, and a promotion does not end. */
  | { readonly kind: 'wait'; readonly obstacle: string }
  /** The error of this partition becomes the result of the whole group. */
  | { readonly kind: 'fail' };

const skip: OffsetStep = { kind: 'skip' };
const wait = (obstacle: string): OffsetStep => ({ kind: 'wait', obstacle });
const placeOf = ({ topic, partition }: AnsweredOffset): string => `${topic}-${partition}`;

export function planOffset(source: AnsweredOffset, local: LocalOffsetFacts): OffsetStep {
  if (local.verdict === 'other') return skip;
  if (source.error?.code === errorCode.UNSTABLE_OFFSET_COMMIT)
    return wait(`A transaction in the source cluster has a pending offset for ${placeOf(source)}.`);
  if (source.error !== undefined) return { kind: 'fail' };
  if (local.verdict === 'unproven') {
    // A group that was reset here needs no offset of the source cluster.
    if (source.offset < 0 || local.hasLocalCommits()) return skip;
    return wait(
      `The offset ${source.offset} of ${placeOf(source)} may mean another record in the source cluster. The mirror has not compared the two logs since an election or a restore there.`,
    );
  }
  // The coordinator gets -1 too, because that answer lets an old copied offset expire.
  if (local.endOffset !== undefined) return { kind: 'store', endOffset: local.endOffset };
  if (source.offset < 0) return skip;
  return local.hasPartition
    ? wait(`The end of ${placeOf(source)} is not known yet in this cluster.`)
    : { kind: 'no-partition' };
}
