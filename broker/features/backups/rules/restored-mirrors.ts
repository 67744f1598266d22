// What becomes of mirrors in a restore point, and in a cluster that is restored from one.
//
// - A point has no secret of a mirror. Its other secrets are hashes, but these would open another cluster to all who can read the bucket.
// - A restored mirror is paused. The restore may be a trial beside the running cluster, and must then not forward writes to the source
//   cluster. After a real loss, a person decides between `resume` and `stop`.

import type { MetadataImage } from '../../../core/metadata/image.ts';
import type { MetadataRecord } from '../../../core/metadata/metadata-record.ts';
import {
  haltNote,
  isMirrorActive,
  mirrorNoteRecord,
  mirrorNotesResourceType,
  mirrorSettingsResourceType,
  mirrorsIn,
  missingSecretNote,
} from '../../../core/metadata/feature-records/mirrors.ts';
import { mirrorIn, mirrorTag } from '../../../core/metadata/feature-records/topic-mirror.ts';
import { recordOfTopic, storedTopic } from '../../../core/metadata/topics.ts';
import { isSecretMirrorSetting } from '../../../core/config/tables/mirror-settings-table.ts';

/** Replaces the record of a secret by a note that the secret is missing. Returns any other record as it is. */
export function withoutMirrorSecret(record: MetadataRecord): MetadataRecord {
  if (record.type !== 'ConfigRecord') return record;
  const { resourceType, resourceName, name } = record.value;
  const isSecret = resourceType === mirrorSettingsResourceType && isSecretMirrorSetting(name);
  return isSecret ? mirrorNoteRecord(resourceName, missingSecretNote(name), 'true') : record;
}

/** `image` has the same metadata as `records`. A promotion or a failover that was decided goes on. */
export function withMirrorsPaused(
  records: readonly MetadataRecord[],
  image: MetadataImage,
): MetadataRecord[] {
  const changed = records.map((record) => {
    if (record.type !== 'TopicRecord') return record;
    const state = mirrorIn(record.value);
    if (state === undefined) return record;
    const phase = state.phase === 'copying' || state.phase === 'holding' ? 'paused' : state.phase;
    // An attempt is an offset of the metadata log, and the log of the restored cluster begins again.
    const mirror = { ...state, phase, attempt: 0 };
    return recordOfTopic({ ...storedTopic(image.topics, record.value.topicId)!, mirror }, 0);
  });
  const active = mirrorsIn(image).filter(isMirrorActive);
  return [...changed, ...active.map(({ name }) => mirrorNoteRecord(name, haltNote, 'paused'))];
}

/**
 * Removes all mirrors, and makes their topics ordinary ones. A clone must not act on the source cluster of a mirror: it could forward
 * writes there, or go on with a promotion.
 */
export const withoutMirrors = (records: readonly MetadataRecord[]): MetadataRecord[] =>
  records.flatMap((record): MetadataRecord[] => {
    const { type, value } = record;
    if (type === 'ConfigRecord')
      return [mirrorSettingsResourceType, mirrorNotesResourceType].includes(value.resourceType)
        ? []
        : [record];
    if (type !== 'TopicRecord' || value.unknownTags === undefined) return [record];
    return [
      { type, value: { ...value, unknownTags: value.unknownTags.filter(({ tag }) => tag !== mirrorTag) } },
    ];
  });
