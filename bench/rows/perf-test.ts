/** Rows 94 to 96: Apache Kafka's own kafka-producer-perf-test on three brokers. Both products have their default settings. */
import { randomUUID } from 'node:crypto';
import { mustRun } from '../../test/support/process.ts';
import { kafkaClassPath } from '../../test/support/programs/java.ts';
import type { BrokerCluster } from '../broker-cluster.ts';
import type { Experiment, Measure } from '../experiment.ts';
import { cpuSecondsOf } from '../process-facts.ts';
import { hasStoppedImproving } from '../statistics.ts';
import { warmUpRunsMax } from '../warm-up.ts';

const partitions = 6;
const recordBytes = 1024;
const runLimitMs = 300_000;
/** Defaults of the tool's start script. */
const jvmFlags = ['-server', '-Xmx512m', '-XX:+UseG1GC', '-XX:MaxGCPauseMillis=20'];
const lastLine = /records sent, ([\d.]+) records\/sec .* (\d+) ms 50th/;

interface PerfTestLoad {
  readonly records: number;
  /** Records per second. Absent: as many as possible. */
  readonly rate?: number;
  /** Settings of the producer besides acks=all. */
  readonly settings: readonly string[];
}

interface PerfTestFigures {
  readonly recordsPerSecond: number;
  readonly p50Ms: number;
  /** Of all brokers, from the start of the tool to its end. */
  readonly cpuSeconds: number;
  /** The same for each GB of values. */
  readonly cpuSecondsPerGB: number;
}

async function perfTest(
  cluster: Pick<BrokerCluster, 'bootstrap' | 'pids'>,
  topic: string,
  { records, rate = -1, settings }: PerfTestLoad,
): Promise<PerfTestFigures> {
  const tool = [...jvmFlags, '-cp', await kafkaClassPath(), 'org.apache.kafka.tools.ProducerPerformance'];
  const place = ['--bootstrap-server', cluster.bootstrap, '--topic', topic];
  const load = [
    '--num-records',
    String(records),
    '--record-size',
    String(recordBytes),
    '--throughput',
    String(rate),
  ];
  const args = [...tool, ...place, ...load, '--command-property', 'acks=all', ...settings];
  const cpuBefore = await cpuSecondsOf(...cluster.pids);
  const output = (await mustRun('java', args, { timeoutMs: runLimitMs })).stdout.toString();
  const cpuSeconds = (await cpuSecondsOf(...cluster.pids)) - cpuBefore;
  const found = lastLine.exec(output);
  // The tool ends with code 0 after failed records too. It counts only the others.
  if (found === null || !output.includes(`${records} records sent`))
    throw new Error(`kafka-producer-perf-test did not send ${records} records: ${output}`);
  const cpuSecondsPerGB = cpuSeconds / ((records * recordBytes) / 1e9);
  return { recordsPerSecond: Number(found[1]), p50Ms: Number(found[2]), cpuSeconds, cpuSecondsPerGB };
}

const loads = {
  default: { records: 500_000, settings: [] },
  large: { records: 500_000, settings: ['batch.size=262144', 'linger.ms=20'] },
  light: { records: 40_000, rate: 2_000, settings: ['linger.ms=0'] },
} as const;
/** The share of the records in one run of the warm-up. */
const warmUpShares = { default: 0.2, large: 0.4 } as const;

/** Puts one load on a new topic, and deletes that topic. */
async function put(
  cluster: BrokerCluster,
  kind: keyof typeof loads,
  share: number,
): Promise<PerfTestFigures> {
  const topic = `${kind}-${randomUUID()}`;
  await cluster.createSpreadTopic(topic, partitions);
  const figures = await perfTest(cluster, topic, {
    ...loads[kind],
    records: Math.ceil(loads[kind].records * share),
  });
  await cluster.first.deleteTopic(topic);
  return figures;
}

/**
 * Repeats both fast loads `runs` times, and returns the number of runs. Without `runs`, it goes on until the CPU time of the brokers has
 * stopped falling. The rates would be flat sooner, because the tool limits them.
 */
async function warmUp(cluster: BrokerCluster, share: number, runs: number | undefined): Promise<number> {
  const plain: number[] = [];
  const large: number[] = [];
  const isWarm = (): boolean =>
    runs === undefined
      ? plain.length >= warmUpRunsOfKafkaMin &&
        [plain, large].every((costs) => hasStoppedImproving(costs, 'lower'))
      : plain.length === runs;
  while (!isWarm()) {
    if (plain.length === warmUpRunsMax) throw new Error(`Kafka still gets faster: ${plain.join(', ')}`);
    plain.push((await put(cluster, 'default', share * warmUpShares.default)).cpuSecondsPerGB);
    large.push((await put(cluster, 'large', share * warmUpShares.large)).cpuSecondsPerGB);
  }
  return plain.length;
}

async function measured(cluster: BrokerCluster, share: number): Promise<Record<string, number>> {
  const plain = await put(cluster, 'default', share);
  const large = await put(cluster, 'large', share);
  const light = await put(cluster, 'light', share);
  return {
    perfDefault: plain.recordsPerSecond,
    perfDefaultCpu: plain.cpuSecondsPerGB,
    perfLarge: large.recordsPerSecond,
    perfLargeCpu: large.cpuSecondsPerGB,
    perfLightCpu: light.cpuSeconds,
    perfLightP50: light.p50Ms,
  };
}

/** V8 is warm much sooner than three JVMs. */
const warmUpRunsOfCaudal = 4;
/** Noise can make a shorter series look flat. */
const warmUpRunsOfKafkaMin = 12;

const measure = (key: string, row: number, unit: string, metric: string): Measure => ({
  key,
  row,
  unit,
  metric,
});

export const perfTests: Experiment = {
  name: 'kafka-producer-perf-test',
  how:
    'a new cluster of three brokers, and no other one on the machine. Records of 1 KB with acks=all, to topics of 6 partitions with three' +
    ' replicas. Row 94 sends 500,000 with the default producer, row 95 sends 500,000 with batch.size=262144 and linger.ms=20, and row 96' +
    ' sends 40,000 at 2,000 a second with linger.ms=0. Each load starts a new JVM. Before that, both fast loads run in turn, with 100,000 and 200,000' +
    ' records, until Kafka no longer gains. Caudal gets at least four of these runs. The rates have no target, because the tool itself takes more than half of the two cores',
  regime: 'page cache (Kafka), durable (Caudal)',
  usesSharedBrokers: false,
  warmUp: false,
  pairsMax: 3,
  measures: [
    measure('perfDefault', 94, 'records/s', 'default producer'),
    {
      ...measure('perfDefaultCpu', 94, 'CPU-s/GB', 'default producer: CPU of the brokers'),
      target: { ratio: 'at most', value: 0.25 },
      limit:
        'The length of the path: each batch of 16 KB passes three brokers. In a profile, more than half of their time is JavaScript and Node, without a hot spot.',
    },
    measure('perfLarge', 95, 'records/s', 'batches of 256 KB'),
    {
      ...measure('perfLargeCpu', 95, 'CPU-s/GB', 'batches of 256 KB: CPU of the brokers'),
      target: { ratio: 'at most', value: 0.5 },
      limit:
        'In a profile, half of the time of the brokers moves bytes: each of three replicas receives a record, and writes it to the write-ahead log and to a segment.',
    },
    {
      ...measure('perfLightCpu', 96, 'CPU-s', '2,000 records/s for 20 s: CPU of the brokers'),
      target: { ratio: 'at most', value: 0.4 },
      limit:
        'A Produce request wakes the leader up to four times and each follower twice, and each replica syncs for it. The brokers share two cores with the tool, so their code then runs with cold caches. In a profile with single records, two thirds of their time are JavaScript and Node, without a hot spot, and a quarter is in the kernel. A faster broker also gets more requests, with fewer records each. [An eventfd](storage.md#a-write) gains little, and a later write that saves a wake-up gains nothing. `caudal.performance` lets requests share their syncs.',
    },
    measure('perfLightP50', 96, 'ms', '2,000 records/s: p50'),
  ],
  async run(side, { share }) {
    const cluster = await side.freshCluster();
    try {
      // A smoke test has one run of the warm-up.
      const runs = side.ours ? warmUpRunsOfCaudal : undefined;
      const warmUpRuns = await warmUp(cluster, share, share < 1 ? 1 : runs);
      return { figures: await measured(cluster, share), warmUpRuns };
    } finally {
      await cluster.remove();
    }
  },
};

/** Row 94 in a comparison of two builds. */
export const shortPerfTest: Experiment = {
  name: 'kafka-producer-perf-test, short runs',
  how: 'the default producer sends 100,000 records to the long-lived cluster',
  regime: 'durable',
  usesSharedBrokers: false,
  usesSharedClusters: true,
  measures: perfTests.measures.filter(({ row }) => row === 94),
  async run(side, { share }) {
    const { recordsPerSecond, cpuSecondsPerGB } = await put(await side.cluster(), 'default', share / 5);
    return { figures: { perfDefault: recordsPerSecond, perfDefaultCpu: cpuSecondsPerGB } };
  },
};
