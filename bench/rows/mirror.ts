/** Rows 105 to 110: a mirror. Its copy is compared with MirrorMaker 2. Only Caudal has the other figures. */
import { mirrorMakerVersion } from '../../test/support/programs/mirror-maker.ts';
import type { Broker } from '../broker.ts';
import type { Experiment, Measure, Reading, Size, Target } from '../experiment.ts';
import { type Backlog, firstCopy, writeBacklog } from '../mirror/backlog.ts';
import { type Copier, startCopier } from '../mirror/copiers.ts';
import { steadyLags } from '../mirror/lag.ts';
import { failoverTime, promotionPause, smallTopics, topicWithGroups } from '../mirror/switch-over.ts';
import { peakResidentBytesOf } from '../process-facts.ts';
import type { Side } from '../side.ts';

const mirrorPeer = `MirrorMaker 2 of Apache Kafka ${mirrorMakerVersion}`;

interface MirrorExperiment<Prepared>
  extends Pick<Experiment, 'name' | 'how' | 'measures' | 'warmUp' | 'finish'> {
  prepare(source: Broker, size: Size): Promise<Prepared>;
  measure(side: Side, prepared: Prepared, size: Size): Promise<Reading['figures']>;
}

/** All runs of both sides have the same source cluster. It is one broker of the side that runs first, which is Apache Kafka. */
function withOneSource<Prepared>(options: MirrorExperiment<Prepared>): Experiment {
  const { name, how, measures, warmUp = false } = options;
  const isCompared = measures.some(({ oursOnly }) => oursOnly !== true);
  let source: Broker | undefined;
  let prepared: Promise<Prepared> | undefined;
  return {
    name,
    how,
    measures,
    warmUp,
    peer: mirrorPeer,
    regime: 'page cache (Kafka), durable (Caudal)',
    usesSharedBrokers: false,
    pairsMax: 3,
    async run(side, size) {
      source ??= await side.fresh();
      prepared ??= options.prepare(source, size);
      const content = await prepared;
      return { figures: side.ours || isCompared ? await options.measure(side, content, size) : {} };
    },
    async finish() {
      await options.finish?.();
      await source?.peer.remove();
      source = undefined;
      prepared = undefined;
    },
  };
}

/** A limit for Caudal's own figure, whatever the other side has. */
const atMost = (limit: number): Target => ({ ratio: 'at most', value: Infinity, absoluteAtMost: limit });

/** Each side copies the backlog this often before the pair that is not counted, so that its code is compiled. */
const warmUpCopies = 3;
const copiers = new Map<Side, Copier>();

async function warmCopier(side: Side, backlog: Backlog, share: number): Promise<Copier> {
  let copier = copiers.get(side);
  if (copier === undefined) {
    copier = await startCopier(side);
    copiers.set(side, copier);
    for (let done = 0; done < Math.round(warmUpCopies * share); done++) await firstCopy(copier, backlog);
  }
  return copier;
}

const diskWrites =
  'The disk limits the copy: it writes about 300 MB/s, and by default Caudal writes each byte twice, to the write-ahead log and to a segment. Kafka does not sync.' +
  ' From a Caudal source, `flush.mode=replicated` makes the copy about twice as fast. A four times larger queue for the disk gains nothing.';

const copy = withOneSource({
  name: 'copy of a mirror',
  how:
    'both copy the same 1 GB from one broker of Apache Kafka to one broker: 16 partitions, batches of 16 records of 1 KB, no compression.' +
    ' MirrorMaker is a connector with two tasks in a Connect worker, and writes to a second Kafka with batch.size=327680 and linger.ms=100.' +
    ' It copies no groups. Each side first makes four copies. The first tenth of a copy does not count, so neither' +
    ' does its start. The CPU time is that of the worker and its target broker, or of the Caudal broker; the source cluster does not count.' +
    ' Row 107 sends a batch of 25 KB every 5 ms in an open loop, until a consumer of the target has it. There MirrorMaker has linger.ms=0',
  warmUp: true,
  measures: [
    {
      key: 'mirrorCopyRate',
      row: 105,
      unit: 'MB/s',
      metric: 'first copy',
      target: { ratio: 'at least', value: 2 },
      limit: diskWrites,
    },
    {
      key: 'mirrorCopyCpu',
      row: 106,
      unit: 'CPU-s/GB',
      metric: 'first copy: CPU of the target side',
      target: { ratio: 'at most', value: 0.25 },
      limit: 'The figure misses the target by far less than the pairs differ. It is not profiled.',
    },
    { key: 'mirrorLagP50', row: 107, unit: 'ms', metric: 'lag at 5 MB/s: p50' },
    { key: 'mirrorLagP99', row: 107, unit: 'ms', metric: 'lag at 5 MB/s: p99', target: atMost(1000) },
  ],
  prepare: (source, { bytesMax }) => writeBacklog(source, Math.min(1e9, bytesMax)),
  async measure(side, backlog, { seconds, share }) {
    const copier = await warmCopier(side, backlog, share);
    const { megabytesPerSecond, cpuSecondsPerGB } = await firstCopy(copier, backlog);
    const lags = await steadyLags(copier, backlog.source, seconds);
    return {
      mirrorCopyRate: megabytesPerSecond,
      mirrorCopyCpu: cpuSecondsPerGB,
      mirrorLagP50: lags[Math.floor(lags.length * 0.5)]!,
      mirrorLagP99: lags[Math.floor(lags.length * 0.99)]!,
    };
  },
  async finish() {
    await Promise.all(Array.from(copiers.values(), (copier) => copier.remove()));
    copiers.clear();
  },
});

function promotion(groups: number, own: Pick<Measure, 'key' | 'limit'>): Experiment {
  const count = `${groups.toLocaleString('en-US')} groups`;
  const metric = `promote with ${count}: longest time without a write`;
  return withOneSource({
    name: `promotion with ${count}`,
    how:
      'three new Caudal brokers mirror a topic with 16 partitions from one broker of Apache Kafka, with three replicas. Each group has an' +
      ' offset in each partition, which is already copied and does not change. A client writes to each partition every 5 ms with acks=all,' +
      ' and Caudal forwards these writes until the promotion',
    measures: [{ ...own, row: 108, oursOnly: true, unit: 'ms', metric, target: atMost(2000) }],
    prepare: (source, { share }) => topicWithGroups(source, Math.ceil(groups * share)),
    measure: async (side, topic) => ({ [own.key]: await promotionPause(side, topic) }),
  });
}

const failover = withOneSource({
  name: 'failover of a mirror',
  how:
    'three new Caudal brokers mirror 100 topics of 10 partitions, with three replicas and one record in each partition. The process of the' +
    ' source cluster is frozen. The time runs from the request to stop until each partition has acknowledged a write with acks=all',
  measures: [
    {
      key: 'mirrorStop',
      row: 109,
      oursOnly: true,
      unit: 'ms',
      metric: 'stop of 1,000 mirrored partitions until all take writes',
      target: atMost(5000),
    },
  ],
  prepare: (source, { share }) => smallTopics(source, 1000 * share),
  measure: async (side, topics) => ({ mirrorStop: await failoverTime(side, topics) }),
});

async function peakMegabytes(side: Side, backlog: Backlog): Promise<number> {
  const copier = await startCopier(side);
  try {
    await firstCopy(copier, backlog);
    return (await peakResidentBytesOf(copier.target.pid)) / 1e6;
  } finally {
    await copier.remove();
  }
}

const ownMemory = { row: 110, oursOnly: true } as const;

const memory = withOneSource({
  name: 'memory of a mirror',
  how:
    'a new Caudal broker copies 0.3 GB of the records of row 105, and another one copies 3 GB. The figure is the most resident memory that' +
    ' the kernel has seen. The target allows 10 % for the timing of garbage collections',
  measures: [
    { ...ownMemory, key: 'mirrorMemoryLarge', unit: 'MB', metric: 'first copy of 3 GB: peak memory' },
    { ...ownMemory, key: 'mirrorMemorySmall', unit: 'MB', metric: 'first copy of 0.3 GB: peak memory' },
    {
      ...ownMemory,
      key: 'mirrorMemoryGrowth',
      unit: '%',
      metric: 'memory with 3 GB, compared with 0.3 GB in the same run',
      target: atMost(110),
    },
  ],
  prepare: async (source, { share }) => ({
    small: await writeBacklog(source, 0.3e9 * share),
    large: await writeBacklog(source, 3e9 * share),
  }),
  async measure(side, backlogs) {
    const small = await peakMegabytes(side, backlogs.small);
    const large = await peakMegabytes(side, backlogs.large);
    return { mirrorMemorySmall: small, mirrorMemoryLarge: large, mirrorMemoryGrowth: (100 * large) / small };
  },
});

export const mirrorRows: readonly Experiment[] = [
  copy,
  promotion(100, { key: 'promotePause' }),
  promotion(10_000, {
    key: 'promotePauseManyGroups',
    limit:
      'The brokers read and compare all 160,000 offsets while they hold the writes. The garbage collector takes a quarter of that time.',
  }),
  failover,
  memory,
];
