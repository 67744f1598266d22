/** BrokerBackup: VolumeSnapshots of all brokers of a cluster, taken together. */
import { type Field, fields, int32, list, optional, text, time } from '../schema.ts';
import { type LocalClusterRef, localClusterRef, observedGeneration } from './common.ts';
import { type Condition, conditions, type WaitStatus, waitStatus } from './conditions.ts';

export interface BrokerBackupSpec {
  readonly clusterRef: LocalClusterRef;
  readonly volumeSnapshotClassName?: string;
  readonly withinSeconds: number;
}

export interface BackupVolume {
  readonly broker: number;
  readonly pool?: string;
  readonly claim: string;
  readonly size: string;
  readonly snapshot: string;
}

export interface BrokerBackupStatus {
  readonly observedGeneration?: number;
  readonly takenAt?: string;
  readonly volumes?: readonly BackupVolume[];
  readonly wait?: WaitStatus;
  readonly conditions?: readonly Condition[];
}

export const brokerBackupSpec: Field<BrokerBackupSpec> = fields<BrokerBackupSpec>(
  {
    clusterRef: localClusterRef,
    volumeSnapshotClassName: optional(
      text({
        description: 'The class of the snapshots. If omitted, the default class of each volume’s driver.',
        minLength: 1,
      }),
    ),
    withinSeconds: int32({
      description:
        'Maximum time between the first and the last snapshot. If the storage takes longer, the backup does not become ready.',
      default: 10,
      minimum: 1,
    }),
  },
  {
    description: 'The desired backup. It is taken once.',
    rules: [
      { rule: 'self.clusterRef == oldSelf.clusterRef', message: 'the cluster of a backup cannot change' },
    ],
  },
);

const volume: Field<BackupVolume> = fields<BackupVolume>(
  {
    broker: int32({ description: 'The id of its broker.' }),
    pool: optional(text({ description: 'The BrokerPool of that broker.', maxLength: 63 })),
    claim: text({ description: 'Its PersistentVolumeClaim.' }),
    size: text({ description: 'Its size.', maxLength: 32 }),
    snapshot: text({ description: 'Its VolumeSnapshot.' }),
  },
  { description: 'A volume.' },
);

export const brokerBackupStatus: Field<BrokerBackupStatus> = fields<BrokerBackupStatus>(
  {
    observedGeneration,
    takenAt: optional(
      time({
        description: 'Time of the first snapshot. The backup has all records that were acknowledged before.',
      }),
    ),
    volumes: optional(list(volume, { description: 'The volumes of all brokers.', maxItems: 1000 })),
    wait: optional(waitStatus),
    conditions: optional(conditions),
  },
  { description: 'The observed state of the snapshots.' },
);
