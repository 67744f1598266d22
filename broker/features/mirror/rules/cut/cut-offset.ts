// The decisions in the search for a cut: the offset from which a local log has records that its source partition lacks.
// `broker/features/mirror/cut/cut-search.ts` reads both logs, and calls these functions with the results.

import type { Uuid } from '../../../../../common/base/brand.ts';
import type { EpochStart } from '../../../../../common/base/leader-epochs.ts';
import { zeroUuid } from '../../../../../common/base/uuid.ts';
import type { SurveyMirrorResponseCut } from '../../../../../common/protocol/generated/survey-mirror.ts';
import type { TopicMirror } from '../../../../../common/protocol/mirror/topic-mirror.ts';
import type { CommonEnd, ComparedRange } from '../copy/common-end-search.ts';
import { noFailure } from '../outcomes.ts';

/** The state of the local records by the metadata, before any are compared. All but the first occur in a recovery. */
type LocalRecords =
  /** Clients of this cluster have written them. This is a failback. */
  | 'own'
  /** The source topic was created again, or the copy has missed deletions. No record may stay. */
  | 'obsolete'
  /** The copy runs without a failure. */
  | 'current'
  /** The copy has checked all its records, and could only not take the next batch. */
  | 'checked'
  /** Only a comparison can tell which of them the source has. */
  | 'doubted';

interface CopiedTopicState extends Pick<TopicMirror, 'phase' | 'sourceTopicId'> {
  readonly partitions: readonly { readonly failure: string }[];
}

/** `mirror` is undefined if clients may write to the partition. `sourceTopicId` is the id that the source topic has now. */
export function localRecordsOf(
  mirror: CopiedTopicState | undefined,
  index: number,
  sourceTopicId: Uuid,
): LocalRecords {
  if (mirror === undefined || mirror.phase === 'cutting') return 'own';
  const failure = mirror.partitions[index]?.failure;
  const isRecreated = mirror.sourceTopicId !== zeroUuid && mirror.sourceTopicId !== sourceTopicId;
  if (isRecreated || failure === 'missed-deletions') return 'obsolete';
  if (failure === noFailure) return 'current';
  return failure === 'invalid-records' ? 'checked' : 'doubted';
}

/** Returns the last offset below `end` from which an election or a restore may have replaced the local records. Otherwise it returns `end`. */
export function lastLossBelow(
  losses: readonly { readonly leaderEpoch: number }[],
  epochs: readonly EpochStart[],
  end: number,
): number {
  const offsets = losses.map(
    ({ leaderEpoch }) => epochs.find(({ epoch }) => epoch >= leaderEpoch)?.startOffset ?? end,
  );
  return offsets.findLast((offset) => offset < end) ?? end;
}

export interface CutEvidence {
  readonly range: ComparedRange;
  /** True if the source's reset marker says that the source has once copied all offsets of the range from this log. */
  readonly hasReset: boolean;
  /** The epochs, or the last loss of the local log, prove nothing from this offset on. */
  readonly doubtedFrom: number;
  readonly common: CommonEnd;
  readonly isCompacted: boolean;
}

/**
 * Returns the end of the records that both logs share. For example, the source has its reset marker at 1,000, and the last equal record is at
 * 949. The result is 950. But it is 1,000 if compaction or retention explains why the offsets between have no counterpart.
 */
export function sharedHistoryEnd({ range, hasReset, doubtedFrom, common, isCompacted }: CutEvidence): number {
  const equalEnd = common.equalEnd ?? 0;
  if (!hasReset || common.difference !== undefined) return equalEnd;
  // This log may have replaced the records that the source has copied, and no equal record refutes that.
  if (doubtedFrom < range.end && equalEnd <= doubtedFrom) return equalEnd;
  const hasNoOverlap = range.start >= range.end;
  return hasNoOverlap || isCompacted ? range.end : equalEnd;
}

/** Says which records a cut at `offset` removes from a log. */
export function removedBy(
  offset: number,
  { startOffset, endOffset }: Pick<SurveyMirrorResponseCut, 'startOffset' | 'endOffset'>,
): 'none' | 'some' | 'all' {
  if (offset >= endOffset) return 'none';
  return offset <= startOffset ? 'all' : 'some';
}

/** A controller of release 0.2.0 leaves a follower in the ISR although the cut has emptied it. So it gets no cut that must keep records. */
export function forOldController(cut: SurveyMirrorResponseCut, topic: string): SurveyMirrorResponseCut {
  if (cut.copiesAgain || removedBy(cut.offset, cut) !== 'some') return cut;
  const message =
    `The active controller runs release 0.2.0, which could lose records of ${topic} below the cut. ` +
    'Upgrade the controllers, and run the command again.';
  return { ...cut, cause: 'topic-conflict', message };
}
