/** Rows 80 to 84: share groups, with unmodified Java workers. Each worker acknowledges explicitly, and calls `commitSync` after each poll. */
import { setTimeout as sleep } from 'node:timers/promises';
import {
  type Config,
  type Queue,
  type Records,
  ShareDriver,
  type WorkerOptions,
} from '../../test/clients/share/share-driver.ts';
import type { Experiment, Reading } from '../experiment.ts';
import { residentBytesOf } from '../process-facts.ts';
import type { Side } from '../side.ts';
import { spreadOf } from '../statistics.ts';

const regime = 'page cache (Kafka), durable (Caudal)';
const jvmFlags = ['-Xms512m', '-Xmx512m', '-XX:+UseSerialGC'];
const padding = 85;
/** A worker notices a pause when its poll has ended. */
const pollMs = 300;
const anyRatio = { ratio: 'at most', value: Number.POSITIVE_INFINITY } as const;

/** One JVM for each side serves all runs of an experiment. */
const drivers = new Map<Side, ShareDriver>();

async function driverOf(side: Side): Promise<ShareDriver> {
  const driver = drivers.get(side) ?? (await ShareDriver.start((await side.cluster()).bootstrap, jvmFlags));
  drivers.set(side, driver);
  return driver;
}

const onClusters = {
  regime,
  usesSharedBrokers: false,
  usesSharedClusters: true,
  finish: async (): Promise<void> => {
    for (const driver of drivers.values()) await driver.close();
    drivers.clear();
  },
};

interface QueueOptions {
  readonly partitions?: number;
  readonly config?: Config;
  readonly leaderId?: number;
}

let queueCount = 0;

async function newQueue(
  side: Side,
  { partitions = 1, config, leaderId = 1 }: QueueOptions = {},
): Promise<Queue> {
  const replicas = [leaderId, ...(await side.cluster()).others(leaderId)];
  const layout = Array.from({ length: partitions }, () => replicas);
  return (await driverOf(side)).createQueue(`queue-${++queueCount}`, layout, config);
}

const readingOf = (side: Side, figures: Reading['figures'], ...queues: readonly Queue[]): Reading => ({
  figures,
  cleanUp: async () => {
    for (const { topic } of queues) await (await side.cluster()).first.deleteTopic(topic);
  },
});

/** Returns the accepted records per second, while the workers finish a backlog. */
async function drain(queue: Queue, options: WorkerOptions, records: Records): Promise<number> {
  const workers = await queue.workers({ ...options, keepsHistory: false });
  await workers.pause(true);
  await sleep(pollMs);
  await queue.produce({ ...records, padding });
  const before = await workers.progress();
  await workers.pause(false);
  const failing = options.failEvery === undefined ? 0 : records.count / options.failEvery;
  const after = await workers.untilAccepted(records.count - failing);
  await workers.stop();
  return (1000 * (after.accepted - before.accepted)) / (after.lastAcceptedAt - before.now);
}

const throughput: Experiment = {
  ...onClusters,
  name: 'share group: throughput',
  how: '8 Java workers with default settings finish a backlog of 400,000 records of 100 B, in batches of 16 KB. One broker leads all 4 partitions; three replicas',
  measures: [
    {
      key: 'shareAccepted',
      row: 80,
      unit: 'records/s',
      metric: 'share group, three replicas: accepted records',
      target: { ratio: 'at least', value: 1.5 },
      limit:
        'A worker waits for two responses for each 500 records, and the second one waits for the disks of three replicas of the state.' +
        ' The workers use more CPU time than the leader, whose own time goes mostly to writes to sockets and to the write-ahead log.',
    },
  ],
  run: async (side, { share }) => {
    const queue = await newQueue(side, { partitions: 4 });
    const shareAccepted = await drain(queue, { workers: 8 }, { count: 4e5 * share, partitions: 4 });
    return readingOf(side, { shareAccepted }, queue);
  },
};

const latency: Experiment = {
  ...onClusters,
  name: 'share group: latency',
  how: 'a Java producer sends a record of 100 B every 5 ms, with acks=all and linger.ms=0, to one partition with three replicas. Time from `send` until `commitSync` of one of 2 Java workers has returned',
  measures: [
    {
      key: 'shareP50',
      row: 81,
      unit: 'us',
      metric: 'share group, three replicas: send to confirmed acknowledgement, p50',
      target: { ratio: 'at most', value: 0.5 },
    },
  ],
  run: async (side, { seconds }) => {
    const queue = await newQueue(side);
    const workers = await queue.workers({ workers: 2 });
    const count = Math.ceil(seconds * 600);
    await queue.produce({ count, padding, pauseMs: 5, config: { 'linger.ms': 0 } });
    await workers.untilAccepted(count);
    const times = (await workers.stop()).map(
      ({ producedAt, confirmedAt }) => (confirmedAt ?? Infinity) - producedAt,
    );
    return readingOf(side, { shareP50: 1000 * spreadOf(times).median }, queue);
  },
};

const failover: Experiment = {
  ...onClusters,
  name: 'share group: kill -9 of the leader',
  how: '2 Java workers finish a backlog in one partition with three replicas, 5 records in 25 ms at a time. The leader, which is not the active controller, is killed. Longest time between two confirmed acknowledgements',
  warmUp: false,
  measures: [
    {
      key: 'shareResumes',
      row: 82,
      unit: 'ms',
      metric: 'share group, kill -9 of the leader: time until delivery resumes',
      target: { ...anyRatio, maximumAtMost: 1500 },
    },
  ],
  run: async (side) => {
    const cluster = await side.cluster();
    const leaderId = cluster.others(await cluster.controllerId())[0]!;
    const queue = await newQueue(side, { leaderId });
    const config = { 'share.acquire.mode': 'record_limit', 'max.poll.records': 5 };
    const workers = await queue.workers({ workers: 2, workMs: 5, config });
    const count = 1000;
    await queue.produce({ count });
    await workers.untilAccepted(count / 4);
    await cluster.broker(leaderId).peer.kill();
    await workers.untilAccepted(count);
    const times = (await workers.stop())
      .flatMap(({ confirmedAt }) => confirmedAt ?? [])
      .sort((a, b) => a - b);
    await cluster.startUntilInSync(leaderId, [queue.topic]);
    const shareResumes = Math.max(...times.slice(1).map((time, index) => time - times[index]!));
    return readingOf(side, { shareResumes }, queue);
  },
};

/** Returns the resident bytes of a restarted broker, after workers have accepted the first records of the backlog. */
async function memoryWithBacklog(side: Side, count: number, accepted: number): Promise<number> {
  const broker = await side.fresh();
  const driver = await ShareDriver.start(broker.peer.bootstrap, jvmFlags);
  try {
    const queue = await driver.createQueue('backlog', [[1]]);
    await queue.produce({ count, padding });
    await broker.peer.stop();
    await broker.peer.start();
    await (await queue.workers({ workers: 4, workMs: 1, keepsHistory: false })).untilAccepted(accepted);
    return await residentBytesOf(broker.pid);
  } finally {
    await driver.close();
    await broker.peer.remove();
  }
}

const memory: Experiment = {
  name: 'share group: memory',
  how: 'one broker is restarted with a backlog of 200,000 or 2,000,000 records of 100 B. Its resident memory when 4 Java workers have accepted 20,000 of them. The target allows 5 % for the timing of garbage collections',
  regime: 'durable',
  usesSharedBrokers: false,
  warmUp: false,
  pairsMax: 3,
  measures: [
    {
      key: 'shareMemory',
      row: 83,
      unit: 'x',
      metric: 'share group: resident memory with a backlog ten times as large',
      oursOnly: true,
      target: { ...anyRatio, absoluteAtMost: 1.05 },
    },
  ],
  run: async (side, { share }) => {
    if (!side.ours) return { figures: {} };
    const small = await memoryWithBacklog(side, 2e5 * share, 2e4 * share);
    const large = await memoryWithBacklog(side, 2e6 * share, 2e4 * share);
    return { figures: { shareMemory: large / small } };
  },
};

/** The cluster of the other side is not started. */
const oursAlone = (run: Experiment['run']): Omit<Experiment, 'name' | 'how' | 'measures'> => ({
  ...onClusters,
  regime: 'durable',
  usesSharedClusters: false,
  pairsMax: 3,
  run: async (side, size) => (side.ours ? run(side, size) : { figures: {} }),
});

const retries: Experiment = {
  name: 'share group: failing records',
  how: '10 Java workers, 1 ms for a record, finish 100,000 records in one partition with three replicas. 100 records always fail, with a back-off of 1 s. Time until all others are accepted, against a run without failures',
  measures: [
    {
      key: 'shareFailing',
      row: 84,
      unit: 'x',
      metric: 'share group: time with 100 failing records, against none',
      oursOnly: true,
      target: { ...anyRatio, absoluteAtMost: 1.2 },
    },
  ],
  ...oursAlone(async (side, { share }) => {
    const config = { 'caudal.share.backoff.ms': 1000 };
    const calm = await newQueue(side, { config });
    const failing = await newQueue(side, { config });
    const options = { workers: 10, workMs: 1 };
    const records = { count: 1000 * Math.ceil(100 * share) };
    const rate = await drain(calm, options, records);
    const shareFailing = rate / (await drain(failing, { ...options, failEvery: 1000 }, records));
    return readingOf(side, { shareFailing }, calm, failing);
  }),
};

const order: Experiment = {
  name: 'share group: order per key',
  how: 'Java workers with max.poll.records=10 need 20 ms for a record, and release 1 % of them once. One partition with three replicas, 1,000 keys. Rate of 50 workers with 30,000 records, against that of one worker with 250',
  measures: [
    {
      key: 'shareOrdered',
      row: 84,
      unit: 'x',
      metric: 'share group, order per key: rate of 50 workers, against one',
      oursOnly: true,
      target: { ...anyRatio, absoluteAtLeast: 30 },
    },
  ],
  ...oursAlone(async (side, { share }) => {
    const config = { 'caudal.share.ordering': 'key' };
    const one = await newQueue(side, { config });
    const many = await newQueue(side, { config });
    const rateOf = (queue: Queue, workers: number, count: number): Promise<number> =>
      drain(
        queue,
        { workers, workMs: 20, releaseEvery: 100, config: { 'max.poll.records': 10 } },
        { count: Math.ceil(count * share), keys: 1000 },
      );
    const shareOrdered = (await rateOf(many, 50, 30_000)) / (await rateOf(one, 1, 250));
    return readingOf(side, { shareOrdered }, one, many);
  }),
};

export const shareGroups: readonly Experiment[] = [throughput, latency, failover, memory, retries, order];
