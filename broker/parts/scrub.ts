// Looks for damage on the disk: the scrubber, and the checks that a person or another broker asks for. It reports checks and repairs.

import type { Loop } from '../../common/flow/tasks.ts';
import {
  type DescribeScrubResponse,
  describeScrubResponse,
} from '../../common/protocol/generated/describe-scrub.ts';
import { onDemand } from '../host/on-demand.ts';
import { storageMetrics } from '../observe/tables/broker-metrics.ts';
import { describeScrubRoute } from '../server/api/logs/describe-scrub.ts';
import { verifyReplicaRoute } from '../server/api/logs/verify-replica.ts';
import type { BrokerContext } from './context.ts';
import type { Part } from './part.ts';
import type { PartitionsPart } from './partitions.ts';
import type { RepairsPart } from './repairs.ts';

/** After a start, the disk is busy with catching up. */
const startDelayMs = 600_000;
const namedPartitionsMax = 100;

export function scrubPart(
  context: BrokerContext,
  { readBack, lastCopies }: PartitionsPart,
  repairs: RepairsPart,
): Part {
  const { config } = context;
  const { store, damaged } = context.storage;
  const tasks = context.tasks.child('scrubber');
  const scrubber = onDemand({
    importCode: () => import('../log/scrub/scrubber.ts'),
    create: ({ Scrubber }) => new Scrubber(store, tasks, config),
    stop: (loaded) => loaded.save(),
  });
  const delayMs = (): number => Math.min(startDelayMs, config().caudalScrubPeriodMs);
  const onFailedImport = (error: unknown): number => {
    context.ports.logger.error('the code of a feature failed to load; the broker tries again', { error });
    return delayMs();
  };
  let loop: Loop | undefined;
  const describe = async (): Promise<DescribeScrubResponse> =>
    describeScrubResponse({
      oldestCheckAgeMs: (await scrubber.load()).oldestCheckAgeMs ?? -1,
      repairedRanges: repairs.statistics.repairedRanges,
      quarantinedPartitions: [...store.partitions()]
        .filter(({ log }) => log.quarantined.size > 0)
        .slice(0, namedPartitionsMax)
        .map(({ log }) => log.name),
      leavingLogs: lastCopies.countWith(
        Array.from(store.partitions(), ({ log }) => log),
        damaged.pointsWithFolder(),
      ),
    });
  return {
    routes: [verifyReplicaRoute(readBack), describeScrubRoute(describe)],
    onListening() {
      loop = tasks.repeat(delayMs(), () => scrubber.load().then((loaded) => loaded.step(), onFailedImport));
    },
    onConfigs({ ofBrokers }) {
      if (ofBrokers) loop?.wake(delayMs());
    },
    observe(registry) {
      registry.observe(storageMetrics.oldestCheck, () => {
        const ageMs = scrubber.loaded?.oldestCheckAgeMs;
        return ageMs === undefined ? [] : [[[], ageMs / 1_000]];
      });
      registry.observe(storageMetrics.scrubbedBytes, () => [[[], scrubber.loaded?.verifiedBytes ?? 0]]);
      registry.observe(storageMetrics.repairedRanges, () => [[[], repairs.statistics.repairedRanges]]);
    },
    stop: () => scrubber.stop(),
  };
}
