/**
 * Builds the experiments that put a produce load on the warmed-up brokers or clusters. They differ only in load, regime and
 * figures. Each run creates its own topic, which is deleted after the pair.
 */
import type { Experiment, Measure } from './experiment.ts';
import { type ProduceFigures, type ProduceLoad, produceLoad } from './load-tools.ts';
import { costsOf, residentBytesOf } from './process-facts.ts';
import type { Durability } from './broker.ts';
import type { Side } from './side.ts';

export interface BrokerCost {
  /** CPU seconds of the broker, or of all brokers of its cluster, per GB (10^9 bytes) sent over the wire. */
  readonly cpuSecondsPerGB: number;
  /** The part of that time on the event loop. */
  readonly loopSecondsPerGB: number;
  readonly diskBytesPerByte: number;
  /** At the end of the load. */
  readonly residentMB: number;
  /** Average number of cores that they used. */
  readonly cores: number;
}

/** One regime for both sides, or one for each. */
export type Regime = Durability | { readonly theirs: Durability; readonly ours: Durability };

export const regimes = {
  bothSync: 'durable',
  neitherSyncs: 'page cache',
  defaults: { theirs: 'page cache', ours: 'durable' },
} as const;

export const regimeOf = (side: Side, regime: Regime): Durability =>
  typeof regime === 'string' ? regime : side.ours ? regime.ours : regime.theirs;

export const regimeText = (regime: Regime): string =>
  typeof regime === 'string' ? regime : `${regime.theirs} (Kafka), ${regime.ours} (Caudal)`;

export interface ProduceExperiment {
  readonly name: string;
  readonly how: string;
  readonly load: Omit<ProduceLoad, 'topic'>;
  readonly regime: Regime;
  readonly measures: readonly Measure[];
  /** True: three brokers have a replica of each partition, and the first one leads them all. */
  readonly replicated?: boolean;
  readonly figures: (figures: ProduceFigures, cost: BrokerCost) => Record<string, number>;
}

export function produceExperiment(options: ProduceExperiment): Experiment {
  const { name, how, load, regime, measures, replicated = false } = options;
  return {
    name,
    how,
    measures,
    usesSharedBrokers: !replicated,
    usesSharedClusters: replicated,
    regime: regimeText(regime),
    run: async (side, { seconds, bytesMax }) => {
      const cluster = replicated ? await side.cluster() : undefined;
      const broker = cluster?.first ?? (await side.shared());
      const pids = cluster?.pids ?? [broker.pid];
      const topic = await broker.createTopic({
        partitions: load.partitions ?? 1,
        regime: regimeOf(side, regime),
      });
      const {
        result: figures,
        cpuSeconds,
        loopSeconds,
        diskBytes,
      } = await costsOf(pids, () =>
        produceLoad(broker.port, { ...load, topic, seconds, maxBytes: bytesMax }),
      );
      const cost = {
        cpuSecondsPerGB: cpuSeconds / (figures.wireBytes / 1e9),
        loopSecondsPerGB: loopSeconds / (figures.wireBytes / 1e9),
        diskBytesPerByte: diskBytes / figures.wireBytes,
        residentMB: (await residentBytesOf(...pids)) / 1e6,
        cores: cpuSeconds / figures.seconds,
      };
      return {
        figures: options.figures(figures, cost),
        clientCpu: figures.clientCpu,
        cleanUp: () => broker.deleteTopic(topic),
      };
    },
  };
}

/** Batch of about 16 KB: 150 records of 100 bytes. */
export const batchOf16Kilobytes = { recordBytes: 100, recordsPerBatch: 150 } as const;
export const batchOf256Kilobytes = { recordBytes: 1024, recordsPerBatch: 250 } as const;
