/** The parts that the rows of the fleet share. */
import type { Experiment, Measure, Size, Target } from '../experiment.ts';
import type { Side } from '../side.ts';
import { type CauseEvent, causes, causeShares } from './causes.ts';
import type { FleetWrite } from './writes.ts';

export type FleetFigures = Record<string, number>;
export type FleetRun = () => Promise<FleetFigures>;

interface FleetRow
  extends Pick<Experiment, 'name' | 'how' | 'regime' | 'measures' | 'usesSharedClusters' | 'pairsMax'> {
  /** Prepares and warms up a side before its first run. `owned` is disposed after the last pair. */
  readonly start: (side: Side, size: Size, owned: AsyncDisposableStack) => Promise<FleetRun>;
}

export function fleetExperiment({ start, ...row }: FleetRow): Experiment {
  let owned = new AsyncDisposableStack();
  const runs = new Map<Side, FleetRun>();
  return {
    ...row,
    usesSharedBrokers: false,
    warmUp: false,
    async run(side, size) {
      if (!side.ours && row.measures.every(({ oursOnly }) => oursOnly)) return { figures: {} };
      const run = runs.get(side) ?? (await start(side, size, owned));
      runs.set(side, run);
      return { figures: await run() };
    },
    async finish() {
      const ended = owned;
      owned = new AsyncDisposableStack();
      runs.clear();
      await ended.disposeAsync();
    },
  };
}

export type FleetMeasure = Omit<Measure, 'row'>;

export const inRow = (row: number, measures: readonly FleetMeasure[]): Measure[] =>
  measures.map((measure) => ({ ...measure, row }));

export const ofCaudal = (measures: readonly FleetMeasure[]): FleetMeasure[] =>
  measures.map((measure) => ({ ...measure, oursOnly: true }));

export const ownTarget = (bound: Pick<Target, 'absoluteAtMost' | 'absoluteAtLeast'>): Target => ({
  ratio: 'at most',
  value: Infinity,
  ...bound,
});

export const causeMeasures = (prefix: string, writes: string): FleetMeasure[] =>
  causes.map((cause) => ({ key: prefix + cause, unit: '%', metric: `${writes}: ${cause.toLowerCase()}` }));

export const causeFigures = (
  prefix: string,
  writes: readonly FleetWrite[],
  events: readonly CauseEvent[],
): FleetFigures =>
  Object.fromEntries(Array.from(causeShares(writes, events), ([cause, share]) => [prefix + cause, share]));
