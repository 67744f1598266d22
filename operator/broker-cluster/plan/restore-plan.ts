/**
 * Plans the restore of a new cluster from a BrokerBackup: one claim for each snapshot. No broker starts before all claims exist. Then the
 * brokers return to them as to any volumes that were kept (members.ts).
 *
 * Invariant: a restore never deletes a volume, and never mixes its volumes with others.
 */
import type { BackupVolume } from '../../api/v1alpha1/broker-backup.ts';
import { conditionOf } from '../../runtime/conditions.ts';
import { type BrokerCluster, snapshotGroup, volumeClaims, volumeSnapshots } from '../../runtime/resources.ts';
import { stalled, working } from '../../runtime/summary.ts';
import type { ClusterFacts } from '../facts.ts';
import type { PersistentVolumeClaim } from '../objects/objects.ts';
import { isOwned } from '../ownership.ts';
import { clusterFor } from './pools.ts';
import { claimTemplate } from '../objects/stateful-set.ts';
import type { Prerequisite, Step } from './steps.ts';

function claimFor(
  cluster: BrokerCluster,
  { pools }: ClusterFacts,
  volume: BackupVolume,
): PersistentVolumeClaim {
  const pool = pools.find(({ metadata }) => metadata.name === volume.pool);
  const claim = claimTemplate(clusterFor(cluster, pool), volume.pool);
  return {
    ...claim,
    metadata: { ...claim.metadata, name: volume.claim, namespace: cluster.metadata.namespace ?? '' },
    spec: {
      ...claim.spec,
      resources: { requests: { storage: volume.size } },
      dataSource: { apiGroup: snapshotGroup, kind: volumeSnapshots.kind, name: volume.snapshot },
    },
  };
}

function obstacleOf(cluster: BrokerCluster, { backup, pools, claims }: ClusterFacts): string | undefined {
  if (backup === undefined) return 'it does not exist in this namespace';
  // The volumes have the host names of the voters. Under another name, their brokers would join the original cluster.
  const { name } = backup.spec.clusterRef;
  if (name !== cluster.metadata.name) return `the cluster must have the name ${name}`;
  const { conditions, volumes = [] } = backup.status ?? {};
  if (conditionOf(conditions, 'Ready')?.status !== 'True') return 'it is not ready';
  const pool = volumes
    .flatMap((volume) => volume.pool ?? [])
    .find((wanted) => !pools.some(({ metadata }) => metadata.name === wanted));
  if (pool !== undefined) return `it needs the BrokerPool ${pool}`;
  const others = [...claims.values()]
    .filter(
      ({ metadata, spec }) =>
        metadata.deletionTimestamp !== undefined ||
        !volumes.some(({ snapshot }) => snapshot === spec.dataSource?.name),
    )
    .map(({ metadata }) => metadata.name);
  return others.length === 0
    ? undefined
    : `the claims ${others.join(', ')} have other data. Remove spec.restoreFrom to use them, or delete them, which destroys their records`;
}

/** Returns undefined if the brokers may start. */
export function restorePlan(cluster: BrokerCluster, facts: ClusterFacts): Prerequisite | undefined {
  const { restoreFrom } = cluster.spec;
  const hasStarted =
    cluster.status?.clusterId !== undefined ||
    [...facts.statefulSets.values()].some((set) => isOwned(set, cluster));
  if (restoreFrom === undefined || hasStarted) return undefined;
  const obstacle = obstacleOf(cluster, facts);
  if (obstacle !== undefined)
    return {
      steps: [],
      summary: stalled('CannotRestore', `BrokerBackup ${restoreFrom} cannot be restored: ${obstacle}.`),
    };
  const steps = (facts.backup?.status?.volumes ?? [])
    .filter(({ broker }) => !facts.claims.has(broker))
    .map((volume): Step => ({ do: 'apply', type: volumeClaims, object: claimFor(cluster, facts, volume) }));
  const summary = working('Restoring', `The volumes are created from BrokerBackup ${restoreFrom}.`);
  return steps.length === 0 ? undefined : { steps, summary };
}
