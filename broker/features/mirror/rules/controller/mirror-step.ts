// Writes what the driver has learned from a survey: failures, lost offsets, the history of sources, reset markers, and the end of the phase `holding`.
//
// The metadata may have changed since the survey, so each part of a step is checked again. A step of a former controller, or one that is
// proposed twice, therefore does no harm.
//
// See `docs/internals/mirror.md#phases`.

import { assert } from '../../../../../common/base/assert.ts';
import type { Decision } from '../../../../../common/base/machine.ts';
import type { TopicMirrorRecordPartition } from '../../../../../common/protocol/generated/record/topic-mirror-record.ts';
import type { SurveyMirrorResponsePartition } from '../../../../../common/protocol/generated/survey-mirror.ts';
import { isMirrorFailure } from '../../../../../common/protocol/mirror/mirror-problem.ts';
import type { TopicMirror } from '../../../../../common/protocol/mirror/topic-mirror.ts';
import type { MetadataRecord } from '../../../../core/metadata/metadata-record.ts';
import { mirrorNamed } from '../../../../core/metadata/feature-records/mirrors.ts';
import { isCurrentReport, type TopicOfMirror, topicsOfMirror } from '../control/mirror-reports.ts';
import { hasReset, holdingTopics, type MirrorStep, type PromotionEnd } from '../control/next-step.ts';
import { epochRecord } from './cut/epoch-record.ts';
import { inPhase, type MirrorMoment, stateRecord } from './mirror-decision.ts';
import { endRecords } from './mirror-phases.ts';
import { isMirrored, isWritable } from '../../../../core/metadata/feature-records/topic-mirror.ts';
import { withOwnFold } from './sync/followed-layout.ts';
import { noFailure } from '../outcomes.ts';

/** Each change writes the whole state of a topic again, and one decision may do that for all topics. These limits keep that batch small. */
const abortedTransactionsMax = 100;
const messageLengthMax = 400;

export function decideMirrorStep(moment: MirrorMoment, step: MirrorStep): Decision<MetadataRecord, void> {
  const mirror = mirrorNamed(moment.image, step.mirror);
  if (mirror === undefined) return { records: [], response: undefined };
  const all = topicsOfMirror(moment.image.topics.visibleByName.values(), mirror.name);
  const held = holdingTopics(all);
  const promotion =
    step.promotion !== undefined && stillApplies(step.promotion, held) ? step.promotion : undefined;
  const news = Map.groupBy(step.news, ({ topicId }) => topicId);
  const records = all.flatMap((topic) => {
    const state = afterPromotion(withNews(topic, news.get(topic.id) ?? [], moment), promotion, moment);
    if (state === topic.mirror) return [];
    const changed = { ...topic, mirror: state };
    assertOneWriter(topic, changed);
    const next = isMirrored(topic) ? withOwnFold(changed, moment.now) : changed;
    return [stateRecord(next, next.mirror), ...epochsAfterResets(topic, state, moment)];
  });
  const end = promotion?.kind === 'commit' ? endRecords(mirror, all, held) : [];
  return { records: [...records, ...end], response: undefined };
}

function assertOneWriter(before: TopicOfMirror, after: TopicOfMirror): void {
  for (const index of before.partitions.keys()) {
    if (isWritable(before, index))
      assert(isWritable(after, index), 'no step takes a partition from its clients');
    else if (isWritable(after, index))
      assert(hasReset(before), 'clients get a partition only after its promotion or failover is decided');
  }
}

/**
 * A leader chooses a due offset gap when it begins an epoch. And a cut may have emptied a log: if a failover comes before the copy has
 * reached the cut again, the groups at the cut are beyond the log.
 */
function epochsAfterResets(
  topic: TopicOfMirror,
  state: TopicMirror,
  { now }: MirrorMoment,
): MetadataRecord[] {
  return state.partitions.flatMap(({ resetOffset, cuts }, index) => {
    const endsNow = resetOffset >= 0 && topic.mirror.partitions[index]!.resetOffset < 0;
    if (!endsNow) return [];
    const { leaderEpoch, gaps } = topic.partitions[index]!;
    const loss = cuts.some(({ offset }) => offset > resetOffset) ? { offset: -1, atMs: now } : undefined;
    return (loss ?? gaps?.due) === undefined ? [] : epochRecord(topic, index, leaderEpoch + 1, { loss });
  });
}

/** After an election or a new partition, the reports no longer prove that everything is copied. */
function stillApplies(end: PromotionEnd, held: readonly TopicOfMirror[]): boolean {
  if (held.length === 0 || held.some(({ mirror }) => mirror.attempt !== end.attempt)) return false;
  if (end.kind === 'abandon') return true;
  return held.every(({ id, partitions }) =>
    partitions.every(({ leaderEpoch }, index) => leaderEpoch === end.leaderEpochs.get(id)?.[index]),
  );
}

function afterPromotion(
  state: TopicMirror,
  end: PromotionEnd | undefined,
  moment: MirrorMoment,
): TopicMirror {
  if (end === undefined || state.phase !== 'holding') return state;
  if (end.kind === 'commit') return inPhase(state, 'promoting', moment);
  return { ...inPhase(state, 'copying', moment), promotionProblem: end.problem.slice(0, messageLengthMax) };
}

/** Returns `topic.mirror` itself if no report is current. Each partition takes writes from its own reset marker on. */
function withNews(
  topic: TopicOfMirror,
  news: readonly SurveyMirrorResponsePartition[],
  moment: MirrorMoment,
): TopicMirror {
  const current = news.filter((report) => isCurrentReport(topic, report));
  if (current.length === 0) return topic.mirror;
  const partitions = [...topic.mirror.partitions];
  for (const report of current) {
    const stored = partitions[report.index];
    if (stored !== undefined) partitions[report.index] = withReport(topic, stored, report);
  }
  const state = { ...topic.mirror, partitions };
  if (state.phase !== 'promoting' && state.phase !== 'stopping') return state;
  assert(partitions.length === topic.partitions.length, 'a mirrored topic has a state for each partition');
  if (partitions.some(({ resetOffset }) => resetOffset < 0)) return state;
  return inPhase(state, state.phase === 'promoting' ? 'promoted' : 'stopped', moment);
}

function withReport(
  topic: TopicOfMirror,
  stored: TopicMirrorRecordPartition,
  report: SurveyMirrorResponsePartition,
): TopicMirrorRecordPartition {
  const { lostOffsets, lostEndOffset } = report.lostOffsets > stored.lostOffsets ? report : stored;
  const { checkedLeaderEpoch, sourceEpochs, unmarkedTransactions } = report.history[0] ?? stored;
  const history = { checkedLeaderEpoch, sourceEpochs, unmarkedTransactions };
  const partition = { ...stored, ...history, lostOffsets, lostEndOffset };
  if (hasReset(topic)) {
    // A leader whose log has lost the marker writes it again, maybe at another offset.
    if (report.resetOffset < 0) return partition;
    const { resetOffset, abortedTransactions: aborted } = report;
    const abortedTransactions = aborted.slice(0, abortedTransactionsMax);
    return { ...partition, resetOffset, abortedTransactions, abortedTransactionCount: aborted.length };
  }
  if (stored.failure !== noFailure || !isMirrorFailure(report.cause)) return partition;
  return { ...partition, failure: report.cause, failureMessage: report.message.slice(0, messageLengthMax) };
}
