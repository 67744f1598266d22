// Chooses the topics that an action of a failback or a recovery concerns.

import type { AlterMirrorRequest } from '../../../../../../common/protocol/generated/alter-mirror.ts';
import type { MetadataImage } from '../../../../../core/metadata/image.ts';
import { type MirrorImage, mirrorNamed } from '../../../../../core/metadata/feature-records/mirrors.ts';
import { isMirrored } from '../../../../../core/metadata/feature-records/topic-mirror.ts';
import { isInternalTopic } from '../../../../../core/metadata/topic-name.ts';
import type { TopicImage } from '../../../../../core/metadata/topics.ts';
import { type MirrorReports, type TopicOfMirror, topicsOfMirror } from '../../control/mirror-reports.ts';
import { isTopicName, selectTopics } from '../../control/topic-selection.ts';
import { mirrorSettingsOf } from '../../mirror-settings.ts';
import { type MirrorDecision, refused } from '../mirror-decision.ts';
import { noFailure } from '../../outcomes.ts';

export const isRecovery = ({ action }: AlterMirrorRequest): boolean =>
  action === 'plan-recovery' || action === 'recover';

const isFailback = ({ action }: AlterMirrorRequest): boolean =>
  action === 'plan-failback' || action === 'fence' || action === 'fail-back';

/** True if a failback has ended the writes of clients to the topic, and has not cut it yet. */
export const isFenced = ({ mirror }: TopicImage): boolean => mirror?.phase === 'cutting';

const hasFailed = ({ mirror }: TopicOfMirror): boolean =>
  mirror.partitions.some(({ failure }) => failure !== noFailure);

const hasHangingTransaction = ({ mirror }: TopicOfMirror): boolean =>
  mirror.partitions.some(({ unmarkedTransactions }) => unmarkedTransactions.length > 0);

const selectedIn = (
  image: MetadataImage,
  { name, topics }: AlterMirrorRequest,
): ReturnType<typeof selectTopics> =>
  selectTopics(topicsOfMirror(image.topics.visibleByName.values(), name), topics);

/**
 * A topic that lacks records counts too, although its copy goes on. One with a hanging transaction counts only
 * if it is named: its copy is complete, and a promotion ends that transaction too.
 */
function failedTopics(
  image: MetadataImage,
  request: AlterMirrorRequest,
  reports: MirrorReports,
): TopicImage[] | MirrorDecision {
  const selection = selectedIn(image, request);
  if (selection.kind !== 'selected')
    return refused(
      selection.kind === 'invalid' ? 'INVALID_REQUEST' : 'UNKNOWN_TOPIC_OR_PARTITION',
      selection.problem,
    );
  return selection.topics
    .filter(({ mirror }) => mirror.phase === 'copying' || mirror.phase === 'paused')
    .filter(
      (topic) =>
        hasFailed(topic) ||
        (selection.named.has(topic.name) && hasHangingTransaction(topic)) ||
        reports.of(topic).some((report) => report?.cause === 'records-missing'),
    );
}

/** Returns the topics of a recovery that are reported as created again. Their leaders need some seconds to confirm that as a failure. */
export function failingTopics(
  image: MetadataImage,
  request: AlterMirrorRequest,
  { problems }: MirrorReports,
): string[] {
  const selection = selectedIn(image, request);
  if (selection.kind !== 'selected') return [];
  const reported = new Set(
    problems.filter(({ cause }) => cause === 'topic-recreated').map(({ topic }) => topic),
  );
  return selection.topics
    .filter((topic) => reported.has(topic.name) && topic.mirror.phase === 'copying' && !hasFailed(topic))
    .map(({ name }) => name);
}

/** These are the topics that clients write to, and those whose failback has begun. `fail-back` concerns only the latter. */
function takenTopics(image: MetadataImage, mirror: MirrorImage, request: AlterMirrorRequest): TopicImage[] {
  const items = request.topics;
  const names = new Set(items.filter(isTopicName));
  const patterns = items.filter((item) => !names.has(item)).join(',');
  const settings =
    items.length === 0 ? mirror.settings : new Map([...mirror.settings, ['topics.include', patterns]]);
  const { selectsTopic } = mirrorSettingsOf(settings);
  return [...image.topics.visibleByName.values()].filter((topic) => {
    const isOwn = isFenced(topic) && topic.mirror?.mirror === mirror.name;
    const isFree = !isMirrored(topic) && !isInternalTopic(topic.name) && request.action !== 'fail-back';
    const isSelected = names.has(topic.name) || (isOwn && items.length === 0) || selectsTopic(topic.name);
    return (isOwn || isFree) && isSelected;
  });
}

export const topicsToCut = (
  image: MetadataImage,
  mirror: MirrorImage,
  request: AlterMirrorRequest,
  reports: MirrorReports,
): TopicImage[] | MirrorDecision =>
  isRecovery(request) ? failedTopics(image, request, reports) : takenTopics(image, mirror, request);

/** Returns the names of the topics whose leaders must find their cuts before the request can be decided. */
export function topicsToSearch(
  image: MetadataImage,
  request: AlterMirrorRequest,
  reports: MirrorReports,
): string[] {
  const mirror = mirrorNamed(image, request.name);
  if (mirror === undefined || !(isRecovery(request) || isFailback(request))) return [];
  const topics = topicsToCut(image, mirror, request, reports);
  return Array.isArray(topics) ? topics.map(({ name }) => name) : [];
}
