/** Runs a cluster with replicated partitions, under faults that the seed determines. */
import { type Run, runUnderFaults } from '../world/run-under-faults.ts';
import { disturb } from './faults.ts';
import { ReplicasUnderFaults } from './replicas-under-faults.ts';

const faultPauseMsMax = 1_000;

export const run = (seed: number): Promise<Run> =>
  runUnderFaults(seed, 'test/sim/replication/replication.test.ts', async (world, onFault) => {
    const { prng } = world;
    const cluster = new ReplicasUnderFaults(world);
    await cluster.begin();
    for (let count = prng.between(5, 30); count > 0; count--) {
      await world.sleep(prng.below(faultPauseMsMax));
      onFault(disturb(cluster));
    }
    return cluster.settle();
  });
