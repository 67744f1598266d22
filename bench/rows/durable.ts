/** Rows 10, 11 and 121: produce where a record is on the disk before it is acknowledged. */
import type { Experiment } from '../experiment.ts';
import { batchOf16Kilobytes, produceExperiment } from '../produce-experiment.ts';

export const durable: readonly Experiment[] = [
  produceExperiment({
    name: 'durable, 16 KB batches',
    how: '16 KB batches, depth 8, 4 connections, 16 partitions, acks=1',
    regime: 'durable',
    load: { ...batchOf16Kilobytes, depth: 8, connections: 4, partitions: 16 },
    measures: [
      {
        key: 'durableBatched',
        row: 10,
        unit: 'MB/s',
        metric: 'rate',
        target: { ratio: 'at least', value: 10 },
        limit: 'The disk. By default, each byte is written twice, to the write-ahead log and to a segment.',
      },
      { key: 'durableBatchedP50', row: 10, unit: 'us', metric: 'p50' },
    ],
    figures: ({ payloadMBPerSecond, p50Us }) => ({
      durableBatched: payloadMBPerSecond,
      durableBatchedP50: p50Us,
    }),
  }),
  produceExperiment({
    name: 'durable against page cache',
    how: '1 KB, depth 1, acks=1; both brokers with default settings',
    regime: { theirs: 'page cache', ours: 'durable' },
    load: { recordBytes: 1000 },
    measures: [
      {
        key: 'asItComesP50',
        row: 11,
        unit: 'us',
        metric: 'p50',
        target: { ratio: 'at most', value: 3 },
        limit: 'One write to the disk, for which Kafka does not wait. So the factor depends on the disk.',
      },
    ],
    figures: ({ p50Us }) => ({ asItComesP50: p50Us }),
  }),
  produceExperiment({
    name: 'the durable acknowledgement',
    how: '1 KB, depth 1, acks=1',
    regime: 'durable',
    load: { recordBytes: 1000 },
    measures: [{ key: 'durableAloneP50', row: 121, unit: 'us', metric: 'p50' }],
    figures: ({ p50Us }) => ({ durableAloneP50: p50Us }),
  }),
];
