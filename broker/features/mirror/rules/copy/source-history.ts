// The leader epochs of a source partition, as far as its copy knows them. The copied batches have the epochs of this cluster, so the
// metadata remembers those of the source.
//
// The copy never waits for that write. So the metadata may lack the newest epoch, and an older release writes none. An epoch that is
// outdated makes the source seem to have cut its log. The records then decide (`broker/features/mirror/copy/common-end.ts`).
//
// For example, the copy has epoch 7 from offset 500 to its end at 1,000. If epoch 7 ends at 1,000 or later in the source, the logs agree.
// If it ends at 900, they are proven to agree below 900. If it ends at 400, the epoch before it is asked next.

import type { LeaderEpoch, Offset } from '../../../../../common/base/brand.ts';
import { agreementOf, type EpochEnd } from '../../../../../common/base/history/position.ts';
import { type EpochStart, LeaderEpochs } from '../../../../../common/base/leader-epochs.ts';
import type { TopicMirrorRecordPartition } from '../../../../../common/protocol/generated/record/topic-mirror-record.ts';
import type { SurveyMirrorResponseHistory } from '../../../../../common/protocol/generated/survey-mirror.ts';
import { leaderEpochJump } from '../../../../core/metadata/feature-records/restore-state.ts';

/** Each change writes the state of the whole topic. Older epochs matter only if a log loses more than this many. */
const epochsMax = 4;

/** What the epochs say about a copy and its source. They prove nothing from `offset` on. */
export interface EpochVerdict {
  readonly offset: number;
  /** True if the two logs have one history below `offset`. */
  readonly isProven: boolean;
}

/**
 * One step of the search for the offset up to which both logs agree. The offsets from `start` to `end` are compared, and `asked` is
 * the epoch of the last one. `epochEnd` is the source's answer to OffsetForLeaderEpoch for that epoch.
 * A verdict ends the search. A number is the `end` of the next step, which asks about an earlier epoch.
 */
export function afterEpochEnd(
  asked: EpochStart,
  { start, end }: { readonly start: number; readonly end: number },
  epochEnd: EpochEnd | undefined,
): EpochVerdict | number {
  if (epochEnd === undefined || epochEnd.endOffset < 0) return { offset: end, isProven: false };
  const agreement = agreementOf({ offset: end, leaderEpoch: asked.epoch }, { startOffset: start, epochEnd });
  if (agreement.kind === 'agrees') return { offset: end, isProven: true };
  // The cut is exact if both logs have a record of the asked epoch just below it. Otherwise they may differ earlier too.
  const isExact = agreement.kind === 'cut' && agreement.isExact && agreement.offset > asked.startOffset;
  return isExact
    ? { offset: agreement.offset, isProven: true }
    : Math.min(epochEnd.endOffset, asked.startOffset);
}

const textOf = (history: SurveyMirrorResponseHistory): string =>
  [
    history.checkedLeaderEpoch,
    ...history.sourceEpochs.map(({ epoch, startOffset }) => `${epoch}@${startOffset}`),
    ...history.unmarkedTransactions.map(({ producerId, firstOffset, isCommitted, isJoined }) =>
      [producerId, firstOffset, isCommitted, isJoined].join(':'),
    ),
  ].join();

/** Compares the history that a leader knows with the one in the metadata. The leader reports its history only if they differ. */
export const isSameHistory = (
  one: SurveyMirrorResponseHistory,
  other: SurveyMirrorResponseHistory,
): boolean => textOf(one) === textOf(other);

export class SourceHistory {
  readonly #epochs: LeaderEpochs;
  /** It is not above the source's leader epoch at the start of the copy. */
  readonly #firstLeaderEpoch: number;
  /** The epoch of the source's leader whose log was last found to have the copy. -1 if it is unknown. */
  checkedLeaderEpoch: number;

  constructor(stored: TopicMirrorRecordPartition | undefined, firstLeaderEpoch: number) {
    this.#epochs = new LeaderEpochs((stored?.sourceEpochs ?? []) as EpochStart[]);
    this.checkedLeaderEpoch = stored?.checkedLeaderEpoch ?? -1;
    this.#firstLeaderEpoch = firstLeaderEpoch;
  }

  get epochs(): readonly EpochStart[] {
    return this.#epochs.starts.slice(-epochsMax);
  }

  /** The source's epoch of the last copied batch. */
  get lastEpoch(): number | undefined {
    return this.#epochs.latest()?.epoch;
  }

  /** The source has the copied batch at `offset` in `epoch`, which is -1 in the old message formats. */
  onBatch(epoch: number, offset: number): void {
    if (epoch >= 0) this.#epochs.assign(epoch as LeaderEpoch, offset as Offset);
  }

  /** The local log ends at `offset`. It may have lost records in an election or a restore. */
  onLogEnd(offset: number): void {
    this.#epochs.truncateFromEnd(offset as Offset);
  }

  /**
   * True if elections cannot explain the source's leader epoch. A restore raises it by about 100,000, and a failback by more. It falls only
   * if the partition was created again. After a jump, the source may have lost records, or have other records at the same offsets.
   */
  hasJumpedTo(leaderEpoch: number): boolean {
    if (leaderEpoch < 0) return false;
    const known = Math.max(this.#firstLeaderEpoch, this.lastEpoch ?? -1);
    const checked = this.checkedLeaderEpoch;
    return leaderEpoch < checked || leaderEpoch - (checked >= 0 ? checked : known) >= leaderEpochJump / 2;
  }
}
