// The tagged fields that a leader adds to its answer for a follower (`broker/core/partition/fetch-tags.ts`).

import type { UnknownTag } from '../../../../common/protocol/reader.ts';
import { withCompactionEnd } from '../../../core/partition/fetch-tags.ts';
import type { PartitionLeader } from '../partition-leader.ts';

/** Call it after the read, because a compaction may have changed the records until then. */
export function followerTags(
  leader: PartitionLeader,
  fetchOffset: number,
  readBytes: number,
): UnknownTag[] | undefined {
  const {
    uploadedTags,
    stored: { compactionEnd },
  } = leader;
  return readBytes > 0 && fetchOffset < compactionEnd
    ? withCompactionEnd(uploadedTags, compactionEnd)
    : uploadedTags;
}
