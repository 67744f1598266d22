// Lists all objects of a partition, page by page, for `../rules/object-sorter.ts`. It also asserts the results against the log itself.
//
// An object is *valid* for the offsets at which the log has the object's leader epoch. An *invalid* object has records that an unclean
// election or a restore has removed. They may exist nowhere else, so the object is kept for `caudal.kept.records.ms`.

import { assert } from '../../../../common/base/assert.ts';
import type { Offset } from '../../../../common/base/brand.ts';
import type { RemoteObject } from '../../bucket/rules/object-key.ts';
import type { ValidOffsets } from '../../bucket/rules/valid-offsets.ts';
import type { PartitionLeader } from '../../../host/replication/partition-leader.ts';
import type { BucketCalls } from '../../bucket/bucket-calls.ts';
import type { KeptObjects } from '../invalid/kept-objects.ts';
import { leaderHistory, offsetsInLog } from '../../bucket/leader-history.ts';
import { type ObjectSurvey, ObjectSorter } from '../rules/object-sorter.ts';

export interface SurveyOrder {
  readonly leader: PartitionLeader;
  readonly prefix: string;
  /** No replica that can become the leader has a lower log start. */
  readonly confirmedStart: number;
  readonly isDamaged: (key: string) => boolean;
  /** Collects the invalid objects that must stay. Each survey needs a new instance. */
  readonly kept: KeptObjects;
}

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
  const { leader, prefix, confirmedStart, kept, isDamaged } = order;
  const { log } = leader.stored;
  const { logStartOffset } = log;
  const history = leaderHistory(leader);
  const deletesInvalid = mayDeleteInvalid(leader, confirmedStart);
  const sorter = new ObjectSorter({
    leaderEpoch: leader.leaderEpoch,
    history,
    logStartOffset,
    confirmedStart,
    deletesInvalid,
    isDamaged,
  });
  for await (const page of calls.objects(prefix, 0, 1_000)) {
    await kept.prepare(page, history, confirmedStart);
    if (leader.hasEnded || log.closed) break;
    for (const object of page) {
      if (!sorter.admits(object, log)) continue;
      const isKept = kept.judge(object, history);
      const valid = sorter.add(object, isKept, log);
      if (valid !== undefined) assertValid(leader, object, valid);
    }
  }
  return sorter.finish(log);
}
