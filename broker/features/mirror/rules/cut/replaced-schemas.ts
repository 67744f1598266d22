// `recover` may delete a mirrored `_schemas` in order to copy it again. Meanwhile the registry must not create a topic with that name.

import {
  haltNote,
  type MirrorImage,
  mirrorsIn,
  sourceClusterIdNote,
  wasReleased,
} from '../../../../core/metadata/feature-records/mirrors.ts';
import {
  schemasSourceOf,
  schemasTopicName,
} from '../../../../core/metadata/feature-records/schemas-topic.ts';
import type { MetadataImage } from '../../../../core/metadata/image.ts';
import { mirrorSettingsOf } from '../mirror-settings.ts';

/** Returns the mirror that has copied the topic before, and will create it again. */
function replacingMirror(image: MetadataImage): MirrorImage | undefined {
  const source = schemasSourceOf(image);
  if (source === undefined) return undefined;
  return mirrorsIn(image).find(
    (mirror) =>
      mirror.notes.get(sourceClusterIdNote) === source &&
      mirror.notes.get(haltNote) !== 'ended' &&
      !wasReleased(mirror, schemasTopicName) &&
      mirrorSettingsOf(mirror.settings).selectsTopic(schemasTopicName),
  );
}

/** The registry asks this while its topic is missing. Returns the message for its users if it must wait. */
export function claimOnSchemas(image: MetadataImage): string | undefined {
  const mirror = replacingMirror(image);
  if (mirror === undefined) return undefined;
  return `The registry waits until the mirror ${mirror.name} copies the topic ${schemasTopicName} again. To begin without schemas, add the topic to topics.exclude.`;
}
