/** Rows 5 to 8: throughput of batches, and broker CPU per GB. */
import type { Experiment } from '../experiment.ts';
import { batchOf16Kilobytes, produceExperiment } from '../produce-experiment.ts';

const unit = 'MB/s';

export const batched: readonly Experiment[] = [
  produceExperiment({
    name: '16 KB batches, 1 connection',
    how: '16 KB batches, depth 8, 1 connection, 16 partitions, acks=1',
    regime: 'page cache',
    load: { ...batchOf16Kilobytes, depth: 8, partitions: 16 },
    measures: [
      {
        key: 'batched1',
        row: 5,
        unit,
        metric: '16 KB batches, 1 connection',
        target: { ratio: 'at least', value: 2.5 },
        limit: 'Writes into the page cache take most of the time, and both brokers pay for them.',
      },
      { key: 'batched1P99', row: 5, unit: 'us', metric: '16 KB batches, 1 connection: p99' },
    ],
    figures: ({ payloadMBPerSecond, p99Us }) => ({ batched1: payloadMBPerSecond, batched1P99: p99Us }),
  }),
  produceExperiment({
    name: '16 KB batches, 4 connections',
    how: '16 KB batches, depth 8, 4 connections, 16 partitions, acks=1',
    regime: 'page cache',
    load: { ...batchOf16Kilobytes, depth: 8, connections: 4, partitions: 16 },
    measures: [
      {
        key: 'batched4',
        row: 6,
        unit,
        metric: '16 KB batches, 4 connections',
        target: { ratio: 'at least', value: 2 },
        limit: 'Writes into the page cache take most of the time, and both brokers pay for them.',
      },
      {
        key: 'batched4Cpu',
        row: 8,
        unit: 'CPU-s/GB',
        metric: '16 KB batches, 4 connections: broker CPU',
        target: { ratio: 'at most', value: 0.35 },
        limit: 'Copies in the kernel, from sockets and into the page cache, take most of the time.',
      },
    ],
    figures: ({ payloadMBPerSecond }, { cpuSecondsPerGB }) => ({
      batched4: payloadMBPerSecond,
      batched4Cpu: cpuSecondsPerGB,
    }),
  }),
  produceExperiment({
    name: '256 KB requests',
    how: '16 batches of 16 KB per request, depth 4, 1 connection, 16 partitions, acks=1',
    regime: 'page cache',
    load: { ...batchOf16Kilobytes, batchesPerRequest: 16, depth: 4, partitions: 16 },
    measures: [
      {
        key: 'large',
        row: 7,
        unit,
        metric: '256 KB requests',
        target: { ratio: 'at least', value: 1.5 },
        limit:
          'The kernel takes two thirds of the time, mostly for new pages of the page cache. Both brokers pay for them, and Caudal does so on one core.',
      },
    ],
    figures: ({ payloadMBPerSecond }) => ({ large: payloadMBPerSecond }),
  }),
];
