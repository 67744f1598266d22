// Decides from the restore points in a bucket if this cluster owns it. The newest point must be one that the
// metadata knows.
//
// - A restored cluster keeps its cluster id. So each restore draws a new owner name, which begins the ids of
//   its restore points.
// - The metadata has two numbers of points: `number` is the last one that was written, and `begun` is the
//   last one that was started. `begun` is committed first, so this cluster has written no later point.
//
// See `docs/internals/object-storage.md#the-owner-of-a-bucket`.

import type { BucketProblem } from '../../../../common/admin-api/bucket-status.ts';
import type { RestoreState } from '../../../core/metadata/feature-records/restore-state.ts';
import { type ListedPoint, ownerOfPoint, pointId } from './point-key.ts';

export type OwnerProblem = Omit<BucketProblem, 'since'>;

type PointNumbers = Pick<RestoreState, 'owner' | 'number' | 'begun'>;

/** The result of the last listing of the points. */
export type OwnerVerdict =
  | { readonly kind: 'unlisted' | 'owner' }
  /** `unknownId` was `firstUnknownPointId` at that time. */
  | { readonly kind: 'not-owner'; readonly problem: BucketProblem; readonly unknownId: string };

const effect = 'So this cluster changes no object.';

export const rivalMessage = (key: string): string =>
  `A copy of these data folders, or their original, has the bucket: the metadata does not know ${key}. ${effect} ` +
  'For staging or a drill, start empty folders with that bucket in caudal.remote.clone.url. ' +
  'To replace the other cluster, start them with caudal.remote.restore, which asks for a confirmation while that cluster is alive. ' +
  'Empty folders lack the records that only this cluster has. The runbook has the steps that keep these folders.';

/** The id of the newest point that the metadata knows as written. The bucket keeps that point until it has a later one. */
export const lastWrittenPointId = ({ owner, number }: PointNumbers): string | undefined =>
  number === 0 ? undefined : pointId(owner, number);

/** The lowest id of a point that this cluster has not begun. */
export const firstUnknownPointId = ({ owner, begun }: PointNumbers): string => pointId(owner, begun + 1);

/** `lastId` must be from before the listing, and `unknownId` from after it. A point that is written meanwhile then causes no problem. */
export function ownerProblemOf(
  newest: Pick<ListedPoint, 'id' | 'key'> | undefined,
  lastId: string | undefined,
  unknownId: string,
): OwnerProblem | undefined {
  if (lastId !== undefined && (newest?.id ?? '') < lastId)
    return { reason: 'wrong-bucket', message: `The bucket lacks the restore point ${lastId}. ${effect}` };
  if (newest === undefined || newest.id < unknownId) return undefined;
  const isOwn = ownerOfPoint(newest) === ownerOfPoint({ id: unknownId });
  const cause = isOwn
    ? 'The disks are older than the bucket, or are a copy of those of its owner'
    : 'Another cluster was restored from the bucket';
  const advice = isOwn
    ? ' For staging or a drill, start empty folders with that bucket in caudal.remote.clone.url. The runbook has the other steps.'
    : ' If this cluster is the right one, `caudal restore point --adopt-bucket` takes the bucket back.';
  return {
    reason: 'superseded',
    message: `${cause}: the metadata does not know ${newest.key}. ${effect}${advice}`,
  };
}

/** True if a change of the metadata may have ended a problem. The next listing is then due at once. */
export function isVerdictOutdated(verdict: OwnerVerdict, state: PointNumbers): boolean {
  if (verdict.kind !== 'not-owner') return false;
  // When an administrator adopts the bucket, the metadata forgets its last point.
  if (verdict.problem.reason === 'wrong-bucket' && lastWrittenPointId(state) === undefined) return true;
  // The cluster has taken its bucket back, or the metadata of this broker has caught up with a point.
  return firstUnknownPointId(state) !== verdict.unknownId;
}
