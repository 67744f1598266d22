/** Runs `undeleting-cluster.ts` under faults that the seed determines. */
import { disturb, someFaults } from '../cluster/faults.ts';
import { type Run, runUnderFaults } from '../world/run-under-faults.ts';
import { UndeletingCluster } from './undeleting-cluster.ts';

/** A jump of the clock would end transactions that the model expects to commit. Bit rot follows one topic by its name. */
const unsuitable = ['clock jump', 'bit rot', 'group member killed'];

export const run = (seed: number, kinds: readonly string[] = []): Promise<Run> =>
  runUnderFaults(seed, 'test/sim/undelete/undelete.test.ts', async (world, onFault) => {
    const { prng } = world;
    const cluster = new UndeletingCluster(world, prng.chance(0.15) ? 5 : 3);
    await cluster.begin();
    const some = someFaults(cluster, prng.between(1, 5)).filter((name) => !unsuitable.includes(name));
    const names = kinds.length > 0 ? kinds : [prng.pick(['kill', 'power cut during a write']), ...some];
    cluster.hasFullDisks = names.includes('full disk');
    for (let count = prng.between(4, 12); count > 0; count--) {
      await world.sleep(prng.below(3_000));
      onFault(disturb(cluster, names));
    }
    return cluster.settle();
  });
