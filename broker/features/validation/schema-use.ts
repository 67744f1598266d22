// Finds a topic that protects a subject from permanent deletion: one that has records, and refuses records without a schema of its subjects.

import type { ConfigCache } from '../../core/config/config-cache.ts';
import { configResourceType } from '../../core/metadata/configs.ts';
import type { MetadataImage } from '../../core/metadata/image.ts';
import type { TopicImage } from '../../core/metadata/topics.ts';
import type { LeaderOffsets } from '../../host/replication/read/leader-offsets.ts';
import type { ReplicaManager } from '../../host/replication/replica-manager.ts';
import { fieldRulesOf, enforcesSubject } from './rules/field-rules.ts';

export interface SchemaUseDependencies {
  readonly image: () => MetadataImage;
  readonly configs: Pick<ConfigCache, 'topicConfig'>;
  readonly replicas: Pick<ReplicaManager, 'visibleTopicById'>;
  readonly leaderOffsets: Pick<LeaderOffsets, 'findEnds'>;
}

/** A partition whose leader does not answer counts as one with records. */
async function hasRecords(
  { replicas, leaderOffsets }: SchemaUseDependencies,
  topic: TopicImage,
): Promise<boolean> {
  const leaders = topic.partitions.map(
    (_, index) => replicas.visibleTopicById(topic.id)?.replicas[index]?.leader,
  );
  if (leaders.some((leader) => leader && leader.stored.log.logEndOffset > leader.stored.log.logStartOffset))
    return true;
  const others = leaders.flatMap((leader, partition) =>
    leader === undefined ? [{ topicId: topic.id, partition }] : [],
  );
  const found = await leaderOffsets.findEnds(others);
  // A number is an error code.
  return found.some((ends) => typeof ends === 'number' || ends.endOffset > ends.startOffset);
}

/** `subject` begins with the prefix of its context, unless that is the default one. */
export async function protectingTopic(
  dependencies: SchemaUseDependencies,
  subject: string,
): Promise<string | undefined> {
  const image = dependencies.image();
  for (const { resource, values } of image.configs.byResource.values()) {
    if (
      resource.type !== configResourceType.topic ||
      !values.keys().some((name) => name.includes('.schema.'))
    )
      continue;
    const topic = image.topics.visibleByName.get(resource.name);
    if (topic === undefined) continue;
    const fields = fieldRulesOf(topic.name, dependencies.configs.topicConfig(image, topic.name));
    if (fields.some((rules) => enforcesSubject(rules, subject)) && (await hasRecords(dependencies, topic)))
      return topic.name;
  }
  return undefined;
}
