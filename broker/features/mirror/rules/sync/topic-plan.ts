// Compares the topics of the source cluster with those here, and plans which ones a mirror creates or gives more partitions.
//
// Only a fold removes partitions (`layout-plan.ts`). A topic that the source does not list may be hidden by a missing right, or by a broker that is behind.

import { zeroUuid } from '../../../../../common/base/uuid.ts';
import type { MirrorCause } from '../../../../../common/protocol/mirror/mirror-problem.ts';
import type { MetadataImage } from '../../../../core/metadata/image.ts';
import { type MirrorImage, wasReleased } from '../../../../core/metadata/feature-records/mirrors.ts';
import { schemasTopicName } from '../../../../core/metadata/feature-records/schemas-topic.ts';
import type { TopicImage } from '../../../../core/metadata/topics.ts';
import { mirrorSettingsOf } from '../mirror-settings.ts';
import type { SourceTopic, SyncProblem } from './source-topic.ts';
import { noFailure } from '../outcomes.ts';

/**
 * - `create`: the topic does not exist here
 * - `follow`: the mirror has the topic, and copies its settings and new partitions
 * - `take-over`: `_schemas` exists here, and the mirror can use it if it is empty
 * - `ignore`: the topic is not selected, is paused, or belongs to the clients by now
 */
export type TopicStep = 'create' | 'follow' | 'take-over' | 'ignore';

/** True while the settings and the partitions of a topic follow those of its source. */
export const followsSource = ({ mirror }: TopicImage, mirrorName: string): boolean =>
  mirror?.mirror === mirrorName && (mirror.phase === 'copying' || mirror.phase === 'holding');

export const isOtherTopic = ({ mirror }: TopicImage, { topicId }: SourceTopic): boolean =>
  mirror !== undefined &&
  mirror.sourceTopicId !== zeroUuid &&
  topicId !== zeroUuid &&
  mirror.sourceTopicId !== topicId;

const problem = (cause: MirrorCause, topic: string, message: string): SyncProblem => ({
  cause,
  topic,
  message,
});

export function nameConflict({ name, mirror }: TopicImage): SyncProblem {
  const owner =
    mirror === undefined ? 'This cluster has a topic' : `The mirror ${mirror.mirror} has made a topic`;
  const wayOut =
    name === schemasTopicName
      ? 'add it to topics.exclude, and copy the schemas into the registry. Or turn the registry off, and delete the topic here. That destroys the schemas of this cluster.'
      : 'add it to topics.exclude, or delete it here. A deletion destroys its records, which may exist nowhere else.';
  return problem(
    'topic-conflict',
    name,
    `${owner} with the name ${name} already, so the topic of the source is not copied. For a failback, keep it and run "caudal mirror start". Otherwise ${wayOut}`,
  );
}

export function missingPartitions({ name, partitions }: TopicImage, source: SourceTopic): SyncProblem {
  const counts = `${source.leaderEpochs.length} partitions in the source cluster, but ${partitions.length} here`;
  const advice =
    'If the source cluster has lost them, stop the topic. To follow the source again, then name it in `caudal mirror start`. That replaces the topic, and can export the records that the source lacks.';
  return problem(
    'topic-missing',
    name,
    `The topic ${name} has ${counts}. The copied records stay. ${advice}`,
  );
}

function stepOfMirrored(local: TopicImage, source: SourceTopic): TopicStep | SyncProblem {
  const { name } = local;
  if (isOtherTopic(local, source))
    return problem(
      'topic-recreated',
      name,
      `The source cluster has deleted the topic ${name}, and created it again. The copied records stay.`,
    );
  if (
    source.leaderEpochs.length < local.partitions.length &&
    source.fold === undefined &&
    local.mirror!.layout.foldStamp === 0
  )
    return missingPartitions(local, source);
  // Before Kafka 2.8, only the records show that a topic is another one. Its settings must not remove the copied records.
  const hasFailed = local.mirror!.partitions.some(({ failure }) => failure !== noFailure);
  return hasFailed && source.topicId === zeroUuid ? 'ignore' : 'follow';
}

export function planTopic(
  image: MetadataImage,
  mirror: MirrorImage,
  source: SourceTopic,
): TopicStep | SyncProblem {
  const { name } = source;
  const local = image.topics.visibleByName.get(name);
  if (local?.mirror?.mirror === mirror.name)
    return followsSource(local, mirror.name) ? stepOfMirrored(local, source) : 'ignore';
  const isSelected = mirrorSettingsOf(mirror.settings).topicSelection(name);
  if (isSelected === undefined)
    return problem(
      'topic-conflict',
      name,
      `The patterns of topics.include or topics.exclude are too complex for the name ${name}, so the topic is not copied. Simplify them.`,
    );
  if (!isSelected || wasReleased(mirror, name)) return 'ignore';
  if (local === undefined) return 'create';
  const mayBeUnused =
    name === schemasTopicName && local.mirror === undefined && local.partitions.length === 1;
  return mayBeUnused ? 'take-over' : nameConflict(local);
}

/** The topics that the source cluster should list: those that the mirror copies, and those that `topics.include` names. */
export function expectedTopics(image: MetadataImage, mirror: MirrorImage): string[] {
  const { visibleByName } = image.topics;
  const copied = [...visibleByName.values()].filter((topic) => followsSource(topic, mirror.name));
  const named = mirrorSettingsOf(mirror.settings).namedTopics.filter(
    (name) => visibleByName.get(name)?.mirror?.mirror !== mirror.name && !wasReleased(mirror, name),
  );
  return [...copied.map(({ name }) => name), ...named];
}
