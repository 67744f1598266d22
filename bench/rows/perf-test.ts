/** Rows 94 to 96: Apache Kafka's own kafka-producer-perf-test on three brokers. Both products have their default settings. */
import { mustRun } from '../../test/support/process.ts';
import { kafkaClassPath } from '../../test/support/programs/java.ts';
import type { BrokerCluster } from '../broker-cluster.ts';
import type { Experiment, Measure } from '../experiment.ts';
import { cpuSecondsOf } from '../process-facts.ts';

const partitions = 6;
const runLimitMs = 300_000;
/** Defaults of the tool's start script. */
const jvmFlags = ['-server', '-Xmx512m', '-XX:+UseG1GC', '-XX:MaxGCPauseMillis=20'];
const lastLine = /records sent, ([\d.]+) records\/sec .* (\d+) ms 50th, .* (\d+) ms 99th/;

export interface PerfTestLoad {
  readonly records: number;
  /** Records per second. Absent: as many as possible. */
  readonly rate?: number;
  /** Settings of the producer besides acks=all. */
  readonly settings: readonly string[];
}

export interface PerfTestFigures {
  readonly recordsPerSecond: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  /** Of all brokers, from the start of the tool to its end. */
  readonly cpuSeconds: number;
}

export async function perfTest(
  cluster: Pick<BrokerCluster, 'bootstrap' | 'pids'>,
  topic: string,
  { records, rate = -1, settings }: PerfTestLoad,
): Promise<PerfTestFigures> {
  const tool = [...jvmFlags, '-cp', await kafkaClassPath(), 'org.apache.kafka.tools.ProducerPerformance'];
  const place = ['--bootstrap-server', cluster.bootstrap, '--topic', topic];
  const load = ['--num-records', String(records), '--record-size', '1024', '--throughput', String(rate)];
  const args = [...tool, ...place, ...load, '--command-property', 'acks=all', ...settings];
  const cpuBefore = await cpuSecondsOf(...cluster.pids);
  const output = (await mustRun('java', args, { timeoutMs: runLimitMs })).stdout.toString();
  const cpuSeconds = (await cpuSecondsOf(...cluster.pids)) - cpuBefore;
  const found = lastLine.exec(output);
  // The tool ends with code 0 after failed records too. It counts only the others.
  if (found === null || !output.includes(`${records} records sent`))
    throw new Error(`kafka-producer-perf-test did not send ${records} records: ${output}`);
  return { recordsPerSecond: Number(found[1]), p50Ms: Number(found[2]), p99Ms: Number(found[3]), cpuSeconds };
}

let topics = 0;

function experiment(
  name: string,
  load: PerfTestLoad,
  measures: Partial<Record<keyof PerfTestFigures, Measure>>,
): Experiment {
  const pace = load.rate === undefined ? 'at full speed' : `at ${load.rate} a second`;
  return {
    name: `kafka-producer-perf-test, ${name}`,
    how: `${load.records} records of 1 KB ${pace}, ${['acks=all', ...load.settings].join(', ')}. The topic has ${partitions} partitions with three replicas, which the cluster places. Each run starts the tool in a new JVM`,
    regime: 'page cache (Kafka), durable (Caudal)',
    usesSharedBrokers: false,
    usesSharedClusters: true,
    pairsMax: 3,
    measures: Object.values(measures),
    async run(side, { share }) {
      const cluster = await side.cluster();
      const topic = `perf-test-${(topics += 1)}`;
      await cluster.createSpreadTopic(topic, partitions);
      const figures = await perfTest(cluster, topic, { ...load, records: Math.ceil(load.records * share) });
      const named = Object.entries(measures).map(
        ([figure, { key }]) => [key, figures[figure as keyof PerfTestFigures]] as const,
      );
      return { figures: Object.fromEntries(named), cleanUp: () => cluster.first.deleteTopic(topic) };
    },
  };
}

export const perfTests: readonly Experiment[] = [
  experiment(
    'default producer',
    { records: 200_000, settings: [] },
    {
      recordsPerSecond: {
        key: 'perfDefault',
        row: 94,
        unit: 'records/s',
        metric: 'kafka-producer-perf-test, default producer',
        target: { ratio: 'at least', value: 2 },
      },
    },
  ),
  experiment(
    'large batches',
    { records: 300_000, settings: ['batch.size=262144', 'linger.ms=20'] },
    {
      recordsPerSecond: {
        key: 'perfLarge',
        row: 95,
        unit: 'records/s',
        metric: 'kafka-producer-perf-test, batches of 256 KB',
        target: { ratio: 'at least', value: 1.25 },
      },
    },
  ),
  experiment(
    'light load',
    { records: 40_000, rate: 2_000, settings: ['linger.ms=0'] },
    {
      cpuSeconds: {
        key: 'perfLightCpu',
        row: 96,
        unit: 'CPU-s',
        metric: 'kafka-producer-perf-test, 2,000 records/s for 20 s: CPU of the brokers',
        target: { ratio: 'at most', value: 0.4 },
      },
      p99Ms: {
        key: 'perfLightP99',
        row: 96,
        unit: 'ms',
        metric: 'kafka-producer-perf-test, 2,000 records/s: p99',
      },
    },
  ),
];
