/** Runs a cluster with a tiered topic, under faults of the bucket and of the brokers that the seed determines. */
import { clusterFaults, disturbWith, someFaults } from '../cluster/faults.ts';
import { type Run, runUnderFaults } from '../world/run-under-faults.ts';
import { TieredCluster } from './tiered-cluster.ts';
import { tieredFaults, uncleanElection } from './tiered-faults.ts';

export interface TieredRun extends Run {
  /** Number of batches and offsets that readers got from the bucket. */
  readonly remoteResults: number;
  readonly uncleanPartitions: number;
}

const faults = { ...clusterFaults, ...tieredFaults };
const unclean = { 'unclean.leader.election.enable': 'true', 'min.insync.replicas': '1' };
const retentions = [{}, {}, { 'retention.ms': '12000' }, { 'retention.bytes': '2000' }] as const;

/** The faults are of few kinds, so that these meet often. By default, the seed selects them, and even seeds end with a restore. */
export async function run(seed: number, kinds: readonly string[] = []): Promise<TieredRun> {
  let cluster!: TieredCluster;
  const result = await runUnderFaults(seed, 'test/sim/remote/remote.test.ts', async (world, onFault) => {
    const { prng } = world;
    const own = prng.shuffle(Object.keys(tieredFaults)).slice(0, prng.between(1, 4));
    const drawn = [
      ...own,
      ...someFaults({ prng }, prng.between(1, 4)),
      ...(prng.chance(0.2) ? [uncleanElection] : []),
    ];
    const names = kinds.length > 0 ? kinds : drawn;
    // The check of retention by time needs one clock.
    const retention = names.includes('clock jump') ? {} : prng.pick(retentions);
    const configs = { ...retention, ...(names.includes(uncleanElection) && unclean) };
    cluster = new TieredCluster(world, configs, kinds.length === 0 && seed % 2 === 0);
    await cluster.begin();
    const work: Promise<void>[] = [];
    for (let count = prng.between(6, 16); count > 0; count--) {
      await world.sleep(prng.below(3_000));
      const name = prng.pick(names);
      onFault(name);
      work.push(disturbWith(cluster, faults[name]!));
    }
    await world.sleep(prng.below(10_000));
    onFault('end of the faults');
    return cluster.settle(false, work);
  });
  const uncleanPartitions = cluster.invariants.partitions.filter(({ written }) => written.isUnclean).length;
  return { ...result, remoteResults: cluster.reader.remoteResults, uncleanPartitions };
}
