/** Chooses the VolumeSnapshots of a backup, and decides whether they form a backup that can be restored. */
import type { BackupVolume } from '../api/v1alpha1/broker-backup.ts';
import { conditionOf } from '../runtime/conditions.ts';
import type { KubeObject } from '../runtime/kubernetes.ts';
import { type BrokerBackup, type BrokerCluster, volumeSnapshots } from '../runtime/resources.ts';
import { parseRfc3339, rfc3339 } from '../runtime/rfc3339.ts';
import { ready, stalled, type Summary, working } from '../runtime/summary.ts';
import { withoutFinalPeriod } from '../runtime/words.ts';

export interface VolumeSnapshot extends KubeObject {
  readonly spec: {
    readonly source: { readonly persistentVolumeClaimName: string };
    readonly volumeSnapshotClassName?: string;
  };
  readonly status?: {
    readonly creationTime?: string;
    readonly readyToUse?: boolean;
    readonly error?: { readonly message?: string };
  };
}

/** The state of a backup, with the fields that its status gets. */
export interface BackupProgress {
  readonly summary: Summary;
  readonly volumes?: readonly BackupVolume[];
  readonly takenAt?: string;
}

/** Annotation on each snapshot: the ids of all brokers of its backup. The status has them too, but can be lost. */
const brokersAnnotation = 'caudal.dev/backup-brokers';

const brokersText = (volumes: readonly BackupVolume[]): string => volumes.map(({ broker }) => broker).join();

/** Returns true if a snapshot was taken together with other volumes than these. */
export function isOfOtherVolumes(
  snapshot: VolumeSnapshot | undefined,
  volumes: readonly BackupVolume[],
): boolean {
  const brokers = snapshot?.metadata.annotations?.[brokersAnnotation];
  return brokers !== undefined && brokers !== brokersText(volumes);
}

const taking = working('TakingSnapshots', 'The storage has not completed all VolumeSnapshots yet.');

/** A cluster reports `GrowthOverdue` only if it has no other problem or work. */
const reasonsAtRest: ReadonlySet<string> = new Set(['Serving', 'GrowthOverdue']);

/**
 * Chooses the volumes when the cluster is at rest. A replica that catches up between two snapshots would be in sync in the later metadata,
 * without its records in the earlier volume.
 */
export function chooseVolumes(
  { metadata, spec }: BrokerBackup,
  cluster: BrokerCluster | undefined,
): BackupProgress {
  const { name } = spec.clusterRef;
  if (cluster === undefined)
    return { summary: stalled('ClusterNotFound', `BrokerCluster ${name} does not exist in this namespace.`) };
  const { observedGeneration, conditions, notInSync = 0, brokers = [] } = cluster.status ?? {};
  const serves =
    observedGeneration === cluster.metadata.generation &&
    reasonsAtRest.has(conditionOf(conditions, 'Ready')?.reason ?? '');
  if (!serves || notInSync > 0)
    return {
      summary: working(
        'ClusterNotReady',
        `The backup waits until BrokerCluster ${name} serves, and all its replicas are in sync.`,
      ),
    };
  const volumes = brokers.map(({ id, pool, volumeClaim = '', volumeSize = '' }) => ({
    broker: id,
    ...(pool === undefined ? {} : { pool }),
    claim: volumeClaim,
    size: volumeSize,
    // With the uid, no other snapshot has this name.
    snapshot: `${name}-${id}-${metadata.uid}`,
  }));
  return { summary: taking, volumes };
}

export function snapshotFor(
  { apiVersion, kind, metadata, spec }: BrokerBackup,
  { claim, snapshot }: BackupVolume,
  all: readonly BackupVolume[],
): VolumeSnapshot {
  const { name, namespace = '', uid = '' } = metadata;
  const { volumeSnapshotClassName } = spec;
  return {
    apiVersion: volumeSnapshots.apiVersion,
    kind: volumeSnapshots.kind,
    metadata: {
      name: snapshot,
      namespace,
      annotations: { [brokersAnnotation]: brokersText(all) },
      ownerReferences: [{ apiVersion, kind, name, uid, controller: true }],
    },
    spec: {
      source: { persistentVolumeClaimName: claim },
      ...(volumeSnapshotClassName === undefined ? {} : { volumeSnapshotClassName }),
    },
  };
}

/** `snapshots` has undefined for those that were deleted. */
export function progressOf(
  { spec }: BrokerBackup,
  snapshots: readonly (VolumeSnapshot | undefined)[],
): BackupProgress {
  if (!snapshots.every((snapshot) => snapshot !== undefined))
    return {
      summary: stalled('SnapshotMissing', 'One of its VolumeSnapshots was deleted. Take another backup.'),
    };
  const failed = snapshots.find(({ status }) => status?.error !== undefined);
  if (failed !== undefined) {
    const words = withoutFinalPeriod(failed.status?.error?.message ?? 'unknown error');
    return { summary: stalled('SnapshotFailed', `VolumeSnapshot ${failed.metadata.name}: ${words}.`) };
  }
  const times = snapshots
    .filter(({ status }) => status?.readyToUse === true)
    .flatMap(({ status }) => parseRfc3339(status?.creationTime ?? '') ?? [])
    .toSorted((left, right) => left - right);
  const [first] = times;
  if (first === undefined || times.length < snapshots.length) return { summary: taking };
  const seconds = Math.ceil((Math.max(...times) - first) / 1000);
  const message = `${snapshots.length} snapshots were taken within ${seconds} seconds.`;
  const summary =
    seconds <= spec.withinSeconds
      ? ready('Taken', message)
      : stalled('TooFarApart', `${message} Take another backup, or raise spec.withinSeconds.`);
  return { summary, takenAt: rfc3339(first) };
}
