/** Runs a share group on whole brokers, under faults that the seed determines. */
import { disturb, someFaults } from '../cluster/faults.ts';
import { type Run, runUnderFaults } from '../world/run-under-faults.ts';
import type { QueueCase } from './queue-scene.ts';
import { ShareCluster } from './share-cluster.ts';

export interface ShareRun extends Run {
  readonly cases: ReadonlyMap<QueueCase, number>;
}

/** The words turn on rules of the group (`someRules`), and select the changes of the administrator. */
export async function run(seed: number, words: readonly string[] = []): Promise<ShareRun> {
  let cases: ShareRun['cases'] = new Map();
  const result = await runUnderFaults(seed, 'test/sim/share/share.test.ts', async (world, onFault) => {
    const { prng } = world;
    const cluster = new ShareCluster(world, words, onFault);
    ({ cases } = cluster);
    onFault(`rules: ${JSON.stringify(cluster.rules)}`);
    await cluster.begin();
    const names = [
      'group member killed',
      prng.pick(['kill', 'isolated broker', 'pause', 'power cut of all brokers during a write']),
      ...someFaults(cluster, prng.between(1, 3)),
    ];
    const pauseMsMax = prng.pick([1_000, 2_000, 4_000]);
    for (let count = prng.between(5, 12); count > 0; count--) {
      await world.sleep(prng.below(pauseMsMax));
      onFault(disturb(cluster, names));
    }
    await world.sleep(prng.below(pauseMsMax));
    return cluster.settle();
  });
  return { ...result, cases };
}
