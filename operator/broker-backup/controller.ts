/**
 * The BrokerBackup controller. It first writes the chosen volumes to the status, and then requests all their snapshots at once. So the
 * next operator continues with the same volumes. Snapshots are polled, not watched: many Kubernetes clusters do not have this kind.
 */
import type { BackupVolume } from '../api/v1alpha1/broker-backup.ts';
import { withGraceForMissing } from '../runtime/applied-together.ts';
import { type Controller, type ControllerDeps, done, type Result } from '../runtime/controller.ts';
import { keyOf, KubeError, type Kubernetes, type ObjectKey } from '../runtime/kubernetes.ts';
import { clusterKeyOf } from '../runtime/cluster-lookup.ts';
import {
  type BrokerBackup,
  brokerBackups,
  type BrokerCluster,
  brokerClusters,
  volumeSnapshots,
} from '../runtime/resources.ts';
import { rfc3339 } from '../runtime/rfc3339.ts';
import { writeStatus } from '../runtime/status-writing.ts';
import { stalled, summaryConditions } from '../runtime/summary.ts';
import { withoutFinalPeriod } from '../runtime/words.ts';
import {
  type BackupProgress,
  chooseVolumes,
  isOfOtherVolumes,
  progressOf,
  snapshotFor,
  type VolumeSnapshot,
} from './snapshots.ts';
import { timedConditions, withoutWait } from '../runtime/waits/deadline.ts';

type BackupDependencies = Pick<ControllerDeps, 'kubernetes' | 'stores' | 'clock'>;

const requeueMs = { working: 3_000, stalled: 60_000, ready: 600_000 } as const;

async function takeSnapshots(
  kubernetes: Kubernetes,
  backup: BrokerBackup,
  volumes: readonly BackupVolume[],
): Promise<BackupProgress> {
  const wanted = volumes.map((volume) => snapshotFor(backup, volume, volumes));
  try {
    const present = await Promise.all(
      wanted.map((one) => kubernetes.get<VolumeSnapshot>(volumeSnapshots, keyOf(one))),
    );
    if (present.some((snapshot) => isOfOtherVolumes(snapshot, volumes))) {
      const message =
        'The backup has lost its status, and the cluster now has other brokers than its snapshots. Take another backup.';
      return { summary: stalled('BrokersChanged', message) };
    }
    if (backup.status?.takenAt !== undefined) return progressOf(backup, present);
    return progressOf(backup, await Promise.all(wanted.map((one) => kubernetes.apply(volumeSnapshots, one))));
  } catch (error) {
    if (!(error instanceof KubeError && [403, 404, 422].includes(error.status))) throw error;
    const words = error.status === 404 ? 'this kind is not installed' : withoutFinalPeriod(error.message);
    return { summary: stalled('SnapshotFailed', `Kubernetes rejects a VolumeSnapshot: ${words}.`) };
  }
}

async function reconcile(
  { kubernetes, stores, clock }: BackupDependencies,
  key: ObjectKey,
  signal: AbortSignal,
): Promise<Result> {
  const backup = stores.of<BrokerBackup>(brokerBackups).get(key);
  if (backup === undefined || backup.metadata.deletionTimestamp !== undefined) return done;
  const {
    status: before = {},
    metadata: { generation = 0 },
  } = backup;
  const { summary: state, ...found } =
    before.volumes === undefined
      ? chooseVolumes(backup, stores.of<BrokerCluster>(brokerClusters).get(clusterKeyOf(backup)))
      : await takeSnapshots(kubernetes, backup, before.volumes);
  signal.throwIfAborted();
  const summary = withGraceForMissing(state, backup, clock.wall());
  const timed = timedConditions(before, summaryConditions(summary), {
    generation,
    now: rfc3339(clock.wall()),
  });
  const status = { ...withoutWait(before), ...found, observedGeneration: generation, ...timed };
  await writeStatus(kubernetes, brokerBackups, { object: backup, status, unchangedSince: true });
  return { requeueAfterMs: requeueMs[summary.kind] };
}

export const createBrokerBackupController = (deps: BackupDependencies): Controller => ({
  name: 'brokerbackup',
  primary: brokerBackups,
  watches: [{ type: brokerClusters, keysOf: () => [] }],
  workers: 1,
  reconcile: (key, signal) => reconcile(deps, key, signal),
});
