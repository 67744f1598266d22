// Tells the administrator what a restore has brought back, and what it has not.

import { clusterPauseConfig } from '../../../../../common/admin-api/retention-pause.ts';
import { configResourceType, configValuesOf } from '../../../../core/metadata/configs.ts';
import type { MetadataImage } from '../../../../core/metadata/image.ts';
import { storedTopic } from '../../../../core/metadata/topics.ts';
import { isoTime } from '../../../bucket/rules/iso-time.ts';
import {
  failedPartitionsOf,
  imageOf,
  isOneCut,
  type RestorePoint,
} from '../../../bucket/rules/point-format.ts';
import { type ChosenPoint, type MissingRecords, nameIn, type PlanDraft } from './plan-draft.ts';

/** Only a restore whose point was chosen by a time reports this. */
export interface TimeChoice {
  readonly askedTime: string;
  readonly point: number;
  readonly olderByMs: number;
}

export const choiceOf = ({ askedMs, point }: ChosenPoint): TimeChoice | undefined =>
  askedMs === undefined
    ? undefined
    : { askedTime: isoTime(askedMs), point: point.number, olderByMs: askedMs - point.timeMs };

export interface RestoreReport extends Partial<TimeChoice> {
  readonly clusterId: string;
  /** The name of the cluster that wrote the restored point. */
  readonly writer: string;
  /** The data has all records that were committed a second before this time, with the exceptions below. */
  readonly reachesUpTo: string;
  /** False if the logs of the point do not end at one moment. A transaction may then be there in part, and later records too. */
  readonly isCut: boolean;
  readonly topics: number;
  readonly partitions: number;
  /** True if no record and no committed offset expires by time, until a person resumes retention. */
  readonly isRetentionPaused: boolean;
  /** The partitions that the point could not save. `reachesUpTo` is null if a partition was never saved. */
  readonly olderPartitions: readonly { readonly partition: string; readonly reachesUpTo: string | null }[];
  /** The topics that come back without their records. Their partitions continue at their old end offsets. */
  readonly emptyTopics: readonly string[];
  /** Offsets of tiered partitions whose objects are gone, usually by retention. */
  readonly missingRecords: readonly MissingRecords[];
  /** Offsets of newer objects that are damaged, or not proven to continue the point. */
  readonly unusedRecords: readonly MissingRecords[];
}

export const pausesRetention = ({ configs }: MetadataImage): boolean =>
  configValuesOf(configs, configResourceType.broker, '').get(clusterPauseConfig) === 'true';

export function reportOf(
  clusterId: string,
  point: RestorePoint,
  { missing: missingRecords, found, originWriter }: Pick<PlanDraft, 'missing' | 'found' | 'originWriter'>,
): RestoreReport {
  const image = imageOf(point.metadata);
  // A partition is left out if its topic has `remote.log.copy.disable`, or if `--empty-topic` has named it.
  const leftOut = point.partitions.filter(({ isLeftOut }) => isLeftOut);
  return {
    clusterId,
    writer: originWriter,
    reachesUpTo: isoTime(point.timeMs),
    isCut: isOneCut(point),
    topics: [...image.topics.visibleByName.values()].length,
    partitions: point.partitions.length,
    isRetentionPaused: pausesRetention(image),
    olderPartitions: failedPartitionsOf(point).map((saved) => ({
      partition: nameIn(image, saved),
      reachesUpTo: saved.timeMs === 0 ? null : isoTime(saved.timeMs),
    })),
    emptyTopics: [...new Set(leftOut.map(({ topicId }) => storedTopic(image.topics, topicId)!.name))],
    missingRecords,
    unusedRecords: [...found.values()].flatMap(({ saved, unused }) =>
      unused === undefined ? [] : { partition: nameIn(image, saved), ...unused },
    ),
  };
}
