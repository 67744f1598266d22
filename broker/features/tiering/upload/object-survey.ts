// Lists the objects of a partition, page by page, for `../rules/object-sorter.ts`. It also asserts the results against the log itself.
//
// An object is *valid* for the offsets at which the log has the object's leader epoch. An *invalid* object has records that an unclean
// election or a restore has removed. They may exist nowhere else, so the object is kept for `caudal.kept.records.ms`.

import { assert } from '../../../../common/base/assert.ts';
import type { Offset } from '../../../../common/base/brand.ts';
import type { EpochStart } from '../../../../common/base/leader-epochs.ts';
import { listingLimits } from '../../bucket/rules/listing-limits.ts';
import type { RemoteObject } from '../../bucket/rules/object-key.ts';
import type { ValidOffsets } from '../../bucket/rules/valid-offsets.ts';
import type { PartitionLeader } from '../../../host/replication/partition-leader.ts';
import type { BucketCalls, ListedRemoteObject } from '../../bucket/bucket-calls.ts';
import type { KeptObjects } from '../invalid/kept-objects.ts';
import { leaderHistory, offsetsInLog } from '../../bucket/leader-history.ts';
import { invalidationByHistory } from '../rules/keeping-judge.ts';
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

/** One survey, of all objects or of some. Its methods reject with ObjectStoreError. */
export class ObjectSurveyor {
  readonly order: SurveyOrder;
  readonly #calls: BucketCalls;
  readonly #history: readonly EpochStart[];
  readonly #sorter: ObjectSorter;

  constructor(calls: BucketCalls, order: SurveyOrder) {
    const { leader, confirmedStart, isDamaged } = order;
    this.order = order;
    this.#calls = calls;
    this.#history = leaderHistory(leader);
    this.#sorter = new ObjectSorter({
      leaderEpoch: leader.leaderEpoch,
      history: this.#history,
      logStartOffset: leader.stored.log.logStartOffset,
      confirmedStart,
      deletesInvalid: mayDeleteInvalid(leader, confirmedStart),
      isDamaged,
    });
  }

  get #hasEnded(): boolean {
    const { leader } = this.order;
    return leader.hasEnded || leader.stored.log.closed;
  }

  /**
   * Surveys all objects that end after `offset`. `afterPage` gets the end of the last one so far. Another
   * request always follows it, so the survey includes an object that it uploads.
   */
  async allAfter(offset: number, afterPage?: (end: number) => Promise<void>): Promise<ObjectSurvey> {
    let keys = 0;
    let end = offset;
    const betweenPages = async (): Promise<void> => {
      if (keys < listingLimits.pageKeys || this.#sorter.hasForeign) return;
      keys = 0;
      await afterPage?.(end);
    };
    for await (const objects of this.#calls.objectsInSteps(this.order.prefix, offset, betweenPages)) {
      await this.#sort(objects);
      if (this.#hasEnded) break;
      keys += objects.length;
      end = objects.at(-1)!.endOffset;
    }
    return this.#sorter.finish(this.order.leader.stored.log);
  }

  /** Surveys the objects from `from` to `end`. Once it has a page of garbage, it skips to the confirmed start. */
  async front({ from, end }: ValidOffsets): Promise<ObjectSurvey> {
    const { leader, prefix, confirmedStart } = this.order;
    for await (const objects of this.#calls.objectsInSteps(prefix, from)) {
      await this.#sort(objects.filter(({ baseOffset }) => baseOffset < end));
      const last = objects.at(-1)!;
      if (this.#hasEnded || last.baseOffset >= end) break;
      if (this.#sorter.isFull && last.endOffset <= confirmedStart)
        return this.front({ from: confirmedStart, end });
    }
    const survey = this.#sorter.finish(leader.stored.log);
    // Only a whole listing may choose an invalid object above the start.
    return { ...survey, garbage: survey.garbage.filter(({ endOffset }) => endOffset <= confirmedStart) };
  }

  /** True if an object that ends after `offset` is newer than the log, or has records that the log has lost. */
  async hasOtherHistoryAfter(offset: number): Promise<boolean> {
    const { leader, prefix } = this.order;
    const isOther = (object: RemoteObject): boolean =>
      !this.#sorter.admits(object, leader.stored.log) ||
      invalidationByHistory(object, this.#history) !== undefined;
    for await (const objects of this.#calls.objectsInSteps(prefix, offset))
      if (this.#hasEnded || objects.some(isOther)) return true;
    return false;
  }

  async #sort(objects: readonly ListedRemoteObject[]): Promise<void> {
    const { leader, confirmedStart, kept } = this.order;
    const { log } = leader.stored;
    const history = this.#history;
    await kept.prepare(objects, history, confirmedStart);
    if (this.#hasEnded) return;
    for (const object of objects) {
      if (!this.#sorter.admits(object, log)) continue;
      const isKept = kept.judge(object, history);
      const valid = this.#sorter.add(object, isKept, log);
      if (valid !== undefined) assertValid(leader, object, valid);
    }
  }
}
