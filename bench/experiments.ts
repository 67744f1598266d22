/**
 * All experiments in the order of their run: first those on the shared, warmed-up brokers, then those with brokers of their own.
 */
import type { Experiment } from './experiment.ts';
import { neighbours } from './neighbours/rows.ts';
import { accessRules } from './rows/access-rules.ts';
import { batched } from './rows/batched.ts';
import { bucketReaders } from './rows/bucket-readers.ts';
import { catchUp } from './rows/catch-up.ts';
import { clusterFailures } from './rows/cluster-failures.ts';
import { clusterFootprint } from './rows/cluster-footprint.ts';
import { compaction } from './rows/compaction.ts';
import { consoleRows } from './rows/console.ts';
import { durable } from './rows/durable.ts';
import { endToEnd } from './rows/end-to-end.ts';
import { fetch } from './rows/fetch.ts';
import { footprint } from './rows/footprint.ts';
import { groupRows } from './rows/groups.ts';
import { kubernetes } from './rows/kubernetes.ts';
import { latency } from './rows/latency.ts';
import { longTurns } from './rows/long-turns.ts';
import { manyPartitions } from './rows/many-partitions.ts';
import { mirrorRows } from './rows/mirror.ts';
import { oldClients } from './rows/old-clients.ts';
import { operator } from './rows/operator.ts';
import { offsets } from './rows/offsets.ts';
import { partitionCounts } from './rows/partitions.ts';
import { perCoreOfOneBroker, perCoreOfThreeBrokers } from './rows/per-core.ts';
import { perfTests } from './rows/perf-test.ts';
import { performanceLevels } from './rows/performance-level.ts';
import { registryRows } from './rows/registry.ts';
import { replacedBroker } from './rows/replaced-broker.ts';
import { replicated } from './rows/replicated.ts';
import { restore } from './rows/restore.ts';
import { shareGroups } from './rows/share.ts';
import { smallDisk } from './rows/small-disk.ts';
import { smallServers } from './rows/small-servers.ts';
import { start } from './rows/start.ts';
import { sustained } from './rows/sustained.ts';
import { testBroker } from './rows/test-broker.ts';
import { tls } from './rows/tls.ts';
import { transactions } from './rows/transactions.ts';
import { unbatched } from './rows/unbatched.ts';

export const experiments: readonly Experiment[] = [
  unbatched,
  latency,
  batched,
  durable,
  fetch,
  perCoreOfOneBroker,
  endToEnd,
  sustained,
  footprint,
  start,
  testBroker,
  partitionCounts,
  longTurns,
  groupRows,
  compaction,
  offsets,
  replicated,
  perCoreOfThreeBrokers,
  catchUp,
  perfTests,
  clusterFailures,
  clusterFootprint,
  manyPartitions,
  replacedBroker,
  bucketReaders,
  smallDisk,
  restore,
  transactions,
  shareGroups,
  performanceLevels,
  accessRules,
  oldClients,
  registryRows,
  mirrorRows,
  neighbours,
  smallServers,
  tls,
  consoleRows,
  operator,
  kubernetes,
].flat();
