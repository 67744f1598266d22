// Keeps the records of objects before the start of a mirrored log passes them. The note comes first, so no crash and no end of the mirror
// can leave such records without one.
//
// A note reaches from the first offset of an object to the new start, which may lie within an object. It replaces the earlier notes of the
// same object. So a source that deletes all the time causes no more notes than the partition has objects.
//
// For example, an object has the offsets 100 to 199. The start moves to 120, and a note keeps 100 to 119. When the start moves to 150,
// a note for 100 to 149 replaces it. Such a note is an invalidation with the field `removed` (`../../bucket/rules/invalidation.ts`).

import { expiryTime } from '../../../../common/port/clock.ts';
import type { RemoteObject } from '../../bucket/rules/object-key.ts';
import { ObjectSummary, spanOf } from '../../bucket/rules/object-summary.ts';
import { removalNotes, sourceStartRule } from '../../bucket/rules/removal-notes.ts';
import { validOffsets } from '../../bucket/rules/valid-offsets.ts';
import { bytesBetween } from '../../../log/read/bytes-behind.ts';
import { listingLimits } from '../../bucket/rules/listing-limits.ts';
import type { LeaderObjectManager } from '../upload/leader-object-manager.ts';
import type { ObjectManagerContext } from '../upload/managed-partition.ts';

/** Returns the first offset of the oldest object with records below `start` that retention would keep. */
async function firstKeptOffset(
  { calls, ports }: ObjectManagerContext,
  manager: LeaderObjectManager,
  start: number,
): Promise<number | undefined> {
  const { leader, topic, prefix } = manager.place;
  const { log } = leader.stored;
  const aheadMsMax = topic.config.messageTimestampAfterMaxMs;
  const rules = [sourceStartRule(leader.leaderEpoch, topic.config)];
  // The summary has the size of the objects after the span with the new start, so they need no listing.
  const summary = (manager.ownUploaded && manager.summary) ?? new ObjectSummary();
  const spanEnd = summary.spans.find(({ end }) => end >= start)?.end ?? Infinity;
  const passed: RemoteObject[] = [];
  const later = new ObjectSummary();
  const listed = new ObjectSummary();
  let listedEnd = 0;
  let firstKept = Infinity;
  const judgePassed = (laterBytes: number): void => {
    const facts = { rules, known: [], laterBytes, aheadMsMax, now: expiryTime(ports.clock) };
    firstKept = Math.min(firstKept, removalNotes(passed.splice(0), facts)[0]?.offset ?? Infinity);
  };
  for await (const objects of calls.objectsInSteps(prefix, log.logStartOffset)) {
    // Too few later bytes keep more objects, and never fewer.
    if (passed.length >= listingLimits.pageKeys) judgePassed(summary.bytesMinFrom(listedEnd));
    const history = log.epochs.starts;
    for (const object of objects) {
      const valid = validOffsets(object, history, log.logStartOffset);
      if (valid === undefined) continue;
      if (valid.from < start) passed.push(object);
      else if (valid.end <= spanEnd) later.add(spanOf(object, valid, aheadMsMax));
      listed.add(spanOf(object, valid, aheadMsMax));
      listedEnd = Math.max(listedEnd, valid.end);
    }
    if (listed.gaps(log.logStartOffset, spanEnd).length === 0) break;
  }
  if (log.closed) return undefined;
  const uploadedEnd = Math.max(start, log.localStartOffset, listedEnd, summary.spans.at(-1)?.end ?? 0);
  judgePassed(
    later.bytesMin + summary.bytesMinFrom(spanEnd) + bytesBetween(log, uploadedEnd, log.logEndOffset),
  );
  return firstKept < Infinity ? firstKept : undefined;
}

/** Rejects with ObjectStoreError. */
export async function noteSourceStart(
  context: ObjectManagerContext,
  manager: LeaderObjectManager,
  start: number,
): Promise<void> {
  const { invalidations, listings, ports, config } = context;
  const { leader, topic } = manager.place;
  const offset = await listings.run(() => firstKeptOffset(context, manager, start));
  if (offset === undefined || leader.hasEnded) return;
  const known = await invalidations.list(topic.id, leader.partition);
  const endEpoch = leader.leaderEpoch + 1;
  const note = { firstEpoch: 0, endEpoch, offset, removed: { reason: 'source-start', end: start } } as const;
  const written = await invalidations.write(
    { ...note, topicId: topic.id, index: leader.partition, topic: topic.name, sinceMs: ports.clock.wall() },
    config().caudalKeptRecordsMs,
  );
  for (const one of known) {
    const isWithin = one.endEpoch <= endEpoch && one.offset >= offset && one.key !== written.key;
    if (isWithin && one.removed?.reason === 'source-start' && one.removed.end <= start)
      await invalidations.delete(one);
  }
}
