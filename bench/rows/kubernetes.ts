/**
 * Rows 50 to 53: clusters on a whole Kubernetes, on Caudal only. They need root.
 * - 50 to 52: the time to create three brokers, to roll them, and to grow to five; and the longest pause of writes meanwhile.
 * - 53: the cost of the operator with three such clusters when nothing changes.
 */
import { setTimeout as sleep } from 'node:timers/promises';

import { nodeCrc32c } from '../../common/os/checksum.ts';
import { Producer } from '../../client/producer.ts';
import { laterImage } from '../../test/kubernetes/e2e/image.ts';
import { Kube } from '../../test/kubernetes/e2e/kube.ts';
import { platform } from '../../test/kubernetes/e2e/platform.ts';
import { operatorPod } from '../../test/kubernetes/e2e/pods.ts';
import {
  bootstrapOf,
  brokerCluster,
  consumerGroup,
  topic,
  untilWhole,
} from '../../test/kubernetes/e2e/resources.ts';
import { ownClient } from '../../test/support/own-client.ts';
import { patienceMs } from '../../test/support/patience.ts';
import type { Experiment, Reading } from '../experiment.ts';
import { sumOf } from '../kubernetes/metric-sums.ts';
import { SteadyWriter } from '../steady-writer.ts';
import { common, names, oursOnly, scaled } from './operator.ts';

const brokers = 'brokercluster/main';
const operatorNamespace = 'caudal';
const storedPartitions = 97;
const writtenPartitions = 3;
const recordsPerPartition = 50;
const recordBytes = 100_000;
const steadyTopics = 1000;
const steadyGroups = 100;
const steadyMs = 300_000;
/** Events of the creation are sent at ten per second, so they take a while. */
const settleMs = 180_000;
const sampleMs = 5_000;
const surroundings = 'Kubernetes with three nodes on one machine, with the images on the nodes';

/** Runs `measure` with its own Kubernetes and operator, and these namespaces. */
async function withKubernetes(
  namespaces: readonly string[],
  measure: (...kubes: Kube[]) => Promise<Reading['figures']>,
): Promise<Reading> {
  const environment = await platform();
  try {
    const kubes = namespaces.map((namespace) => new Kube({ ...environment, namespace, operatorNamespace }));
    for (const kube of kubes) await kube.createNamespace();
    await kubes[0]?.install();
    return { figures: await measure(...kubes) };
  } finally {
    await environment.stop();
  }
}

async function secondsOf(work: () => Promise<unknown>): Promise<number> {
  const began = performance.now();
  await work();
  return (performance.now() - began) / 1000;
}

async function createCluster(kube: Kube): Promise<void> {
  await kube.apply(brokerCluster({}, { replicas: 3 }));
  await untilWhole(kube);
}

async function fill(bootstrap: string, records: number): Promise<void> {
  const client = ownClient(bootstrap);
  try {
    const codecs = { crc32c: nodeCrc32c, compression: undefined };
    const producer = await Producer.open(client, 'stored', {
      acks: -1,
      codec: 'none',
      codecs,
      deliveryTimeoutMs: patienceMs,
    });
    const record = { key: null, value: new Uint8Array(recordBytes), headers: [], timestamp: Date.now() };
    for (let sent = 0; sent < records * storedPartitions; sent++)
      await producer.send(sent % storedPartitions, record);
    await producer.flush();
  } finally {
    client.close();
  }
}

const changes: Experiment = {
  ...common,
  name: 'changes of a cluster on Kubernetes',
  how:
    '100 partitions with three replicas: 97 have 5 MB each, and a client writes to the others with acks=all. Five brokers are balanced' +
    ' when each has at least 80 % of its share of the replicas of its zone, and leads at most 1.3 times the mean. The time includes' +
    ` 30 s in which new brokers must prove stable, and up to 10 s until the status shows the result; ${surroundings}`,
  measures: [
    ...oursOnly(50, [
      { key: 'kubernetesReady', unit: 's', metric: 'kubectl apply of three brokers until they are Ready' },
    ]),
    ...oursOnly(51, [
      { key: 'kubernetesRoll', unit: 's', metric: 'another image for three brokers under load' },
      { key: 'kubernetesRollGap', unit: 'ms', metric: 'another image: longest time without a write' },
    ]),
    ...oursOnly(52, [
      { key: 'kubernetesGrowth', unit: 's', metric: 'from three brokers to five balanced ones under load' },
      {
        key: 'kubernetesGrowthGap',
        unit: 'ms',
        metric: 'from three brokers to five: longest time without a write',
      },
    ]),
  ],
  run: async (side, { share }) => {
    if (!side.ours) return { figures: {} };
    return withKubernetes(['bench'], async (kube) => {
      const figures: Record<string, number> = { kubernetesReady: await secondsOf(() => createCluster(kube)) };
      await kube.apply(topic('stored', storedPartitions), topic('written', writtenPartitions));
      await kube.wait('condition=Ready', 'topics', '--all');
      const bootstrap = await bootstrapOf(kube, 'outside');
      await fill(bootstrap, scaled(recordsPerPartition, share));
      const measure = async (
        key: string,
        spec: object,
        isDone?: Parameters<typeof untilWhole>[1],
      ): Promise<void> => {
        figures[`${key}Gap`] = await SteadyWriter.during(bootstrap, ['written'], async () => {
          figures[key] = await secondsOf(() =>
            kube.patch(brokers, spec).then(() => untilWhole(kube, isDone)),
          );
        });
      };
      await measure('kubernetesRoll', { image: laterImage.name });
      // Each zone has one replica of each partition, and at most two brokers.
      const partitions = storedPartitions + writtenPartitions;
      await measure(
        'kubernetesGrowth',
        { replicas: 5 },
        ({ replicas = 0, leaders = 0 }) =>
          replicas >= 0.8 * (partitions / 2) && leaders <= 1.3 * (partitions / 5),
      );
      return figures;
    });
  },
};

/** Returns a function that reads the metrics of the operator. */
async function scraperOf(kube: Kube): Promise<() => Promise<string>> {
  const { name } = (await operatorPod(kube)).metadata;
  return () =>
    kube.kubectl(['get', '--raw', `/api/v1/namespaces/${operatorNamespace}/pods/${name}:8080/proxy/metrics`]);
}

const steady: Experiment = {
  ...common,
  name: 'operator of three clusters in steady state',
  how:
    'three clusters of three brokers, with 1,000 Topics and 100 ConsumerGroups without members in total, not changed for 5 minutes.' +
    ` All figures are from the metrics of the operator. Resident memory is the maximum of samples every 5 s; ${surroundings}`,
  measures: oursOnly(53, [
    { key: 'clustersMemory', unit: 'MB', metric: 'operator of three clusters: maximum resident memory' },
    {
      key: 'clustersRequests',
      unit: 'per minute',
      metric: 'operator of three clusters: requests to the API server, with renewals of the lease',
    },
    {
      key: 'clustersWrites',
      unit: 'per minute',
      metric: 'operator of three clusters: other writes to the API server',
    },
    { key: 'clustersCpu', unit: '% of a core', metric: 'operator of three clusters: CPU' },
  ]),
  run: async (side, { share }) => {
    if (!side.ours) return { figures: {} };
    return withKubernetes(names('bench', 3), async (...kubes) => {
      const resources = [
        ...names('topic', scaled(steadyTopics, share)).map((name) => topic(name, 1)),
        ...names('group', scaled(steadyGroups, share)).map(consumerGroup),
      ];
      await Promise.all(
        kubes.map(async (kube, index) => {
          await createCluster(kube);
          await kube.apply(...resources.filter((_, at) => at % kubes.length === index));
          await kube.wait('condition=Ready', 'caudal', '--all');
        }),
      );
      const scrape = await scraperOf(kubes[0]!);
      await sleep(settleMs * share);
      const samples = [await scrape()];
      const seconds = await secondsOf(async () => {
        while (samples.length <= scaled(steadyMs / sampleMs, share))
          samples.push(await sleep(sampleMs).then(scrape));
      });
      const perSecond = (name: string, take?: Parameters<typeof sumOf>[2]): number =>
        (sumOf(samples.at(-1)!, name, take) - sumOf(samples[0]!, name, take)) / seconds;
      return {
        clustersMemory:
          Math.max(...samples.map((text) => sumOf(text, 'process_resident_memory_bytes'))) / 1e6,
        clustersRequests: 60 * perSecond('rest_client_requests_total'),
        // The operator uses PUT only for its Lease.
        clustersWrites:
          60 * perSecond('rest_client_requests_total', ({ method }) => method !== 'GET' && method !== 'PUT'),
        clustersCpu: 100 * perSecond('process_cpu_seconds_total'),
      };
    });
  },
};

export const kubernetes: readonly Experiment[] = [changes, steady];
