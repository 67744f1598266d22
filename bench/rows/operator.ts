/**
 * Rows 27 to 29: speed and cost of the operator, on Caudal only.
 * - 27 and 28: time from `kubectl apply` until a Topic is Ready, one by one and 500 at once.
 * - 29: load on the API server, the broker and the operator when nothing changes.
 */
import { setTimeout as sleep } from 'node:timers/promises';

import { AdminClient } from '../admin-client.ts';
import { Cluster } from '../../client/cluster.ts';
import { commitOffsets } from '../../client/groups/group-offsets.ts';
import { systemClientPorts } from '../../common/os/client-ports.ts';
import type { Experiment, Measure, Reading, Target } from '../experiment.ts';
import { groupManifest, namespace, OperatorWorld, topicManifest } from '../kubernetes/operator-world.ts';
import { ReadyWatch } from '../kubernetes/ready-watch.ts';
import { type Counts, countsOf, memoryOver } from '../kubernetes/steady-state.ts';
import { cpuSecondsOf } from '../process-facts.ts';
import { spreadOf } from '../statistics.ts';

const singles = 50;
const atOnce = 500;
const steadyTopics = 1000;
const steadyGroups = 100;
const steadyMs = 600_000;
/**
 * Counting starts when the operator has written nothing for this long. Events of the creation are sent at ten per second, so they
 * take a while.
 */
const quietMs = 20_000;
const quietMsMin = 3000;
const readyLimitMs = 300_000;
const recordsRead = 3;

type Ours = Omit<Measure, 'row' | 'oursOnly'>;

export const oursOnly = (row: number, measures: readonly Ours[]): readonly Measure[] =>
  measures.map((measure) => ({ ...measure, row, oursOnly: true }));

const atMost = (absoluteAtMost: number): Target => ({
  ratio: 'at most',
  value: Number.POSITIVE_INFINITY,
  absoluteAtMost,
});

export const common = {
  regime: 'durable',
  usesSharedBrokers: false,
  warmUp: false,
  pairsMax: 1,
} as const;

const surroundings =
  'etcd, kube-apiserver, kube-controller-manager, one broker and the operator on one machine';

/** Runs `measure` with its own API server, broker and operator, and a watch on its Topics. */
async function withWorld(
  measure: (world: OperatorWorld, ready: ReadyWatch) => Promise<Reading>,
): Promise<Reading> {
  const world = await OperatorWorld.start();
  let watch: ReadyWatch | undefined;
  try {
    const { kubeconfig } = world.server;
    watch = await ReadyWatch.start({ kubeconfig, namespace, kind: 'topics.caudal.dev' });
    return await measure(world, watch);
  } finally {
    await watch?.stop();
    await world.remove();
  }
}

export const names = (prefix: string, count: number): string[] =>
  Array.from({ length: count }, (_, index) => `${prefix}-${index}`);

export const scaled = (count: number, share: number): number => Math.max(1, Math.ceil(count * share));

const single: Experiment = {
  ...common,
  name: 'Topic to Ready',
  how:
    '50 Topics of 3 partitions, one after the other: time from the start of the kubectl process until kubectl get --watch shows' +
    ` Ready; ${surroundings}`,
  measures: oursOnly(27, [
    { key: 'topicReadyMedian', unit: 'ms', metric: 'kubectl apply until a Topic is Ready: median of 50' },
    { key: 'topicReadyWorst', unit: 'ms', metric: 'kubectl apply until a Topic is Ready: maximum of 50' },
    {
      key: 'topicReadyBehind',
      unit: 'ms',
      metric: 'end of kubectl apply until a Topic is Ready: median of 50',
    },
  ]),
  run: async (side, { share }) => {
    if (!side.ours) return { figures: {} };
    return withWorld(async (world, ready) => {
      const took: number[] = [];
      const behind: number[] = [];
      for (const name of names('one', scaled(singles, share) + 1)) {
        const started = performance.now();
        const seen = ready.until(name, () => ready.has(name), readyLimitMs).then(() => performance.now());
        await world.apply(topicManifest(name));
        const applied = performance.now();
        const at = await seen;
        took.push(at - started);
        behind.push(Math.max(0, at - applied));
      }
      // The first Topic is not counted: the operator and kubectl are not warmed up yet.
      const spread = spreadOf(took.slice(1));
      return {
        figures: {
          topicReadyMedian: spread.median,
          topicReadyWorst: spread.max,
          topicReadyBehind: spreadOf(behind.slice(1)).median,
        },
      };
    });
  },
};

const many: Experiment = {
  ...common,
  name: '500 Topics at once',
  how: `one kubectl apply of a list of 500 Topics of 3 partitions, from its start until all are Ready; ${surroundings}`,
  measures: oursOnly(28, [
    { key: 'topicsReady', unit: 's', metric: 'kubectl apply of 500 Topics until all are Ready' },
    { key: 'topicsReadyBehind', unit: 's', metric: 'end of kubectl apply of 500 Topics until all are Ready' },
  ]),
  run: async (side, { share }) => {
    if (!side.ours) return { figures: {} };
    return withWorld(async (world, ready) => {
      const wanted = scaled(atOnce, share);
      const started = performance.now();
      const seen = ready
        .until('all Topics', () => ready.count === wanted, readyLimitMs)
        .then(() => performance.now());
      await world.apply(...names('many', wanted).map(topicManifest));
      const applied = performance.now();
      const at = await seen;
      return {
        figures: {
          topicsReady: (at - started) / 1000,
          topicsReadyBehind: Math.max(0, at - applied) / 1000,
        },
      };
    });
  },
};

const perMinute = (key: string, metric: string): Ours => ({ key, unit: 'per minute', metric });

const steady: Experiment = {
  ...common,
  name: 'operator in steady state',
  how:
    '1,000 Topics and 100 ConsumerGroups with committed offsets and without members, not changed for 10 minutes. Writes are' +
    ' counted by the API server, for all kinds that the operator may write, and by the operator; the higher number counts.' +
    ' Renewals of the lease are counted separately. Resident memory is the maximum of samples every 5 s;' +
    ` ${surroundings}`,
  measures: oursOnly(29, [
    {
      key: 'steadyWrites',
      unit: 'writes',
      metric: 'operator without changes for 10 minutes: writes to the API server',
      target: atMost(0),
    },
    perMinute('steadyReads', 'operator without changes: reads from the API server'),
    perMinute('steadyWatches', 'operator without changes: restarted watches'),
    perMinute('steadyLease', 'operator without changes: renewals of the lease'),
    perMinute('steadyKafka', 'operator without changes: Kafka requests to the broker'),
    perMinute('steadyAdmin', 'operator without changes: requests to the admin endpoint of the broker'),
    {
      key: 'steadyMemory',
      unit: 'MB',
      metric: 'operator without changes: maximum resident memory',
      target: atMost(150),
    },
    { key: 'steadyCpu', unit: 'CPU-s', metric: 'operator without changes for 10 minutes: CPU' },
  ]),
  run: async (side, { share }) => {
    if (!side.ours) return { figures: {} };
    return withWorld(async (world, ready) => {
      await fill(world, ready, share);
      await untilQuiet(world, Math.max(quietMsMin, quietMs * share));
      const ms = steadyMs * share;
      const before = await countsOf(world);
      const cpuBefore = await cpuSecondsOf(world.operatorPid);
      const memory = await memoryOver(world.operatorPid, ms);
      const cpuAfter = await cpuSecondsOf(world.operatorPid);
      const after = await countsOf(world);
      const grown = (count: keyof Counts): number => after[count] - before[count];
      const rate = (count: keyof Counts): number => (grown(count) * 60_000) / ms;
      return {
        figures: {
          steadyWrites: Math.max(grown('writesSeen'), grown('writesSent')),
          steadyReads: rate('reads'),
          steadyWatches: rate('watches'),
          steadyLease: rate('renewals'),
          steadyKafka: rate('kafka'),
          steadyAdmin: rate('admin'),
          steadyMemory: memory / 1e6,
          steadyCpu: cpuAfter - cpuBefore,
        },
      };
    });
  },
};

/** Waits until the operator has handled the new objects and writes no more. */
async function untilQuiet(world: OperatorWorld, ms: number): Promise<void> {
  const deadline = performance.now() + readyLimitMs;
  for (let last = Number.NaN; ; ) {
    const { writesSent } = await countsOf(world);
    if (writesSent === last) return;
    if (performance.now() > deadline) throw new Error('the operator still writes to the API server');
    last = writesSent;
    await sleep(ms);
  }
}

/** Creates the Topics first, because the groups commit offsets of one of them. */
async function fill(world: OperatorWorld, topics: ReadyWatch, share: number): Promise<void> {
  const topicNames = names('topic', scaled(steadyTopics, share));
  const groupNames = names('group', scaled(steadyGroups, share));
  const [topic = ''] = topicNames;
  await world.apply(...topicNames.map(topicManifest));
  await topics.until('all Topics', () => topics.count === topicNames.length, readyLimitMs);
  await readBy(world, topic, groupNames);
  const { kubeconfig } = world.server;
  const groups = await ReadyWatch.start({ kubeconfig, namespace, kind: 'consumergroups.caudal.dev' });
  try {
    await world.apply(...groupNames.map(groupManifest));
    await groups.until('all ConsumerGroups', () => groups.count === groupNames.length, readyLimitMs);
  } finally {
    await groups.stop();
  }
}

/** Produces records to the topic, and commits their end offset for each group. */
async function readBy(world: OperatorWorld, topic: string, groups: readonly string[]): Promise<void> {
  const [host = '', port = ''] = world.broker.bootstrap.split(':');
  const admin = await AdminClient.connect(Number(port));
  const cluster = new Cluster(systemClientPorts(), {
    bootstrap: [{ host, port: Number(port) }],
    clientId: 'bench',
    connectTimeoutMs: 5000,
    requestTimeoutMs: 10_000,
    retryTimeoutMs: 30_000,
  });
  try {
    for (let sent = 0; sent < recordsRead; sent += 1) {
      const code = await admin.produceOne(topic);
      if (code !== 0) throw new Error(`Produce failed with error code ${code}`);
    }
    for (const group of groups) {
      const [error] = await commitOffsets(cluster, group, [{ topic, partition: 0, offset: recordsRead }]);
      if (error !== undefined) throw error;
    }
  } finally {
    admin.close();
    cluster.close();
  }
}

export const operator: readonly Experiment[] = [single, many, steady];
