// The rules of the controller for the topic of the schema registry. It refuses changes that would lose schemas, and counts the losses that
// it cannot refuse. After each counted loss, the registry skips the ids that it has reserved here (`broker/features/registry/id-jumps.ts`).

import type { Decision } from '../../../../../common/base/machine.ts';
import { errorCode } from '../../../../../common/protocol/error-codes.ts';
import type {
  ReserveSchemaIdsRequest,
  ReserveSchemaIdsResponse,
} from '../../../../../common/protocol/generated/reserve-schema-ids.ts';
import { allBrokers, topicOverridesOf } from '../../../../core/config/config-layers.ts';
import type { TopicConfig } from '../../../../core/config/config-tables.ts';
import { effectiveTopicConfig } from '../../../../core/config/effective-config.ts';
import { configResourceType, type ConfigValues } from '../../../../core/metadata/configs.ts';
import type { MetadataImage } from '../../../../core/metadata/image.ts';
import type { MetadataRecord } from '../../../../core/metadata/metadata-record.ts';
import { mirrorNamed, sourceClusterIdNote } from '../../../../core/metadata/feature-records/mirrors.ts';
import { partitionChanged, noLeader } from '../../../../core/metadata/partition-image.ts';
import {
  hasRegistry,
  isOwnedByRegistry,
  isRegistryOn,
  keepsAllKeys,
  ownedByRegistryMessage,
  reservedSchemaIdRecord,
  reservedSchemaIdsOf,
  schemaLossesOf,
  schemaLossesRecord,
  schemasSourceOf,
  schemasSourceRecord,
  schemasTopicName,
} from '../../../../core/metadata/feature-records/schemas-topic.ts';
import { mirrorIn } from '../../../../core/metadata/feature-records/topic-mirror.ts';
import type { TopicImage } from '../../../../core/metadata/topics.ts';
import { apiError, type ApiError } from '../../../../core/controller/api-error.ts';
import type { ControllerView, ResourceValues } from '../../../../core/controller/controller-view.ts';

const refusal = (action: string): ApiError => apiError('POLICY_VIOLATION', ownedByRegistryMessage(action));

/** Refuses the action if `topic` is the topic of a registry that is on. */
export const registryRefusal = (image: MetadataImage, topic: string, action: string): ApiError | undefined =>
  isOwnedByRegistry(image, topic) ? refusal(action) : undefined;

const asksForTiering = (values: ConfigValues): boolean =>
  values.get('remote.storage.enable')?.trim().toLowerCase() === 'true';

/** An administrator may create the topic, for example with other replicas. A client must not create it by accident, with the defaults. */
export function schemasCreationError(
  { image, configs }: ControllerView,
  name: string,
  partitions: number,
  values: ConfigValues,
): ApiError | undefined {
  if (!isOwnedByRegistry(image, name)) return undefined;
  if (asksForTiering(values)) return refusal('be tiered');
  const isRight = partitions === 1 && keepsAllKeys(effectiveTopicConfig(values, configs.layers(image)));
  return isRight ? undefined : refusal('be created other than with one partition and cleanup.policy=compact');
}

/** A topic that has wrong settings already can still be changed, so that it can be repaired. */
export function schemasConfigError(
  { image, configs }: ControllerView,
  { resource, before, after }: ResourceValues,
): ApiError | undefined {
  if (!image.topics.visibleByName.has(schemasTopicName) || !isOwnedByRegistry(image, schemasTopicName))
    return undefined;
  const layers = configs.layers(image);
  const own = topicOverridesOf(image, schemasTopicName);
  const isOwn = resource.type === configResourceType.topic && resource.name === schemasTopicName;
  if (!isOwn && resource.type !== configResourceType.broker) return undefined;
  if (isOwn && asksForTiering(after) && !asksForTiering(before)) return refusal('be tiered');
  const configWith = (values: ConfigValues): TopicConfig => {
    if (isOwn) return effectiveTopicConfig(values, layers);
    const isForAll = resource.name === allBrokers;
    return effectiveTopicConfig(
      own,
      isForAll ? { ...layers, cluster: values, broker: new Map() } : { ...layers, broker: values },
    );
  };
  return keepsAllKeys(configWith(before)) && !keepsAllKeys(configWith(after))
    ? refusal('have another cleanup.policy than compact')
    : undefined;
}

/** True if a mirror begins to truncate the log, in a failback or a recovery. That may remove schemas whose ids producers still use. */
const cutsLog = ({ partitions }: TopicImage, after: TopicImage['mirror']): boolean =>
  (after?.partitions[0]?.cuts.at(-1)?.leaderEpoch ?? -1) > partitions[0]!.leaderEpoch;

function losesRecords(topic: TopicImage, { type, value }: MetadataRecord): boolean {
  if (type === 'RemoveTopicRecord') return value.topicId === topic.id;
  // A deletion that keeps the topic renames it.
  if (type === 'TopicRecord')
    return value.topicId === topic.id && (value.name !== topic.name || cutsLog(topic, mirrorIn(value)));
  if (type !== 'PartitionChangeRecord' || value.topicId !== topic.id || value.partitionId !== 0) return false;
  const before = topic.partitions[0]!;
  const { leader, leaderRecoveryState, losses } = partitionChanged(before, value);
  // The only replica has returned with a shortened log.
  if (leaderRecoveryState === 1 && before.replicas.length === 1 && losses !== before.losses) return true;
  const wasComplete = before.isr.includes(leader) || before.eligibleLeaderReplicas.includes(leader);
  // An unclean election: the new leader is in Kafka's state RECOVERING (1), and may lack committed records.
  return leader !== noLeader && leaderRecoveryState === 1 && !wasComplete;
}

/** The source cluster may have given ids that its mirror has not copied before the failover. */
function beginsFailover(topic: TopicImage, { type, value }: MetadataRecord): boolean {
  if (type !== 'TopicRecord' || value.topicId !== topic.id || topic.mirror?.phase === 'stopping')
    return false;
  return mirrorIn(value)?.phase === 'stopping';
}

/**
 * Returns the record that counts a loss among the records of a decision, so that both are committed together. The count begins with the
 * first broker that has a registry, and goes on while the registry is off. A cluster that never had one gets such a record only for the
 * failover of a mirror, because a standby may turn its registry on afterwards.
 */
function schemaLossRecords(image: MetadataImage, records: readonly MetadataRecord[]): MetadataRecord[] {
  const losses = schemaLossesOf(image);
  const topic = image.topics.visibleByName.get(schemasTopicName);
  const isCounted = topic !== undefined && (losses !== undefined || isRegistryOn(image));
  const isFailover = topic?.mirror !== undefined && records.some((record) => beginsFailover(topic, record));
  if (isFailover || (isCounted && records.some((record) => losesRecords(topic, record))))
    return [schemaLossesRecord((losses ?? 0) + 1)];
  const begins =
    losses === undefined &&
    records.some(({ type, value }) => type === 'RegisterBrokerRecord' && hasRegistry(value));
  return begins ? [schemaLossesRecord(0)] : [];
}

/**
 * Stores the id of the source cluster while the topic is mirrored. The range of new ids depends on it (`../id-ranges.ts`). Each decision
 * that ends or replaces a copy sees the topic as mirrored, so the id is stored before the registry can write.
 */
function sourceRecords(image: MetadataImage): MetadataRecord[] {
  const state = image.topics.visibleByName.get(schemasTopicName)?.mirror;
  const source = state && mirrorNamed(image, state.mirror)?.notes.get(sourceClusterIdNote);
  return source === undefined || source === schemasSourceOf(image) ? [] : [schemasSourceRecord(source)];
}

/** Returns what the registry must learn from a decision. The records are committed together with those of the decision. */
export const registryNoteRecords = (
  image: MetadataImage,
  records: readonly MetadataRecord[],
): MetadataRecord[] => [...sourceRecords(image), ...schemaLossRecords(image, records)];

/** A former leader gets no reservation, because its successor has already skipped the earlier ones. */
export function decideIdReservation(
  { image }: ControllerView,
  { topicId, leaderEpoch, context, highestId }: ReserveSchemaIdsRequest,
): Decision<MetadataRecord, ReserveSchemaIdsResponse> {
  const topic = image.topics.visibleByName.get(schemasTopicName);
  if (topic?.id !== topicId || topic.partitions[0]!.leaderEpoch !== leaderEpoch)
    return { records: [], response: { errorCode: errorCode.FENCED_LEADER_EPOCH } };
  const isNew = highestId > (reservedSchemaIdsOf(image).get(context) ?? 0);
  const records = isNew ? [reservedSchemaIdRecord(context, highestId)] : [];
  return { records, response: { errorCode: errorCode.NONE } };
}
