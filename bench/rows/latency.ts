/** Row 3: latency of one produce request at a time, when neither broker syncs. */
import type { Experiment } from '../experiment.ts';
import { produceExperiment } from '../produce-experiment.ts';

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
        metric: 'p50',
        target: { ratio: 'at most', value: 1 },
      },
      {
        key: 'aloneP99',
        row: 3,
        unit,
        metric: 'p99',
        target: { ratio: 'at most', value: 1 },
        limit: 'The difference is some tens of microseconds, and is not profiled on warm brokers.',
      },
    ],
    figures: ({ p50Us, p99Us }) => ({ aloneP50: p50Us, aloneP99: p99Us }),
  }),
];
