// Metrics of the share partitions that this broker leads, computed when they are read. A partition has them while it is loaded,
// which `group/queue-watch.ts` ensures.

import type { MetricDefinition, MetricRegistry, MetricSample } from '../../../../common/base/metrics.ts';
import type { Clock } from '../../../../common/port/clock.ts';
import type { QueueStatus } from '../leader/share-partition-leader.ts';
import type { ShareCounts } from '../leader/delivery-driver.ts';
import type { ShareLeader } from '../leader/share-leader.ts';
import { sharePartitionsShownMax } from '../../../limits.ts';
import { shareLeaderMetrics as metrics } from '../leader-metrics.ts';

/** One value, or one for each value of the last label. */
type PartitionValues = (
  status: QueueStatus,
  counts: ShareCounts,
) => number | Readonly<Record<string, number>>;

export function observeShareLeader(
  leader: () => ShareLeader | undefined,
  registry: MetricRegistry,
  clock: Clock,
): void {
  const observe = (metric: MetricDefinition, valuesOf: PartitionValues): void =>
    void registry.observe(metric, function* (): Generator<MetricSample> {
      for (const { key, log, status, counts } of leader()?.partitions.all().take(sharePartitionsShownMax) ??
        []) {
        if (status === undefined) continue;
        const labels = [key.groupId, log.leader.topic, String(key.partition)];
        const values = valuesOf(status, counts);
        if (typeof values === 'number') yield [labels, values];
        else for (const [label, value] of Object.entries(values)) yield [[...labels, label], value];
      }
    });
  registry.observe(metrics.sessions, () => [[[], leader()?.sessions.size ?? 0]]);
  observe(metrics.records, (status) => ({
    ready: status.ready,
    locked: status.locked,
    backoff: status.waitingForBackoff,
    key: status.waitingForKey,
    dead_letter: status.waitingForDeadLetter,
  }));
  observe(metrics.usefulWorkers, ({ usefulWorkers }) => usefulWorkers);
  observe(metrics.oldestSeconds, ({ oldestTimestamp }) =>
    oldestTimestamp < 0 ? 0 : Math.max(0, clock.wall() - oldestTimestamp) / 1_000,
  );
  observe(metrics.acknowledged, (_, { accept, release, reject, renew, gap }) => ({
    accept,
    release,
    reject,
    renew,
    gap,
  }));
  observe(metrics.expiredLocks, (_, { expired }) => expired);
  observe(metrics.deadLetters, (_, { deadLetters }) => deadLetters);
  observe(metrics.withheldDeadLetters, (_, { withheldDeadLetters }) => withheldDeadLetters);
  observe(metrics.failedDeadLetterWrites, (_, { failedDeadLetterWrites }) => failedDeadLetterWrites);
}
