/**
 * Decides which size the claim of a volume requests, beyond `spec.storage.size`.
 *
 * - A nearly full volume grows, up to `maxSize`. Each step waits until the file system has followed the last one.
 * - A request that the storage has not granted is lowered with the spec. Kubernetes allows that only to a size above that of the volume.
 */
import type { WallMs } from '../../common/base/brand.ts';
import type { StringMap } from '../api/schema.ts';
import type { StorageSpec } from '../api/v1alpha1/broker-cluster.ts';
import { parseRfc3339, rfc3339 } from '../runtime/rfc3339.ts';
import type { VolumeSpace } from './broker-admin.ts';
import * as names from './objects/names.ts';
import type { PersistentVolumeClaim } from './objects/objects.ts';
import { quantityOf } from './quantity.ts';

export type VolumeSize = string | number;

/** Below the 80 % at which a broker begins to give up local records. */
export const nearlyFullPercent = 75;
/** The steps are large, because clouds limit how often a volume may change. */
const growthFactor = 1.5;
export const growthMinutesMax = 30;

export const sizeBytes = (size: VolumeSize | undefined): number => quantityOf(size) ?? 0;

export const requestOf = ({ spec }: PersistentVolumeClaim): VolumeSize =>
  spec.resources?.requests?.['storage'] ?? 0;

export const capacityOf = ({ status }: PersistentVolumeClaim): VolumeSize | undefined =>
  status?.capacity?.['storage'];

export const isGrowing = (claim: PersistentVolumeClaim): boolean =>
  capacityOf(claim) !== undefined && sizeBytes(capacityOf(claim)) < sizeBytes(requestOf(claim));

/** Returns the largest size that matches the spec. */
export const largestSize = ({ size, maxSize = size }: StorageSpec): VolumeSize =>
  sizeBytes(maxSize) > sizeBytes(size) ? maxSize : size;

export const isNearlyFull = ({ totalBytes, freeBytes }: VolumeSpace): boolean =>
  (totalBytes - freeBytes) * 100 > totalBytes * nearlyFullPercent;

/**
 * Returns false if a larger claim would not help: the volume is a folder of a shared disk, or its file system has not followed the last
 * step. The tolerance covers the overhead of a file system, and is less than one step.
 */
export const fileSystemMatches = (claim: PersistentVolumeClaim, { totalBytes }: VolumeSpace): boolean =>
  Math.abs(totalBytes / sizeBytes(capacityOf(claim)) - 1) <= 0.25;

/**
 * Returns the next size of a nearly full volume. `group` has the claims of the same pool. A new volume gets their size in one step, since
 * its broker will copy as much as they hold.
 */
export function grownSize(
  storage: StorageSpec,
  claim: PersistentVolumeClaim,
  space: VolumeSpace | undefined,
  group: readonly PersistentVolumeClaim[],
): VolumeSize | undefined {
  const { maxSize } = storage;
  const present = sizeBytes(capacityOf(claim));
  if (present >= sizeBytes(maxSize) || isGrowing(claim)) return undefined;
  if (space === undefined || !isNearlyFull(space) || !fileSystemMatches(claim, space)) return undefined;
  const wanted = Math.max(present * growthFactor, ...group.map((other) => sizeBytes(capacityOf(other))));
  const rounded = wanted < 2 ** 30 ? `${Math.ceil(wanted / 2 ** 20)}Mi` : `${Math.ceil(wanted / 2 ** 30)}Gi`;
  return sizeBytes(rounded) < sizeBytes(maxSize) ? rounded : maxSize;
}

export const requestMark = (size: VolumeSize, now: WallMs): StringMap => ({
  [names.sizeRequestAnnotation]: `${size} ${rfc3339(now)}`,
});

/** Undefined if the present request is not the operator's. */
function requestedAt(claim: PersistentVolumeClaim): WallMs | undefined {
  const [size, time = ''] = claim.metadata.annotations?.[names.sizeRequestAnnotation]?.split(' ') ?? [];
  return sizeBytes(size) === sizeBytes(requestOf(claim)) ? parseRfc3339(time) : undefined;
}

export const isOverdue = (claim: PersistentVolumeClaim, now: WallMs): boolean =>
  isGrowing(claim) && now - (requestedAt(claim) ?? now) > growthMinutesMax * 60_000;

/** Returns the size to which a pending request falls. `maxSize` does not limit an expansion by a user or by another program. */
export function loweredSize(storage: StorageSpec, claim: PersistentVolumeClaim): VolumeSize | undefined {
  if (!isGrowing(claim)) return undefined;
  const sizes = requestedAt(claim) === undefined ? [storage.size] : [storage.size, largestSize(storage)];
  return sizes.find(
    (size) => sizeBytes(size) > sizeBytes(capacityOf(claim)) && sizeBytes(size) < sizeBytes(requestOf(claim)),
  );
}
