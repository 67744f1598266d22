// DeleteTopics, by name or by id. A topic that is named in both ways gets an error and is not deleted. The configuration of a
// deleted topic is deleted too. With `caudal.topic.undelete.ms`, all but internal topics are kept instead (`topic-undeletion.ts`).
//
// The files are deleted only because of the RemoveTopicRecord, which has the topic id. A topic that is only missing in an image
// keeps its files.

import type { TopicId, WallMs } from '../../../../common/base/brand.ts';
import type { Decision } from '../../../../common/base/machine.ts';
import { zeroUuid } from '../../../../common/base/uuid.ts';
import { removeTopicRecord } from '../../../../common/protocol/generated/record/remove-topic-record.ts';
import { levelRecord, undeleteVersion } from '../../metadata/features.ts';
import type { MetadataRecord } from '../../metadata/metadata-record.ts';
import { isInternalTopic } from '../../metadata/topic-name.ts';
import type { TopicImage } from '../../metadata/topics.ts';
import { purged, removalRecords } from '../../metadata/feature-records/removals.ts';
import { apiError, noError, type ApiError } from '../api-error.ts';
import type { ControllerView } from '../controller-view.ts';
import { keepingError, keptDeletionRecords } from './topic-undeletion.ts';

export interface TopicReference {
  /** Null if the topic is named by id. */
  readonly name: string | null;
  /** The zero id if the topic is named by name. */
  readonly topicId: TopicId;
}

export interface DeleteTopicsCommand {
  readonly topics: readonly TopicReference[];
  /** Ids of the nodes that may become the active controller. */
  readonly voterIds?: readonly number[];
  /** The topics will be created and filled again. So a topic with the data of a feature may be among them. */
  readonly isReplacement?: boolean;
}

export interface DeleteTopicResult extends ApiError {
  readonly name: string | null;
  readonly topicId: TopicId;
}

export function decideTopicDeletion(
  view: Pick<ControllerView, 'image' | 'configs' | 'rules'>,
  command: DeleteTopicsCommand,
  now: WallMs,
): Decision<MetadataRecord, readonly DeleteTopicResult[]> {
  const records: MetadataRecord[] = [];
  const response: DeleteTopicResult[] = [];
  const { image, rules } = view;
  const keptMs = view.configs.brokerConfig(image).caudalTopicUndeleteMs;
  const refusal = keepingError(view, command.voterIds ?? []);
  let hasFeature = image.features.has(undeleteVersion);
  const remove = (topic: TopicImage): ApiError => {
    const ofFeature =
      command.isReplacement === true ? undefined : rules.ownTopicError(image, topic.name, 'be deleted');
    const owned = rules.deletionError(topic) ?? ofFeature;
    if (owned !== undefined) return owned;
    if (keptMs === 0 || isInternalTopic(topic.name)) {
      records.push({ type: 'RemoveTopicRecord', value: removeTopicRecord({ topicId: topic.id }) });
      records.push(
        ...removalRecords(image, { topicId: topic.id, cause: purged }),
        ...rules.deletionRecords(topic),
      );
      return noError;
    }
    if (refusal !== undefined) return refusal;
    if (!hasFeature) records.push(levelRecord(undeleteVersion, 1));
    hasFeature = true;
    for (const record of keptDeletionRecords(image, topic, now, keptMs)) records.push(record);
    records.push(...rules.deletionRecords(topic));
    return noError;
  };
  const idsGiven = new Set(command.topics.map((reference) => reference.topicId));
  const namesGiven = new Set(command.topics.map((reference) => reference.name));
  for (const { reference, count } of counted(command.topics)) {
    const error = referenceError(reference, count);
    const topic = topicOf(view, reference);
    if (error !== undefined) {
      response.push({ ...reference, ...error });
    } else if (topic === undefined) {
      response.push({ ...reference, ...unknownTopic(reference) });
    } else if (reference.name !== null && idsGiven.has(topic.id)) {
      const message = 'The provided topic name maps to an ID that was already supplied.';
      response.push({ name: topic.name, topicId: topic.id, ...apiError('INVALID_REQUEST', message) });
    } else if (!isNamedToo(namesGiven, topic.name, reference)) {
      response.push({ name: topic.name, topicId: topic.id, ...remove(topic) });
    }
  }
  return { records, response };
}

/** Returns each distinct reference once, with its number of occurrences in the request. */
function counted(
  references: readonly TopicReference[],
): Iterable<{ readonly reference: TopicReference; readonly count: number }> {
  const byKey = new Map<string, { reference: TopicReference; count: number }>();
  for (const reference of references) {
    const key = `${reference.name ?? ''} ${reference.topicId}`;
    const entry = byKey.get(key);
    if (entry === undefined) byKey.set(key, { reference, count: 1 });
    else entry.count++;
  }
  return byKey.values();
}

function topicOf(
  view: Pick<ControllerView, 'image'>,
  { name, topicId }: TopicReference,
): TopicImage | undefined {
  const { topics } = view.image;
  return name === null ? topics.visibleById.get(topicId) : topics.visibleByName.get(name);
}

/** A topic that the request names both by id and by name gets one result: the error for the name. */
function isNamedToo(names: ReadonlySet<string | null>, name: string, reference: TopicReference): boolean {
  return reference.name === null && names.has(name);
}

function referenceError({ name, topicId }: TopicReference, count: number): ApiError | undefined {
  if (name !== null && topicId !== zeroUuid) {
    return apiError('INVALID_REQUEST', 'You may not specify both topic name and topic id.');
  }
  if (name === null && topicId === zeroUuid) {
    return apiError('INVALID_REQUEST', 'Neither topic name nor id were specified.');
  }
  if (count > 1) {
    return apiError('INVALID_REQUEST', name === null ? 'Duplicate topic id.' : 'Duplicate topic name.');
  }
  return undefined;
}

const unknownTopic = ({ name }: TopicReference): ApiError =>
  name === null
    ? apiError('UNKNOWN_TOPIC_ID', 'This server does not host this topic ID.')
    : apiError('UNKNOWN_TOPIC_OR_PARTITION', 'This server does not host this topic-partition.');
