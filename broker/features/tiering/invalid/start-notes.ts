// Keeps the records of objects before the start of a mirrored log passes them. The note comes first, so no crash and no end of the mirror
// can leave such records without one.
//
// A note reaches from the first offset of an object to the new start, which may lie within an object. It replaces the earlier notes of the
// same object. So a source that deletes all the time causes no more notes than the partition has objects.
//
// For example, an object has the offsets 100 to 199. The start moves to 120, and a note keeps 100 to 119. When the start moves to 150,
// a note for 100 to 149 replaces it. Such a note is an invalidation with the field `removed` (`../../bucket/rules/invalidation.ts`).

import type { RemoteObject } from '../../bucket/rules/object-key.ts';
import { ObjectSummary, spanOf } from '../../bucket/rules/object-summary.ts';
import { removalNotes, sourceStartRule } from '../../bucket/rules/removal-notes.ts';
import { validOffsets } from '../../bucket/rules/valid-offsets.ts';
import { bytesBetween } from '../../../log/read/bytes-behind.ts';
import type { ManagedPartition, ObjectManagerContext } from '../upload/leader-object-manager.ts';

/** Returns the first offset of the oldest object with records below `start` that retention would keep. */
async function firstKeptOffset(
  { calls, ports }: ObjectManagerContext,
  { leader, topic, prefix }: ManagedPartition,
  start: number,
): Promise<number | undefined> {
  const { log } = leader.stored;
  const aheadMsMax = topic.config.messageTimestampAfterMaxMs;
  const passed: RemoteObject[] = [];
  const later = new ObjectSummary();
  let uploadedEnd = Math.max(start, log.localStartOffset);
  for await (const page of calls.objects(prefix, log.logStartOffset, 1_000))
    for (const object of page) {
      const valid = validOffsets(object, log.epochs.starts, log.logStartOffset);
      if (valid === undefined) continue;
      if (valid.from < start) passed.push(object);
      else later.add(spanOf(object, valid, aheadMsMax));
      uploadedEnd = Math.max(uploadedEnd, valid.end);
    }
  if (log.closed) return undefined;
  return removalNotes(passed, {
    rules: [sourceStartRule(leader.leaderEpoch, topic.config)],
    known: [],
    laterBytes: later.bytesMin + bytesBetween(log, uploadedEnd, log.logEndOffset),
    aheadMsMax,
    now: ports.clock.wall(),
  })[0]?.offset;
}

/** Rejects with ObjectStoreError. */
export async function noteSourceStart(
  context: ObjectManagerContext,
  place: ManagedPartition,
  start: number,
): Promise<void> {
  const { invalidations, listings, ports, config } = context;
  const { leader, topic } = place;
  const offset = await listings.run(() => firstKeptOffset(context, place, start));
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
