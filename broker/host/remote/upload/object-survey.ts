// Lists all objects of a partition, page by page. It sums up the valid ones, and finds those that the leader may delete: objects that end at
// or below a confirmed log start, and invalid ones of earlier epochs. An object of a later epoch is never among them.

import type { RemoteObject } from '../../../core/remote/object-key.ts';
import { ObjectSummary, spanOf } from '../../../core/remote/object-summary.ts';
import { validOffsets } from '../../../core/remote/valid-offsets.ts';
import type { PartitionLeader } from '../../replication/partition-leader.ts';
import type { BucketCalls } from '../bucket-calls.ts';

export interface SurveyOrder {
  readonly leader: PartitionLeader;
  readonly prefix: string;
  /** No replica that can become the leader has a lower log start. */
  readonly confirmedStart: number;
  readonly isDamaged: (key: string) => boolean;
}

export interface ObjectSurvey {
  readonly summary: ObjectSummary;
  /** Keys to delete. There may be more. */
  readonly garbage: string[];
  /** The valid object that reaches furthest. */
  newest: (RemoteObject & { readonly validEnd: number }) | undefined;
  /** The lowest end of the objects that are no garbage; Infinity without one. */
  firstEnd: number;
  /** Invalid objects remain. */
  hasInvalid: boolean;
  /** An object that this log cannot have supplied. Another leader has taken over, or the disks are older than the bucket. */
  foreign: string | undefined;
}

const garbageMax = 1_000;

/** Every replica has the history of this leader. So no election, not even an unclean one, can make an invalid object valid. */
export const mayDeleteInvalid = (leader: PartitionLeader, confirmedStart: number): boolean =>
  leader.isSettledEverywhere && confirmedStart >= leader.stored.log.logStartOffset;

/** Rejects with ObjectStoreError. */
export async function surveyObjects(calls: BucketCalls, order: SurveyOrder): Promise<ObjectSurvey> {
  const { leader, prefix, confirmedStart } = order;
  const { log } = leader.stored;
  const [history, { logStartOffset }] = [[...log.epochs.starts], log];
  // A failed write removes an epoch without records. The objects of the epoch before it must still end here.
  if (history.at(-1)?.epoch !== leader.leaderEpoch)
    history.push({ epoch: leader.leaderEpoch, startOffset: log.logEndOffset });
  const deletesInvalid = mayDeleteInvalid(leader, confirmedStart);
  const invalid: string[] = [];
  const survey: ObjectSurvey = {
    summary: new ObjectSummary(),
    garbage: [],
    newest: undefined,
    firstEnd: Infinity,
    hasInvalid: false,
    foreign: undefined,
  };
  for await (const page of calls.objects(prefix, 0, 1_000)) {
    if (leader.hasEnded) break;
    for (const object of page) {
      const { key, leaderEpoch, endOffset } = object;
      if (
        leaderEpoch > leader.leaderEpoch ||
        (leaderEpoch === leader.leaderEpoch && endOffset > log.logEndOffset)
      ) {
        survey.foreign = key;
        continue;
      }
      if (endOffset <= confirmedStart && survey.garbage.length < garbageMax) {
        survey.garbage.push(key);
        continue;
      }
      survey.firstEnd = Math.min(survey.firstEnd, endOffset);
      const valid = validOffsets(object, history, logStartOffset);
      if (valid === undefined) {
        if (endOffset > logStartOffset && invalid.length <= garbageMax) invalid.push(key);
      } else if (object.isWhole && !order.isDamaged(key)) {
        survey.summary.add(spanOf(object, valid, log.config.messageTimestampAfterMaxMs));
        if (valid.end > (survey.newest?.validEnd ?? 0)) survey.newest = { ...object, validEnd: valid.end };
      }
    }
  }
  // With a gap, the history may be the part that is wrong. The objects could then be the only copy.
  const isWhole = survey.summary.gaps(logStartOffset, log.localStartOffset).length === 0;
  if (deletesInvalid && isWhole) survey.garbage.push(...invalid.splice(0, garbageMax));
  survey.hasInvalid = invalid.length > 0 && isWhole;
  return survey;
}
