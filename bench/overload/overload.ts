/** Row 25: producers offer far more than three brokers with a real limit of memory can write. */
import { setTimeout as sleep } from 'node:timers/promises';
import { setScramCredential } from '../../client/admin/scram-credentials.ts';
import { nodeCryptography } from '../../common/os/cryptography.ts';
import { ownClient } from '../../test/support/own-client.ts';
import type { Experiment, Reading, Size } from '../experiment.ts';
import { figure } from '../figures.ts';
import { inRow, ownTarget } from '../fleet/fleet-experiment.ts';
import type { Side } from '../side.ts';
import { spreadOf } from '../statistics.ts';
import { Flood, floodCommands, type FloodKind, floodLogin } from './flood.ts';
import { FloodedTopic } from './flooded-topic.ts';
import { LimitedBrokers, memoryMiB } from './limited-brokers.ts';

const kinds: readonly FloodKind[] = [
  { client: 'franz-go', recordBytes: 1_000, acks: 'all' },
  { client: 'Java', recordBytes: 100_000, acks: '1' },
  { client: 'librdkafka', recordBytes: 100_000, acks: 'all', isSecure: true },
  { client: 'Java', recordBytes: 1_000, acks: 'all', isSecure: true },
  { client: 'librdkafka', recordBytes: 1_000, acks: '1' },
  // This one is last, because the followers of Kafka need minutes to copy what its leaders have taken.
  { client: 'franz-go', recordBytes: 100_000, acks: '0' },
];
const warmUpSeconds = 30;
const moderateSeconds = 25;
const overloads = [
  { factor: 2, seconds: 30 },
  { factor: 10, seconds: 45 },
];
/** The buffers of the producers fill in this first part of a phase, which does not count. */
const leadInSeconds = 8;
/** All replicas together keep about 10 GB. */
const shortRetention = {
  broker: { 'log.retention.check.interval.ms': '5000' },
  topic: { 'segment.bytes': `${2 ** 24}`, 'retention.bytes': `${2 ** 24}`, 'file.delete.delay.ms': '1000' },
};

const nameOf = ({ client, recordBytes, acks, isSecure }: FloodKind): string =>
  `${client}, ${recordBytes / 1000} KB, acks=${acks}${isSecure === true ? ', TLS' : ''}`;

/** Returns the MB/s of the moderate load, and then those of the overloads. */
async function ratesOf(
  { brokers, topic, share }: { brokers: LimitedBrokers; topic: FloodedTopic; share: number },
  kind: FloodKind,
): Promise<number[]> {
  await using owned = new AsyncDisposableStack();
  const flood = await Flood.start(brokers.on, { ...kind, topic: topic.name }, owned);
  const rates: number[] = [];
  const measure = async (load: string, seconds: number): Promise<void> => {
    await sleep(leadInSeconds * 1000 * share);
    rates.push(await topic.rateDuring((seconds - leadInSeconds) * share, kind.recordBytes));
    const soFar = `${brokers.kills} kills, ${brokers.peakMiB} MiB, ${await topic.elections()} elections`;
    console.error(`${nameOf(kind)}, ${load}: ${figure(rates.at(-1)!)} MB/s; so far ${soFar}`);
  };
  await flood.moderately();
  if (kind === kinds[0]) await sleep(warmUpSeconds * 1000 * share);
  await measure('moderate', moderateSeconds);
  for (const { factor, seconds } of overloads) {
    await flood.overload(factor, Math.max(...rates));
    await measure(`${factor} times`, seconds);
  }
  return rates;
}

async function run(side: Side, { share }: Size): Promise<Reading> {
  for (const command of Object.values(floodCommands)) await command();
  await using owned = new AsyncDisposableStack();
  const brokers = await LimitedBrokers.start(side, shortRetention.broker, owned);
  const { cluster } = brokers.on;
  const client = owned.adopt(ownClient(cluster.bootstrap), (one) => one.close());
  await setScramCredential(client, nodeCryptography, { ...floodLogin, mechanism: 'SCRAM-SHA-256' });
  const shape = { name: 'overload', partitions: 100, replicas: 3, configs: shortRetention.topic } as const;
  const topic = await FloodedTopic.create(cluster, shape, owned);
  const electionsBefore = await topic.elections();
  const figures: Record<string, number> = {};
  const shares: number[] = [];
  for (const [index, kind] of kinds.entries()) {
    await topic.untilQuiet();
    await cluster.untilInSync([topic.name], cluster.ids);
    const rates = await ratesOf({ brokers, topic, share }, kind);
    const best = Math.max(...rates);
    figures[`overloadBest${index}`] = best;
    shares.push(...rates.slice(1).map((rate) => (best === 0 ? 0 : (100 * rate) / best)));
  }
  const { min, median } = spreadOf(shares);
  return {
    figures: {
      ...figures,
      overloadMoves: (await topic.elections()) - electionsBefore,
      overloadKills: brokers.kills,
      overloadPeak: brokers.peakMiB,
      overloadWorst: min,
      overloadMedian: median,
    },
  };
}

const none = ownTarget({ absoluteAtMost: 0 });
const shareLimit =
  'Three brokers and up to 20 producers share two cores, so more producers leave the brokers less CPU time. The host also took a varying part of the cores, which lowers the shares of both products. The row itself is not profiled.';

export const overload: Experiment = {
  name: 'ten minutes of overload',
  how: `Three brokers, each in a cgroup of ${memoryMiB.caudal} MiB. Kafka gets ${figure(memoryMiB.kafka, 4)} MiB, with its heap of 1 GB. Six kinds of load follow each other on one topic with 100 partitions, three replicas and a short retention: ${kinds.map(nameOf).join('; ')}. So each value occurs, but not each combination. TLS comes with SCRAM. Each kind has three [phases](#overload): a moderate load for ${moderateSeconds} s, twice the best rate so far for ${overloads[0]!.seconds} s, and ten times that rate for ${overloads[1]!.seconds} s. The first ${leadInSeconds} s of a phase do not count. The best rate of a kind is the highest of its three phases, and the shares are those of the twelve overloads. The warm-up is ${warmUpSeconds} s of the first load`,
  regime: 'page cache (Kafka), durable (Caudal)',
  usesSharedBrokers: false,
  warmUp: false,
  pairsMax: 1,
  measures: inRow(25, [
    { key: 'overloadKills', unit: 'kills', metric: 'brokers that died', target: none },
    {
      key: 'overloadPeak',
      unit: 'MiB',
      metric: 'highest resident memory of a broker',
      target: ownTarget({ absoluteAtMost: 400 }),
    },
    {
      key: 'overloadWorst',
      unit: '% of the best rate',
      metric: 'worst overload',
      target: ownTarget({ absoluteAtLeast: 90 }),
      limit: shareLimit,
    },
    { key: 'overloadMedian', unit: '% of the best rate', metric: 'median overload', limit: shareLimit },
    { key: 'overloadMoves', unit: 'elections', metric: 'leaderships that moved', target: none },
    ...kinds.map((kind, index) => ({
      key: `overloadBest${index}`,
      unit: 'MB/s',
      metric: `best rate: ${nameOf(kind)}`,
      isContext: true,
    })),
  ]),
  run,
};
