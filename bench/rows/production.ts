/** Row 44: the settings that production runs. A real client writes compressed records over TLS to three replicas. */
import { setTimeout as sleep } from 'node:timers/promises';
import { setScramCredential } from '../../client/admin/scram-credentials.ts';
import { nodeCryptography } from '../../common/os/cryptography.ts';
import { ownClient } from '../../test/support/own-client.ts';
import { until } from '../../test/support/until.ts';
import { topicConfigs } from '../broker.ts';
import type { Experiment, Reading, Size } from '../experiment.ts';
import { Flood, floodLogin } from '../overload/flood.ts';
import { FloodedTopic } from '../overload/flooded-topic.ts';
import { costsOf } from '../process-facts.ts';
import { type Regime, regimeOf, regimes, regimeText } from '../produce-experiment.ts';
import type { Side } from '../side.ts';
import { untilFilesAreRemoved } from '../warm-up.ts';

const row = 44;
const recordBytes = 1000;
let topics = 0;

async function measure(side: Side, { seconds }: Size, key: string, regime: Regime): Promise<Reading> {
  const on = await side.fleetCluster();
  const { cluster } = on;
  await using owned = new AsyncDisposableStack();
  const client = owned.adopt(ownClient(cluster.bootstrap), (one) => one.close());
  await setScramCredential(client, nodeCryptography, { ...floodLogin, mechanism: 'SCRAM-SHA-256' });
  const name = `production-${topics++}`;
  const configs = topicConfigs[side.kind][regimeOf(side, regime)];
  const topic = await FloodedTopic.create(cluster, { name, partitions: 12, replicas: 3, configs }, owned);
  const kind = { client: 'franz-go', recordBytes, acks: 'all', isSecure: true, compresses: true } as const;
  const flood = await Flood.start(on, { ...kind, topic: name }, owned);
  await flood.moderately();
  // The producers log in, and fill their buffers.
  await until('the producers write', async () => (await topic.rateDuring(0.2, recordBytes)) > 0);
  await sleep(seconds * 500);
  const { result: rate, cpuSeconds } = await costsOf(cluster.pids, () =>
    topic.rateDuring(2 * seconds, recordBytes),
  );
  await flood.stop();
  return {
    figures: { [`${key}Rate`]: rate, [`${key}PerCore`]: (rate * 2 * seconds) / cpuSeconds },
    cleanUp: () => cluster.first.deleteTopic(name),
  };
}

const production = (key: string, title: string, regime: Regime, how: string): Experiment => ({
  name: `TLS, lz4 and three replicas, ${title}`,
  how,
  regime: regimeText(regime),
  usesSharedBrokers: false,
  usesSharedClusters: true,
  measures: [
    { key: `${key}Rate`, row, unit: 'MB/s', metric: 'rate before compression' },
    { key: `${key}PerCore`, row, unit: 'MB/s', metric: 'that rate for each busy core' },
  ],
  run: (side, size) => measure(side, size, key, regime),
  afterWarmUp: untilFilesAreRemoved,
});

const how =
  'Two idempotent producers of franz-go write JSON records of 1,000 bytes at full speed, with lz4, TLS 1.3, SCRAM and acks=all. The three brokers lead four partitions each. Replication stays plain. The producers take a large part of the two cores, so the rate for each busy core tells more than the rate';

export const productionRows: readonly Experiment[] = [
  production('productionSynced', 'both sync', regimes.bothSync, how),
  production('productionUnsynced', 'neither syncs', regimes.neitherSyncs, 'as row 44 when both sync'),
  production('production', 'defaults', regimes.defaults, 'as row 44 when both sync'),
];
