// The part of a replica that its `PartitionLeader` uses.

import type { Offset } from '../../../common/base/brand.ts';
import type { StoredPartition } from '../../log/stored-partition.ts';
import type { PendingFetches } from './read/pending-fetches.ts';

/** The replica that this broker leads. Its state outlives the leader epoch. */
export interface LedReplica {
  readonly stored: StoredPartition;
  readonly highWatermark: Offset;
  readonly lastStableOffset: Offset;
  readonly fetches: PendingFetches;
  readonly offline: boolean;
  /** The monotonic time when it became the leader after it had followed another one. Undefined while it follows. */
  readonly tookOverAt: number | undefined;
  /** Returns true if the high watermark has moved. */
  advanceHighWatermark(offset: Offset): boolean;
  unprovenOffsetAt(leaderEpoch: number): number | undefined;
}
