/**
 * Decides which size the claim of a volume requests, beyond `spec.storage.size`.
 *
 * - A nearly full volume grows, up to `maxSize`. Each step waits until the file system has followed the last one.
 * - A step adds a half. It adds more in a cloud that delays the next change, but at most quadruples the volume.
 * - A volume whose broker waits for space to restore grows in one step, unless even `maxSize` is too small.
 * - A smaller volume follows the largest of its pool. Otherwise the balancer would spare its disk, and it would never become nearly full.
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
const growthFactor = 1.5;
/** Bounds the cost of a burst, because a volume cannot shrink. */
const growthFactorMax = 4;
/** The step in a cloud that can delay the next change by six hours. It lasts that long at 25 MB/s. */
const delayedStepBytes = 500 * 2 ** 30;
export const growthMinutesMax = 30;
/** Azure's Standard and Premium disks pass this size only while they are detached. Premium SSD v2 and Ultra disks have no such limit. */
export const azureOnlineSizeMax = '4095Gi';

export interface PoolVolumes {
  /** The size of a new volume of the pool. */
  readonly size: VolumeSize;
  /** The used bytes of its fullest broker. */
  readonly usedBytesMax: number;
}

const provisionerOf = ({ metadata }: PersistentVolumeClaim): string =>
  metadata.annotations?.['volume.kubernetes.io/storage-provisioner'] ?? '';

export const isEbs = (claim: PersistentVolumeClaim): boolean =>
  /^ebs\.csi\.|aws-ebs$/.test(provisionerOf(claim));

/** The claim does not tell whether it is a Hyperdisk, so all disks of Google Cloud count. */
export const isGoogleDisk = (claim: PersistentVolumeClaim): boolean =>
  /^pd\.csi\.storage\.gke\.io$|gce-pd$/.test(provisionerOf(claim));

const isAzureDisk = (claim: PersistentVolumeClaim): boolean =>
  /^disk\.csi\.azure\.com$|azure-disk$/.test(provisionerOf(claim));

export const passesAzureLimit = (claim: PersistentVolumeClaim, size: VolumeSize): boolean =>
  isAzureDisk(claim) &&
  sizeBytes(capacityOf(claim)) <= 4 * 2 ** 40 &&
  sizeBytes(size) > sizeBytes(azureOnlineSizeMax);

export const usedBytesOf = ({ totalBytes, freeBytes }: VolumeSpace): number => totalBytes - freeBytes;

export const sizeBytes = (size: VolumeSize | undefined): number => quantityOf(size) ?? 0;

export const requestOf = ({ spec }: PersistentVolumeClaim): VolumeSize =>
  spec.resources?.requests?.['storage'] ?? 0;

export const capacityOf = ({ status }: PersistentVolumeClaim): VolumeSize | undefined =>
  status?.capacity?.['storage'];

export const isGrowing = (claim: PersistentVolumeClaim): boolean =>
  capacityOf(claim) !== undefined && sizeBytes(capacityOf(claim)) < sizeBytes(requestOf(claim));

/** Of equal sizes, it returns the first. */
export const largestOf = (sizes: readonly VolumeSize[]): VolumeSize =>
  sizes.reduce((one, other) => (sizeBytes(other) > sizeBytes(one) ? other : one));

/** Returns the largest size that matches the spec. */
export const largestSize = ({ size, maxSize = size }: StorageSpec): VolumeSize => largestOf([size, maxSize]);

export const isNearlyFull = (space: VolumeSpace): boolean =>
  usedBytesOf(space) * 100 > space.totalBytes * nearlyFullPercent;

/**
 * Returns false if a larger claim would not help: the volume is a folder of a shared disk, or its file system has not followed the last
 * step. The tolerance covers the overhead of a file system, and is less than one step.
 */
export const fileSystemMatches = (claim: PersistentVolumeClaim, { totalBytes }: VolumeSpace): boolean =>
  Math.abs(totalBytes / sizeBytes(capacityOf(claim)) - 1) <= 0.25;

const roundedUp = (bytes: number): string =>
  bytes < 2 ** 30 ? `${Math.ceil(bytes / 2 ** 20)}Mi` : `${Math.ceil(bytes / 2 ** 30)}Gi`;

function stepOf(present: number, isDelayed: boolean): string {
  const least = Math.max(present * growthFactor, isDelayed ? present + delayedStepBytes : 0);
  return roundedUp(Math.min(least, present * growthFactorMax));
}

/** The size at which the restore of a waiting broker leaves a third of its volume free, so that the next step is not due at once. */
export const restoreSize = (space: VolumeSpace): string =>
  roundedUp((usedBytesOf(space) + (space.neededBytes ?? 0)) * growthFactor);

/** False if the restore of a waiting broker would not fit into a volume of this size either. */
export const restoreFits = (claim: PersistentVolumeClaim, space: VolumeSpace, size: VolumeSize): boolean =>
  space.freeBytes + sizeBytes(size) - sizeBytes(capacityOf(claim)) >= (space.neededBytes ?? 0);

/** Returns the next size of a volume that must grow. Without `pool`, it is the smallest step. */
export function grownSize(
  { maxSize }: StorageSpec,
  claim: PersistentVolumeClaim,
  space: VolumeSpace | undefined,
  pool?: PoolVolumes,
): VolumeSize | undefined {
  const present = sizeBytes(capacityOf(claim));
  if (maxSize === undefined || present >= sizeBytes(maxSize) || isGrowing(claim)) return undefined;
  if (space === undefined || !fileSystemMatches(claim, space)) return undefined;
  // A cloud may delay the next change by hours, so a step that cannot help would hold up the one that does.
  if (!restoreFits(claim, space, maxSize)) return undefined;
  const isDelayed = pool !== undefined && (isEbs(claim) || isGoogleDisk(claim));
  const wanted = largestOf([
    isNearlyFull(space) ? stepOf(present, isDelayed) : 0,
    space.neededBytes === undefined ? 0 : restoreSize(space),
    // The balancer treats all disks alike while they are at most half full.
    pool !== undefined && pool.usedBytesMax * 2 > space.totalBytes ? pool.size : 0,
  ]);
  if (sizeBytes(wanted) <= present) return undefined;
  const size = sizeBytes(wanted) < sizeBytes(maxSize) ? wanted : maxSize;
  // The claim does not tell the type of the disk. So each one stops once at the limit, and then asks for more.
  return passesAzureLimit(claim, size) && present < sizeBytes(azureOnlineSizeMax) ? azureOnlineSizeMax : size;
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
