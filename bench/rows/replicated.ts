/** Rows 31 to 33: produce to three replicas with acks=all. */
import type { Experiment } from '../experiment.ts';
import { batchOf16Kilobytes, produceExperiment } from '../produce-experiment.ts';
import type { Durability } from '../broker.ts';

const alone = produceExperiment({
  name: 'three replicas, one request at a time, durable',
  how: '1 KB, depth 1, acks=all, three brokers with a replica each',
  regime: 'durable',
  replicated: true,
  load: { recordBytes: 1000, acks: -1 },
  measures: ['P50', 'P99'].map((percentile) => ({
    key: `replicatedDurableAlone${percentile}`,
    row: 31,
    unit: 'us',
    metric: percentile.toLowerCase(),
    target: { ratio: 'at most', value: 0.4 },
    limit:
      'Three brokers and the client share two cores. A record needs one Produce and two Fetch requests, and two thirds of their CPU time are JavaScript and Node, without a hot spot. The machine decides the p99: while both cores are awake, it stops the disk writes of any program for about 12 ms in every 100 ms.',
  })),
  figures: ({ p50Us, p99Us }) => ({ replicatedDurableAloneP50: p50Us, replicatedDurableAloneP99: p99Us }),
});

const batched = (regime: Durability, row: number, key: string): Experiment =>
  produceExperiment({
    name: `three replicas, 16 KB batches, ${regime}`,
    how: '16 KB batches, depth 8, 4 connections, 16 partitions with the same leader, acks=all, three brokers with a replica each',
    regime,
    replicated: true,
    load: { ...batchOf16Kilobytes, depth: 8, connections: 4, partitions: 16, acks: -1 },
    measures: [
      {
        key,
        row,
        unit: 'MB/s',
        metric: 'rate',
        target: { ratio: 'at least', value: 2 },
        limit:
          'The three brokers of Caudal use less than a third of the two cores, so they mostly wait. They probably wait for the one disk that all replicas share. That is not profiled.',
      },
      {
        key: `${key}Cpu`,
        row,
        unit: 'CPU-s/GB',
        metric: 'CPU of the three brokers',
      },
    ],
    figures: ({ payloadMBPerSecond }, { cpuSecondsPerGB }) => ({
      [key]: payloadMBPerSecond,
      [`${key}Cpu`]: cpuSecondsPerGB,
    }),
  });

export const replicated: readonly Experiment[] = [
  alone,
  batched('page cache', 32, 'replicatedBatched'),
  batched('durable', 33, 'replicatedDurableBatched'),
];
