/** Runs a cluster of whole brokers, under faults that the seed determines. */
import type { Prng } from '../../../common/base/prng.ts';
import { type Run, runUnderFaults } from '../world/run-under-faults.ts';
import type { SimWorld } from '../world/sim-world.ts';
import { BrokersUnderFaults } from './brokers-under-faults.ts';
import { CompactedCluster } from './compacted-cluster.ts';
import { canLoseBroker, disturb, someFaults } from './faults.ts';
import type { FaultyCluster } from './faulty-cluster.ts';

export interface ClusterRun extends Run {
  readonly leaderChanges: number;
}

interface Pace {
  readonly clusterOf: (world: SimWorld, brokers: number) => FaultyCluster;
  /** The kinds of faults, or their number. */
  readonly kinds: readonly string[] | number;
  readonly faults: number;
  /** Longest pause between two faults. */
  readonly pauseMsMax: number;
  /** More faults follow until the run is this long. */
  readonly durationMsMin?: number;
}

const limitMs = 7_200_000;
/** The network splits frames in each fourth seed. */
const splitEvery = 4;

async function runAt(seed: number, testFile: string, paceOf: (prng: Prng) => Pace): Promise<ClusterRun> {
  let leaderChanges = 0;
  const result = await runUnderFaults(
    seed,
    `CAUDAL_SEED=${seed} node --test ${testFile}`,
    async (world, onFault) => {
      const { prng } = world;
      if (seed % splitEvery !== 0) world.network.keepFramesWhole();
      const brokers = prng.chance(0.2) ? 5 : 3;
      const { kinds, faults, pauseMsMax, durationMsMin = 0, clusterOf } = paceOf(prng);
      const cluster = clusterOf(world, brokers);
      await cluster.begin();
      const names = typeof kinds === 'number' ? someFaults(cluster, kinds) : kinds;
      for (let count = faults; count > 0 || world.timers.nowMs < durationMsMin; count--) {
        await world.sleep(prng.below(pauseMsMax));
        onFault(disturb(cluster, names));
      }
      const acknowledgements = await cluster.settle(
        cluster.servers.length > 1 && canLoseBroker(cluster, names),
      );
      leaderChanges = cluster.agreement.leaderChanges;
      return acknowledgements;
    },
    limitMs,
  );
  return { ...result, leaderChanges };
}

/** A short run with many faults and busy clients. The faults are of few kinds, so that these meet often. By default, the seed selects them. */
export const run = (seed: number, kinds: readonly string[] = []): Promise<ClusterRun> =>
  runAt(seed, 'test/sim/cluster/cluster.test.ts', (prng) => ({
    kinds: kinds.length > 0 ? kinds : prng.between(1, 6),
    faults: prng.between(3, 15),
    pauseMsMax: prng.pick([300, 1_000, 3_000]),
    clusterOf: (world, brokers) =>
      new BrokersUnderFaults(world, brokers, { writePauseMsMax: 500, calmness: 1, patience: 1 }),
  }));

/** The faults that need no other broker. */
const faultsOfOne: readonly string[] = [
  'kill',
  'kill and start at once',
  'stop',
  'pause',
  'power cut during a write',
  'cut link',
  'cut connection',
  'slow link',
  'slow disk',
  'clock jump',
  'group member killed',
];

/** A run with a single broker. */
export const runAlone = (seed: number): Promise<ClusterRun> =>
  runAt(seed, 'test/sim/cluster/single-broker.test.ts', (prng) => ({
    kinds: faultsOfOne,
    faults: prng.between(4, 16),
    pauseMsMax: 3_000,
    clusterOf: (world) =>
      new BrokersUnderFaults(world, 1, { writePauseMsMax: 500, calmness: 1, patience: 1 }),
  }));

/** A run with a compacted topic. Three kinds of faults keep replicas away, and the seed selects two more. */
export const runCompacted = (seed: number): Promise<ClusterRun> =>
  runAt(seed, 'test/sim/cluster/compaction.test.ts', (prng) => ({
    kinds: ['kill', 'stop', 'isolated broker', ...someFaults({ prng }, 2)],
    faults: prng.between(4, 10),
    pauseMsMax: 6_000,
    clusterOf: (world, brokers) => new CompactedCluster(world, brokers),
  }));

/** One hour. The cluster recovers from most faults before the next one. */
export const runHour = (seed: number): Promise<ClusterRun> =>
  runAt(seed, 'test/sim/cluster/hour.long.test.ts', (prng) => ({
    kinds: prng.between(10, 20),
    faults: 100,
    durationMsMin: 3_600_000,
    pauseMsMax: 60_000,
    clusterOf: (world, brokers) =>
      new BrokersUnderFaults(world, brokers, { writePauseMsMax: 6_000, calmness: 40, patience: 3 }),
  }));
