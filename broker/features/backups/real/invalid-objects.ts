// Lists the invalid objects of a bucket, and reads their batches, on the adaptors of common/os. Both reject with RestoreError for all
// operating errors.

import type { NamedInvalidObject } from '../../bucket/invalid/invalid-catalog.ts';
import {
  type DamagedOffsets,
  type InvalidBatch,
  InvalidRecords,
} from '../../bucket/invalid/invalid-records.ts';
import { clusterIdsIn } from '../points/saved-clusters.ts';
import { isoTime } from '../../bucket/rules/iso-time.ts';
import { RestoreError, type RestoreRun } from '../restore/restore-run.ts';
import { type BucketArguments, withBucket } from './restore.ts';
import { invalidObjectsIn } from '../restore/invalid-listing.ts';

export { isInternalTopic } from '../../../core/metadata/topic-name.ts';

export interface InvalidRow {
  readonly clusterId: string;
  readonly topic: string;
  readonly topicId: string;
  readonly partition: number;
  readonly leaderEpoch: number;
  readonly firstOffset: number;
  readonly lastOffset: number;
  readonly invalidSince: string;
  readonly keptUntil: string;
  readonly key: string;
}

export interface ExportArguments extends BucketArguments {
  /** A name or an id. */
  readonly topic: string;
  /** Each of these is undefined for all. */
  readonly clusterId: string | undefined;
  readonly partitions: readonly number[] | undefined;
  readonly leaderEpoch: number | undefined;
}

export type ExportedPart = (InvalidBatch | DamagedOffsets) & {
  readonly topic: string;
  readonly partition: number;
};

async function findAll(
  run: RestoreRun,
  only?: Pick<ExportArguments, 'clusterId' | 'topic'>,
): Promise<NamedInvalidObject[]> {
  const clusterIds = only?.clusterId === undefined ? await clusterIdsIn(run) : [only.clusterId];
  const found: NamedInvalidObject[][] = [];
  for (const clusterId of clusterIds) found.push(await invalidObjectsIn(run, clusterId, only?.topic));
  return found.flat();
}

export const listInvalidObjects = (given: BucketArguments): Promise<InvalidRow[]> =>
  withBucket(given, async (run) =>
    (await findAll(run)).map(({ clusterId, topic, invalidation, leaderEpoch, from, end, key }) => ({
      clusterId,
      topic,
      topicId: invalidation.topicId,
      partition: invalidation.index,
      leaderEpoch,
      firstOffset: from,
      lastOffset: end - 1,
      invalidSince: isoTime(invalidation.sinceMs),
      keptUntil: isoTime(invalidation.untilMs),
      key,
    })),
  );

/** Records of different topics must not mix in one export. */
function requireOneTopic(objects: readonly NamedInvalidObject[], topic: string): void {
  const clusterIds = new Set(objects.map(({ clusterId }) => clusterId));
  const topicIds = new Set(objects.map(({ invalidation }) => invalidation.topicId));
  if (objects.length === 0)
    throw new RestoreError(
      `the bucket has no such invalid objects of ${topic}; \`caudal restore list\` names all`,
    );
  if (clusterIds.size > 1)
    throw new RestoreError(
      `several clusters have invalid objects of ${topic}, so name one with --cluster: ${[...clusterIds].join(', ')}`,
    );
  if (topicIds.size > 1)
    throw new RestoreError(
      `several topics had the name ${topic}, so give the ID of one: ${[...topicIds].join(', ')}`,
    );
}

/** Calls `onPart` in the order of partitions, leader epochs and offsets, and waits for each call. */
export const exportInvalidObjects = (
  given: ExportArguments,
  onPart: (part: ExportedPart) => Promise<void>,
): Promise<void> =>
  withBucket(given, async (run) => {
    const objects = (await findAll(run, given))
      .filter(({ invalidation }) => given.partitions?.includes(invalidation.index) ?? true)
      .filter(({ leaderEpoch }) => leaderEpoch === (given.leaderEpoch ?? leaderEpoch));
    requireOneTopic(objects, given.topic);
    const { clusterId, topic } = objects[0]!;
    for (const [partition, own] of Map.groupBy(objects, ({ invalidation }) => invalidation.index)) {
      run.meter.beginStep(() => `exporting ${topic}-${partition}`);
      for await (const part of new InvalidRecords(run.pointsOf(clusterId), run.ports.crc32c, own).read())
        await onPart({ ...part, topic, partition });
    }
  });
