// The topic of the registry in the metadata: how it is created, who leads it, and why it cannot be used. The messages are for users.

import type { BrokerId, LeaderEpoch, TopicId } from '../../../common/base/brand.ts';
import type { TopicConfig } from '../../core/config/config-tables.ts';
import { deletionOf } from '../../core/metadata/deleted-topics.ts';
import { maxLevelOf, ownApisVersion } from '../../core/metadata/features.ts';
import type { MetadataImage } from '../../core/metadata/image.ts';
import { noLeader } from '../../core/metadata/partition-image.ts';
import {
  adoptsTopic,
  hasRegistry,
  keepsAllKeys,
  ownedTopicConfig,
  schemasTopicName,
} from '../../core/metadata/feature-records/schemas-topic.ts';
import { isWritable } from '../../core/metadata/feature-records/topic-mirror.ts';
import { isRunning, topicRestoreOf } from '../../core/metadata/feature-records/topic-restores.ts';
import type { InternalTopic } from '../../host/coordinator/internal-topics.ts';

export interface LedPlace {
  readonly kind: 'led';
  readonly topicId: TopicId;
  readonly leader: BrokerId;
  readonly leaderEpoch: LeaderEpoch;
}

/**
 * - `absent`: the topic does not exist, so the registry is empty
 * - `leaderless`: an election is expected, so requests wait for a short time
 * - `unusable`: an administrator must act, so requests fail at once
 */
export type TopicPlace =
  | LedPlace
  | { readonly kind: 'absent' }
  | { readonly kind: 'leaderless' | 'unusable'; readonly message: string };

/** Returns a message for users if a mirror will create the missing topic. The place is then `unusable` instead of `absent`. */
export type TopicClaim = (image: MetadataImage) => string | undefined;

const unusable = (message: string): TopicPlace => ({ kind: 'unusable', message });

export function placeOf(image: MetadataImage, claim?: TopicClaim): TopicPlace {
  const topic = image.topics.visibleByName.get(schemasTopicName);
  if (topic === undefined) return placeOfMissing(image, claim);
  if (topic.partitions.length !== 1)
    return unusable(
      `The topic ${schemasTopicName} has ${topic.partitions.length} partitions, but the registry needs its records in one order. ` +
        'Turn the registry off, and replace the topic by one with a single partition.',
    );
  const { leader, leaderEpoch } = topic.partitions[0]!;
  const broker = leader === noLeader ? undefined : image.brokers.get(leader);
  if (broker === undefined)
    return { kind: 'leaderless', message: `The topic ${schemasTopicName} has no leader.` };
  if (hasRegistry(broker)) return { kind: 'led', topicId: topic.id, leader, leaderEpoch };
  const cause =
    maxLevelOf(broker.features, ownApisVersion) === 0
      ? 'runs Apache Kafka or an older release of Caudal. Upgrade it, and set caudal.registry.listener on it'
      : 'has no schema registry. Set caudal.registry.listener on it, after an upgrade if it runs an older release';
  return unusable(
    `Broker ${leader} leads the topic ${schemasTopicName}, but ${cause}. You can also move the leadership to another broker.`,
  );
}

/** The registry must not create a topic that a restore, a mirror or an undelete may bring back. The new one would take its name. */
function placeOfMissing(image: MetadataImage, claim?: TopicClaim): TopicPlace {
  const restore = topicRestoreOf(image, schemasTopicName);
  if (restore !== undefined && isRunning(restore))
    return unusable(`The topic ${schemasTopicName} is being restored.`);
  const claimed = claim?.(image);
  if (claimed !== undefined) return unusable(claimed);
  const isKept = [...image.topics.deleted.values()].some(
    (topic) => deletionOf(topic).name === schemasTopicName,
  );
  if (!isKept) return { kind: 'absent' };
  return unusable(
    `The topic ${schemasTopicName} was deleted, and is still kept. Undelete it to get its schemas back, or purge it to begin without schemas.`,
  );
}

export const isSamePlace = (one: LedPlace, other: TopicPlace): boolean =>
  other.kind === 'led' && other.topicId === one.topicId && other.leaderEpoch === one.leaderEpoch;

export const foreignTopicProblem: string =
  `The topic ${schemasTopicName} belongs to another registry, so this one only serves its schemas. To hand it over, stop the other registry, ` +
  `and run: caudal topic alter ${schemasTopicName} --config ${ownedTopicConfig}=true`;

/** Returns the reason why the registry must not write, while a mirror is the only writer of its topic. */
export function mirroredTopicProblem(image: MetadataImage): string | undefined {
  const topic = image.topics.visibleByName.get(schemasTopicName);
  if (topic === undefined || isWritable(topic, 0)) return undefined;
  return (
    `This registry is read-only, because the mirror ${topic.mirror!.mirror} copies its topic ${schemasTopicName}. ` +
    'Make the change in the registry of the source cluster, or promote that topic.'
  );
}

/** Returns the reason why the topic must not take new schemas. */
export function settingsProblem({ cleanupPolicy }: TopicConfig): string | undefined {
  if (keepsAllKeys({ cleanupPolicy })) return undefined;
  return (
    `The topic ${schemasTopicName} has cleanup.policy=${cleanupPolicy.join(',')}, but only compact keeps all schemas. ` +
    'The registry is read-only until the topic has cleanup.policy=compact.'
  );
}

export function schemasTopic(image: MetadataImage): InternalTopic {
  // A controller of Apache Kafka rejects the name `flush.mode`.
  const mayHaveKafka = [...image.brokers.values()].some(
    ({ features }) => maxLevelOf(features, ownApisVersion) === 0,
  );
  return {
    name: schemasTopicName,
    layout: (config) => ({
      numPartitions: 1,
      replicationFactor: config.offsetsTopicReplicationFactor,
      configs: {
        'cleanup.policy': 'compact',
        'segment.bytes': config.offsetsTopicSegmentBytes,
        'unclean.leader.election.enable': 'false',
        ...(!mayHaveKafka && { 'flush.mode': 'durable' }),
        // With `caudal.registry.adopt.topic=false`, the registry writes only to a topic with this setting.
        ...(!adoptsTopic(image) && { [ownedTopicConfig]: 'true' }),
      },
    }),
  };
}
