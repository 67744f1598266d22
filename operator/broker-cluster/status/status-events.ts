/** Records Events for changes of the conditions Ready, Stalled, StorageMatches, BucketReady and ConsoleReady. */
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
  for (const [type, harmless] of [
    ['StorageMatches', ['Growing', 'Migrating', 'Modifying']],
    ['BucketReady', []],
    ['ConsoleReady', ['Starting', 'Stopped']],
  ] as const) {
    const now = conditionOf(status.conditions, type);
    const before = conditionOf(cluster.status?.conditions, type);
    const isRecorded = before?.reason === now?.reason && before?.message === now?.message;
    if (now?.status === 'False' && !harmless.some((reason: string) => reason === now.reason) && !isRecorded)
      events.warning(cluster, now.reason, now.message);
  }
}
