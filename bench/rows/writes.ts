/** Row 7: the CPU time, the memory and the disk traffic of one broker that takes writes. */
import type { Experiment } from '../experiment.ts';
import { batchOf16Kilobytes, produceExperiment } from '../produce-experiment.ts';
import { untilFilesAreRemoved } from '../warm-up.ts';

const row = 7;

const writes = produceExperiment({
  name: 'the cost of writes',
  how: '16 KB batches at full speed, depth 8, 4 connections, 16 partitions, acks=all, default settings. The counted runs begin a minute after the warm-up, when its files have been removed. The CPU time leaves out the threads of the kernel, which write the pages of Kafka later. The memory is the RSS after the load, without the page cache; the broker has also served the earlier rows of its run. Kafka has the fixed heap of its start script, 1 GB, and may work with less',
  regime: { theirs: 'page cache', ours: 'durable' },
  load: { ...batchOf16Kilobytes, depth: 8, connections: 4, partitions: 16, acks: -1 },
  measures: [
    {
      key: 'writeCpu',
      row,
      unit: 'CPU-s/GB',
      metric: 'CPU of all threads',
      limit: 'Probably the second write of each byte and its sync. This is not profiled.',
    },
    { key: 'writeLoop', row, unit: 'CPU-s/GB', metric: 'CPU of the event loop', oursOnly: true },
    { key: 'writeDiskBytes', row, unit: 'x', metric: 'bytes to the disk for each byte', oursOnly: true },
    { key: 'writeRss', row, unit: 'MB', metric: 'resident memory' },
    {
      key: 'writeRate',
      row,
      unit: 'MB/s',
      metric: 'rate',
      limit: 'Only Caudal waits for the disk, to which it writes batches of this size twice.',
    },
  ],
  figures: ({ payloadMBPerSecond }, cost) => ({
    writeCpu: cost.cpuSecondsPerGB,
    writeLoop: cost.loopSecondsPerGB,
    writeDiskBytes: cost.diskBytesPerByte,
    writeRss: cost.residentMB,
    writeRate: payloadMBPerSecond,
  }),
});

export const writeCosts: Experiment = { ...writes, afterWarmUp: untilFilesAreRemoved };
