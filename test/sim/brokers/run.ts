/** Runs three clusters in one simulated world, under faults that the seed determines. */
import { type Run, runUnderFaults } from '../world/run-under-faults.ts';
import { ClusterUnderFaults } from './cluster-under-faults.ts';

const faultPauseMsMax = 3_000;

export const run = (seed: number): Promise<Run> =>
  runUnderFaults(seed, 'test/sim/brokers/brokers.test.ts', async (world, onFault) => {
    const { prng } = world;
    const clusters = [1, 2, 3].map((subnet) => new ClusterUnderFaults(world, `10.0.${subnet}`));
    for (let count = prng.between(4, 16); count > 0; count--) {
      await world.sleep(prng.below(faultPauseMsMax));
      onFault(prng.pick(clusters).disturb());
    }
    world.network.heal();
    const acknowledgements = await Promise.all(clusters.map((cluster) => cluster.settle()));
    return acknowledgements.reduce((sum, count) => sum + count, 0);
  });
