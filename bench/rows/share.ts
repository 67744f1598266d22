/** Row 80: share groups, with unmodified Java workers. Each worker acknowledges explicitly, and calls `commitSync` after each poll. */
import { setTimeout as sleep } from 'node:timers/promises';
import { ShareDriver } from '../../test/clients/share/share-driver.ts';
import type { Experiment } from '../experiment.ts';
import type { Side } from '../side.ts';

const jvmFlags = ['-Xms512m', '-Xmx512m', '-XX:+UseSerialGC'];
const partitions = 4;
const padding = 85;
/** A worker notices a pause when its poll has ended. */
const pollMs = 300;

/** One JVM for each side serves all runs. */
const drivers = new Map<Side, ShareDriver>();
let queueCount = 0;

export const shareGroups: Experiment = {
  name: 'share group: throughput',
  how: '8 Java workers with default settings finish a backlog of 400,000 records of 100 B, in batches of 16 KB. One broker leads all 4 partitions; three replicas',
  regime: 'page cache (Kafka), durable (Caudal)',
  usesSharedBrokers: false,
  usesSharedClusters: true,
  measures: [
    {
      key: 'shareAccepted',
      row: 80,
      unit: 'records/s',
      metric: 'accepted records',
      target: { ratio: 'at least', value: 1.5 },
      limit:
        'A worker waits for two responses for each 500 records, and the second one waits for the disks of three replicas of the state.' +
        ' The workers use more CPU time than the leader, whose own time goes mostly to writes to sockets and to the write-ahead log.',
    },
  ],
  async run(side, { share }) {
    const cluster = await side.cluster();
    const driver = drivers.get(side) ?? (await ShareDriver.start(cluster.bootstrap, jvmFlags));
    drivers.set(side, driver);
    const layout = Array.from({ length: partitions }, () => cluster.ids);
    const queue = await driver.createQueue(`queue-${++queueCount}`, layout);
    const workers = await queue.workers({ workers: 8, keepsHistory: false });
    await workers.pause(true);
    await sleep(pollMs);
    const count = 4e5 * share;
    await queue.produce({ count, partitions, padding });
    const before = await workers.progress();
    await workers.pause(false);
    const after = await workers.untilAccepted(count);
    await workers.stop();
    const shareAccepted = (1000 * (after.accepted - before.accepted)) / (after.lastAcceptedAt - before.now);
    return { figures: { shareAccepted }, cleanUp: () => cluster.first.deleteTopic(queue.topic) };
  },
  async finish() {
    for (const driver of drivers.values()) await driver.close();
    drivers.clear();
  },
};
