/** Rows 5 and 6: one write at a time, with default settings, when neither product syncs, and when both do. */
import type { Experiment } from '../experiment.ts';
import { produceExperiment, type Regime, regimes } from '../produce-experiment.ts';

const likeWithLike = (name: string, regime: Regime, key: string, row: number): Experiment =>
  produceExperiment({
    name,
    how: '1 KB, depth 1, acks=1',
    regime,
    load: { recordBytes: 1000 },
    measures: [{ key, row, unit: 'us', metric: 'p50' }],
    figures: ({ p50Us }) => ({ [key]: p50Us }),
  });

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
  likeWithLike('one write at a time, neither syncs', regimes.neitherSyncs, 'unsyncedAloneP50', 5),
  likeWithLike('one durable write at a time', regimes.bothSync, 'durableAloneP50', 6),
];
