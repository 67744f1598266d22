// Decides whether the offset of a group in the source cluster means the same record here. It does not after the source has lost copied
// records, or has created the topic again. The leader of the copy finds that too, but maybe later than the coordinator copies offsets.
//
// For example, the copy has the offsets up to 120 from the source's epoch 7. After an unclean election, that epoch ends at 100 there. A
// committed offset of 90 means the same record in both clusters, but 110 has no such proof.

import type { TopicId } from '../../../../../common/base/brand.ts';
import { agreementOf, type EpochEnd, epochEndIn } from '../../../../../common/base/history/position.ts';
import type { EpochStart } from '../../../../../common/base/leader-epochs.ts';
import { zeroUuid } from '../../../../../common/base/uuid.ts';
import type { TopicMirrorRecordPartition } from '../../../../../common/protocol/generated/record/topic-mirror-record.ts';
import type { MirrorFailure } from '../../../../../common/protocol/mirror/mirror-problem.ts';
import type { TopicMirror } from '../../../../../common/protocol/mirror/topic-mirror.ts';
import { SourceHistory } from '../copy/source-history.ts';

/**
 * - `same`: the offset means the same record in both clusters.
 * - `other`: it means another record. That is final: the partition has failed, or will.
 * - `unproven`: nobody knows until the leader of the copy has checked the source again.
 */
export type HistoryVerdict = 'same' | 'other' | 'unproven';

/** After these failures, an offset of the source cluster names another record than the same offset here. */
const otherHistory: ReadonlySet<string> = new Set<MirrorFailure>([
  'topic-recreated',
  'source-truncated',
  'diverged',
]);

export const hasOtherHistory = (failure: string): boolean => otherHistory.has(failure);

export const isOtherTopic = ({ sourceTopicId }: TopicMirror, presentId: TopicId): boolean =>
  sourceTopicId !== zeroUuid && presentId !== zeroUuid && sourceTopicId !== presentId;

/** The source partition, as its cluster describes it after the offsets were read. */
export interface DescribedLeader {
  readonly leaderId: number;
  readonly leaderEpoch: number;
}

/**
 * Returns the source's epoch whose end must prove the copied records below `offset`, or a verdict that needs no such question:
 * - `same` if the source still has the leader that the copy was checked against. Also if no proof is possible: Kafka 2.0 tells no epochs.
 * - `unproven` while the metadata has no epoch of the copied records and the source has had an election. Also after a restore of the
 *   source: its epochs may still reach the offset, although its groups have skipped lost records.
 */
export function epochToProve(
  state: TopicMirrorRecordPartition,
  { leaderId, leaderEpoch }: DescribedLeader,
  offset: number,
): number | 'same' | 'unproven' {
  const { checkedLeaderEpoch, sourceEpochs } = state;
  // The loss of a leader raises the epoch too, and nothing is written in that epoch.
  const lastLedEpoch = leaderId < 0 ? leaderEpoch - 1 : leaderEpoch;
  if (offset <= 0 || leaderEpoch < 0 || (checkedLeaderEpoch >= 0 && lastLedEpoch === checkedLeaderEpoch))
    return 'same';
  if (sourceEpochs.length === 0) return lastLedEpoch > 0 ? 'unproven' : 'same';
  if (new SourceHistory(state, 0).hasJumpedTo(leaderEpoch)) return 'unproven';
  const { epoch } = sourceEpochs.findLast(({ startOffset }) => startOffset < offset) ?? sourceEpochs[0]!;
  return epoch < 0 ? 'unproven' : epoch;
}

/** `epochEnd` is the source's answer for `leaderEpoch`. Records below the source's start cannot matter to a group there. */
export const isProven = (offset: number, leaderEpoch: number, epochEnd: EpochEnd | undefined): boolean =>
  agreementOf({ offset, leaderEpoch }, { startOffset: -1, epochEnd }).kind === 'agrees';

/**
 * Apache Kafka leaves an offset beyond a cut, and its consumer goes back by the committed leader epoch. A copied offset has no epoch, so it
 * goes back here. Only a cut that a recovery has followed counts, because some clients commit a constant epoch.
 */
export function offsetAfterCuts(
  { sourceEpochs, cuts }: TopicMirrorRecordPartition,
  offset: number,
  leaderEpoch: number,
): number {
  if (cuts.length === 0) return offset;
  const epochEnd = epochEndIn(sourceEpochs as EpochStart[], leaderEpoch, Infinity);
  const agreement = agreementOf({ offset, leaderEpoch }, { startOffset: 0, epochEnd });
  return agreement.kind === 'cut' && cuts.some((cut) => cut.offset === agreement.offset)
    ? agreement.offset
    : offset;
}
