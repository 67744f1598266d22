// Chooses the id of a mirrored topic. It keeps the id of its source, because some clients do not follow a topic to another id.
//
// Folders on the disks, objects in the bucket and the state of share groups are all found by topic id. A broker that was away can still have
// those of a purged topic. So a cluster never uses an id twice, and remembers the ids that it has taken over. KRaft has no record for this:
// they are configurations of a resource type that no request can name.

import type { TopicId } from '../../../../../../common/base/brand.ts';
import { metadataTopicId, zeroUuid } from '../../../../../../common/base/uuid.ts';
import { configRecord } from '../../../../../../common/protocol/generated/record/config-record.ts';
import { configValuesOf } from '../../../../../core/metadata/configs.ts';
import type { MetadataImage } from '../../../../../core/metadata/image.ts';
import type { MetadataRecord } from '../../../../../core/metadata/metadata-record.ts';
import { removalsIn } from '../../../../../core/metadata/feature-records/removals.ts';
import { replacedTopicsIn } from '../../../../../core/removal/replaced-topics.ts';
import { generationOf } from '../../../../../core/metadata/feature-records/restore-state.ts';
import { storedTopic } from '../../../../../core/metadata/topics.ts';
import { mirrorEpochJump } from '../../sync/first-epoch.ts';
import type { SourceTopic } from '../../sync/source-topic.ts';

const takenIdsResourceType = 113;
/** With more of them, new topics get ids of their own. */
const takenIdsMax = 100_000;

/**
 * The cluster does not remember the ids of the topics that it has created and purged itself. Such an id comes back if the source cluster
 * has mirrored the topic from here, which its high epochs show. A fenced broker may not have removed its folders yet. It empties such
 * a log when it returns (`features/mirror/leader/partition-rules.ts`), but only while the mirror exists.
 */
const mayHaveOldFolders = ({ brokers }: MetadataImage, { leaderEpochs }: SourceTopic): boolean =>
  leaderEpochs.some((epoch) => epoch >= mirrorEpochJump) && brokers.values().some(({ fenced }) => fenced);

export function mayKeepTopicId(image: MetadataImage, source: SourceTopic): boolean {
  const id = source.topicId;
  if (id === zeroUuid || id === metadataTopicId || mayHaveOldFolders(image, source)) return false;
  // A restored cluster does not know the ids that were used after its restore point.
  if (generationOf(image) > 0) return false;
  // Brokers keep the logs of a replaced topic when they find them.
  if (replacedTopicsIn(image).has(id)) return false;
  const taken = configValuesOf(image.configs, takenIdsResourceType, '');
  if (taken.has(id) || taken.size >= takenIdsMax) return false;
  return storedTopic(image.topics, id) === undefined && !removalsIn(image).has(id);
}

export const takenIdRecord = (id: TopicId): MetadataRecord => ({
  type: 'ConfigRecord',
  value: configRecord({ resourceType: takenIdsResourceType, resourceName: '', name: id, value: '' }),
});
