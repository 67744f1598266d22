// Lists all objects of a partition, page by page. It builds the summary of the valid ones, and finds the garbage that
// the leader may delete. Garbage is an object that ends at or below a confirmed log start offset, or an invalid one of
// an earlier leader epoch. An object of a later epoch is never garbage, nor is an invalid one whose period has not
// ended.
//
// The *summary* is the list of the offset ranges in the bucket that the leader keeps in memory
// (`broker/features/bucket/rules/object-summary.ts`).
//
// An object is *valid* for the offsets at which the log has the object's leader epoch. An *invalid* object has records
// that an unclean election or a restore has removed. It may be their last copy, so it is kept for a *period*,
// `caudal.kept.records.ms`.

import { assert } from '../../../../common/base/assert.ts';
import type { Offset } from '../../../../common/base/brand.ts';
import type { RemoteObject } from '../../bucket/rules/object-key.ts';
import { ObjectSummary, spanOf } from '../../bucket/rules/object-summary.ts';
import { type ValidOffsets, validOffsets } from '../../bucket/rules/valid-offsets.ts';
import type { PartitionLeader } from '../../../host/replication/partition-leader.ts';
import type { BucketCalls } from '../../bucket/bucket-calls.ts';
import type { KeptObjects } from '../invalid/kept-objects.ts';
import { leaderHistory, offsetsInLog } from '../../bucket/leader-history.ts';

export interface SurveyOrder {
  readonly leader: PartitionLeader;
  readonly prefix: string;
  /** No replica that can become the leader has a lower log start. */
  readonly confirmedStart: number;
  readonly isDamaged: (key: string) => boolean;
  /** Collects the invalid objects that must stay. Each survey needs a new instance. */
  readonly kept: KeptObjects;
}

export interface ObjectSurvey {
  readonly summary: ObjectSummary;
  /** The objects to delete. The list is limited, so a later survey may find more. */
  readonly garbage: RemoteObject[];
  /** The valid object with the highest valid offset. */
  newest: (RemoteObject & { readonly validEnd: number }) | undefined;
  /** The valid object that was uploaded first, among those whose first record is still on this disk. */
  oldestOnDisk: RemoteObject | undefined;
  /**
   * The lowest end offset of the objects that are neither garbage nor kept, or Infinity. When the confirmed log start
   * reaches it, another survey is due.
   */
  firstEnd: number;
  /** The first offset of the valid objects that seem damaged, or Infinity. The summary lacks them, but nobody has deleted them. */
  damagedFrom: number;
  /** Those of them that have the right size. */
  readonly suspects: RemoteObject[];
  /** True if invalid objects remain whose period has ended, but that are not in `garbage` yet. */
  hasInvalid: boolean;
  /**
   * The key of an object that is newer than this log. Another leader has taken over, or the disks are older than the
   * bucket.
   */
  foreign: string | undefined;
}

const garbageMax = 1_000;

/**
 * True if every replica has the history of this leader. Then no election, not even an unclean one, can make an invalid
 * object valid again. `isSettledEverywhere` means that all replicas are in sync, and none has records that this log lacks.
 */
export const mayDeleteInvalid = (leader: PartitionLeader, confirmedStart: number): boolean =>
  leader.isSettledEverywhere && confirmedStart >= leader.stored.log.logStartOffset;

/** Checks an object right before its deletion. The leader epoch must not have ended. */
export function assertDeletable(leader: PartitionLeader, object: RemoteObject): void {
  assert(object.leaderEpoch <= leader.leaderEpoch, 'no object of a later leader epoch is deleted');
  assert(
    offsetsInLog(leader, object) === undefined,
    'no valid object that ends above the log start offset is deleted',
  );
}

/** Checks an object before segments may be dropped because of it. The leader epoch must not have ended. */
export function assertValid(
  leader: PartitionLeader,
  object: RemoteObject,
  { from, end }: ValidOffsets,
): void {
  const { log } = leader.stored;
  assert(end <= log.logEndOffset, 'a valid object ends within the log');
  for (const offset of [from, end - 1]) {
    // The log has no epoch for offsets below its start, and an imported log may have none for its first records.
    const epoch = log.epochs.epochFor(offset as Offset) ?? object.leaderEpoch;
    assert(
      epoch === object.leaderEpoch,
      'a valid object has the leader epoch that the log has at its offsets',
    );
  }
}

/** Rejects with ObjectStoreError. */
export async function surveyObjects(calls: BucketCalls, order: SurveyOrder): Promise<ObjectSurvey> {
  const { leader, prefix, confirmedStart, kept } = order;
  const { log } = leader.stored;
  const { logStartOffset } = log;
  const history = leaderHistory(leader);
  const deletesInvalid = mayDeleteInvalid(leader, confirmedStart);
  const invalid: RemoteObject[] = [];
  const survey: ObjectSurvey = {
    summary: new ObjectSummary(),
    garbage: [],
    newest: undefined,
    oldestOnDisk: undefined,
    firstEnd: Infinity,
    damagedFrom: Infinity,
    suspects: [],
    hasInvalid: false,
    foreign: undefined,
  };
  for await (const page of calls.objects(prefix, 0, 1_000)) {
    await kept.prepare(page, history, confirmedStart);
    if (leader.hasEnded || log.closed) break;
    for (const object of page) {
      const { key, leaderEpoch, endOffset } = object;
      if (
        leaderEpoch > leader.leaderEpoch ||
        (leaderEpoch === leader.leaderEpoch && endOffset > log.logEndOffset)
      ) {
        survey.foreign = key;
        continue;
      }
      // `judge` returns true for an invalid object that must stay. `prepare` has listed what it needs to know.
      const isKept = kept.judge(object, history);
      if (endOffset <= confirmedStart && !isKept && survey.garbage.length < garbageMax) {
        survey.garbage.push(object);
        continue;
      }
      if (!isKept) survey.firstEnd = Math.min(survey.firstEnd, endOffset);
      const valid = validOffsets(object, history, logStartOffset);
      if (valid === undefined) {
        if (!isKept && endOffset > logStartOffset && invalid.length <= garbageMax) invalid.push(object);
      } else if (object.isWhole && !order.isDamaged(key)) {
        assertValid(leader, object, valid);
        survey.summary.add(spanOf(object, valid, log.config.messageTimestampAfterMaxMs));
        const isOlder = object.uploadTime < (survey.oldestOnDisk?.uploadTime ?? Infinity);
        if (isOlder && object.baseOffset >= log.localStartOffset) survey.oldestOnDisk = object;
        if (valid.end > (survey.newest?.validEnd ?? 0)) survey.newest = { ...object, validEnd: valid.end };
      } else {
        survey.damagedFrom = Math.min(survey.damagedFrom, valid.from);
        if (object.isWhole) survey.suspects.push(object);
      }
    }
  }
  // If the valid objects have a gap, the leader epochs of the log may be wrong. Invalid objects could then be the only
  // copy, so they stay.
  const isWhole = survey.summary.gaps(logStartOffset, log.localStartOffset).length === 0;
  if (deletesInvalid && isWhole) survey.garbage.push(...invalid.splice(0, garbageMax));
  survey.hasInvalid = invalid.length > 0 && isWhole;
  return survey;
}
