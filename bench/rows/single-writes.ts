/** Rows 5 and 6: one write at a time, with default settings, when neither product syncs, and when both do. */
import type { Experiment } from '../experiment.ts';
import { produceExperiment, regimes } from '../produce-experiment.ts';

export const singleWrites: readonly Experiment[] = [
  produceExperiment({
    name: 'one write at a time',
    how: '1 KB, depth 1, acks=1; both brokers with default settings',
    regime: regimes.defaults,
    load: { recordBytes: 1000 },
    measures: [
      {
        key: 'defaultAloneP50',
        row: 5,
        unit: 'us',
        metric: 'p50',
        target: { ratio: 'at most', value: 3 },
        limit: 'One write to the disk, for which Kafka does not wait. So the factor depends on the disk.',
      },
    ],
    figures: ({ p50Us }) => ({ defaultAloneP50: p50Us }),
  }),
  produceExperiment({
    name: 'one write at a time, neither syncs',
    how: '1 KB, depth 1, acks=1',
    regime: regimes.neitherSyncs,
    load: { recordBytes: 1000 },
    measures: [{ key: 'unsyncedAloneP50', row: 5, unit: 'us', metric: 'p50' }],
    figures: ({ p50Us }) => ({ unsyncedAloneP50: p50Us }),
  }),
  produceExperiment({
    name: 'one durable write at a time',
    how: '1 KB, depth 1, acks=1',
    regime: regimes.bothSync,
    load: { recordBytes: 1000 },
    measures: [{ key: 'durableAloneP50', row: 6, unit: 'us', metric: 'p50' }],
    figures: ({ p50Us }) => ({ durableAloneP50: p50Us }),
  }),
];
