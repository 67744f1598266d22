// The mirrors of the cluster in the metadata. The state of their topics is in `topic-mirror.ts`.
//
// KRaft has no record for a mirror. So a mirror is stored as configurations of two resource types that no request can name, because its
// settings include secrets. One has the settings of each mirror. The other has its notes: what the cluster has learned or done.

import { configRecord } from '../../../../common/protocol/generated/record/config-record.ts';
import { configValuesOf, type ConfigValues } from '../configs.ts';
import type { MetadataImage } from '../image.ts';
import type { MetadataRecord } from '../metadata-record.ts';

/** The resource name is the name of the mirror. */
export const mirrorSettingsResourceType = 111;
export const mirrorNotesResourceType = 112;

/** The note with the id of the source cluster. It is set when that cluster first answers. */
export const sourceClusterIdNote = 'source.cluster.id';

/** The note with the value `paused` or `ended`. A mirror has ended when its last topic was promoted or stopped. */
export const haltNote = 'halt';

/** The note of a topic that was promoted or stopped, and then deleted here. */
export const releasedTopicNote = (topic: string): string => `released.${topic}`;

const missingSecretPrefix = 'missing.';

/** The note of a secret setting that the mirror had before the cluster was restored. A restore point has no secrets of mirrors. */
export const missingSecretNote = (setting: string): string => missingSecretPrefix + setting;

export interface MirrorImage {
  readonly name: string;
  /** Includes secrets. The map stays the same object until a setting changes. */
  readonly settings: ConfigValues;
  readonly notes: ConfigValues;
}

type ImageConfigs = Pick<MetadataImage, 'configs'>;

export function mirrorNamed({ configs }: ImageConfigs, name: string): MirrorImage | undefined {
  const settings = configValuesOf(configs, mirrorSettingsResourceType, name);
  if (settings.size === 0) return undefined;
  return { name, settings, notes: configValuesOf(configs, mirrorNotesResourceType, name) };
}

/** Reads the configurations of all resources, so it is not for the path of a request. */
export function mirrorsIn(image: ImageConfigs): MirrorImage[] {
  const mirrors: MirrorImage[] = [];
  for (const { resource } of image.configs.byResource.values()) {
    if (resource.type === mirrorSettingsResourceType) mirrors.push(mirrorNamed(image, resource.name)!);
  }
  return mirrors;
}

/** False while the whole mirror is paused, and after its end. It then copies nothing: no topics, settings, offsets or ACLs. */
export const isMirrorActive = ({ notes }: MirrorImage): boolean => !notes.has(haltNote);

/** True if the mirror must not create this topic again, although its settings select it. */
export const wasReleased = ({ notes }: MirrorImage, topic: string): boolean =>
  notes.has(releasedTopicNote(topic));

export const missingSecretsOf = ({ notes }: MirrorImage): string[] =>
  [...notes.keys()]
    .filter((note) => note.startsWith(missingSecretPrefix))
    .map((note) => note.slice(missingSecretPrefix.length));

/** A value of null removes the setting. */
export const mirrorSettingRecord = (mirror: string, name: string, value: string | null): MetadataRecord => ({
  type: 'ConfigRecord',
  value: configRecord({ resourceType: mirrorSettingsResourceType, resourceName: mirror, name, value }),
});

/** A value of null removes the note. */
export const mirrorNoteRecord = (mirror: string, name: string, value: string | null): MetadataRecord => ({
  type: 'ConfigRecord',
  value: configRecord({ resourceType: mirrorNotesResourceType, resourceName: mirror, name, value }),
});
