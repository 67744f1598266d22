/** A BrokerCluster and a BrokerBackup, with Kubernetes in memory. */
import { createBrokerBackupController } from '../../../operator/broker-backup/controller.ts';
import type { VolumeSnapshot } from '../../../operator/broker-backup/snapshots.ts';
import { conditionOf } from '../../../operator/runtime/conditions.ts';
import { keyOf, type ObjectKey } from '../../../operator/runtime/kubernetes.ts';
import {
  type BrokerBackup,
  brokerBackups,
  brokerClusters,
  volumeSnapshots,
} from '../../../operator/runtime/resources.ts';
import { ClusterFixture, key } from './cluster-fixture.ts';

export const backupKey: ObjectKey = { ...key, name: 'monday' };

/** Brokers 1, 3 and 4, and a backup that was applied together with them. */
export class BackupFixture extends ClusterFixture {
  constructor() {
    super();
    const { kubernetes, driver } = this;
    driver.add(createBrokerBackupController({ kubernetes, stores: kubernetes, clock: driver.clock }));
    this.create({ replicas: 3, remove: [2] });
    const { apiVersion, kind } = brokerBackups;
    const spec = { clusterRef: { name: key.name }, volumeSnapshotClassName: 'fast', withinSeconds: 10 };
    kubernetes.create<BrokerBackup>(brokerBackups, { apiVersion, kind, metadata: backupKey, spec });
  }

  get backup(): BrokerBackup['status'] {
    return this.kubernetes.find<BrokerBackup>(brokerBackups, backupKey)?.status;
  }

  get state(): string {
    const { status, reason, message } = conditionOf(this.backup?.conditions, 'Ready')!;
    return `${status} ${reason}: ${message}`;
  }

  get snapshots(): readonly VolumeSnapshot[] {
    return this.kubernetes.all<VolumeSnapshot>(volumeSnapshots);
  }

  /** Gives the first snapshots these statuses. */
  async report(...statuses: NonNullable<VolumeSnapshot['status']>[]): Promise<void> {
    await this.settle();
    for (const [at, status] of statuses.entries())
      this.kubernetes.edit<VolumeSnapshot>(volumeSnapshots, keyOf(this.snapshots[at]!), (snapshot) => ({
        ...snapshot,
        status,
      }));
    await this.driver.elapse(60_000);
  }

  takeAt(...seconds: readonly number[]): Promise<void> {
    return this.report(
      ...seconds.map((second) => ({ readyToUse: true, creationTime: `2026-01-01T00:00:${second}Z` })),
    );
  }

  async createAgain(restoreFrom: string): Promise<void> {
    this.kubernetes.remove(brokerClusters, key);
    await this.settle();
    this.create({ replicas: 3, restoreFrom });
    await this.settle();
  }
}
