/**
 * Rows 3 and 4: latency of a produce request, first one at a time, then at a constant rate that uses half of the broker's capacity.
 */
import type { Experiment } from '../experiment.ts';
import { batchOf16Kilobytes, produceExperiment } from '../produce-experiment.ts';

const unit = 'us';

export const latency: readonly Experiment[] = [
  produceExperiment({
    name: 'one request at a time',
    how: '1 KB, depth 1, acks=1',
    regime: 'page cache',
    load: { recordBytes: 1000 },
    measures: [
      {
        key: 'aloneP50',
        row: 3,
        unit,
        metric: '1 KB, depth 1: p50',
        target: { ratio: 'at most', value: 1 },
      },
      {
        key: 'aloneP99',
        row: 3,
        unit,
        metric: '1 KB, depth 1: p99',
        target: { ratio: 'at most', value: 1 },
        limit: 'The difference is some tens of microseconds, and is not profiled on warm brokers.',
      },
    ],
    figures: ({ p50Us, p99Us }) => ({ aloneP50: p50Us, aloneP99: p99Us }),
  }),
  produceExperiment({
    name: 'steady rate',
    how: '16 KB batches, open loop with 2,000 requests/s, 16 partitions, acks=1',
    regime: 'page cache',
    load: { ...batchOf16Kilobytes, rate: 2000, depth: 64, partitions: 16 },
    measures: [
      {
        key: 'steadyP50',
        row: 4,
        unit,
        metric: '2,000 requests/s open loop: p50',
        target: { ratio: 'at most', value: 0.7 },
        limit:
          'With both brokers, each request wakes an idle processor and needs new pages of the page cache.',
      },
      {
        key: 'steadyP99',
        row: 4,
        unit,
        metric: '2,000 requests/s open loop: p99',
        target: { ratio: 'at most', value: 0.7 },
        limit: 'The pairs disagree on the p99, and its cause is not profiled.',
      },
    ],
    figures: ({ p50Us, p99Us }) => ({ steadyP50: p50Us, steadyP99: p99Us }),
  }),
];
