/** Records Events for changes of the conditions Ready, Stalled and StorageMatches. */
import type { BrokerClusterStatus } from '../../api/v1alpha1/broker-cluster.ts';
import { conditionOf } from '../../runtime/conditions.ts';
import type { EventRecorder } from '../../runtime/kubernetes.ts';
import type { BrokerCluster } from '../../runtime/resources.ts';

/** `cluster` has the former status. */
export function recordStatusEvents(
  events: EventRecorder,
  cluster: BrokerCluster,
  status: BrokerClusterStatus,
): void {
  for (const [type, isBad] of [
    ['Ready', false],
    ['Stalled', true],
  ] as const) {
    const now = conditionOf(status.conditions, type);
    const before = conditionOf(cluster.status?.conditions, type);
    if (now?.status !== 'True') continue;
    if (before?.status === 'True' && before.reason === now.reason && before.message === now.message) continue;
    if (isBad) events.warning(cluster, now.reason, now.message);
    else if (before?.status !== 'True') events.normal(cluster, 'Ready', now.message);
  }
  const now = conditionOf(status.conditions, 'StorageMatches');
  const before = conditionOf(cluster.status?.conditions, 'StorageMatches');
  const isRecorded = before?.reason === now?.reason && before?.message === now?.message;
  const isInProgress = ['Growing', 'Migrating', 'Modifying'].includes(now?.reason ?? '');
  if (now?.status === 'False' && !isInProgress && !isRecorded)
    events.warning(cluster, now.reason, now.message);
}
