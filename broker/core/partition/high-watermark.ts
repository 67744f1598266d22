// The high watermark of a leader: the lowest replicated offset in the ISR. Proposed members count too.

import type { Offset } from '../../../common/base/brand.ts';
import type { FollowerProgress } from './follower-progress.ts';

/**
 * `own` is the offset of the leader itself, and `followers` are the others in the maximal ISR. Returns -1 while one of them has not
 * fetched yet.
 */
export function lowestReplicatedOffset(own: Offset, followers: readonly FollowerProgress[]): number {
  let lowest: number = own;
  for (const { replicatedOffset } of followers) if (replicatedOffset < lowest) lowest = replicatedOffset;
  return lowest;
}
