/** Row 26: an overload beside replays from the disk, through the kill and the return of a broker. Only Caudal is measured. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Broker } from '../broker.ts';
import type { Experiment, Reading, Size } from '../experiment.ts';
import { inRow, ofCaudal, ownTarget } from '../fleet/fleet-experiment.ts';
import { fetchLoad, loadTool, produceLoad } from '../load-tools.ts';
import { batchOf256Kilobytes } from '../produce-experiment.ts';
import type { Side } from '../side.ts';
import { Flood } from './flood.ts';
import { FloodedTopic } from './flooded-topic.ts';
import { LimitedBrokers } from './limited-brokers.ts';

const kind = { client: 'franz-go', recordBytes: 1_000, acks: 'all', topic: 'overload' } as const;
/** Twice the memory of a broker, whose limit includes the page cache. */
const oldBytes = 1.1e9;
const oldPartitions = 16;
const seconds = { leadIn: 5, moderate: 10, beforeKill: 40, down: 20, afterReturn: 60 };

interface Replay {
  readonly broker: Broker;
  readonly topic: string;
}

async function writeOldRecords(broker: Broker, id: number, share: number): Promise<Replay> {
  const topic = await broker.createTopic({ partitions: oldPartitions, regime: 'durable', replicas: [id] });
  const load = { ...batchOf256Kilobytes, topic, partitions: oldPartitions, depth: 4 };
  await produceLoad(broker.port, { ...load, seconds: 300, maxBytes: oldBytes * share });
  return { broker, topic };
}

/** Returns the MB/s. A reader whose broker dies counts as zero, so that the run still shows its kills. */
function replay({ broker, topic }: Replay, forSeconds: number): Promise<number> {
  return fetchLoad(broker.port, { topic, partitions: oldPartitions, loop: true, seconds: forSeconds }).then(
    ({ MBPerSecond }) => MBPerSecond,
    (error: unknown) => {
      console.error(error);
      return 0;
    },
  );
}

async function run(side: Side, { share }: Size): Promise<Reading> {
  if (!side.ours) return { figures: {} };
  await loadTool('fetch');
  await using owned = new AsyncDisposableStack();
  const wait = (length: number): Promise<void> => sleep(length * 1000 * share);
  const brokers = await LimitedBrokers.start(side, {}, owned);
  const { cluster } = brokers.on;
  const victim = await cluster.controllerId();
  const old = await Promise.all(
    cluster.others(victim).map((id) => writeOldRecords(cluster.broker(id), id, share)),
  );
  const topic = await FloodedTopic.create(cluster, { name: kind.topic, partitions: 100, replicas: 3 }, owned);
  const flood = await Flood.start(brokers.on, kind, owned);
  await flood.moderately();
  await wait(seconds.leadIn);
  await flood.overload(10, await topic.rateDuring(seconds.moderate * share, kind.recordBytes));

  const total = (seconds.beforeKill + seconds.down + seconds.afterReturn) * share;
  const loseBroker = async (): Promise<void> => {
    await wait(seconds.beforeKill);
    await brokers.killAndReturn(victim, seconds.down * share);
    await wait(seconds.afterReturn);
  };
  const [readRates, writeRate] = await Promise.all([
    Promise.all(old.map((one) => replay(one, total))),
    topic.rateDuring(total, kind.recordBytes),
    loseBroker(),
  ]);
  await flood.stop();
  await cluster.untilInSync([topic.name], cluster.ids);
  const { acknowledged, missing } = await flood.audit();
  return {
    figures: {
      lossKills: brokers.kills,
      lossMissing: missing,
      lossAcknowledged: acknowledged,
      lossPeak: brokers.peakMiB,
      lossWriteRate: writeRate,
      lossReadRate: readRates.reduce((sum, rate) => sum + rate),
    },
  };
}

const none = ownTarget({ absoluteAtMost: 0 });

export const replayAndKill: Experiment = {
  name: 'overload beside a replay, with the loss of a broker',
  how: `The brokers and the first kind of load of row 25, without retention. After a moderate load, the producers offer ten times its rate for two minutes. After ${seconds.beforeKill} s the broker that began as active controller is killed, and it starts again ${seconds.down} s later. Each of the other two serves a reader all the time, which reads ${oldBytes / 1e9} GB again and again. That is twice the limit, so it comes from the disk. At the end, when all replicas are in sync, a consumer looks for each acknowledged record`,
  regime: 'durable',
  usesSharedBrokers: false,
  warmUp: false,
  pairsMax: 1,
  measures: inRow(
    26,
    ofCaudal([
      {
        key: 'lossKills',
        unit: 'kills',
        metric: 'brokers that died, besides the planned kill',
        target: none,
      },
      { key: 'lossMissing', unit: 'records', metric: 'acknowledged and missing', target: none },
      { key: 'lossAcknowledged', unit: 'records', metric: 'acknowledged' },
      { key: 'lossPeak', unit: 'MiB', metric: 'highest resident memory of a broker' },
      { key: 'lossWriteRate', unit: 'MB/s', metric: 'rate of the writes' },
      { key: 'lossReadRate', unit: 'MB/s', metric: 'rate of both readers' },
    ]),
  ),
  run,
};
