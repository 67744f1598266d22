/**
 * All experiments in the order of their run: first those on the shared, warmed-up brokers, then those with brokers of their own.
 */
import { agedLimited } from './aged/limited.ts';
import { powerCuts } from './aged/power-cut.ts';
import { agedStarts } from './aged/starts.ts';
import { firstRead } from './costs/first-read.ts';
import { writeCosts } from './costs/writes.ts';
import type { Experiment } from './experiment.ts';
import { neighbours } from './neighbours/rows.ts';
import { unsyncedReplay } from './neighbours/unsynced-replay.ts';
import type { Options } from './options.ts';
import { accidents } from './rows/accidents.ts';
import { brokerCount } from './rows/broker-count.ts';
import { bucketReaders } from './rows/bucket-readers.ts';
import { catchUp } from './rows/catch-up.ts';
import { clusterFailures } from './rows/cluster-failures.ts';
import { clusterFootprint } from './rows/cluster-footprint.ts';
import { compaction } from './rows/compaction.ts';
import { durable } from './rows/durable.ts';
import { fetch } from './rows/fetch.ts';
import { groupRows } from './rows/groups.ts';
import { latency } from './rows/latency.ts';
import { longTurns } from './rows/long-turns.ts';
import { manyPartitions } from './rows/many-partitions.ts';
import { mirrorRows } from './rows/mirror.ts';
import { oldClients } from './rows/old-clients.ts';
import { offsets } from './rows/offsets.ts';
import { perCoreOfOneBroker, perCoreOfThreeBrokers } from './rows/per-core.ts';
import { perfTests } from './rows/perf-test.ts';
import { performanceLevels } from './rows/performance-level.ts';
import { registryRows } from './rows/registry.ts';
import { replacedBroker } from './rows/replaced-broker.ts';
import { replicated } from './rows/replicated.ts';
import { restore } from './rows/restore.ts';
import { shareGroups } from './rows/share.ts';
import { sickBroker } from './rows/sick-broker.ts';
import { start } from './rows/start.ts';
import { tls } from './rows/tls.ts';
import { volumeRows } from './volumes/rows.ts';
import { manyCopies } from './points/many-copies.ts';

export const experiments: readonly Experiment[] = [
  latency,
  durable,
  fetch,
  writeCosts,
  unsyncedReplay,
  perCoreOfOneBroker,
  start,
  firstRead,
  volumeRows,
  agedStarts,
  agedLimited,
  powerCuts,
  longTurns,
  groupRows,
  compaction,
  offsets,
  replicated,
  perCoreOfThreeBrokers,
  catchUp,
  perfTests,
  clusterFailures,
  sickBroker,
  accidents,
  clusterFootprint,
  brokerCount,
  manyPartitions,
  replacedBroker,
  bucketReaders,
  restore,
  manyCopies,
  shareGroups,
  performanceLevels,
  oldClients,
  registryRows,
  mirrorRows,
  neighbours,
  tls,
].flat();

/** Applies the options ROWS and ONLY. */
export function selected(offered: readonly Experiment[], { rows, only }: Options): readonly Experiment[] {
  const known = new Set(offered.flatMap(({ measures }) => measures.map(({ row }) => row)));
  const unknown = [...(rows ?? [])].filter((row) => !known.has(row));
  if (unknown.length > 0) {
    throw new Error(`this comparison has no row ${unknown.join(', ')}; see docs/internals/benchmarks.md`);
  }
  const ofRows = offered.filter((experiment) =>
    experiment.measures.some((measure) => rows === undefined || rows.has(measure.row)),
  );
  const unused = only?.find((word) => !ofRows.some(({ name }) => name.includes(word)));
  if (unused !== undefined) throw new Error(`ONLY: no selected experiment has '${unused}' in its name`);
  return ofRows.filter(({ name }) => only?.some((word) => name.includes(word)) ?? true);
}
