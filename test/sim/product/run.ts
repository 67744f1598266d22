/** Runs the whole product. The seed selects its features, the faults, and the actions of the administrator. */
import { clusterFaults, disturbWith } from '../cluster/faults.ts';
import { type Run, runUnderFaults } from '../world/run-under-faults.ts';
import { actions } from './admin/actions.ts';
import { bucketFaults } from './bucket-faults.ts';
import { ProductCluster } from './product-cluster.ts';
import { loseLeader, setupOf } from './setup.ts';

export interface ProductRun extends Run {
  /** How often the run has met each situation. */
  readonly cases: ReadonlyMap<string, number>;
}

const faults = { ...clusterFaults, ...bucketFaults };
const choices = {
  clusterFaults: Object.keys(clusterFaults),
  bucketFaults: Object.keys(bucketFaults),
  actions: Object.keys(actions),
};
const runMsMax = 1_800_000;
/** An action may have to wait for a healthy cluster, so the faults end before the actions do. */
const faultsMax = 16;

async function administer({ desk, setup, prng, world, note }: ProductCluster): Promise<void> {
  if (setup.actions.length === 0) return world.sleep(20_000);
  const eachOnce = setup.actions.length === choices.actions.length ? prng.shuffle([...setup.actions]) : [];
  for (let left = eachOnce.length > 0 ? eachOnce.length : prng.between(5, 9); left > 0; left--) {
    const name = eachOnce.pop() ?? prng.pick(setup.actions);
    note(`administrator: ${name}`);
    await actions[name]!(desk);
    await world.sleep(prng.below(5_000));
  }
}

/** Resolves with the faults, some of which may not have ended yet. */
async function disturb(cluster: ProductCluster, isOver: () => boolean): Promise<Promise<void>[]> {
  const { setup, prng, world, note } = cluster;
  const pauseMsMax = prng.pick([2_000, 4_000, 10_000]);
  const work: Promise<void>[] = [];
  while (setup.faults.length > 0 && work.length < faultsMax) {
    await world.sleep(prng.below(pauseMsMax));
    if (isOver()) break;
    const name = prng.pick(setup.faults);
    note(name);
    work.push(disturbWith(cluster, faults[name]!));
  }
  return work;
}

/** With `words`, the run has exactly the features, faults and actions that they name. */
export async function run(seed: number, words: readonly string[] = []): Promise<ProductRun> {
  let cases: ProductRun['cases'] = new Map();
  const story: Parameters<typeof runUnderFaults>[2] = async (world, note) => {
    const setup = setupOf(world.prng, choices, words);
    note(`features: ${[...setup.features].join(', ')}`);
    const cluster = new ProductCluster(world, setup, note);
    ({ cases } = cluster);
    await cluster.begin();
    let isOver = false;
    const administration = administer(cluster).then(() => (isOver = true));
    const [work] = await Promise.all([disturb(cluster, () => isOver), administration]);
    note('end of the faults');
    return cluster.settle(false, work);
  };
  return { ...(await runUnderFaults(seed, 'test/sim/product/product.test.ts', story, runMsMax)), cases };
}

/** All kinds of topics and groups, and each action once. */
export const runWithAllActions = (seed: number): Promise<ProductRun> =>
  run(seed, [
    'tiered',
    'compacted',
    'plain',
    'transactions',
    'group',
    'queue',
    'letters',
    'undelete',
    'kill',
    ...choices.actions,
  ]);

export const runWithRecovery = (seed: number): Promise<ProductRun> =>
  run(seed, ['tiered', 'transactions', 'group', 'kill', loseLeader, 'restore the newest point']);

/** The schema registry with both kinds of losses. */
export const runWithRegistry = (seed: number): Promise<ProductRun> =>
  run(seed, ['registry', 'kill', 'isolated broker', loseLeader, 'restore an older point']);
