// Notes in the metadata that a recovery or a failback of a mirror has deleted a topic, to copy it again. No person has named its records
// for deletion. So each broker keeps them when the topic is removed, also a broker that returns much later.
//
// KRaft has no record for this. So the notes are configurations of a resource type that no request can name.

import type { TopicId } from '../../../common/base/brand.ts';
import { configRecord } from '../../../common/protocol/generated/record/config-record.ts';
import { configValuesOf } from '../metadata/configs.ts';
import type { MetadataImage } from '../metadata/image.ts';
import type { MetadataRecord } from '../metadata/metadata-record.ts';

const resourceType = 120;
/** Without its note, a broker that was away deletes the topic, or leaves its folders as strays. */
const notesMax = 10_000;

const recordOf = (name: TopicId, value: string | null): MetadataRecord => ({
  type: 'ConfigRecord',
  value: configRecord({ resourceType, resourceName: '', name, value }),
});

/** The names of the replaced topics, by their ids. */
export const replacedTopicsIn = ({ configs }: Pick<MetadataImage, 'configs'>): ReadonlyMap<TopicId, string> =>
  configValuesOf(configs, resourceType, '') as ReadonlyMap<TopicId, string>;

/** These records must come before those that delete the topics. */
export function replacedTopicRecords(
  image: MetadataImage,
  topics: readonly { readonly id: TopicId; readonly name: string }[],
): MetadataRecord[] {
  const noted = [...replacedTopicsIn(image).keys()];
  const forgotten = noted.slice(0, Math.max(0, noted.length + topics.length - notesMax));
  return [...forgotten.map((id) => recordOf(id, null)), ...topics.map(({ id, name }) => recordOf(id, name))];
}

/** After an undelete, the next deletion of the topic names its records. */
export const undoneReplacementRecords = (image: MetadataImage, id: TopicId): MetadataRecord[] =>
  replacedTopicsIn(image).has(id) ? [recordOf(id, null)] : [];
