/** Rows 1 and 2: one record per request, to measure the cost of a request itself. */
import type { Experiment } from '../experiment.ts';
import { produceExperiment } from '../produce-experiment.ts';

const unit = 'requests/s';

export const unbatched: readonly Experiment[] = [
  produceExperiment({
    name: 'unbatched, 1 connection',
    how: '100 B, depth 64, 1 connection, acks=1',
    regime: 'page cache',
    load: { recordBytes: 100, depth: 64 },
    measures: [
      {
        key: 'unbatched1',
        row: 1,
        unit,
        metric: 'unbatched produce, 1 connection',
        target: { ratio: 'at least', value: 6 },
      },
    ],
    figures: ({ requestsPerSecond }) => ({ unbatched1: requestsPerSecond }),
  }),
  produceExperiment({
    name: 'unbatched, 16 connections',
    how: '100 B, depth 8, 16 connections, 16 partitions, acks=1',
    regime: 'page cache',
    load: { recordBytes: 100, depth: 8, connections: 16, partitions: 16 },
    measures: [
      {
        key: 'unbatched16',
        row: 2,
        unit,
        metric: 'unbatched produce, 16 connections',
        target: { ratio: 'at least', value: 2.5 },
        limit: 'The one event loop of Caudal is fully busy, while Kafka uses 1.6 of the two cores.',
      },
      {
        key: 'unbatched16Cores',
        row: 2,
        unit: 'cores',
        metric: 'unbatched produce, 16 connections: broker CPU',
      },
    ],
    figures: ({ requestsPerSecond }, { cores }) => ({
      unbatched16: requestsPerSecond,
      unbatched16Cores: cores,
    }),
  }),
];
