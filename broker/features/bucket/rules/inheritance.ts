// What a restored or copied cluster has inherited from the former owners of its bucket. Such an owner may still run, and read its objects. So
// they are kept when this cluster removes their records, unless the retention at the time of the takeover has expired them too.
//
// A restore or a copy notes that retention for each topic, as a configuration of the resource type of restore points. No point saves these notes.
// A partition whose leader epoch is far above the lowest one of its topic, as after a mirror, gets a note of its own.
//
// For example, a topic with a retention of 7 days is restored into leader epoch 100,003, and then gets a retention of 1 hour. Its note
// is `100003 604800000 -1`: objects of lower epochs that the log start passes before they are 7 days old become kept records.

import type { TopicId } from '../../../../common/base/brand.ts';
import { configRecord } from '../../../../common/protocol/generated/record/config-record.ts';
import { topicOverridesOf } from '../../../core/config/config-layers.ts';
import type { ConfigCache } from '../../../core/config/config-cache.ts';
import { configValuesOf } from '../../../core/metadata/configs.ts';
import type { MetadataImage } from '../../../core/metadata/image.ts';
import type { MetadataRecord } from '../../../core/metadata/metadata-record.ts';
import {
  leaderEpochJump,
  restoreResourceType,
} from '../../../core/metadata/feature-records/restore-state.ts';
import { isInternalTopic } from '../../../core/metadata/topic-name.ts';
import { storedTopics } from '../../../core/metadata/topics.ts';
import type { RetentionSettings } from '../../../core/removal/source-start.ts';
import type { PointWriter } from './point-writer.ts';

/** Records below `endEpoch` are removed for `reason`, unless `retention` has expired them. The table of reasons decides if they are kept. */
export interface KeepingRule {
  /**
   * `other-owner`: they are inherited. `source-start`: a mirror follows the log start of its source. `topic-replaced`: a mirror has
   * deleted the topic, to copy it again.
   */
  readonly reason: 'other-owner' | 'source-start' | 'topic-replaced';
  readonly endEpoch: number;
  readonly retention: RetentionSettings;
}

const resourceName = 'inherited';

/**
 * The new owner begins with the leader epochs of `image`, plus `pendingJump` if the same commit raises them. The former owners have not
 * used the upper half of the jump.
 */
export function inheritanceRecords(
  image: MetadataImage,
  configs: ConfigCache,
  defaults: Pick<PointWriter, 'retentionMs' | 'retentionBytes'>,
  pendingJump = 0,
): MetadataRecord[] {
  const unusedEpochs = (pendingJump || leaderEpochJump) / 2;
  const topics = [...storedTopics(image.topics)].filter(({ name }) => !isInternalTopic(name));
  return topics.flatMap(({ id, name, partitions }) => {
    const config = configs.topicConfig(image, name);
    const own = topicOverridesOf(image, name);
    const lowest = partitions.reduce((epoch, { leaderEpoch }) => Math.min(epoch, leaderEpoch), Infinity);
    const retention = config.cleanupPolicy.includes('delete')
      ? [
          (own.has('retention.ms') ? config : defaults).retentionMs,
          (own.has('retention.bytes') ? config : defaults).retentionBytes,
        ]
      : [-1, -1];
    const note = (key: string, endEpoch: number): MetadataRecord => {
      const value = [endEpoch + pendingJump, ...retention].join(' ');
      return {
        type: 'ConfigRecord',
        value: configRecord({ resourceType: restoreResourceType, resourceName, name: key, value }),
      };
    };
    const higher = partitions.flatMap(({ leaderEpoch }, index) =>
      leaderEpoch - lowest > unusedEpochs ? note(`${id}/${index}`, leaderEpoch) : [],
    );
    return [note(id, lowest), ...higher];
  });
}

/** Returns undefined for a topic that this cluster has created, or that release 0.2.0 has restored. */
export function inheritanceOf(
  { configs }: MetadataImage,
  topicId: TopicId,
  index: number,
): KeepingRule | undefined {
  const notes = configValuesOf(configs, restoreResourceType, resourceName);
  const value = notes.get(`${topicId}/${index}`) ?? notes.get(topicId);
  if (value === undefined) return undefined;
  const [endEpoch = 0, retentionMs = -1, retentionBytes = -1] = value.split(' ').map(Number);
  return {
    reason: 'other-owner',
    endEpoch,
    retention: { retentionMs, retentionBytes, cleanupPolicy: ['delete'] },
  };
}
