/** Runs the whole product. The seed selects its features, the faults, and the actions of the administrator. */
import { listingLimits } from '../../../broker/features/bucket/rules/listing-limits.ts';
import { type Run, runUnderFaults } from '../world/run-under-faults.ts';
import { Account } from './account/account.ts';
import { holdingsOf } from './account/holdings.ts';
import { actions } from './admin/actions.ts';
import { leak, tinyBudgets } from './budgets.ts';
import { choices, disturb, faults } from './choices.ts';
import { SentValues } from './clients/sent-values.ts';
import { runTwoClusters } from './mirror/mirror-run.ts';
import { ProductCluster, type ProductRunParts } from './product-cluster.ts';
import { replayOf } from './replay.ts';
import {
  atTarget,
  fileRanges,
  loseLeader,
  offsetGaps,
  repairs,
  type Setup,
  setupOf,
  splitFrames,
  tried,
} from './setup.ts';
import { Prng } from '../../../common/base/prng.ts';

export interface ProductRun extends Run {
  /** How often the run has met each situation. */
  readonly cases: ReadonlyMap<string, number>;
}

const { pageKeys } = listingLimits;
const runMsMax = 1_800_000;

async function administer({ desk, setup, prng, world, note, count }: ProductCluster): Promise<void> {
  if (setup.actions.length === 0) return world.sleep(20_000);
  const eachOnce = setup.actions.length === choices.actions.length ? prng.shuffle([...setup.actions]) : [];
  const plotted = setup.actions.filter((name) => setup.plot.includes(name));
  const drawn = Array.from({ length: prng.between(5, 9) - 2 * plotted.length }, () =>
    prng.pick(setup.actions),
  );
  for (const name of eachOnce.length > 0 ? eachOnce : prng.shuffle([...plotted, ...drawn])) {
    note(`administrator: ${name}`);
    count(tried(name));
    await actions[name]!(desk);
    await world.sleep(prng.below(5_000));
  }
}

async function runOneCluster(parts: ProductRunParts, setup: Setup): Promise<number> {
  const cluster = new ProductCluster(parts, setup);
  await cluster.begin();
  if (setup.features.has('tiny budgets')) parts.world.watch(leak(cluster));
  let isOver = false;
  const administration = administer(cluster).then(() => (isOver = true));
  const [work] = await Promise.all([disturb(cluster, setup.faults, faults, () => isOver), administration]);
  parts.note('end of the faults');
  const acknowledged = await cluster.settle(false, work);
  parts.account.check(await holdingsOf([cluster.desk]), parts.count);
  return acknowledged;
}

/** With `words`, the run has exactly the features, faults and actions that they name. */
export async function run(seed: number, words: readonly string[] = []): Promise<ProductRun> {
  const cases = new Map<string, number>();
  const count = (name: string, times = 1): void => void cases.set(name, (cases.get(name) ?? 0) + times);
  const story: Parameters<typeof runUnderFaults>[2] = (world, note) => {
    const setup = setupOf(world.prng, choices, words);
    note(`features: ${[...setup.features].join(', ')}`);
    if (setup.plot.length > 0) note(`plot: ${setup.plot.join(', ')}`);
    for (const name of setup.features) count(tried(name));
    if (!setup.features.has(splitFrames)) world.network.keepFramesWhole();
    if (setup.features.has(fileRanges))
      world.fileRanges = { prng: new Prng(seed), evictionChance: 0.05, count };
    if (setup.features.has('tiny budgets')) world.budgetTable = tinyBudgets(seed);
    // With small pages, short logs are listed like long ones.
    Object.assign(listingLimits, { pageKeys: seed % 4 === 0 ? 2 : pageKeys });
    const parts = { world, note, count, sent: new SentValues(), account: new Account() };
    return setup.features.has('mirror') ? runTwoClusters(parts, setup) : runOneCluster(parts, setup);
  };
  try {
    return { ...(await runUnderFaults(seed, replayOf(seed, words), story, runMsMax)), cases };
  } finally {
    Object.assign(listingLimits, { pageKeys });
  }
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

/** A reader keeps its own position through elections and restores. */
export const runWithOffsetGaps = (seed: number): Promise<ProductRun> =>
  run(seed, [offsetGaps, 'tiered', 'transactions', 'group', loseLeader, 'restore the newest point']);

/** A second cluster starts on the bucket of the first, and may take it. */
export const runWithSecondCluster = (seed: number): Promise<ProductRun> =>
  run(seed, ['tiered', 'start a second cluster']);

/** Disks damage partitions and write-ahead logs, and `caudal repair` mends them. */
export const runWithRepairs = (seed: number): Promise<ProductRun> => run(seed, ['group', ...repairs]);

/** Replicas keep records that elections take from them, and the administrator destroys some. */
export const runWithKeptRecords = (seed: number): Promise<ProductRun> =>
  run(seed, ['automatic elections', loseLeader, 'destroy kept records']);

/** Points stay for a recovery window, and the cluster comes back from one of them. */
export const runWithRecoveryWindow = (seed: number): Promise<ProductRun> =>
  run(seed, ['recovery window', 'frequent points', 'compacted', 'delete records', 'restore an older point']);

/** Topics and the cluster are restored from points that were taken amid commits. */
export const runWithCuts = (seed: number): Promise<ProductRun> =>
  run(seed, ['tiered', 'transactions', 'restore a topic', 'restore the newest point']);

/** Topics are erased from the restore points, which also have outdated files of a compacted topic. */
export const runWithErasure = (seed: number): Promise<ProductRun> =>
  run(seed, ['compacted', 'frequent points', 'erase a topic']);

/** Topics are folded, deleted and undeleted. */
export const runWithTopicChanges = (seed: number): Promise<ProductRun> =>
  run(seed, ['compacted', 'group', 'undelete', 'kill', 'fold', 'delete a topic']);

/** Leaders and followers write large runs once, while machines and disks fail. */
export const runWrittenOnce = (seed: number): Promise<ProductRun> =>
  run(seed, [
    'written once',
    'transactions',
    'undelete',
    'power cut during a write',
    'full disk',
    'delete records',
    'delete a topic',
  ]);

/** Racks and machines fail, and a restore places the replicas in them. */
export const runWithRacks = (seed: number): Promise<ProductRun> =>
  run(seed, ['racks', 'tiered', 'group', 'add partitions', 'restore the newest point']);

/** Brokers are sick or demoted, while others are killed. */
export const runWithSickness = (seed: number): Promise<ProductRun> =>
  run(seed, ['sickness', 'transactions', 'group', 'kill', 'add partitions']);

/** Partitions move for load, for shares and on request, beside a tiered topic, folds and transactions. */
export const runWithBalance = (seed: number): Promise<ProductRun> =>
  run(seed, ['balance', 'tiered', 'transactions', 'group', 'fold']);

/** A client leaks beside the others, and brokers are killed. */
export const runWithTinyBudgets = (seed: number): Promise<ProductRun> =>
  run(seed, ['tiny budgets', 'tiered', 'transactions', 'group', 'kill']);

/** Readers get ranges of files that compaction replaces and elections truncate. */
export const runWithFileRanges = (seed: number): Promise<ProductRun> =>
  run(seed, [fileRanges, 'compacted', 'transactions', 'group', 'kill', loseLeader]);

/** The schema registry with both kinds of losses. */
export const runWithRegistry = (seed: number): Promise<ProductRun> =>
  run(seed, ['registry', 'kill', 'isolated broker', loseLeader, 'restore an older point']);

const mirrorWords = ['mirror', 'transactions', 'kill', atTarget('kill')];

/** Producers and a group move to the target cluster of a mirror. */
export const runWithMove = (seed: number): Promise<ProductRun> =>
  run(seed, [
    ...mirrorWords,
    'tiered',
    'group',
    'forwarded writes',
    'cut link to the source',
    'pause the mirror',
    'move the group',
    'commit at the target',
    'delete records',
    'promote some topics',
    'failback',
  ]);

/** A standby of an old release of Kafka, with losses in both clusters. */
export const runWithFailover = (seed: number): Promise<ProductRun> =>
  run(seed, [
    ...mirrorWords,
    'compacted',
    'Kafka 2.0',
    'the source throttles',
    loseLeader,
    atTarget('restore the newest point'),
    'recover failed partitions',
    'stop the mirror',
  ]);
