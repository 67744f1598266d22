/**
 * Rows 111 to 113: the bytes that one core of a broker moves. The brokers are pinned to one core, and the client to another. A figure counts
 * the CPU time of the brokers, so it also holds if the disk or the client sets the pace.
 */
import { readFile } from 'node:fs/promises';
import { mustRun } from '../../test/support/process.ts';
import type { Experiment, Measure } from '../experiment.ts';
import { batchOf16Kilobytes, produceExperiment } from '../produce-experiment.ts';
import { fetchExperiment } from './fetch.ts';

/** The cores of this process, such as `0-1` or `2,5`. */
async function allowedCores(): Promise<string> {
  const status = await readFile('/proc/self/status', 'utf8');
  return /^Cpus_allowed_list:\s+(\S+)/m.exec(status)![1]!;
}

function firstTwoOf(cores: string): readonly [number, number] {
  const [, first, separator, next] = /^(\d+)([-,])(\d+)/.exec(cores) ?? [];
  if (first === undefined) throw new Error('these rows need two cores');
  return [Number(first), separator === '-' ? Number(first) + 1 : Number(next)];
}

async function pin(pids: readonly number[], cores: string | number): Promise<void> {
  for (const pid of pids)
    await mustRun('taskset', ['--all-tasks', '--cpu-list', '--pid', `${cores}`, `${pid}`]);
}

/** The load tools are children of this process, so they inherit its core. */
const pinned = (experiment: Experiment): Experiment => ({
  ...experiment,
  how: `the brokers are pinned to one core after their start, and the client to another. ${experiment.how}. The first figure is the MB for each second of the brokers' CPU time`,
  async run(side, size) {
    const brokers = experiment.usesSharedBrokers ? [(await side.shared()).pid] : (await side.cluster()).pids;
    const cores = await allowedCores();
    const [ofBrokers, ofClient] = firstTwoOf(cores);
    try {
      await pin(brokers, ofBrokers);
      await pin([process.pid], ofClient);
      return await experiment.run(side, size);
    } finally {
      await pin([process.pid, ...brokers], cores);
    }
  },
});

const measuresOf = (key: string, row: number): Measure[] => [
  { key, row, unit: 'MB/s', metric: 'for each core' },
  { key: `${key}Rate`, row, unit: 'MB/s', metric: 'the rate that was reached' },
];

const writes = (key: string, row: number, what: string, replicated: boolean): Experiment =>
  produceExperiment({
    name: `one core, ${what}`,
    how: 'Batches of 16 KB, depth 8, 4 connections, 16 partitions, acks=all, default settings',
    regime: { theirs: 'page cache', ours: 'durable' },
    load: { ...batchOf16Kilobytes, depth: 8, connections: 4, partitions: 16, acks: -1 },
    replicated,
    measures: measuresOf(key, row),
    figures: ({ payloadMBPerSecond }, { cores }) => ({
      [key]: payloadMBPerSecond / cores,
      [`${key}Rate`]: payloadMBPerSecond,
    }),
  });

const reads = fetchExperiment({
  name: 'one core, reads',
  how: 'One connection reads 16 partitions of 25 MB from the page cache, in responses of 8 MB',
  partitionMaxBytes: 1 << 20,
  maxBytes: 8 << 20,
  measures: measuresOf('coreReads', 113),
  figures: (rate, cpuSecondsPerGB) => ({ coreReads: 1000 / cpuSecondsPerGB, coreReadsRate: rate }),
});

export const perCoreOfOneBroker: readonly Experiment[] = [
  pinned(writes('coreWrites', 111, 'writes to one broker', false)),
  pinned(reads),
];

export const perCoreOfThreeBrokers: Experiment = pinned(
  writes('coreReplicatedWrites', 112, 'writes to three replicas', true),
);
