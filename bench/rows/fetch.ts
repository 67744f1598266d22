/**
 * Rows 14 and 15: repeated reads of 16 partitions, with large and with small responses, and by many readers at once. The topic is
 * filled once per side and read in every pair.
 */
import type { Experiment } from '../experiment.ts';
import { fetchLoad, produceLoad } from '../load-tools.ts';
import { cpuSecondsOf } from '../process-facts.ts';
import { batchOf16Kilobytes } from '../produce-experiment.ts';
import type { Broker } from '../broker.ts';
import type { Side } from '../side.ts';

const partitions = 16;
const filledBytes = 400e6;

/** One filled topic for each side. */
export class FilledTopics {
  readonly #topics = new Map<Side, { broker: Broker; topic: string }>();

  async of(side: Side, bytesMax: number): Promise<{ broker: Broker; topic: string }> {
    let filled = this.#topics.get(side);
    if (filled === undefined) {
      const broker = await side.shared();
      const topic = await broker.createTopic({ partitions, regime: 'page cache' });
      const load = { ...batchOf16Kilobytes, topic, partitions, depth: 2, connections: 4, seconds: 120 };
      await produceLoad(broker.port, { ...load, maxBytes: Math.min(filledBytes, bytesMax) });
      filled = { broker, topic };
      this.#topics.set(side, filled);
    }
    return filled;
  }

  async remove(): Promise<void> {
    for (const { broker, topic } of this.#topics.values()) {
      await broker.deleteTopic(topic);
    }
    this.#topics.clear();
  }
}

interface FetchExperiment extends Pick<Experiment, 'warmKey'> {
  readonly name: string;
  readonly how: string;
  readonly partitionMaxBytes: number;
  readonly maxBytes: number;
  /** Number of clients that read the same records at the same time; 1 by default. */
  readonly readers?: number;
  readonly measures: Experiment['measures'];
  readonly figures: (MBPerSecond: number, cpuSecondsPerGB: number) => Record<string, number>;
}

export function fetchExperiment(options: FetchExperiment): Experiment {
  const { name, how, measures, partitionMaxBytes, maxBytes, readers = 1 } = options;
  const filled = new FilledTopics();
  return {
    name,
    how,
    measures,
    regime: 'page cache',
    usesSharedBrokers: true,
    ...(options.warmKey === undefined ? {} : { warmKey: options.warmKey }),
    run: async (side, { seconds, bytesMax }) => {
      const { broker, topic } = await filled.of(side, bytesMax);
      const cpuBefore = await cpuSecondsOf(broker.pid);
      const load = { topic, partitions, partitionMaxBytes, maxBytes, seconds, loop: true };
      const loads = await Promise.all(Array.from({ length: readers }, () => fetchLoad(broker.port, load)));
      const cpuSeconds = (await cpuSecondsOf(broker.pid)) - cpuBefore;
      const total = (key: 'MBPerSecond' | 'bytes'): number => loads.reduce((sum, one) => sum + one[key], 0);
      const figures = options.figures(total('MBPerSecond'), cpuSeconds / (total('bytes') / 1e9));
      return { figures, clientCpu: Math.max(...loads.map(({ clientCpu }) => clientCpu)) };
    },
    finish: () => filled.remove(),
  };
}

const verifiedReads =
  'Both products use sendfile, which takes 58 % of the time of Caudal in a profile with one reader. The event loop takes a quarter: it reads a few headers of each range, asks the kernel if the pages are still in memory, and copies the small rest of a response. One thread sends for all readers. [Two changes](#compare-two-builds) showed no gain.';

export const fetch: readonly Experiment[] = [
  fetchExperiment({
    name: 'fetch, 8 MB responses',
    how: '16 partitions of 25 MB, up to 1 MB of each in a response, 1 connection',
    partitionMaxBytes: 1 << 20,
    maxBytes: 8 << 20,
    warmKey: 'fetchLargeCpu',
    figures: (fetchLarge, fetchLargeCpu) => ({ fetchLarge, fetchLargeCpu }),
    measures: [
      {
        key: 'fetchLarge',
        row: 14,
        unit: 'MB/s',
        metric: 'rate',
        target: { ratio: 'at least', value: 1 },
        limit: verifiedReads,
      },
      {
        key: 'fetchLargeCpu',
        row: 14,
        unit: 'CPU-s/GB',
        metric: 'broker CPU',
        target: { ratio: 'at most', value: 1.1 },
        limit: verifiedReads,
      },
    ],
  }),
  fetchExperiment({
    name: 'fetch, 64 KB responses',
    how: '16 partitions of 25 MB, 64 KB in a response, 1 connection',
    partitionMaxBytes: 64 << 10,
    maxBytes: 64 << 10,
    figures: (fetchSmall) => ({ fetchSmall }),
    measures: [
      {
        key: 'fetchSmall',
        row: 15,
        unit: 'MB/s',
        metric: 'rate',
        target: { ratio: 'at least', value: 1 },
        limit:
          'The broker decodes 16 partitions in each request, which has no fetch session. A response has three whole batches of 16 KB.',
      },
    ],
  }),
  fetchExperiment({
    name: 'fetch, 10 readers',
    how: 'ten connections that each read the same 16 partitions of 25 MB, up to 1 MB of each in a response of 8 MB',
    partitionMaxBytes: 1 << 20,
    maxBytes: 8 << 20,
    readers: 10,
    figures: (fetchShared) => ({ fetchShared }),
    measures: [
      {
        key: 'fetchShared',
        row: 14,
        unit: 'MB/s',
        metric: 'rate',
        target: { ratio: 'at least', value: 1.5 },
        limit: verifiedReads,
      },
    ],
  }),
];
