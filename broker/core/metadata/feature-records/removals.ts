// Notes in the metadata that a topic has objects which no leader deletes any more: it was purged, or a fold has removed partitions. A note
// is committed together with the removal, and only in a cluster that has used a bucket. `broker/features/bucket/removed-objects.ts` acts on it.
//
// KRaft has no record for this. So the notes are configurations of a resource type that no request can name.

import type { TopicId } from '../../../../common/base/brand.ts';
import type { Decision } from '../../../../common/base/machine.ts';
import { configRecord } from '../../../../common/protocol/generated/record/config-record.ts';
import { configValuesOf } from '../configs.ts';
import { remoteVersion } from '../features.ts';
import type { MetadataImage } from '../image.ts';
import type { MetadataRecord } from '../metadata-record.ts';

export interface Removal {
  readonly topicId: TopicId;
  /** `purged`, or `fold` and the id of the fold. A later removal replaces the note of its topic. */
  readonly cause: string;
}

export const purged = 'purged';
const resourceType = 101;

const recordOf = (name: TopicId, value: string | null): MetadataRecord => ({
  type: 'ConfigRecord',
  value: configRecord({ resourceType, resourceName: '', name, value }),
});

/** The causes, by topic id. */
export const removalsIn = ({ configs }: MetadataImage): ReadonlyMap<TopicId, string> =>
  configValuesOf(configs, resourceType, '') as ReadonlyMap<TopicId, string>;

export const removalRecords = ({ features }: MetadataImage, { topicId, cause }: Removal): MetadataRecord[] =>
  features.has(remoteVersion) ? [recordOf(topicId, cause)] : [];

/** Forgets removals whose objects are gone. A note that was replaced meanwhile stays. */
export function decideRemovalEnd(
  { image }: { readonly image: MetadataImage },
  removals: readonly Removal[],
): Decision<MetadataRecord, void> {
  const ended = removals.filter(({ topicId, cause }) => removalsIn(image).get(topicId) === cause);
  return { records: ended.map(({ topicId }) => recordOf(topicId, null)), response: undefined };
}
