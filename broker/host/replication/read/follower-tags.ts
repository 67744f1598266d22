// The tagged fields that a leader adds to its answer for a follower (`broker/core/partition/fetch-tags.ts`).

import type { UnknownTag } from '../../../../common/protocol/reader.ts';
import { knownProducersTag, withCompactionEnd } from '../../../core/partition/fetch-tags.ts';
import type { PartitionLeader } from '../partition-leader.ts';

/** The field then has 16 KiB. With more ranges, a follower keeps the expired producers between the closest ones. */
const idRangesMax = 1024;

interface ToldProducers {
  readonly changes: number;
  readonly end: number;
  readonly tag: UnknownTag;
}

/** A field stays true while the log only grows. A new one is better only after an expiry. */
const toldProducers = new WeakMap<PartitionLeader, ToldProducers>();

function producersOf(leader: PartitionLeader): ToldProducers {
  const { producers, truncations, writtenOffset: end } = leader.stored.log;
  const changes = producers.expiries + truncations;
  let told = toldProducers.get(leader);
  if (told?.changes !== changes) {
    told = { changes, end, tag: knownProducersTag(producers.known(end, idRangesMax)) };
    toldProducers.set(leader, told);
  }
  return told;
}

/** Call it after the read, because a compaction may have changed the records until then. */
export function followerTags(
  leader: PartitionLeader,
  fetchOffset: number,
  readBytes: number,
): UnknownTag[] | undefined {
  const {
    uploadedTags,
    stored: { compactionEnd, highWatermark, log },
  } = leader;
  if (readBytes === 0) return uploadedTags;
  const tags = fetchOffset < compactionEnd ? withCompactionEnd(uploadedTags, compactionEnd) : uploadedTags;
  // A follower in sync sees each producer when the leader does. Damage can leave the state of the producers incomplete.
  if (fetchOffset >= highWatermark || log.isDamaged) return tags;
  const { end, tag } = producersOf(leader);
  // So the field at most doubles a response. Fewer bytes of records bring back few producers.
  return fetchOffset < end && tag.bytes.length <= readBytes ? [...(tags ?? []), tag] : tags;
}
