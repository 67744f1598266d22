/** The faults of a bucket, and the operations that move the starts of a tiered topic. They add to those of `../cluster/faults.ts`. */
import { alterConfigs } from '../../../client/admin/configs.ts';
import type { Fault } from '../cluster/faults.ts';
import { type FaultyCluster, orders } from '../cluster/faulty-cluster.ts';
import type { BucketFaults, SimBucket } from '../world/sim-bucket.ts';
import { type ObjectInvariants, replicaOn } from './object-invariants.ts';

interface ClusterWithBucket extends FaultyCluster {
  readonly bucket: SimBucket;
  readonly invariants: ObjectInvariants;
  harm(key: string): () => void;
  deleteBefore(partition: number, offset: number): Promise<void>;
}

type TieredFault = Fault<ClusterWithBucket>;
type Settings = Readonly<Record<string, string>>;

export const uncleanElection = 'unclean election';

/** Undoes each of `changes`. */
export const usualSettings: Settings = {
  'remote.storage.enable': 'true',
  'remote.log.copy.disable': 'false',
  'remote.copy.lag.ms': '0',
  'local.retention.ms': '500',
};

const changes: readonly Settings[] = [
  { 'remote.log.copy.disable': 'true', 'local.retention.ms': '-2' },
  { 'local.retention.ms': '-2' },
  { 'local.retention.ms': '4000', 'remote.copy.lag.ms': '2000' },
];

export async function change({ admin: { cluster } }: ClusterWithBucket, settings: Settings): Promise<void> {
  const set = new Map(Object.entries({ ...usualSettings, ...settings }));
  await cluster.retry(() =>
    alterConfigs(cluster, { type: 'topic', name: orders.topic }, { set, remove: [] }),
  );
}

async function changeFor(cluster: ClusterWithBucket, settings: Settings, durationMs: number): Promise<void> {
  await change(cluster, settings);
  await cluster.world.sleep(durationMs);
  await change(cluster, {});
}

const often =
  (...kinds: readonly (keyof BucketFaults)[]): TieredFault =>
  async ({ bucket: { faults }, prng, world }, durationMs) => {
    for (const kind of kinds) faults[kind] = prng.pick([0.2, 0.5, 0.9]);
    await world.sleep(2_000 + durationMs);
    for (const kind of kinds) faults[kind] = 0;
  };

/** Somebody else removes or damages an object, often the first one. It comes back, as from a versioned bucket. */
const harm: TieredFault = async (cluster, durationMs) => {
  const { prng, invariants } = cluster;
  const objects = invariants.objectsOf(prng.below(orders.partitions), cluster.bucket.keys());
  if (objects.length === 0) return;
  const repair = cluster.harm(prng.chance(0.5) ? objects[0]!.key : prng.pick(objects).key);
  await cluster.world.sleep(5_000 + durationMs);
  repair();
};

export const tieredFaults: Readonly<Record<string, TieredFault>> = {
  outage: ({ bucket }, durationMs) => bucket.refuseFor(durationMs),
  'burst of 503': ({ bucket }, durationMs) => bucket.refuseFor(durationMs, 'throttled'),
  'expired credentials': ({ bucket }, durationMs) => bucket.refuseFor(durationMs, 'credentials'),
  'failing requests': often('throttled', 'cutBody'),
  'slow bodies': often('slowBody'),
  'lost responses': often('lostResponse'),
  'late requests': often('lateEffect', 'flippedUpload'),
  'flipped bits': often('flippedUpload', 'flippedDownload'),
  'short pages': often('shortPage'),
  'harmed object': harm,
  'deleted records': async (cluster) => {
    const partition = cluster.prng.below(orders.partitions);
    const { written, highestStart } = cluster.invariants.partitions[partition]!;
    await cluster.deleteBefore(
      partition,
      cluster.prng.between(highestStart, Math.max(highestStart, written.committed.length)),
    );
  },
  'changed settings': (cluster, durationMs) => changeFor(cluster, cluster.prng.pick(changes), durationMs),
  'tiering turned off': (cluster, durationMs) => {
    cluster.invariants.mayAbandon = true;
    return changeFor(
      cluster,
      { 'remote.storage.enable': 'false', 'remote.log.delete.on.disable': 'true' },
      durationMs,
    );
  },
  // A follower returns when the leader has gone on without it, and has failed.
  [uncleanElection]: async (cluster, durationMs) => {
    const { prng, servers, world } = cluster;
    const partition = prng.below(orders.partitions);
    const follower = servers.find((server) => replicaOn(server, partition)?.follower !== undefined);
    follower?.kill(20_000);
    await world.sleep(6_000 + durationMs / 2);
    if (!cluster.isSettling) cluster.invariants.leaderOf(partition)?.kill(12_000);
    follower?.startAtOnce();
  },
};
