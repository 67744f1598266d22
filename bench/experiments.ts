/** All experiments in the order of their run: on the shared clusters, on the shared brokers, and with brokers of their own. */
import { agedLimited } from './aged/limited.ts';
import { powerCut } from './aged/power-cut.ts';
import { agedStarts } from './aged/starts.ts';
import { growths } from './balance/growth.ts';
import { skews } from './balance/skews.ts';
import type { Experiment } from './experiment.ts';
import { fleetOnOwnClusters, fleetOnSharedClusters } from './fleet/rows.ts';
import { operatorRows } from './operator/rows.ts';
import type { Options } from './options.ts';
import { backfills } from './overload/backfill.ts';
import { cpuFlood } from './overload/cpu-flood.ts';
import { distantFollower } from './overload/distant-follower.ts';
import { overload } from './overload/overload.ts';
import { replayAndKill } from './overload/replay-and-kill.ts';
import { overloadSignal } from './overload/signal.ts';
import { accidents } from './rows/accidents.ts';
import { catchUp } from './rows/catch-up.ts';
import { failover } from './rows/failover.ts';
import { fetch } from './rows/fetch.ts';
import { firstRead } from './rows/first-read.ts';
import { limitedVolume } from './rows/limited-volume.ts';
import { manyBrokers } from './rows/many-brokers.ts';
import { productionRows } from './rows/production.ts';
import { replicated } from './rows/replicated.ts';
import { sharedReplay } from './rows/shared-replay.ts';
import { sickBroker } from './rows/sick-broker.ts';
import { singleWrites } from './rows/single-writes.ts';
import { start } from './rows/start.ts';
import { unsyncedReplay } from './rows/unsynced-replay.ts';
import { writeCosts } from './rows/writes.ts';
import { busyLogs, killedBusyLogs } from './volumes/busy-logs.ts';
import { coldReplay } from './volumes/cold-replay.ts';
import { scrubbedWrites } from './volumes/scrubbed-writes.ts';
import { truncatingFailover } from './volumes/truncating-failover.ts';

export const experiments: readonly Experiment[] = [
  fleetOnSharedClusters,
  replicated,
  productionRows,
  catchUp,
  // Its kills make a JVM cold, so it is the last one on the shared clusters.
  failover,
  fleetOnOwnClusters,
  singleWrites,
  fetch,
  writeCosts,
  unsyncedReplay,
  sharedReplay,
  start,
  firstRead,
  limitedVolume,
  agedStarts,
  agedLimited,
  powerCut,
  busyLogs,
  sickBroker,
  manyBrokers,
  growths,
  skews,
  accidents,
  overload,
  replayAndKill,
  backfills,
  operatorRows,
  truncatingFailover,
  killedBusyLogs,
  scrubbedWrites,
  cpuFlood,
  coldReplay,
  overloadSignal,
  distantFollower,
].flat();

/** Applies the options ROWS and ONLY. */
export function selected(offered: readonly Experiment[], { rows, only }: Options): readonly Experiment[] {
  const known = new Set(offered.flatMap(({ measures }) => measures.map(({ row }) => row)));
  const unknown = [...(rows ?? [])].filter((row) => !known.has(row));
  if (unknown.length > 0) {
    const offers = [...known].toSorted((a, b) => a - b).join(', ');
    throw new Error(`this run has no row ${unknown.join(', ')}; its rows are ${offers}`);
  }
  const ofRows = offered.filter((experiment) =>
    experiment.measures.some((measure) => rows === undefined || rows.has(measure.row)),
  );
  const unused = only?.find((word) => !ofRows.some(({ name }) => name.includes(word)));
  if (unused !== undefined) throw new Error(`ONLY: no selected experiment has '${unused}' in its name`);
  return ofRows.filter(({ name }) => only?.some((word) => name.includes(word)) ?? true);
}
