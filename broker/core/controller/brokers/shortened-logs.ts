// A *shortened log* may lack records that were durable: `caudal repair` has changed it, or its checkpoint is
// gone. Its broker names it in the next registration, so that the loss is noted before the log gets records.

import type { BrokerId, TopicId } from '../../../../common/base/brand.ts';
import type { PartitionImage } from '../../metadata/partition-image.ts';
import type { WantedChange } from '../partition-change.ts';

/** Results of `logKey`, or `allLogs`. */
export type ShortenedLogs = readonly string[];

export const allLogs = 'all';
export const logKey = (topicId: TopicId, partition: number): string => `${topicId}/${partition}`;

export const isShortened = (logs: ShortenedLogs, topicId: TopicId, partition: number): boolean =>
  logs.includes(allLogs) || logs.includes(logKey(topicId, partition));

/** Another replica may have more records, so only a sole replica leads without an election. */
export const returnOfShortened = ({ replicas }: PartitionImage, broker: BrokerId): WantedChange =>
  replicas.length > 1
    ? { lostReplica: broker }
    : { uncleanStop: broker, ignoresFlushMode: true, mustRecover: true };
