/** Row 19: the starts of a broker with 8 TB, beside Apache Kafka on the same logs. */
import { removeAged } from '../../test/support/aged/age.ts';
import { shareOfFull, streamNames } from '../../test/support/aged/shape.ts';
import { writeEverywhere } from '../../test/support/aged/uses.ts';
import type { Experiment } from '../experiment.ts';
import { ageAndSync, requireRecords, timeFirstWrite } from './aged-broker.ts';

const start = {
  row: 19,
  unit: 'ms',
  target: { ratio: 'at most', value: 1, absoluteAtMost: 10_000 },
} as const;

export const agedStarts: Experiment = {
  name: 'start with 8 TB',
  how: 'time from the start of the process to the first acknowledged record. Each broker has the same [generated logs](aged-brokers.md), written just before: 8 TB in 3,000 partitions. They have only 16,000 segments, so that Kafka needs fewer than 20,000 descriptors. 2,000 partitions get a record before the kill. Kafka would then read 600 GB of active segments, but cuts each at its first hole. So its figure after the kill leaves out that scan',
  regime: 'page cache (Kafka), durable (Caudal)',
  usesSharedBrokers: false,
  warmUp: false,
  pairsMax: 1,
  measures: [
    { ...start, key: 'agedCleanStart', metric: 'after a clean stop' },
    { ...start, key: 'agedKilledStart', metric: 'after kill -9' },
  ],
  async run(side, { share }) {
    const shape = { ...shareOfFull(share), segments: 7, segmentBatches: 37_568, readableBatches: 0 };
    const broker = await side.fresh();
    try {
      await ageAndSync(broker, shape);
      const agedCleanStart = await timeFirstWrite(broker, shape);
      await writeEverywhere({ bootstrap: broker.peer.bootstrap, shape }, streamNames(shape));
      await requireRecords(broker, shape, streamNames(shape));
      await broker.peer.kill();
      const agedKilledStart = await timeFirstWrite(broker, shape);
      if (side.kind === 'caudal') await requireRecords(broker, shape, streamNames(shape));
      return { figures: { agedCleanStart, agedKilledStart } };
    } finally {
      await removeAged(broker.peer);
    }
  },
};
