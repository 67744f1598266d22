// The changes that only its mirror may make to a mirrored topic. Every start of a broker loads this file, unlike the rest of its folder.
//
// Local matters stay free: replicas, elections, and the settings that the mirror does not copy.

import { isCopiedTopicSetting } from '../../../../core/config/copied-settings.ts';
import { configResourceType, configValuesOf } from '../../../../core/metadata/configs.ts';
import type { MetadataImage } from '../../../../core/metadata/image.ts';
import type { MetadataRecord } from '../../../../core/metadata/metadata-record.ts';
import {
  mirrorNoteRecord,
  mirrorSettingsResourceType,
  releasedTopicNote,
} from '../../../../core/metadata/feature-records/mirrors.ts';
import { isMirrored } from '../../../../core/metadata/feature-records/topic-mirror.ts';
import type { TopicImage } from '../../../../core/metadata/topics.ts';
import { apiError, type ApiError } from '../../../../core/controller/api-error.ts';
import type { ResourceValues } from '../../../../core/controller/controller-view.ts';

/** Nothing is copied in these phases, but a partition without a leader can stay in them for any time. */
const isLeaving = ({ mirror }: TopicImage): boolean =>
  mirror?.phase === 'promoting' || mirror?.phase === 'stopping';

const refusal = ({ name, mirror }: TopicImage, what: string, advice: string): ApiError =>
  apiError('POLICY_VIOLATION', `The topic ${name} is mirrored by ${mirror!.mirror}, so ${what}. ${advice}`);

const stopCommand = ({ name, mirror }: TopicImage): string =>
  `\`caudal mirror stop ${mirror!.mirror} --topic ${name}\``;

/** For a growth and for a fold. */
export function mirroredPartitionsError(topic: TopicImage): ApiError | undefined {
  if (!isMirrored(topic)) return undefined;
  const advice = isLeaving(topic)
    ? 'Wait until all its partitions take writes.'
    : 'Add partitions in the source cluster, or promote the topic first.';
  return refusal(topic, 'its number of partitions cannot be changed here', advice);
}

export function mirroredDeletionError(topic: TopicImage): ApiError | undefined {
  if (!isMirrored(topic) || isLeaving(topic)) return undefined;
  const advice =
    `Run ${stopCommand(topic)} first. The mirror will not create the topic again. ` +
    'Before that, move its clients back to the source cluster: their writes here are no longer forwarded after the stop.';
  return refusal(topic, 'it cannot be deleted', advice);
}

/** A deleted topic frees its name. Without this note, the patterns of its mirror would select the name again. */
export const releaseRecords = ({ name, mirror }: TopicImage): MetadataRecord[] =>
  mirror === undefined ? [] : [mirrorNoteRecord(mirror.mirror, releasedTopicNote(name), 'true')];

/** Retention does not run in a mirrored topic, so a value of its own frees no space. */
const isRetention = (setting: string): boolean => setting === 'retention.ms' || setting === 'retention.bytes';

/** A request that repeats the present values passes, so a resource can be applied again. */
export function mirroredConfigError(
  image: MetadataImage,
  { resource, before, after }: ResourceValues,
): ApiError | undefined {
  if (resource.type !== configResourceType.topic) return undefined;
  const topic = image.topics.visibleByName.get(resource.name);
  if (topic === undefined || !isMirrored(topic) || isLeaving(topic)) return undefined;
  const mirrorSettings = configValuesOf(image.configs, mirrorSettingsResourceType, topic.mirror!.mirror);
  const setting = [...before.keys(), ...after.keys()].find(
    (name) => before.get(name) !== after.get(name) && isCopiedTopicSetting(mirrorSettings, name),
  );
  if (setting === undefined) return undefined;
  const advice = isRetention(setting)
    ? 'Change it in the source cluster: the copy deletes old records only when its source does. ' +
      "For another value after the promotion, add it to the mirror's topic.properties.exclude."
    : "Change it in the source cluster, add it to the mirror's topic.properties.exclude, or promote the topic first.";
  return refusal(topic, `${setting} cannot be changed here`, advice);
}
