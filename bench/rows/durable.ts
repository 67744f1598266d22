/** Rows 9 to 11: produce where a record is on the disk before it is acknowledged. */
import { tmpdir } from 'node:os';
import type { Experiment } from '../experiment.ts';
import { produceLoad, withDurableFloor } from '../load-tools.ts';
import { batchOf16Kilobytes, produceExperiment } from '../produce-experiment.ts';

const batchedLoad = { ...batchOf16Kilobytes, depth: 8, connections: 4, partitions: 16 } as const;

export const durable: readonly Experiment[] = [
  produceExperiment({
    name: 'durable, one request at a time',
    how: '1 KB, depth 1, acks=1; Kafka with flush.messages=1',
    regime: 'durable',
    load: { recordBytes: 1000 },
    measures: [
      {
        key: 'durableP50',
        row: 9,
        unit: 'us',
        metric: 'durable 1 KB, depth 1: p50',
        target: { ratio: 'at most', value: 0.5 },
      },
      {
        key: 'durableP99',
        row: 9,
        unit: 'us',
        metric: 'durable 1 KB, depth 1: p99',
        target: { ratio: 'at most', value: 0.5 },
        limit:
          'Both wait for the same disk, whose slowest writes probably decide the p99. That is not profiled.',
      },
    ],
    figures: ({ p50Us, p99Us }) => ({ durableP50: p50Us, durableP99: p99Us }),
  }),
  produceExperiment({
    name: 'durable, 16 KB batches',
    how: '16 KB batches, depth 8, 4 connections, 16 partitions, acks=1; Kafka with flush.messages=1',
    regime: 'durable',
    load: batchedLoad,
    measures: [
      {
        key: 'durableBatched',
        row: 10,
        unit: 'MB/s',
        metric: 'durable 16 KB batches, 4 connections',
        target: { ratio: 'at least', value: 10 },
        limit: 'The disk. Each byte is written twice, to the write-ahead log and to a segment.',
      },
      { key: 'durableBatchedP50', row: 10, unit: 'us', metric: 'durable 16 KB batches, 4 connections: p50' },
    ],
    figures: ({ payloadMBPerSecond, p50Us }) => ({
      durableBatched: payloadMBPerSecond,
      durableBatchedP50: p50Us,
    }),
  }),
  {
    name: 'durable, 16 KB batches, C server',
    how: 'the same load on a C server that only writes each byte to a write-ahead log and to a segment, and responds',
    regime: 'durable',
    // They keep running, because the next rows need them.
    usesSharedBrokers: true,
    measures: [
      {
        key: 'durableBatchedFloor',
        row: 10,
        unit: 'MB/s',
        metric: 'durable 16 KB batches, 4 connections, C server',
        oursOnly: true,
      },
    ],
    run: async (side, { seconds, bytesMax }) => {
      if (!side.ours) return { figures: {} };
      const load = { ...batchedLoad, topic: 'floor', floor: true, seconds, maxBytes: bytesMax };
      const { payloadMBPerSecond, clientCpu } = await withDurableFloor(tmpdir(), (port) =>
        produceLoad(port, load),
      );
      return { figures: { durableBatchedFloor: payloadMBPerSecond }, clientCpu };
    },
  },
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
        metric: '1 KB, depth 1, default settings: p50',
        target: { ratio: 'at most', value: 3 },
        limit:
          'One write to the disk, for which Kafka does not wait. So the ratio depends on the disk: with a faster one, it was 2.3.',
      },
    ],
    figures: ({ p50Us }) => ({ asItComesP50: p50Us }),
  }),
];
