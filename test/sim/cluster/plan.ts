/**
 * The plan of a run: its features, and its faults as a list of actions. A seed draws only a few kinds of
 * each, so that these meet often. A plan is plain JSON, and stays valid without any of its features or
 * actions.
 */
import { Prng } from '../../../common/base/prng.ts';
import { quoted } from '../product/replay.ts';
import { bitRot } from './faults.ts';
import { faultsOfOne, plainFaults } from './plain-faults.ts';

/** Each feature with the share of the seeds that draw it. */
const featureShares = {
  'retention by time': 0.3,
  'retention by size': 0.25,
  DeleteRecords: 0.3,
  compaction: 0.4,
  'short expiries': 0.25,
  'frequent checkpoints': 0.4,
  'large runs': 0.4,
  'large records': 0.15,
  'small budgets': 0.15,
  'classic group': 0.35,
  'consumer group': 0.25,
  'transactions 1': 0.35,
  'transactions 2': 0.35,
  'rival producers': 0.15,
  'short-lived topic': 0.05,
  'split frames': 0.08,
  'one broker': 0.15,
  'five brokers': 0.06,
  'absent broker': 0.1,
  'last power cut': 0.25,
  'long faults': 0.06,
} as const;

export type ClusterFeature = keyof typeof featureShares;

export const clusterFeatures = Object.keys(featureShares) as readonly ClusterFeature[];
export const clusterWords: readonly string[] = [...clusterFeatures, ...Object.keys(plainFaults)];

export interface PlannedFault {
  /** From the start of the clients. */
  readonly atMs: number;
  readonly fault: string;
  readonly durationMs: number;
  /** It selects the victim. */
  readonly seed: number;
}

export interface ClusterPlan {
  readonly seed: number;
  readonly features: readonly ClusterFeature[];
  readonly actions: readonly PlannedFault[];
  /** All faults end at this time. */
  readonly endMs: number;
  /** Factor for the pauses of clients. */
  readonly calmness: number;
}

export interface PlanSize {
  readonly kinds: number;
  readonly faults: number;
  /** Longest pause between two faults. */
  readonly pauseMsMax: number;
  readonly calmness: number;
}

const planSalt = 0x91a4_0000;
/** With these, the run needs a majority of right clocks. */
const timedFeatures: readonly ClusterFeature[] = ['retention by time', 'compaction', 'short expiries'];

function possibleFaults(features: readonly ClusterFeature[]): string[] {
  const isTimed = timedFeatures.some((feature) => features.includes(feature));
  return (features.includes('one broker') ? faultsOfOne : Object.keys(plainFaults))
    .filter((name) => name !== 'clock jump' || !isTimed)
    .filter((name) => name !== 'leak' || features.includes('small budgets'))
    .filter(
      (name) => name !== 'group member killed' || features.some((feature) => feature.endsWith('group')),
    );
}

/** The other brokers go on during such a fault, so retention and compaction leave its victim behind. */
const oneAfterAnother = (actions: readonly PlannedFault[]): PlannedFault[] =>
  actions.slice(0, 4).map((action, at) => ({ ...action, atMs: 2_000 + 7_000 * at, durationMs: 6_000 }));

/** If `words` name features, the plan has exactly these. The same holds for faults. */
export function planOf(seed: number, words: readonly string[] = [], size?: PlanSize): ClusterPlan {
  const prng = new Prng(seed ^ planSalt);
  const namedFaults = words.filter((word) => word in plainFaults);
  const needsCluster = namedFaults.some((name) => !faultsOfOne.includes(name));
  const drawn = clusterFeatures
    .filter((feature) => prng.chance(featureShares[feature]))
    .filter((feature) => feature !== 'one broker' || !needsCluster);
  const named = clusterFeatures.filter((feature) => words.includes(feature));
  const chosen = named.length > 0 ? named : drawn;
  const features = chosen.filter((feature) => feature !== 'five brokers' || !chosen.includes('one broker'));
  const { kinds, faults, pauseMsMax, calmness } = size ?? {
    kinds: prng.between(2, 5),
    faults: prng.between(4, 9),
    pauseMsMax: prng.pick([400, 1_500, 3_000]),
    calmness: 1,
  };
  const drawnFaults = prng.shuffle(possibleFaults(features)).slice(0, kinds);
  if (!features.includes('one broker') && prng.chance(0.2)) drawnFaults.push('sick broker');
  if (!features.includes('one broker') && prng.chance(0.25)) drawnFaults.push(bitRot);
  if (features.includes('small budgets')) drawnFaults.push('leak');
  if (features.some((feature) => feature.endsWith('group')) && prng.chance(0.4))
    drawnFaults.push('group member killed');
  // A sick clock beside one that has jumped would leave no majority.
  const usable = drawnFaults.filter((name) => name !== 'clock jump' || !drawnFaults.includes('sick broker'));
  let atMs = prng.between(200, 1_500);
  const drawnActions = Array.from({ length: faults }, () => ({
    atMs: (atMs += prng.below(pauseMsMax)),
    fault: prng.pick(namedFaults.length > 0 ? namedFaults : usable),
    // Faults are shorter or longer than the session of a broker, which takes 4 seconds.
    durationMs: prng.below(prng.chance(0.5) ? 1_000 : 10_000),
    seed: prng.uint32(),
  }));
  const actions = features.includes('long faults') ? oneAfterAnother(drawnActions) : drawnActions;
  const lastEndMs = Math.max(...actions.map((action) => action.atMs + action.durationMs));
  return {
    seed,
    features,
    actions,
    endMs: Math.min(lastEndMs, actions.at(-1)!.atMs + prng.between(500, 7_000)),
    calmness,
  };
}

export const commandOf = (seed: number, words: readonly string[]): string =>
  ['node test/sim/cluster/explore.ts --seed', seed, ...words.map(quoted)].join(' ');
