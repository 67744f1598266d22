/** Row 40: producers overload the CPU of three brokers, beside two light producers and 100 consumer groups. */
import { mkdtemp } from 'node:fs/promises';
import { join } from 'node:path';
import { CaudalPeer, thisMachine } from '../../test/support/caudal.ts';
import { removeFolder } from '../../test/support/process.ts';
import { buildOptimizedGo } from '../../test/support/programs/go.ts';
import { CpuQuota, periodMs } from '../balance/cpu-quota.ts';
import type { BrokerCluster } from '../broker-cluster.ts';
import type { Experiment, Size } from '../experiment.ts';
import { inRow, ofCaudal, ownTarget } from '../fleet/fleet-experiment.ts';
import { LoadProcess } from '../fleet/load-process.ts';
import { type FleetWrite, percentileOf } from '../fleet/writes.ts';
import type { Side } from '../side.ts';
import { FloodedTopic } from './flooded-topic.ts';

const producers = 120;
const loadSeconds = 25;
const warmUp = { producers: 4, seconds: 6 };
const partitionsOf = { flood: 1_000, light: 3, idle: 1 };

interface CrowdResult {
  readonly rate: number;
  readonly small: readonly FleetWrite[];
  readonly medium: readonly FleetWrite[];
  readonly lostGroups: number;
}

async function isrShrinksOf({ brokers }: BrokerCluster): Promise<number> {
  let shrinks = 0;
  for (const { peer } of brokers.values()) {
    if (!(peer instanceof CaudalPeer)) continue;
    const metrics = await (await fetch(`http://${peer.admin}/metrics`)).text();
    shrinks += Number(/^kafka_server_replicamanager_isrshrinks_total (\d+)/m.exec(metrics)?.[1]);
  }
  return shrinks;
}

async function measure(side: Side, { share }: Size): Promise<Record<string, number>> {
  await using owned = new AsyncDisposableStack();
  const program = join(await buildOptimizedGo('bench-flood', join(import.meta.dirname, 'franz-go')), 'crowd');
  const folder = owned.adopt(await mkdtemp('/dev/shm/caudal-bench-'), removeFolder);
  const quotas = Array.from({ length: 3 }, () => owned.use(new CpuQuota()));
  const { cluster } = await side.freshFleetCluster(owned, {
    dataFolders: quotas.map((_, at) => join(folder, `${at + 1}`)),
    hostOf: (id) => ({ address: thisMachine.address, within: quotas[id - 1]!.within }),
    settings: { 'group.initial.rebalance.delay.ms': '0' },
  });
  for (const [name, partitions] of Object.entries(partitionsOf))
    await FloodedTopic.create(cluster, { name, partitions, replicas: 3 }, owned);
  const crowd = LoadProcess.start([program, cluster.bootstrap], owned);
  const run = async (count: number, seconds: number): Promise<CrowdResult> =>
    JSON.parse(await crowd.ask(`${count} ${Math.max(1, seconds * share)}`)) as CrowdResult;

  await run(warmUp.producers, warmUp.seconds);
  await cluster.untilInSync(['flood'], cluster.ids);
  const shrinksBefore = await isrShrinksOf(cluster);
  for (const quota of quotas) quota.limit(1 / 3);
  const { rate, small, medium, lostGroups } = await run(producers, loadSeconds);
  for (const quota of quotas) quota.limit(undefined);
  return {
    cpuFloodShrinks: (await isrShrinksOf(cluster)) - shrinksBefore,
    cpuFloodLostGroups: lostGroups,
    cpuFloodSmallP50: percentileOf(small, 50),
    cpuFloodSmallP99: percentileOf(small, 99),
    cpuFloodMediumP50: percentileOf(medium, 50),
    cpuFloodMediumP99: percentileOf(medium, 99),
    cpuFloodRate: rate,
  };
}

const none = ownTarget({ absoluteAtMost: 0 });
const prompt = ownTarget({ absoluteAtMost: 700 });

export const cpuFlood: Experiment = {
  name: 'producers overload the CPU',
  how: `Each of three brokers has a third of a core, in periods of ${periodMs} ms, and its data in /dev/shm. ${producers} producers with a client id each flood 1,000 partitions. Each keeps one request in flight to each broker, with ten records of 100 bytes for each of its partitions. They are not idempotent, and never give up a request. Two light producers of franz-go write five records a second to another topic, one of 100 bytes and one of 16 KB. All use acks=all and three replicas. 100 groups with a session timeout of 10 s read an idle topic. After a warm-up of ${warmUp.seconds} s without the quota, the ${loadSeconds} s from the start of the producers count`,
  regime: 'durable',
  usesSharedBrokers: false,
  warmUp: false,
  measures: inRow(
    40,
    ofCaudal([
      { key: 'cpuFloodShrinks', unit: 'changes', metric: 'ISR shrinks', target: none },
      { key: 'cpuFloodLostGroups', unit: 'times', metric: 'groups that lost their partition', target: none },
      { key: 'cpuFloodSmallP50', unit: 'ms', metric: 'p50 of the light writes of 100 bytes', target: prompt },
      { key: 'cpuFloodSmallP99', unit: 'ms', metric: 'p99 of the light writes of 100 bytes' },
      { key: 'cpuFloodMediumP50', unit: 'ms', metric: 'p50 of the light writes of 16 KB', target: prompt },
      { key: 'cpuFloodMediumP99', unit: 'ms', metric: 'p99 of the light writes of 16 KB' },
      { key: 'cpuFloodRate', unit: 'records/s', metric: 'rate of the flood' },
    ]),
  ),
  run: async (side, size) => ({ figures: side.ours ? await measure(side, size) : {} }),
};
