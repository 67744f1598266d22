// Decides which files a request to destroy kept records may remove from the bucket. A file cannot be shortened. So it stays if a restore
// point needs it, or if it also has kept records that the request has not named.

import type { DestroyKeptRecordsRequest } from '../../../../common/protocol/generated/destroy-kept-records.ts';
import type { BucketEntry } from './invalid-entries.ts';
import type { InvalidObject, PointWithContent } from './invalid-parts.ts';
import { NamedFiles } from './points/named-files.ts';

export interface PointsInBucket {
  readonly clusterId: string;
  /** The key of the point from which restored brokers download their logs. */
  readonly plan: string;
  /** All intact points, oldest first. */
  readonly points: readonly PointWithContent[];
}

export interface DestructionPlan {
  readonly files: InvalidObject[];
  /** The reasons why the other files stay, by key. */
  readonly obstacles: ReadonlyMap<string, string>;
}

/**
 * The newest point needs all its point files, and so does a restore that still downloads. The last point of a topic that is gone needs those that
 * also have records which are not kept.
 */
function neededPointFiles(
  { clusterId, plan, points }: PointsInBucket,
  { topicId }: DestroyKeptRecordsRequest,
  objects: readonly InvalidObject[],
): Set<string> {
  const last = points.findLast(({ point }) => point.partitions.some((saved) => saved.topicId === topicId));
  const keptByKey = Map.groupBy(objects, ({ key }) => key);
  const needed = new Set<string>();
  for (const one of points) {
    const needsAll = one === points.at(-1) || one.listed.key === plan;
    if (!needsAll && one !== last) continue;
    const named = new NamedFiles(clusterId, one.point.partitions);
    for (const [key, kept] of keptByKey) {
      const found = named.find(key);
      if (found === undefined) continue;
      const first = Math.max(found.file.baseOffset, found.saved.startOffset);
      if (needsAll || !kept.some(({ from }) => from <= first)) needed.add(key);
    }
  }
  return needed;
}

/** `entries` are all entries of the partition. */
export function planDestruction(
  request: DestroyKeptRecordsRequest,
  entries: readonly BucketEntry[],
  inBucket: PointsInBucket,
): DestructionPlan {
  const wanted = new Map(request.entries.map((one) => [one.id, one]));
  const needed = neededPointFiles(
    inBucket,
    request,
    entries.flatMap(({ objects }) => objects),
  );
  const obstacles = new Map<string, string>();
  const files = new Map<string, InvalidObject>();
  for (const { id, objects } of entries)
    for (const one of objects) {
      const named = wanted.get(id);
      if (named === undefined || one.from < named.startOffset || one.end > named.endOffset)
        obstacles.set(one.key, 'a file also has kept records that were not selected; select them too');
      else if (needed.has(one.key))
        obstacles.set(
          one.key,
          'the newest restore point of the topic has them; try again after `caudal restore point`',
        );
      else files.set(one.key, one);
    }
  return { files: [...files.values()].filter(({ key }) => !obstacles.has(key)), obstacles };
}
