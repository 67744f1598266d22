// Keeps a deleted topic under its hidden name, brings it back (UndeleteTopics), or removes it for good (PurgeTopics).
//
// The first kept deletion of a cluster finalizes `caudal.undelete.version`. So every node must support it, and a node without this support
// cannot join later.

import type { TopicId, WallMs } from '../../../../common/base/brand.ts';
import { hiddenName } from '../../../../common/protocol/hidden-name.ts';
import type { Decision } from '../../../../common/base/machine.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import type {
  PurgeTopicsRequest,
  PurgeTopicsResponseTopic,
} from '../../../../common/protocol/generated/purge-topics.ts';
import { configRecord } from '../../../../common/protocol/generated/record/config-record.ts';
import { partitionChangeRecord } from '../../../../common/protocol/generated/record/partition-change-record.ts';
import { removeTopicRecord } from '../../../../common/protocol/generated/record/remove-topic-record.ts';
import type {
  UndeleteTopicsRequest,
  UndeleteTopicsResponseTopic,
} from '../../../../common/protocol/generated/undelete-topics.ts';
import { configResourceType, configValuesOf } from '../../metadata/configs.ts';
import { deletionOf, notDeleted } from '../../metadata/deleted-topics.ts';
import { undeleteVersion } from '../../metadata/features.ts';
import type { MetadataImage } from '../../metadata/image.ts';
import type { MetadataRecord } from '../../metadata/metadata-record.ts';
import { noLeader } from '../../metadata/partition-image.ts';
import { isInternalTopic } from '../../metadata/topic-name.ts';
import { isRestoring } from '../../metadata/feature-records/topic-restores.ts';
import { recordOfTopic, type TopicImage } from '../../metadata/topics.ts';
import { undoneReplacementRecords } from '../../removal/replaced-topics.ts';
import { purged, removalRecords } from '../../metadata/feature-records/removals.ts';
import { apiError, type ApiError, noError } from '../api-error.ts';
import type { ControllerView } from '../controller-view.ts';
import { supportProblem } from '../feature-update.ts';
import { ownerConfig } from '../../config/tables/state-configs.ts';
import { FreeNames } from './free-names.ts';

/** An open transaction may know a topic by a former name, so the names are kept for its markers. No transaction outlasts 16 renames. */
const formerNamesMax = 16;
/** A deleted topic is kept for at most 1,000 years, so that its deadline is a valid date. */
const keptMsMax = 1_000 * 365 * 86_400_000;

/** Returns the error for deletions if topics must be kept, but a node would not keep them. */
export function keepingError(
  { image, configs }: Pick<ControllerView, 'image' | 'configs'>,
  voterIds: readonly number[],
): ApiError | undefined {
  if (configs.brokerConfig(image).caudalTopicUndeleteMs === 0) return undefined;
  const problem = supportProblem(image, { feature: undeleteVersion, maxVersionLevel: 1 }, voterIds);
  if (problem === undefined) return undefined;
  const advice = 'Set it to 0 to delete topics for good.';
  const message = `The topic was not deleted: caudal.topic.undelete.ms needs ${undeleteVersion} on all nodes. ${advice} ${problem}`;
  return apiError('POLICY_VIOLATION', message);
}

export function keptDeletionRecords(
  image: MetadataImage,
  topic: TopicImage,
  now: WallMs,
  keptMs: number,
): MetadataRecord[] {
  const { name, id, renames } = topic;
  const formerNames = [...(renames?.formerNames ?? []), { name, untilMs: now }].slice(-formerNamesMax);
  const expiresAtMs = now + Math.min(keptMs, keptMsMax);
  const hidden = { ...topic, name: hiddenName(name, id), renames: { expiresAtMs, formerNames } };
  return renameRecords(image, name, hidden);
}

/** The configuration follows the topic. New leader epochs end the requests that wait under the old name. */
export function renameRecords(
  { configs }: MetadataImage,
  from: string,
  topic: TopicImage,
  lostConfig?: string,
): MetadataRecord[] {
  const records = [recordOfTopic(topic, topic.partitions.length)];
  const resourceType = configResourceType.topic;
  const set = (resourceName: string, name: string, value: string | null): void => {
    records.push({ type: 'ConfigRecord', value: configRecord({ resourceType, resourceName, name, value }) });
  };
  for (const [name, value] of configValuesOf(configs, resourceType, from)) {
    set(from, name, null);
    if (name !== lostConfig) set(topic.name, name, value);
  }
  for (const [partitionId, { leader }] of topic.partitions.entries()) {
    const value = partitionChangeRecord({ topicId: topic.id, partitionId, leader });
    if (leader !== noLeader) records.push({ type: 'PartitionChangeRecord', value });
  }
  return records;
}

export function decideUndeletion(
  view: ControllerView,
  { topics }: UndeleteTopicsRequest,
): Decision<MetadataRecord, readonly UndeleteTopicsResponseTopic[]> {
  const { image } = view;
  const records: MetadataRecord[] = [];
  const names = new FreeNames(view);
  const restored = new Set<TopicId>();
  const undelete = (topicId: TopicId, name: string): ApiError => {
    if (restored.has(topicId)) return apiError('INVALID_REQUEST', 'Duplicate topic id.');
    const topic = image.topics.deleted.get(topicId);
    // The client repeats a request whose response was lost.
    if (topic === undefined) return image.topics.visibleById.get(topicId)?.name === name ? noError : notKept;
    if (isRestoring(topic)) return notKept;
    if (isInternalTopic(name)) return apiError('INVALID_TOPIC_EXCEPTION', `${name} is an internal topic.`);
    const error = names.errorOf(name);
    if (error !== undefined) return error;
    names.take(name);
    restored.add(topicId);
    const formerNames = topic.renames!.formerNames.filter((former) => former.name !== name);
    const back = { ...topic, name, renames: { expiresAtMs: notDeleted, formerNames } };
    // A Topic resource of the operator owns the topic only under its old name. So a topic with a new name loses its owner.
    const lostConfig = name === deletionOf(topic).name ? undefined : ownerConfig;
    for (const record of renameRecords(image, topic.name, back, lostConfig)) records.push(record);
    records.push(...undoneReplacementRecords(image, topicId));
    return noError;
  };
  const response = topics.map(({ topicId, name }) => ({ topicId, name, ...undelete(topicId, name) }));
  return { records, response };
}

const notKept = apiError('UNKNOWN_TOPIC_ID', 'No deleted topic has this id. It was undeleted or purged.');

/** A topic that was undeleted meanwhile stays. */
export function decidePurge(
  { image }: ControllerView,
  { topicIds }: PurgeTopicsRequest,
): Decision<MetadataRecord, readonly PurgeTopicsResponseTopic[]> {
  const records: MetadataRecord[] = [];
  const response = Array.from(new Set(topicIds), (topicId) => {
    if (!image.topics.deleted.has(topicId)) return { topicId, errorCode: errorCode.UNKNOWN_TOPIC_ID };
    records.push({ type: 'RemoveTopicRecord', value: removeTopicRecord({ topicId }) });
    records.push(...removalRecords(image, { topicId, cause: purged }));
    return { topicId, errorCode: errorCode.NONE };
  });
  return { records, response };
}
