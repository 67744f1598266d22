/** Reports volumes that are nearly full, or do not grow. No message has the used bytes, because each new message is a write and an Event. */
import { sizeText } from '../../../common/base/text/size-text.ts';
import type { StorageSpec } from '../../api/v1alpha1/broker-cluster.ts';
import type { NewCondition } from '../../api/v1alpha1/conditions.ts';
import type { BrokerCluster } from '../../runtime/resources.ts';
import { stalled, type Summary, working } from '../../runtime/summary.ts';
import { withoutFinalPeriod } from '../../runtime/words.ts';
import type { VolumeSpace } from '../broker-admin.ts';
import type { ClusterFacts } from '../facts.ts';
import type { PersistentVolumeClaim } from '../objects/objects.ts';
import { claimGroups, spacesOf } from '../plan/pool-volumes.ts';
import { progressWords, type RefusedVolumeChange, sizeOf } from '../plan/storage-plan.ts';
import {
  azureOnlineSizeMax,
  fileSystemMatches,
  growthMinutesMax,
  isEbs,
  isGoogleDisk,
  isGrowing,
  isNearlyFull,
  isOverdue,
  largestSize,
  nearlyFullPercent,
  passesAzureLimit,
  requestOf,
  restoreFits,
  restoreSize,
  sizeBytes,
} from '../volume-growth.ts';

/** A volume that fills up faster than it grows needs a warning too. */
const freeShareWhileGrowingMin = 0.15;
const otherFileSystemCure =
  'Its file system has another size than its claim, so a larger claim may not help. Enlarge the file system';
const pausedCure = 'Set spec.paused to false to let it grow';

/** Returns what the user must do for a nearly full volume. Undefined if it grows in time. */
function cureFor(storage: StorageSpec, claim: PersistentVolumeClaim, space: VolumeSpace): string | undefined {
  if (isGrowing(claim))
    return space.freeBytes >= space.totalBytes * freeShareWhileGrowingMin
      ? undefined
      : `It has not grown to ${requestOf(claim)} yet. Check its storage driver`;
  if (!fileSystemMatches(claim, space)) return otherFileSystemCure;
  if (sizeBytes(sizeOf(claim)) < sizeBytes(largestSize(storage))) return undefined;
  return storage.maxSize === undefined
    ? 'Raise spec.storage.size, set spec.storage.maxSize to let it grow'
    : 'It has reached its maximum. Raise spec.storage.maxSize';
}

/** Returns what the user must do for a restore that waits for space. Undefined if its volume grows. */
function restoreCure(
  { spec: { storage, paused } }: BrokerCluster,
  claim: PersistentVolumeClaim,
  space: VolumeSpace,
): string | undefined {
  if (isGrowing(claim)) return undefined;
  if (!fileSystemMatches(claim, space)) return otherFileSystemCure;
  if (!restoreFits(claim, space, largestSize(storage)))
    return `Raise spec.storage.${storage.maxSize === undefined ? 'size' : 'maxSize'} to ${restoreSize(space)}`;
  return paused ? pausedCure : undefined;
}

/** The state of a cluster in which a broker waits for space, to restore from the bucket. */
export function restoreSpaceSummary(
  cluster: BrokerCluster,
  facts: ClusterFacts,
  refused: RefusedVolumeChange | undefined,
): Summary | undefined {
  const spaces = spacesOf(facts);
  let growing: Summary | undefined;
  for (const group of claimGroups(cluster, facts))
    for (const claim of group.claims) {
      const space = spaces.get(claim);
      if (space?.neededBytes === undefined) continue;
      const what = `${group.prefix}Volume ${claim.metadata.name} (${sizeOf(claim)}) is too small for the restore, which needs ${sizeText(space.neededBytes)} of free space.`;
      let cure = restoreCure(group.cluster, claim, space);
      if (refused?.change.claim === claim && refused.change.kind === 'Grow')
        cure = `It cannot grow. Remove the cause that the condition StorageMatches names, or delete the cluster with its claims, and apply it again with spec.storage.size ${restoreSize(space)}`;
      if (cure !== undefined) return stalled('VolumeTooSmall', `${what} ${cure}.`);
      growing ??= working('Restoring', `${what} It grows, and the restore then goes on.`, { progress: what });
    }
  return growing && (growthSummary(cluster, facts) ?? growing);
}

/** Returns the condition StorageHasRoom. */
export function roomCondition(
  cluster: BrokerCluster,
  facts: ClusterFacts,
  refused: RefusedVolumeChange | undefined,
): NewCondition {
  const type = 'StorageHasRoom';
  const spaces = spacesOf(facts);
  if (spaces.size === 0)
    return { type, status: 'Unknown', reason: 'NotMeasured', message: 'No broker reports its free space.' };
  const restore = restoreSpaceSummary(cluster, facts, refused);
  if (restore !== undefined) {
    const reason = restore.kind === 'working' ? 'Growing' : 'VolumeTooSmall';
    return { type, status: 'False', reason, message: restore.message };
  }
  const full = `more than ${nearlyFullPercent} % full`;
  let growing: NewCondition | undefined;
  for (const group of claimGroups(cluster, facts))
    for (const claim of group.claims) {
      const space = spaces.get(claim);
      if (space === undefined || !isNearlyFull(space)) continue;
      const what = `${group.prefix}Volume ${claim.metadata.name} (${sizeOf(claim)}) is ${full}`;
      let cure = cureFor(group.cluster.spec.storage, claim, space);
      if (cluster.spec.paused) cure ??= pausedCure;
      if (refused?.change.claim === claim && refused.change.kind === 'Grow')
        cure ??= 'It cannot grow. Remove the cause that the condition StorageMatches names';
      if (cure !== undefined) {
        const message = `${what}. ${cure}, or reduce the retention of topics.`;
        return { type, status: 'False', reason: 'NearlyFull', message };
      }
      growing ??= { type, status: 'False', reason: 'Growing', message: `${what}, and grows.` };
    }
  return (
    growing ?? {
      type,
      status: 'True',
      reason: 'EnoughRoom',
      message: `No broker reports a volume that is ${full}.`,
    }
  );
}

function overdueAdvice(storage: StorageSpec, claim: PersistentVolumeClaim): string {
  const request = requestOf(claim);
  if (passesAzureLimit(claim, request))
    return `Azure's Standard and Premium disks cannot pass ${azureOnlineSizeMax} while they are attached. To get new volumes, set spec.storage.className to another class, spec.storage.size to more than 4Ti, and spec.storage.migrate to true.`;
  const field =
    sizeBytes(request) > sizeBytes(storage.size) && storage.maxSize !== undefined ? 'maxSize' : 'size';
  const less = `If the storage cannot provide this size, set spec.storage.${field} to a size between ${sizeOf(claim)} and ${request}.`;
  const wait = `Kubernetes retries until then, and a smaller request comes no sooner. To gain time, reduce the retention of topics. ${less}`;
  if (isEbs(claim))
    return `EBS allows four changes of a volume in 24 hours, each after the last has finished optimizing. ${wait}`;
  return isGoogleDisk(claim)
    ? `A Hyperdisk may have to wait up to six hours after a change of its size. ${wait}`
    : less;
}

/** Ends the wait for a size that the storage does not grant. */
export function growthSummary(cluster: BrokerCluster, facts: ClusterFacts): Summary | undefined {
  const isLate = (each: PersistentVolumeClaim): boolean => isOverdue(each, facts.now);
  const group = claimGroups(cluster, facts).find(({ claims }) => claims.some(isLate));
  const claim = group?.claims.find(isLate);
  if (group === undefined || claim === undefined) return undefined;
  const { name } = claim.metadata;
  const progress = withoutFinalPeriod(progressWords(claim, /Resiz/));
  return stalled(
    'GrowthOverdue',
    `${group.prefix}Volume ${name} has not grown to ${requestOf(claim)} within ${growthMinutesMax} minutes${progress}. kubectl describe persistentvolumeclaim ${name} shows the reason. ${overdueAdvice(group.cluster.spec.storage, claim)}`,
  );
}
