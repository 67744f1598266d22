// The steps of the restore of one topic, as the active controller proposes them:
//
//   planning -> copying -> done       `create` adds the hidden topic, and `publish` gives it its name
//   planning -> refused               records are missing, and nothing is created
//   planning or copying -> failed     the hidden topic is purged
//
// A step of an earlier restore, or of another phase, changes nothing. So a former controller cannot disturb the present one.
//
// The *hidden topic* is stored like a deleted one, in `topics.deleted`. So it has leaders and replicas, but no client sees it.

import { assert } from '../../../../common/base/assert.ts';
import { partitionId, type WallMs } from '../../../../common/base/brand.ts';
import type { Decision } from '../../../../common/base/machine.ts';
import { topicPauseConfig } from '../../../../common/admin-api/retention-pause.ts';
import { configRecord } from '../../../../common/protocol/generated/record/config-record.ts';
import { removeTopicRecord } from '../../../../common/protocol/generated/record/remove-topic-record.ts';
import { hiddenName } from '../../../../common/protocol/hidden-name.ts';
import { expectedBrokers } from '../../../core/config/broker-marks.ts';
import { topicConfigsProblem } from '../../../core/config/config-validation.ts';
import { effectiveTopicConfig } from '../../../core/config/effective-config.ts';
import { configResourceType, type ConfigValues } from '../../../core/metadata/configs.ts';
import { notDeleted } from '../../../core/metadata/deleted-topics.ts';
import { levelRecord, undeleteVersion } from '../../../core/metadata/features.ts';
import type { MetadataImage } from '../../../core/metadata/image.ts';
import type { MetadataRecord } from '../../../core/metadata/metadata-record.ts';
import { type PartitionImage, recordOfPartition } from '../../../core/metadata/partition-image.ts';
import { purged, removalRecords } from '../../../core/metadata/feature-records/removals.ts';
import {
  forgottenRestoreRecords,
  isRestoring,
  isRunning,
  type RestoredOffsets,
  restoredOffsetsOf,
  restoredOffsetsRecords,
  type TopicRestore,
  topicRestoreOf,
  type TopicRestorePlan,
  topicRestoreRecord,
} from '../../../core/metadata/feature-records/topic-restores.ts';
import { recordOfTopic } from '../../../core/metadata/topics.ts';
import type { ApiError } from '../../../core/controller/api-error.ts';
import type { ControllerView } from '../../../core/controller/controller-view.ts';
import { PartitionLimit } from '../../../core/controller/topics/partition-limit.ts';
import { newPartitions, placeReplicas } from '../../../core/controller/topics/placement.ts';
import { renameRecords } from '../../../core/controller/topics/topic-undeletion.ts';
import { needsPause } from './topic-restore/topic-origin.ts';
import { dueGapRecord, getsOffsetGap } from '../../../core/metadata/offset-gap-rule.ts';

export interface PlannedRestore {
  readonly plan: TopicRestorePlan;
  readonly partitions: readonly RestoredOffsets[];
  /** The settings of the topic in the point. */
  readonly configs: ConfigValues;
}

interface Publication {
  /** The leaders of these epochs have reported that their partitions are filled. */
  readonly leaderEpochs: readonly number[];
  /** By partition, an offset that a topic with this name has reached. */
  readonly knownEnds?: readonly number[];
}

export type TopicRestoreStep =
  | ({ readonly kind: 'create' } & PlannedRestore)
  | { readonly kind: 'progress'; readonly restoredOffsets: number; readonly problem: string }
  | ({ readonly kind: 'publish'; readonly restoredOffsets: number } & Publication)
  | { readonly kind: 'fail'; readonly problem: string }
  | { readonly kind: 'forget' };

export type TopicRestoreStepCommand = Pick<TopicRestore, 'name' | 'id'> & TopicRestoreStep;

/** The latest valid date. The hidden topic has no deadline. */
const neverMs = 8.64e15;

export function decideTopicRestoreStep(
  view: ControllerView,
  command: TopicRestoreStepCommand,
  now: WallMs,
): Decision<MetadataRecord, void> {
  const restore = topicRestoreOf(view.image, command.name);
  const records =
    restore?.id === command.id ? stepRecords(view, { ...restore, changedAtMs: now }, command) : [];
  return { records, response: undefined };
}

function stepRecords(view: ControllerView, restore: TopicRestore, step: TopicRestoreStep): MetadataRecord[] {
  const { image } = view;
  const { phase } = restore;
  if (!isRunning(restore)) return step.kind === 'forget' ? forgottenRestoreRecords(image, restore.name) : [];
  if (step.kind === 'fail') return failureRecords(image, { ...restore, problem: step.problem });
  if (step.kind === 'create' && phase === 'planning') return creationRecords(view, restore, step);
  if (step.kind === 'progress' && phase === 'copying')
    return [topicRestoreRecord({ ...restore, restoredOffsets: step.restoredOffsets, problem: step.problem })];
  if (step.kind === 'publish' && phase === 'copying')
    return publicationRecords(view, { ...restore, restoredOffsets: step.restoredOffsets }, step);
  return [];
}

/** Ends the restore with its `problem`, and purges the hidden topic. */
export function failureRecords(image: MetadataImage, restore: TopicRestore): MetadataRecord[] {
  const note = topicRestoreRecord({ ...restore, phase: 'failed' });
  const topic = restore.plan && image.topics.deleted.get(restore.plan.topicId);
  if (topic === undefined) return [note];
  assert(isRestoring(topic), 'a failed restore removes only its own hidden topic');
  return [
    note,
    { type: 'RemoveTopicRecord', value: removeTopicRecord({ topicId: topic.id }) },
    ...removalRecords(image, { topicId: topic.id, cause: purged }),
  ];
}

function creationRecords(
  view: ControllerView,
  restore: TopicRestore,
  planned: PlannedRestore,
): MetadataRecord[] {
  const { image } = view;
  const { name, order } = restore;
  // The cluster may have fewer brokers than at the time of the point.
  const replicationFactor = Math.min(planned.plan.replicationFactor, expectedBrokers(image).length);
  const plan = { ...planned.plan, replicationFactor };
  const offsets = restoredOffsetsRecords(name, planned.partitions);
  // For example, the point has a log from offset 0 on (`savedStartOffset`), but the bucket has it only from 100 on (`startOffset`).
  const lacksRecords = planned.partitions.some((one) => one.savedStartOffset < one.startOffset);
  if (lacksRecords && !order.allowsMissing)
    return [...offsets, topicRestoreRecord({ ...restore, plan, phase: 'refused' })];
  const configs = new Map(planned.configs);
  for (const { name: key, value } of order.configs) configs.set(key, value);
  const layers = view.configs.layers(image);
  if (needsPause(restore, plan.timeMs, effectiveTopicConfig(configs, layers)))
    configs.set(topicPauseConfig, 'true');
  const isRetentionPaused = effectiveTopicConfig(configs, layers).caudalRetentionPaused;
  const problem = order.configs.length > 0 ? topicConfigsProblem(configs, layers) : undefined;
  if (problem !== undefined) return failureRecords(image, { ...restore, problem });
  const partitions = placedPartitions(view, name, planned.partitions.length, replicationFactor);
  if ('errorCode' in partitions)
    return failureRecords(image, { ...restore, problem: partitions.errorMessage! });
  const hidden = hiddenName(name, plan.topicId);
  // With the time 0, a full disk purges this topic before any that a user can still undelete.
  const renames = { expiresAtMs: neverMs, formerNames: [{ name: hidden, untilMs: 0 }] };
  const resource = { resourceType: configResourceType.topic, resourceName: hidden };
  return [
    ...(image.features.has(undeleteVersion) ? [] : [levelRecord(undeleteVersion, 1)]),
    recordOfTopic({ name: hidden, id: plan.topicId, renames }, 0),
    ...Array.from(
      configs,
      ([key, value]): MetadataRecord => ({
        type: 'ConfigRecord',
        value: configRecord({ ...resource, name: key, value }),
      }),
    ),
    ...partitions.map(
      (partition, index): MetadataRecord => ({
        type: 'PartitionRecord',
        value: recordOfPartition(plan.topicId, partitionId(index), partition),
      }),
    ),
    ...offsets,
    topicRestoreRecord({ ...restore, plan: { ...plan, isRetentionPaused }, phase: 'copying' }),
  ];
}

function placedPartitions(
  view: ControllerView,
  name: string,
  count: number,
  replicationFactor: number,
): PartitionImage[] | ApiError {
  const { image } = view;
  const placed = placeReplicas(image, {
    start: image.topics.visibleByName.size,
    partitions: count,
    replicationFactor,
  });
  const partitions = 'errorCode' in placed ? placed : newPartitions(image.brokers, placed, 0);
  return 'errorCode' in partitions
    ? partitions
    : (new PartitionLimit(view).take(name, partitions) ?? partitions);
}

function publicationRecords(
  { image, configs }: ControllerView,
  restore: TopicRestore,
  { leaderEpochs, knownEnds = [] }: Publication,
): MetadataRecord[] {
  const { name, plan } = restore;
  const topic = image.topics.deleted.get(plan!.topicId);
  // An election since the report may have lost records. The new leader then fills its partition again.
  if (topic?.partitions.every(({ leaderEpoch }, index) => leaderEpoch === leaderEpochs[index]) !== true)
    return [];
  // A controller of an older release does not reserve the name.
  if (image.topics.visibleByName.has(name))
    return failureRecords(image, { ...restore, problem: `a topic ${name} was created meanwhile` });
  const published = { ...topic, name, renames: { expiresAtMs: notDeleted, formerNames: [] } };
  const config = configs.topicConfig(image, topic.name);
  const restoredOffsets = restoredOffsetsOf(image, name);
  // Under another name, no reader has a position from the lost records.
  const gaps = (restore.order.source === name ? [...topic.partitions.keys()] : [])
    .filter((index) => getsOffsetGap(published, index, config))
    .map((index) =>
      dueGapRecord(topic, index, {
        sinceMs: restoredOffsets[index]!.timeMs,
        knownEnd: knownEnds[index] ?? 0,
        beginsEpoch: true,
      }),
    );
  return [
    ...gaps,
    ...renameRecords(image, topic.name, published),
    topicRestoreRecord({ ...restore, phase: 'done', problem: '' }),
  ];
}
