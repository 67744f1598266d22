/** Row 89: a broker of a cluster with a bucket starts on an empty disk, while clients write. */
import { takeRestorePoint } from '../../client/admin/restore-points.ts';
import { ownClient } from '../../test/support/own-client.ts';
import { removeFolder } from '../../test/support/process.ts';
import { withBucket } from '../bench-bucket.ts';
import type { BrokerCluster } from '../broker-cluster.ts';
import type { Experiment, Measure, Reading } from '../experiment.ts';
import { produceLoad } from '../load-tools.ts';
import { batchOf16Kilobytes } from '../produce-experiment.ts';

const partitions = 100;
const smallBytes = 2e9;
const largeBytes = 20e9;
const config = { 'remote.storage.enable': 'true', 'local.retention.bytes': String(32 << 20) };
/** The load tool knows only the first leader. */
const longSession = { 'broker.session.timeout.ms': '60000' };
const load = { ...batchOf16Kilobytes, partitions, acks: -1 } as const;
/** 10 MB/s, in steps that reach each partition equally. */
const steadyLoad = { ...load, rate: 625, depth: 64, seconds: 0.48 };
const fillLoad = {
  ...load,
  recordsPerBatch: 8 * load.recordsPerBatch,
  depth: 8,
  connections: 4,
  seconds: 600,
};

const inSync = (key: string, retained: string): Measure => ({
  key,
  row: 89,
  unit: 's',
  metric: `replaced broker in sync, ${retained}`,
  target: { ratio: 'at most', value: Infinity, absoluteAtMost: 15 },
  oursOnly: true,
});

/** Returns the seconds from the start of its process until the last broker is in sync. */
async function replace(cluster: BrokerCluster, topic: string): Promise<number> {
  const id = cluster.ids.at(-1)!;
  const { peer } = cluster.broker(id);
  const write = async (): Promise<void> =>
    void (await produceLoad(cluster.first.port, { ...steadyLoad, topic }));
  await peer.stop();
  await removeFolder(peer.dataFolder);
  await cluster.untilInSync([topic], cluster.others(id), write);
  const started = performance.now();
  await Promise.all([peer.start(), cluster.untilInSync([topic], cluster.ids, write)]);
  return (performance.now() - started) / 1000;
}

async function measure(cluster: BrokerCluster, share: number): Promise<Reading> {
  const { first: leader, ids } = cluster;
  const topic = await leader.createTopic({ partitions, regime: 'durable', config });
  const reassign = async (replicas: readonly number[]): Promise<void> => {
    await leader.withClient((client) => client.reassign(topic, partitions, replicas));
    await cluster.untilInSync([topic], replicas);
  };
  const upload = async (): Promise<void> => {
    const client = ownClient(leader.peer.bootstrap);
    await takeRestorePoint(client).finally(() => client.close());
  };

  await produceLoad(leader.port, { ...fillLoad, topic, maxBytes: smallBytes * share });
  const replacedPending = await replace(cluster, topic);
  await upload();
  const replacedSmall = await replace(cluster, topic);

  // With one replica, the rest is written in a third of the time.
  await reassign(ids.slice(0, 1));
  await produceLoad(leader.port, { ...fillLoad, topic, maxBytes: (largeBytes - smallBytes) * share });
  await upload();
  await reassign(ids);
  return { figures: { replacedSmall, replacedLarge: await replace(cluster, topic), replacedPending } };
}

export const replacedBroker: Experiment = {
  name: 'replaced broker',
  how: `three brokers, and Garage, which compresses the records well. A tiered topic has 100 partitions with 32 MiB of local retention each, and gets 10 MB/s with acks=all. A follower stops, and starts on an empty disk: first with ${smallBytes / 1e9} GB that wait for their upload, then with these and with ${largeBytes / 1e9} GB in the bucket. The time counts from the start of its process`,
  regime: 'durable',
  usesSharedBrokers: false,
  pairsMax: 1,
  warmUp: false,
  measures: [
    inSync('replacedSmall', `${smallBytes / 1e9} GB in the bucket`),
    inSync('replacedLarge', `${largeBytes / 1e9} GB in the bucket`),
    {
      ...inSync('replacedPending', `${smallBytes / 1e9} GB not uploaded yet`),
      limit:
        'Records that wait for their upload must be uploaded or copied first. Garage needs about as much processor time for an upload as the broker.',
    },
  ],
  async run(side, { share }) {
    if (!side.ours) return { figures: {} };
    return withBucket('direct', async ({ settings }) => {
      const cluster = await side.freshCluster({ settings: { ...settings, ...longSession } });
      return measure(cluster, share).finally(() => cluster.remove());
    });
  },
};
