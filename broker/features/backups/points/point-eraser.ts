// Removes erased topics from old restore points. A point is written again under another key, with the same id and time. Then its
// former key is deleted, and only then the files of those topics. So each point in the bucket can be restored at each moment.
//
// A crash between the put and the deletion leaves two keys of a point, and so does a late put. The next pruning deletes one.
// All calls reject with ObjectStoreError.

import type { Logger } from '../../../../common/port/logger.ts';
import type { PointStore } from '../../bucket/points/point-store.ts';
import type { RestorePoint } from '../../bucket/rules/point-format.ts';
import { type ListedPoint, nextPaddingsOf } from '../../bucket/rules/point-key.ts';
import { type PointErasure, withoutTopics } from '../rules/points/point-erasure.ts';

/**
 * Deletes the outdated keys that are not `inUse`, and resolves to the other points. The smallest intact content stays, because
 * the files that only a larger one names may be gone.
 */
export async function dropOutdatedKeys(
  store: PointStore,
  points: readonly ListedPoint[],
  inUse: readonly ListedPoint[],
): Promise<ListedPoint[]> {
  const outdated: ListedPoint[] = [];
  for (const sameId of Map.groupBy(points, ({ id }) => id).values()) {
    if (sameId.length === 1) continue;
    for (const listed of sameId.toSorted((left, right) => left.bytes - right.bytes)) {
      if ((await store.readPartly(listed)) === undefined) continue;
      outdated.push(...sameId.filter((other) => other !== listed && !inUse.includes(other)));
      break;
    }
  }
  for (const { key } of outdated) await store.delete(key);
  return points.filter((listed) => !outdated.includes(listed));
}

interface EraserContext {
  readonly store: PointStore;
  readonly logger: Logger;
  readonly requireActive: () => void;
  /** Commits a record. Unlike `requireActive`, it also fails on a controller that has not learnt of its successor yet. */
  readonly catchUp: () => Promise<void>;
}

/** Resolves to undefined if a late put may damage each of the other keys. The next pruning then tries again. */
async function writeUnderNextKey(
  { store, catchUp }: EraserContext,
  listed: ListedPoint,
  point: RestorePoint,
): Promise<ListedPoint | undefined> {
  for (const padding of nextPaddingsOf(listed)) {
    const written = await store.write(listed.id, point, padding);
    if (!written.mayBeReplaced) return written;
    // A put without an answer takes long. A successor may have written the same key meanwhile, and deleted the former one.
    await catchUp();
    await store.delete(written.key);
  }
  return undefined;
}

/** Resolves to `points` with the new keys. Only one point is in memory at a time. */
export async function eraseTopics(
  context: EraserContext,
  points: readonly ListedPoint[],
  erasures: readonly PointErasure[],
): Promise<ListedPoint[]> {
  const { store, logger, requireActive } = context;
  const result = [...points];
  for (const { listed, topicIds } of erasures) {
    // A topic restore reads another key of this point, which must not be written.
    if (points.some((other) => other.id === listed.id && other !== listed)) continue;
    const point = await store.read(listed);
    requireActive();
    const written = point && (await writeUnderNextKey(context, listed, withoutTopics(point, topicIds)));
    if (written === undefined) continue;
    await store.delete(listed.key);
    result[points.indexOf(listed)] = written;
    logger.info('topics are erased from a restore point', { number: listed.number, topics: topicIds.size });
  }
  return result;
}
