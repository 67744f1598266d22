// Keeps a topic from becoming compacted while it may have records in the bucket. Objects never change, so compaction could not remove a
// deleted value from them.
//
// A topic may give up the records that only the bucket has, and can then be compacted. The objects whose records are also on the disks stay,
// with the values from before the compaction. Such a topic must not be tiered again, because those objects would replace its segments.
//
// The settings of a topic do not show this history, so notes in the metadata keep it. KRaft has no record for this: the notes are
// configurations of a resource type that no request can name. They are written only in a cluster that has used a bucket.

import type { TopicId } from '../../../../common/base/brand.ts';
import { configRecord } from '../../../../common/protocol/generated/record/config-record.ts';
import { allBrokers, topicOverridesOf } from '../../../core/config/config-layers.ts';
import type { TopicConfig } from '../../../core/config/config-tables.ts';
import {
  effectiveTopicConfig,
  overrideTopicConfig,
  topicDefaults,
} from '../../../core/config/effective-config.ts';
import { configResourceType, type ConfigValues, configValuesOf } from '../../../core/metadata/configs.ts';
import { remoteVersion } from '../../../core/metadata/features.ts';
import type { MetadataRecord } from '../../../core/metadata/metadata-record.ts';
import { isInternalTopic } from '../../../core/metadata/topic-name.ts';
import { storedTopic, storedTopics, type TopicImage } from '../../../core/metadata/topics.ts';
import type { ControllerView, ResourceValues } from '../../../core/controller/controller-view.ts';
import { apiError, type ApiError } from '../../../core/controller/api-error.ts';
import { givesUpBucket } from './tiering-rules.ts';

interface TopicChange {
  readonly topic: TopicImage;
  readonly before: TopicConfig;
  readonly after: TopicConfig;
}

/** `was-tiered`: the topic may have objects. `was-compacted`: these objects may have values that compaction has removed from the log. */
type Note = 'was-tiered' | 'was-compacted';

const noteResourceType = 102;
const decisiveDefaults = ['log.cleanup.policy', 'caudal.remote.all.topics'];

const isCompacted = ({ cleanupPolicy }: TopicConfig): boolean => cleanupPolicy.includes('compact');
const uploads = (config: TopicConfig): boolean => config.remoteStorageEnable && !isCompacted(config);
const notesIn = ({ image }: ControllerView): ConfigValues =>
  configValuesOf(image.configs, noteResourceType, '');

const noteOf = (topicId: string, value: Note | null): MetadataRecord => ({
  type: 'ConfigRecord',
  value: configRecord({ resourceType: noteResourceType, resourceName: '', name: topicId, value }),
});

/** Returns the effective settings of the topics whose tiering or cleanup policy the change may affect. */
function topicChanges(
  { image, configs }: ControllerView,
  { resource, before, after }: ResourceValues,
): TopicChange[] {
  if (!image.features.has(remoteVersion)) return [];
  const layers = configs.layers(image);
  if (resource.type === configResourceType.topic) {
    const topic = image.topics.visibleByName.get(resource.name);
    if (topic === undefined || isInternalTopic(topic.name)) return [];
    return [
      { topic, before: effectiveTopicConfig(before, layers), after: effectiveTopicConfig(after, layers) },
    ];
  }
  if (resource.type !== configResourceType.broker) return [];
  if (decisiveDefaults.every((name) => before.get(name) === after.get(name))) return [];
  const defaultsWith = (values: ConfigValues): TopicConfig =>
    topicDefaults(
      resource.name === allBrokers
        ? { ...layers, cluster: values, broker: new Map() }
        : { ...layers, broker: values },
    );
  const oldDefaults = defaultsWith(before);
  const newDefaults = defaultsWith(after);
  return [...storedTopics(image.topics)]
    .filter(({ name }) => !isInternalTopic(name))
    .map((topic) => {
      const overrides = topicOverridesOf(image, topic.name);
      return {
        topic,
        before: overrideTopicConfig(oldDefaults, overrides),
        after: overrideTopicConfig(newDefaults, overrides),
      };
    });
}

/** Returns the message for INVALID_CONFIG, with the ways out. */
export function tieredCompactionProblem(view: ControllerView, values: ResourceValues): string | undefined {
  const changes = topicChanges(view, values);
  const isDefault = values.resource.type === configResourceType.broker;
  return compactionProblem(view, changes, isDefault) ?? staleObjectsProblem(view, changes, isDefault);
}

export function tieredCompactionError(view: ControllerView, values: ResourceValues): ApiError | undefined {
  const problem = tieredCompactionProblem(view, values);
  return problem === undefined ? undefined : apiError('INVALID_CONFIG', problem);
}

function compactionProblem(
  view: ControllerView,
  changes: readonly TopicChange[],
  isDefault: boolean,
): string | undefined {
  const refused = changes.find(({ topic, before, after }) => {
    const mayHaveObjects = uploads(before) || notesIn(view).has(topic.id);
    return !isCompacted(before) && isCompacted(after) && mayHaveObjects && !givesUpBucket(after);
  });
  if (refused === undefined) return undefined;
  return [
    `Topic ${refused.topic.name} may have records in the bucket, where compaction cannot remove deleted values.`,
    isDefault
      ? 'To change the default for the other topics, first set cleanup.policy=delete on this one.'
      : 'To keep all records, copy them into a new compacted topic.',
    'To delete the records that only the bucket has, set remote.storage.enable=false and remote.log.delete.on.disable=true on the topic. It can then be compacted, but not tiered again.',
  ].join(' ');
}

function staleObjectsProblem(
  view: ControllerView,
  changes: readonly TopicChange[],
  isDefault: boolean,
): string | undefined {
  const refused = changes.find(
    ({ topic, before, after }) =>
      !uploads(before) && uploads(after) && notesIn(view).get(topic.id) === 'was-compacted',
  );
  if (refused === undefined) return undefined;
  return [
    `Topic ${refused.topic.name} was compacted after its records were uploaded. If it were tiered again, its old objects could bring deleted values back.`,
    isDefault
      ? 'To change the default for the other topics, first set remote.storage.enable=false and cleanup.policy on this one.'
      : 'Keep remote.storage.enable=false, or copy the records into a new tiered topic.',
  ].join(' ');
}

/** Returns the note that the topic needs after the change, if it lacks it. */
function newNoteOf(view: ControllerView, { topic, before, after }: TopicChange): Note | undefined {
  const note = notesIn(view).get(topic.id);
  if (note === 'was-compacted') return undefined;
  // A compacted topic with remote.storage.enable may have objects from an older release, which wrote no note.
  const mayHaveObjects = before.remoteStorageEnable || note !== undefined;
  if (mayHaveObjects && isCompacted(after) && givesUpBucket(after)) return 'was-compacted';
  return note === undefined && uploads(before) && !uploads(after) ? 'was-tiered' : undefined;
}

/** Notes the topics whose tiering ends, or whose objects become stale. With these notes, those of purged topics are removed. */
export function formerlyTieredRecords(view: ControllerView, values: ResourceValues): MetadataRecord[] {
  const added = topicChanges(view, values).flatMap((change) => {
    const note = newNoteOf(view, change);
    return note === undefined ? [] : [noteOf(change.topic.id, note)];
  });
  if (added.length === 0) return [];
  const purged = [...notesIn(view).keys()].filter(
    (id) => storedTopic(view.image.topics, id as TopicId) === undefined,
  );
  return [...purged.map((id) => noteOf(id, null)), ...added];
}
