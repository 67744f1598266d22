// Repairs damaged ranges of this broker's logs, and serves intact batches to the repairs of other brokers. The first damage loads the code.

import { BrokerCalls } from '../host/broker-calls.ts';
import { onDemand } from '../host/on-demand.ts';
import type { RepairStatistics } from '../host/replication/repair/range-repairs.ts';
import type { Housekeeping } from '../log/housekeeping.ts';
import type { LogRepairs } from '../log/segment/file-pool.ts';
import { readReplicaRoute } from '../server/api/logs/read-replica.ts';
import type { BrokerContext } from './context.ts';
import type { Part } from './part.ts';
import type { PartitionsPart } from './partitions.ts';

export interface RepairsPart extends Part {
  readonly statistics: Readonly<RepairStatistics>;
}

/** The other partitions of a fetch wait too. */
const readerWaitMsMax = 1_000;

export function repairsPart(
  context: BrokerContext,
  { replicas, lastCopies }: PartitionsPart,
  housekeeping: Housekeeping,
): RepairsPart {
  const { brokerId, metadata, cluster, config, ports, storage } = context;
  const { store } = replicas;
  const tasks = context.tasks.child('repairs');
  const statistics = { repairedRanges: 0 };
  const calls = new BrokerCalls({ brokerId, metadata, peers: cluster.peers?.('repairs') });
  const checkpoint = (): Promise<void> => housekeeping.checkpoint();
  const bytesPerSecond = (): number => config().logCleanerIoMaxBytesPerSecond;
  const repairs = onDemand({
    importCode: () => import('../host/replication/repair/range-repairs.ts'),
    create: ({ RangeRepairs }) =>
      new RangeRepairs({ brokerId, replicas, calls, tasks, statistics, checkpoint, bytesPerSecond }),
    stop: () => {},
  });
  const unopened = onDemand({
    importCode: () => import('../host/replication/repair/unopened-repairs.ts'),
    create: ({ healUnopened }) =>
      healUnopened({ brokerId, replicas, calls, tasks, metadata, lastCopies, logs: storage }),
    stop: () => {},
  });
  const waits = new WeakMap<object, Promise<unknown>>();
  const listener: LogRepairs = {
    onDamage(log) {
      const { promise, resolve } = Promise.withResolvers<void>();
      waits.set(log, tasks.withTimeout(promise, readerWaitMsMax));
      repairs.loadInBackground({ tasks, logger: ports.logger }, (loaded) => {
        const stored = store.byTopicId(log.topicId, log.partition);
        if (stored !== undefined) tasks.run(() => loaded.attempt(stored).then(resolve));
      });
    },
    untilTried: (log) => waits.get(log),
  };
  return {
    statistics,
    routes: [readReplicaRoute(async (request) => (await repairs.load()).answer(request))],
    start() {
      store.context.files.repairs = listener;
      for (const { log } of store.partitions()) if (log.isDamaged) listener.onDamage(log);
      if (storage.damaged.size > 0) unopened.loadInBackground({ tasks, logger: ports.logger });
    },
    stop() {
      repairs.stop();
      unopened.stop();
      tasks.cancel();
      calls.close();
    },
    finish: () => tasks.stop(),
  };
}
