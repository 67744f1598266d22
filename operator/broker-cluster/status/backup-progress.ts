/** Builds `status.backupProgress`. An entry changes at most once for each percent, because each change is a write of the status. */
import { type BackupProgress, backupProgressText } from '../../../common/admin-api/backup-progress.ts';
import type { BrokerClusterStatus } from '../../api/v1alpha1/broker-cluster.ts';
import { backupProgressMax, type BackupProgressStatus } from '../../api/v1alpha1/bucket.ts';
import type { BrokerFacts } from '../facts.ts';

const kinds = { point: 'RestorePoint', topic: 'TopicRestore', cluster: 'ClusterRestore' } as const;

/** Adds up the brokers that transfer bytes now. The slowest one decides the remaining time. */
function clusterRestore(brokers: readonly BrokerFacts[]): BackupProgress[] {
  const all = brokers.flatMap(({ identity }) => (identity?.restore?.totalBytes ? identity.restore : []));
  if (all.length === 0) return [];
  const sum = (field: 'doneBytes' | 'totalBytes' | 'bytesPerSecond'): number =>
    all.reduce((bytes, one) => bytes + (one[field] ?? 0), 0);
  const pace = all.every(({ remainingMs }) => remainingMs !== undefined) && {
    perSecond: sum('bytesPerSecond'),
    remainingMs: Math.max(...all.map(({ remainingMs }) => remainingMs!)),
  };
  return [{ kind: 'cluster', name: '', done: sum('doneBytes'), total: sum('totalBytes'), ...pace }];
}

function entryOf(progress: BackupProgress): BackupProgressStatus {
  const { kind, name, done, total, remainingMs } = progress;
  return {
    kind: kinds[kind],
    ...(name !== '' && { name }),
    percent: Math.floor((100 * done) / Math.max(1, total)),
    ...(remainingMs !== undefined && { secondsLeft: Math.min(Math.ceil(remainingMs / 1_000), 2 ** 31 - 1) }),
    message: backupProgressText(progress),
  };
}

const stateOf = ({ kind, name, percent, secondsLeft }: BackupProgressStatus): string =>
  [kind, name, percent, secondsLeft === undefined].join();

export function backupProgressOf(
  brokers: readonly BrokerFacts[],
  before: BrokerClusterStatus | undefined,
): Pick<BrokerClusterStatus, 'backupProgress'> {
  const ofController = brokers.find(({ bucket }) => bucket?.progress)?.bucket?.progress ?? [];
  const entries = [...clusterRestore(brokers), ...ofController]
    .slice(0, backupProgressMax)
    .map(entryOf)
    .map((entry) => before?.backupProgress?.find((one) => stateOf(one) === stateOf(entry)) ?? entry);
  return entries.length === 0 ? {} : { backupProgress: entries };
}
