/** Rows 8 to 10: batches at full speed to three replicas, with acks=all. */
import type { Experiment } from '../experiment.ts';
import {
  batchOf16Kilobytes,
  batchOf256Kilobytes,
  type ProduceExperiment,
  produceExperiment,
  regimes,
} from '../produce-experiment.ts';
import { untilFilesAreRemoved } from '../warm-up.ts';

interface ReplicatedRow extends Pick<ProduceExperiment, 'name' | 'how' | 'regime' | 'load'> {
  readonly row: number;
  readonly key: string;
  readonly limit?: string;
}

const replicatedExperiment = ({ row, key, load, limit, ...described }: ReplicatedRow): Experiment =>
  produceExperiment({
    ...described,
    replicated: true,
    load: { ...load, depth: 8, connections: 4, partitions: 16, acks: -1 },
    measures: [
      { key: `${key}PerCore`, row, unit: 'MB/s', metric: 'rate for each busy core' },
      { key: `${key}Rate`, row, unit: 'MB/s', metric: 'rate' },
    ].map((measure) => (limit === undefined ? measure : { ...measure, limit })),
    figures: ({ payloadMBPerSecond }, { cores }) => ({
      [`${key}PerCore`]: payloadMBPerSecond / cores,
      [`${key}Rate`]: payloadMBPerSecond,
    }),
  });

const sharedDisk = 'Only Caudal waits for the disk, which all replicas share.';

const medium = replicatedExperiment({
  regime: regimes.defaults,
  limit: `${sharedDisk} Each of them writes such small batches twice.`,
  row: 8,
  key: 'replicated',
  name: 'three replicas, batches of 16 KB',
  how: 'records of 100 bytes, depth 8, 4 connections, 16 partitions with the same leader, acks=all. The rate for each busy core is the MB of values for each second of CPU time of all three brokers',
  load: batchOf16Kilobytes,
});

const large = replicatedExperiment({
  regime: regimes.defaults,
  limit: sharedDisk,
  row: 9,
  key: 'replicatedLarge',
  name: 'three replicas, batches of 256 KB',
  how: 'as row 8, with records of 1 KB. The counted runs begin when the files of the warm-up have been removed',
  load: batchOf256Kilobytes,
});

const durable = replicatedExperiment({
  row: 10,
  key: 'replicatedDurable',
  name: 'three durable replicas, batches of 16 KB',
  how: 'as row 8',
  regime: regimes.bothSync,
  load: batchOf16Kilobytes,
});

const unsynced = replicatedExperiment({
  row: 8,
  key: 'replicatedUnsynced',
  name: 'three replicas, batches of 16 KB, neither syncs',
  how: 'as row 8 with default settings',
  regime: regimes.neitherSyncs,
  load: batchOf16Kilobytes,
});

const largeSynced = replicatedExperiment({
  row: 9,
  key: 'replicatedLargeSynced',
  name: 'three replicas, batches of 256 KB, both sync',
  how: 'as row 9 with default settings',
  regime: regimes.bothSync,
  load: batchOf256Kilobytes,
});

const largeUnsynced = replicatedExperiment({
  row: 9,
  key: 'replicatedLargeUnsynced',
  name: 'three replicas, batches of 256 KB, neither syncs',
  how: 'as row 9 with default settings',
  regime: regimes.neitherSyncs,
  load: batchOf256Kilobytes,
});

export const replicated: readonly Experiment[] = [
  medium,
  unsynced,
  durable,
  ...[large, largeSynced, largeUnsynced].map((one) => ({ ...one, afterWarmUp: untilFilesAreRemoved })),
];
