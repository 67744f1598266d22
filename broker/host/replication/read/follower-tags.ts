// The tagged fields that a leader adds to its answer for a follower (`broker/core/partition/fetch-tags.ts`).

import type { UnknownTag } from '../../../../common/protocol/reader.ts';
import { knownProducersTag, withCompactionEnd } from '../../../core/partition/fetch-tags.ts';
import type { PartitionLeader } from '../partition-leader.ts';

/** The field then has 16 KiB. With more ranges, a follower keeps the expired producers between the closest ones. */
const idRangesMax = 1024;
/** A new field needs a pass over all producers. So the old one stays until this share of them has expired. */
const expiredShareMax = 1 / 16;

interface ToldProducers {
  readonly expiries: number;
  readonly end: number;
  readonly tag: UnknownTag;
}

/** A field stays true, because the log of a leader only grows. */
const toldProducers = new WeakMap<PartitionLeader, ToldProducers>();

function producersOf(leader: PartitionLeader): ToldProducers {
  const { producers, writtenOffset: end } = leader.stored.log;
  const { expiries, size } = producers;
  let told = toldProducers.get(leader);
  if (told === undefined || expiries - told.expiries > size * expiredShareMax) {
    told = { expiries, end, tag: knownProducersTag(producers.known(end, idRangesMax)) };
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
    stored: { compactionEnd, highWatermark },
  } = leader;
  if (readBytes === 0) return uploadedTags;
  const tags = fetchOffset < compactionEnd ? withCompactionEnd(uploadedTags, compactionEnd) : uploadedTags;
  // A follower in sync sees each producer when the leader does.
  if (fetchOffset >= highWatermark) return tags;
  // The state of the producers may be incomplete while a former leader truncates its log.
  if (leader.hasEnded) return tags;
  const { end, tag } = producersOf(leader);
  // So the field at most doubles a response. Fewer bytes of records bring back few producers.
  return fetchOffset < end && tag.bytes.length <= readBytes ? [...(tags ?? []), tag] : tags;
}
