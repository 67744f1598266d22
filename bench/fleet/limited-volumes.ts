/** Row 3: many small clients, while each broker has a volume with a limit of write operations. Only Caudal is measured. */
import { join } from 'node:path';
import type { Experiment } from '../experiment.ts';
import { figure } from '../figures.ts';
import { deviceWritesOf, type LoopVolume, mountVolume } from '../volumes/loop-volume.ts';
import { throttleOperations } from '../volumes/write-throttle.ts';
import { Fleet, windowSeconds } from './fleet.ts';
import {
  fleetExperiment,
  type FleetFigures,
  type FleetMeasure,
  inRow,
  ofCaudal,
  ownTarget,
} from './fleet-experiment.ts';
import { percentileOf } from './writes.ts';

const rate = 1000;
const limits = [undefined, 3000, 500];
const warmUpSeconds = 30;
const checkpointSeconds = 10;

const keyOf = (limit?: number): string => `fleetVolume${limit ?? 'Unlimited'}`;

function measuresOf(limit: number | undefined): FleetMeasure[] {
  const key = keyOf(limit);
  const at = limit === undefined ? 'without a limit' : `at ${figure(limit)} operations/s`;
  // The number of planned writes in a window varies by about 1 %.
  const keepsUp = limit === 500 && { target: ownTarget({ absoluteAtLeast: 0.97 * rate }) };
  const staysSteady = limit === 500 && { target: ownTarget({ absoluteAtMost: 3 }) };
  const factor = {
    key: `${key}Factor`,
    unit: 'x',
    metric: `p99 ${at} ÷ p99 without a limit`,
    ...staysSteady,
  };
  return [
    { key: `${key}Rate`, unit: 'records/s', metric: `acknowledged ${at}`, ...keepsUp },
    { key: `${key}P50`, unit: 'ms', metric: `p50 ${at}` },
    { key: `${key}P99`, unit: 'ms', metric: `p99 ${at}` },
    ...(limit === undefined ? [] : [factor]),
    { key: `${key}Operations`, unit: 'operations/s', metric: `writes of one device ${at}` },
    { key: `${key}CheckpointTime`, unit: '%', metric: `time in checkpoints ${at}` },
  ];
}

async function measure(fleet: Fleet, volumes: readonly LoopVolume[], key: string): Promise<FleetFigures> {
  const meanWrites = async (): Promise<number> =>
    (await Promise.all(volumes.map(deviceWritesOf))).reduce((sum, count) => sum + count) / volumes.length;
  let operations = 0;
  const window = await fleet.window(rate, async () => {
    const before = await meanWrites();
    await fleet.wait(windowSeconds);
    operations = (await meanWrites()) - before;
  });
  return {
    [`${key}Rate`]: window.acknowledgedPerSecond,
    [`${key}P50`]: percentileOf(window.writes, 50),
    [`${key}P99`]: percentileOf(window.writes, 99),
    [`${key}Operations`]: (operations * 1000) / (window.toMs - window.fromMs),
    [`${key}CheckpointTime`]: fleet.checkpointPercent([window]),
  };
}

export const fleetOnLimitedVolumes: Experiment = fleetExperiment({
  name: 'many small clients on limited volumes',
  how: `The load of row 1 at 1,000 records/s, after ${warmUpSeconds} s of warm-up. Each broker has ext4 with a journal on a loop device of its own. Checkpoints come after ${checkpointSeconds} s instead of 60 s, so that each window has one. A cgroup limits the direct writes and the syncs of the broker, but not the journal or the kernel's write-back. The kernel grants the operations in slices of time, and a broker that has used up a slice waits for the next. The device counts all writes, also empty ones that only flush`,
  regime: 'durable',
  pairsMax: 2,
  measures: inRow(3, ofCaudal(limits.flatMap(measuresOf))),
  async start(side, { share }, owned) {
    const volumes: LoopVolume[] = [];
    while (volumes.length < 3) volumes.push(await mountVolume(owned));
    const throttle = await throttleOperations(volumes, owned);
    const on = await side.freshFleetCluster(owned, {
      settings: {
        'log.flush.offset.checkpoint.interval.ms': `${Math.ceil(checkpointSeconds * 1000 * share)}`,
      },
      dataFolders: volumes.map(({ folder }) => join(folder, 'data')),
    });
    for (const pid of on.cluster.pids) await throttle.add(pid);
    const { fleet } = await Fleet.connect(on, { share }, owned);
    // The first checkpoint also syncs the new folders.
    await fleet.window(rate, () => Promise.all([fleet.wait(warmUpSeconds), fleet.untilCheckpointed()]));
    return async () => {
      const figures: FleetFigures = {};
      for (const limit of limits) {
        const key = keyOf(limit);
        await throttle.limit(limit);
        Object.assign(figures, await measure(fleet, volumes, key));
        figures[`${key}Factor`] = figures[`${key}P99`]! / figures[`${keyOf()}P99`]!;
      }
      await throttle.limit(undefined);
      return figures;
    };
  },
});
