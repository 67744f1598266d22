// Creates the topics of a mirror, and gives them the partitions, folds and barriers of their sources. A topic gets its state in the batch
// that creates it, so no client can ever write to it. Each topic succeeds or fails by itself.

import { leaderEpoch, partitionId, type TopicId, type WallMs } from '../../../../../../common/base/brand.ts';
import {
  topicMirrorRecord,
  topicMirrorRecordPartition,
} from '../../../../../../common/protocol/generated/record/topic-mirror-record.ts';
import type { TopicMirror } from '../../../../../../common/protocol/mirror/topic-mirror.ts';
import { expectedBrokers } from '../../../../../core/config/broker-marks.ts';
import { topicOverridesOf } from '../../../../../core/config/config-layers.ts';
import type { ConfigValues } from '../../../../../core/metadata/configs.ts';
import type { MetadataRecord } from '../../../../../core/metadata/metadata-record.ts';
import type { MirrorImage } from '../../../../../core/metadata/feature-records/mirrors.ts';
import {
  type PartitionImage,
  recordOfPartition,
  targetReplicas,
} from '../../../../../core/metadata/partition-image.ts';
import {
  adoptsTopic,
  isRegistryOn,
  ownedTopicConfig,
  schemasTopicName,
} from '../../../../../core/metadata/feature-records/schemas-topic.ts';
import { recordOfTopic, type TopicImage, storedTopic } from '../../../../../core/metadata/topics.ts';
import { firstUnusedEpochs } from '../../../../../core/metadata/feature-records/restore-state.ts';
import { hasReset } from '../../control/next-step.ts';
import { firstMirroredEpoch } from '../../sync/first-epoch.ts';
import {
  defaultSettings,
  firstLocalSettings,
  mirroredReplicationFactor,
  planSettings,
  type SourceSettings,
} from '../../sync/settings-plan.ts';
import type { SourceTopic, SyncProblem } from '../../sync/source-topic.ts';
import { planTopic } from '../../sync/topic-plan.ts';
import { type ApiError, apiError } from '../../../../../core/controller/api-error.ts';
import type { ControllerView } from '../../../../../core/controller/controller-view.ts';
import { FreeNames } from '../../../../../core/controller/topics/free-names.ts';
import { PartitionLimit } from '../../../../../core/controller/topics/partition-limit.ts';
import { newPartitions, placeReplicas } from '../../../../../core/controller/topics/placement.ts';
import {
  registryRefusal,
  schemasCreationError,
} from '../../../../registry/rules/controller/schemas-topic-rules.ts';
import { partitionsPerRequestMax } from '../../../../../core/config/new-partitions.ts';
import { acceptSettings } from './mirrored-settings.ts';
import { mayKeepTopicId, takenIdRecord } from './mirrored-topic-id.ts';
import { nothingToSync, type SyncDecision, syncedMirror, type SyncOrigin } from './sync-origin.ts';
import { assert } from '../../../../../../common/base/assert.ts';
import { firstLeaderEpochOf } from '../../../../../core/metadata/feature-records/fold.ts';
import type { MirrorReports, TopicOfMirror } from '../../control/mirror-reports.ts';
import { type LayoutChange, planLayout } from '../../sync/layout-plan.ts';
import { barrierRecords, layoutNotes, needsBarrier, withLayout, withLostLayout } from './followed-layout.ts';

export interface WantedMirroredTopic {
  readonly source: SourceTopic;
  /** Without them, the topic is not created: its cleanup policy and its retention would be guesses. */
  readonly settings?: SourceSettings;
  /** The id of a new topic that cannot keep the id of its source. */
  readonly randomId: TopicId;
  /** The id of the local `_schemas`, if its leader has said that it is empty. */
  readonly emptyTopicId?: TopicId;
  /** For a topic whose plan needs them: the answers of the leaders, and the ends that the source had after its fold. */
  readonly progress?: { readonly reports: MirrorReports; readonly sourceEnds: readonly number[] };
}

/** The caller limits the new partitions of a command, unless it has only one topic. */
export interface MirroredTopicsCommand extends SyncOrigin {
  readonly topics: readonly WantedMirroredTopic[];
}

/** The state of one command while its topics are processed. */
interface TopicsDecision {
  readonly view: ControllerView;
  readonly mirror: MirrorImage;
  readonly now: WallMs;
  readonly defaults: ConfigValues;
  readonly names: FreeNames;
  readonly room: PartitionLimit;
  /** The ids of the topics that this command creates. */
  readonly newIds: Set<TopicId>;
}

type TopicResult = readonly MetadataRecord[] | ApiError;

const epochsExhausted = apiError(
  'POLICY_VIOLATION',
  'The leader epochs of its source are too close to the highest possible one.',
);

/** Places the partitions of `source` from index `first` on. A later command adds those that exceed the limit of one batch. */
function placePartitions(
  { view: { image }, newIds }: TopicsDecision,
  source: SourceTopic,
  first: number,
  replicationFactor: number,
): PartitionImage[] | ApiError {
  const topic = image.topics.visibleByName.get(source.name);
  const firstUnusedEpoch = topic && firstUnusedEpochs(image, topic.id);
  const epochs = source.leaderEpochs.slice(first, first + partitionsPerRequestMax).map((epoch, at) => {
    const mirrored = firstMirroredEpoch(image, epoch);
    // A partition that a fold has removed continues after its last leader epoch.
    if (mirrored === undefined || topic === undefined) return mirrored;
    return Math.max(mirrored, firstLeaderEpochOf(topic, first + at), firstUnusedEpoch!(first + at));
  });
  if (epochs.includes(undefined)) return epochsExhausted;
  const start = first > 0 ? first : image.topics.visibleByName.size + newIds.size;
  const origin = topic?.partitions[0]?.replicas[0];
  const placed = placeReplicas(image, { start, origin, partitions: epochs.length, replicationFactor });
  const partitions = 'errorCode' in placed ? placed : newPartitions(image.brokers, placed, first);
  if ('errorCode' in partitions) return partitions;
  return partitions.map((partition, at) => ({ ...partition, leaderEpoch: leaderEpoch(epochs[at]!) }));
}

const statesOf = (partitions: readonly PartitionImage[]): TopicMirror['partitions'] =>
  partitions.map((partition) => topicMirrorRecordPartition({ firstLeaderEpoch: partition.leaderEpoch }));

const partitionRecords = (
  id: TopicId,
  first: number,
  partitions: readonly PartitionImage[],
): MetadataRecord[] =>
  partitions.map((partition, at) => ({
    type: 'PartitionRecord',
    value: recordOfPartition(id, partitionId(first + at), partition),
  }));

function firstState(
  { view, mirror, now }: TopicsDecision,
  source: SourceTopic,
  partitions: readonly PartitionImage[],
): TopicMirror {
  const state = topicMirrorRecord({
    mirror: mirror.name,
    attempt: view.nextOffset,
    changedAtMs: Math.floor(now),
    copyBeganAtMs: Math.floor(now),
    sourceTopicId: source.topicId,
    partitions: statesOf(partitions),
  });
  return { ...state, phase: 'copying' };
}

/** The settings that the registry gives to a topic that it creates itself. */
function registrySettings({ image }: ControllerView): [string, string][] {
  const settings: [string, string][] = [
    ['unclean.leader.election.enable', 'false'],
    ['flush.mode', 'durable'],
  ];
  return isRegistryOn(image) && !adoptsTopic(image) ? [...settings, [ownedTopicConfig, 'true']] : settings;
}

function createTopic(
  decision: TopicsDecision,
  wanted: WantedMirroredTopic,
  settings: SourceSettings,
): TopicResult {
  const { view, mirror, defaults, names, room, newIds } = decision;
  const { image, configs } = view;
  const { source } = wanted;
  const { name } = source;
  const wrongName = names.errorOf(name);
  if (wrongName !== undefined) return wrongName;
  const isSchemas = name === schemasTopicName;
  const config = configs.brokerConfig(image);
  const localDefault = isSchemas ? config.offsetsTopicReplicationFactor : config.defaultReplicationFactor;
  const replicationFactor = mirroredReplicationFactor(
    source.replicationFactor,
    localDefault,
    expectedBrokers(image).length,
  );
  const partitions = placePartitions(decision, source, 0, replicationFactor);
  if ('errorCode' in partitions) return partitions;
  const local = { mirrorSettings: mirror.settings, defaults };
  const hasBucket = !isSchemas && Boolean(configs.layers(image).static.get('caudal.remote.url'));
  // The copy of settings that follows reports those that are refused here.
  const accepted = acceptSettings(
    view,
    name,
    new Map([
      ...planSettings(settings, { ...local, stored: topicOverridesOf(image, name) }).changes,
      ...firstLocalSettings(settings, { ...local, replicationFactor, hasBucket }),
      ...(isSchemas ? registrySettings(view) : []),
    ]),
  );
  const refused =
    schemasCreationError(view, name, partitions.length, accepted.values) ?? room.take(name, partitions);
  if (refused !== undefined) return refused;
  const keepsId = !newIds.has(source.topicId) && mayKeepTopicId(image, source);
  const id = keepsId ? source.topicId : wanted.randomId;
  assert(
    !keepsId || storedTopic(image.topics, id) === undefined,
    'a mirrored topic takes no id that is in use',
  );
  names.take(name);
  newIds.add(id);
  const empty = {
    name,
    id,
    partitions: [],
    mirror: { ...firstState(decision, source, []), beganEmpty: true },
  };
  const plan = planLayout(empty, source, { reports: [], sourceEnds: [] });
  assert(plan.kind === 'change', 'a topic without partitions takes the layout of its source');
  const [topicRecord, ...rest] = layoutRecords(decision, { before: empty, source, plan, added: partitions });
  return [topicRecord!, ...accepted.records, ...rest, ...(keepsId ? [takenIdRecord(id)] : [])];
}

interface LayoutStep {
  readonly before: TopicOfMirror;
  readonly source: SourceTopic;
  /** Undefined if only the barrier may be new. */
  readonly plan: LayoutChange | undefined;
  readonly added: readonly PartitionImage[];
}

/** The TopicRecord is the first one. */
function layoutRecords(
  { view, mirror, now }: TopicsDecision,
  { before, source, plan, added }: LayoutStep,
): MetadataRecord[] {
  const kept = plan === undefined ? before : withLayout(before, plan);
  const state = { ...kept.mirror, partitions: [...kept.mirror.partitions, ...statesOf(added)] };
  const after = { ...kept, partitions: [...kept.partitions, ...added], mirror: state };
  const hasBarrier = needsBarrier(before, after, source);
  if (plan === undefined && !hasBarrier) return [];
  assert(!hasReset(before), 'a topic takes no layout of its source after its promotion or failover');
  const layout = hasBarrier ? { ...state.layout, barrierMs: source.barrier!.sinceMs } : state.layout;
  return [
    recordOfTopic({ ...after, mirror: { ...state, layout } }, kept.partitions.length),
    ...after.partitions.flatMap((partition, index) =>
      partition === before.partitions[index] ? [] : partitionRecords(before.id, index, [partition]),
    ),
    ...(plan === undefined ? [] : layoutNotes(view.image, before, plan)),
    ...(hasBarrier ? barrierRecords(view, mirror, source, now) : []),
  ];
}

function addPartitions(
  decision: TopicsDecision,
  topic: TopicImage,
  source: SourceTopic,
): PartitionImage[] | ApiError {
  const replicationFactor = targetReplicas(topic.partitions[0]!).length;
  const partitions = placePartitions(decision, source, topic.partitions.length, replicationFactor);
  if ('errorCode' in partitions) return partitions;
  const refused =
    registryRefusal(decision.view.image, topic.name, 'get more partitions') ??
    decision.room.take(topic.name, partitions);
  return refused ?? partitions;
}

function followTopic(
  decision: TopicsDecision,
  before: TopicOfMirror,
  wanted: WantedMirroredTopic,
): TopicResult {
  const { source, progress } = wanted;
  if (before.mirror.layout.isLost) return [];
  const copied = { reports: progress?.reports.of(before) ?? [], sourceEnds: progress?.sourceEnds ?? [] };
  const plan = planLayout(before, source, copied);
  if (plan.kind === 'lost')
    return [recordOfTopic(withLostLayout(before, plan.message), before.partitions.length)];
  if (plan.kind === 'same') return layoutRecords(decision, { before, source, plan: undefined, added: [] });
  if (plan.kind !== 'change') return [];
  const added = plan.count > before.partitions.length ? addPartitions(decision, before, source) : [];
  return 'errorCode' in added ? added : layoutRecords(decision, { before, source, plan, added });
}

/**
 * Makes an empty `_schemas` the copy of its source. The registry refuses the deletion of that topic, so a person could not make room.
 * The log stays: if it has got a record since its leader was asked, the copy fails as diverged, and the record is not lost.
 */
function takeOverTopic(decision: TopicsDecision, topic: TopicImage, source: SourceTopic): TopicResult {
  if (source.leaderEpochs.length !== 1)
    return apiError('POLICY_VIOLATION', 'The topic of a schema registry must have one partition.');
  const before = topic.partitions[0]!;
  const epoch = firstMirroredEpoch(
    decision.view.image,
    Math.max(source.leaderEpochs[0]!, before.leaderEpoch),
  );
  if (epoch === undefined) return epochsExhausted;
  const partitions = [
    { ...before, leaderEpoch: leaderEpoch(epoch), partitionEpoch: before.partitionEpoch + 1 },
  ];
  return [
    recordOfTopic({ ...topic, mirror: firstState(decision, source, partitions) }, 1),
    ...partitionRecords(topic.id, 0, partitions),
  ];
}

/** The plan is made again, because the metadata may have changed while the source cluster was read. */
function decideTopic(decision: TopicsDecision, wanted: WantedMirroredTopic): TopicResult {
  const { source, settings, emptyTopicId } = wanted;
  const { image } = decision.view;
  const step = planTopic(image, decision.mirror, source);
  const topic = image.topics.visibleByName.get(source.name);
  if (step === 'create' && settings !== undefined) return createTopic(decision, wanted, settings);
  if (step === 'follow') return followTopic(decision, topic as TopicOfMirror, wanted);
  if (step === 'take-over' && topic!.id === emptyTopicId) return takeOverTopic(decision, topic!, source);
  return [];
}

export function decideMirroredTopics(
  view: ControllerView,
  command: MirroredTopicsCommand,
  now: WallMs,
): SyncDecision {
  const mirror = syncedMirror(view, command);
  if (mirror === undefined) return nothingToSync;
  const decision: TopicsDecision = {
    view,
    mirror,
    now,
    defaults: defaultSettings(view.configs.layers(view.image)),
    names: new FreeNames(view),
    room: new PartitionLimit(view),
    newIds: new Set(),
  };
  const records: MetadataRecord[] = [];
  const problems: SyncProblem[] = [];
  for (const wanted of command.topics) {
    const result = decideTopic(decision, wanted);
    const topic = wanted.source.name;
    if ('errorCode' in result) {
      const message = `This cluster cannot create the partitions of the topic ${topic}. ${result.errorMessage}`;
      problems.push({ cause: 'topic-conflict', topic, message });
    } else for (const record of result) records.push(record);
  }
  return { records, response: problems };
}
