// Decides from one survey what the active controller writes next: news of partitions, and the end of the phase `holding`.
//
// A promotion is committed only when all of this is true at once:
// - Each partition has copied everything up to the source's end, while its writes were held.
// - The groups have got their final offsets after that.
// - The mirror has looked for new partitions at the source cluster since the writes are held.
// - No topic has a blocker.
//
// See `docs/internals/mirror.md#phases`.

import { assert } from '../../../../../common/base/assert.ts';
import type { TopicId } from '../../../../../common/base/brand.ts';
import type { SurveyMirrorResponsePartition } from '../../../../../common/protocol/generated/survey-mirror.ts';
import { isMirrorFailure } from '../../../../../common/protocol/mirror/mirror-problem.ts';
import type { MetadataImage } from '../../../../core/metadata/image.ts';
import type { MirrorImage } from '../../../../core/metadata/feature-records/mirrors.ts';
import { isSameHistory } from '../copy/source-history.ts';
import { MirrorRemarks, type Remark, summaryOf } from './mirror-remarks.ts';
import type { MirrorReports, TopicOfMirror } from './mirror-reports.ts';
import { noFailure } from '../outcomes.ts';

/** A promotion holds writes for at most this time. Producers wait 30 s for a response by default. */
export const holdingMsMax = 10_000;

export type PromotionEnd =
  /** `leaderEpochs` has those of the reports, for each topic of the promotion. */
  | {
      readonly kind: 'commit';
      readonly attempt: number;
      readonly leaderEpochs: ReadonlyMap<TopicId, readonly number[]>;
    }
  | { readonly kind: 'abandon'; readonly attempt: number; readonly problem: string };

export interface MirrorStep {
  readonly mirror: string;
  /** The reports that tell something which the metadata lacks. */
  readonly news: readonly SurveyMirrorResponsePartition[];
  readonly promotion: PromotionEnd | undefined;
}

export interface StepInput {
  readonly image: MetadataImage;
  readonly mirror: MirrorImage;
  readonly topics: readonly TopicOfMirror[];
  readonly reports: MirrorReports;
  /** The time since this controller first saw the present promotion. */
  readonly heldMs: number;
  /** True if new epochs of the source are no reason for a step yet. */
  readonly defersEpochs?: boolean;
}

const offsetsTopicName = '__consumer_offsets';

/** A mirror has one promotion at a time, so these topics share their attempt. */
export const holdingTopics = (topics: readonly TopicOfMirror[]): TopicOfMirror[] =>
  topics.filter(({ mirror }) => mirror.phase === 'holding');

const areAtFinalEnd = (topics: readonly TopicOfMirror[], reports: MirrorReports): boolean =>
  topics.every((topic) => reports.of(topic).every((report) => report?.isAtFinalEnd === true));

/** True when the topics have all partitions and records of the source cluster, so that no offset of a group can be beyond them. */
const areRecordsComplete = (held: readonly TopicOfMirror[], reports: MirrorReports): boolean =>
  // Both numbers are offsets in the metadata log: the last complete pass of the sync has begun after the phase `holding`.
  held.every(({ mirror }) => reports.syncedOffset >= mirror.attempt) && areAtFinalEnd(held, reports);

/** Returns the attempt of the promotion whose groups may get their final offsets now, or -1. The next survey tells it to the coordinators. */
export function attemptForFinalOffsets(topics: readonly TopicOfMirror[], reports: MirrorReports): number {
  const held = holdingTopics(topics);
  return held.length > 0 && areRecordsComplete(held, reports) ? held[0]!.mirror.attempt : -1;
}

/** True in the phases in which leaders have written the reset marker, or are about to. */
export const hasReset = ({ mirror: { phase } }: TopicOfMirror): boolean =>
  phase === 'promoting' || phase === 'promoted' || phase === 'stopping' || phase === 'stopped';

function isNews(topic: TopicOfMirror, report: SurveyMirrorResponsePartition, defersEpochs: boolean): boolean {
  const stored = topic.mirror.partitions[report.index];
  if (stored === undefined) return false;
  if (report.lostOffsets > stored.lostOffsets) return true;
  // The list has one entry if the leader knows more of the source's history than the metadata, and none otherwise.
  const [history] = report.history;
  const mayWait = defersEpochs && history?.unmarkedTransactions.length === 0;
  if (history !== undefined && !mayWait && !isSameHistory(history, stored)) return true;
  return hasReset(topic)
    ? report.resetOffset >= 0 && report.resetOffset !== stored.resetOffset
    : stored.failure === noFailure && isMirrorFailure(report.cause);
}

/** Returns the reports that tell something which the metadata lacks. */
export const newsIn = (
  topics: readonly TopicOfMirror[],
  reports: MirrorReports,
  defersEpochs = false,
): SurveyMirrorResponsePartition[] =>
  topics.flatMap((topic) =>
    reports
      .of(topic)
      .flatMap((report) => (report !== undefined && isNews(topic, report, defersEpochs) ? [report] : [])),
  );

/** Returns undefined if there is nothing to write. */
export function nextMirrorStep(input: StepInput): MirrorStep | undefined {
  const { mirror, topics, reports } = input;
  const news = newsIn(topics, reports, input.defersEpochs);
  const promotion = promotionEnd(input);
  return news.length === 0 && promotion === undefined ? undefined : { mirror: mirror.name, news, promotion };
}

/** Other blockers, such as an election, may end within the time limit. */
const endsPromotion = ({ cause }: Remark): boolean =>
  isMirrorFailure(cause) || cause === 'open-transaction' || cause === 'source-still-written';

type PromotionReadiness = { readonly kind: 'ready' } | { readonly kind: 'pending'; readonly reason: string };

const pending = (reason: string): PromotionReadiness => ({ kind: 'pending', reason });

function promotionEnd(input: StepInput): PromotionEnd | undefined {
  const held = holdingTopics(input.topics);
  if (held.length === 0) return undefined;
  const { attempt } = held[0]!.mirror;
  const remarks = new MirrorRemarks(input.mirror, input.reports);
  const blockers = remarks.allBlockers(held);
  const final = blockers.filter(endsPromotion);
  if (final.length > 0) return { kind: 'abandon', attempt, problem: summaryOf(final) };
  const readiness = blockers.length > 0 ? pending(summaryOf(blockers)) : readinessOf(input, held, attempt);
  if (readiness.kind === 'ready') {
    assert(
      areAtFinalEnd(held, input.reports),
      'a promotion is committed only with all records of the source',
    );
    const epochs = held.map(({ id, partitions }) => [id, partitions.map((one) => one.leaderEpoch)] as const);
    return { kind: 'commit', attempt, leaderEpochs: new Map(epochs) };
  }
  if (input.heldMs < holdingMsMax) return undefined;
  const causes = blockers.length > 0 ? '' : summaryOf(remarks.problems([]));
  const problem =
    `The promotion did not end within ${holdingMsMax / 1000} s. ${readiness.reason} ${causes}`.trim();
  return { kind: 'abandon', attempt, problem };
}

function readinessOf(
  { image, reports }: StepInput,
  held: readonly TopicOfMirror[],
  attempt: number,
): PromotionReadiness {
  const behind = held.find((topic) => !areAtFinalEnd([topic], reports));
  if (behind !== undefined) return pending(`${behind.name} was not copied to the end of the source cluster.`);
  if (reports.syncedOffset < attempt)
    return pending('The source cluster was not checked for new partitions.');
  const done = reports.finalOffsetsPartitions(attempt);
  const offsetsTopic = image.topics.visibleByName.get(offsetsTopicName);
  const haveFinalOffsets = offsetsTopic?.partitions.every((_, index) => done.has(index)) === true;
  return haveFinalOffsets ? { kind: 'ready' } : pending('The groups have not got their final offsets.');
}
