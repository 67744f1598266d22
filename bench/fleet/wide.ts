/** Row 4: many small clients on 2,400 partitions, during checkpoints and between them. Each run has a new cluster of Caudal. */
import type { Experiment } from '../experiment.ts';
import { Fleet } from './fleet.ts';
import {
  causeFigures,
  causeMeasures,
  type FleetFigures,
  inRow,
  ofCaudal,
  ownTarget,
} from './fleet-experiment.ts';
import { coveredShare, percentileOf, spanOf } from './writes.ts';

const rate = 300;
const firstSeconds = 20;
const defaultCheckpointMs = 60_000;

async function measure(fleet: Fleet): Promise<FleetFigures> {
  const first = await fleet.window(rate, () => fleet.wait(firstSeconds));
  // The first checkpoint also syncs the new folders.
  await fleet.window(rate, () => fleet.untilCheckpointed([{ ...first, toMs: Infinity }]));
  const window = await fleet.watchedWindow(rate, () => fleet.untilCheckpointed());
  const checkpoints = fleet.checkpoints().flat();
  const { during, between } = Object.groupBy(window.writes, (write) =>
    coveredShare(spanOf(write), checkpoints) > 0 ? 'during' : 'between',
  );
  if (during === undefined || between === undefined)
    throw new Error('the window needs writes both during and between checkpoints');
  return {
    fleetWideDuringP99: percentileOf(during, 99),
    fleetWideBetweenP99: percentileOf(between, 99),
    fleetWideFactor: percentileOf(during, 99) / percentileOf(between, 99),
    fleetWideCheckpointTime: fleet.checkpointPercent([window]),
    fleetWideP50: percentileOf(window.writes, 50),
    fleetWideP99: percentileOf(window.writes, 99),
    fleetWideFirstP50: percentileOf(first.writes, 50),
    ...causeFigures('fleetWideSlow', window.writes, fleet.events()),
  };
}

export const wideFleet: Experiment = {
  name: 'many small clients on 2,400 partitions',
  how: `The load of row 1 at ${rate} records/s, on a new cluster with ten times as many partitions. The window is one whole period: from the end of the first checkpoints to the end of the next ones. A write is during a checkpoint if it overlaps that of any broker`,
  regime: 'durable',
  usesSharedBrokers: false,
  warmUp: false,
  pairsMax: 1,
  measures: inRow(
    4,
    ofCaudal([
      { key: 'fleetWideDuringP99', unit: 'ms', metric: 'p99 during checkpoints' },
      { key: 'fleetWideBetweenP99', unit: 'ms', metric: 'p99 between checkpoints' },
      {
        key: 'fleetWideFactor',
        unit: 'x',
        metric: 'p99 during ÷ between',
        target: ownTarget({ absoluteAtMost: 2 }),
      },
      { key: 'fleetWideCheckpointTime', unit: '%', metric: 'time in checkpoints' },
      { key: 'fleetWideP50', unit: 'ms', metric: 'p50' },
      { key: 'fleetWideP99', unit: 'ms', metric: 'p99' },
      { key: 'fleetWideFirstP50', unit: 'ms', metric: `p50 in the first ${firstSeconds} s` },
      ...causeMeasures('fleetWideSlow', 'slowest 1 %'),
    ]),
  ),
  async run(side, { share }) {
    if (!side.ours) return { figures: {} };
    await using owned = new AsyncDisposableStack();
    // With a shorter interval, the checkpoints of three brokers could leave no time between them.
    const intervalMs = Math.ceil(defaultCheckpointMs * Math.max(share, 0.1));
    const settings = { 'log.flush.offset.checkpoint.interval.ms': `${intervalMs}` };
    const on = await side.freshFleetCluster(owned, { settings });
    const { fleet } = await Fleet.connect(on, { share, partitionsPerTopic: 120 }, owned);
    return { figures: await measure(fleet) };
  },
};
