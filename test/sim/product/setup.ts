/** The features, faults and actions of one run. A seed turns on few of each, so that these few meet often. */
import { Prng } from '../../../common/base/prng.ts';
import { plotOf } from './plots.ts';

/** Each feature, with the share of the seeds that have it. The topic `orders` always exists. */
const featureChances = {
  /** `orders` begins as a tiered topic. */
  tiered: 0.7,
  /** The compacted topic `accounts` exists. */
  compacted: 0.35,
  /** The plain topic `events` exists. */
  plain: 0.35,
  transactions: 0.6,
  /** A consumer group reads all topics. */
  group: 0.6,
  /** A share group works on `orders`. */
  queue: 0.5,
  undelete: 0.7,
  'retention by time': 0.3,
  'retention by size': 0.15,
  /** Topics have `unclean.leader.election.enable`. It has an effect only together with the action `lose a leader`. */
  'automatic elections': 0.2,
  /** The cluster writes a restore point every few seconds, and not only on request. */
  'frequent points': 0.5,
  /** Kept records and the objects of purged topics stay for `shortPeriodMs`, and not for days. */
  'short periods': 0.2,
  /** The topics that are not tiered have `remote.log.copy.disable`, so a restore brings them back empty. */
  'uncopied topics': 0.1,
  /** Tombstones stay for a day, and not for seconds. So a mirror that has lagged need not fail. */
  'lasting tombstones': 0.3,
  /** Each partition of the compacted topic begins with a record that fills a whole read. Code that looks at one read sees no other. */
  'large records': 0.02,
} as const;

export const shortPeriodMs = 30_000;

/** A producer and consumers from before Kafka 0.11 join the others. */
const oldClients = 'old clients';
const oldClientsChance = 0.4;

/** The brokers have a schema registry with concurrent clients, and a topic that validates ids. */
const registry = 'registry';
const registryChance = 0.3;
/** Turns a seed into the seed of this choice. */
const registrySalt = 0x5c4e_3a00;

/** Runs of a few batches bypass the write-ahead log. Three of four seeds from this one on have it, so lower stored seeds keep their runs. */
const writtenOnce = 'written once';
const writtenOnceSeedMin = 1_000_000;

/** A second cluster mirrors the first one. `mirror/mirror-setup.ts` chooses the rest. */
const mirror = 'mirror';
const mirrorChance = 0.25;
const mirrorSalt = 0x3177_0400;

/** The network moves bytes in random pieces during the whole run. Otherwise it delivers whole frames, in fewer events. */
export const splitFrames = 'split frames';
const splitChance = 0.2;
const splitSalt = 0x5b11_7000;

/** Stored records leave as ranges of their files, and the disks evict pages. Lower seeds are stored in tests, and keep their runs. */
export const fileRanges = 'file ranges';
const hasFileRanges = (seed: number): boolean => seed >= 1_000 && seed % 4 !== 0;

/** Five brokers share racks and machines, which fail as a whole. */
const racks = 'racks';
const racksChance = 0.1;
const racksSalt = 0x7ac4_5000;
export const rackFaultNames = ['lost rack', 'lost machine'] as const;

/** One broker at a time has a lasting fault, or a person demotes it. Lower seeds are stored in tests, and keep their runs. */
const sickness = 'sickness';
const sicknessSeedMin = 27_020_000;
const sicknessSalt = 0x51c4_2000;
export const sicknessFaultNames = ['sick broker', 'demoted broker'] as const;

/** The brokers have little memory, and a client leaks. */
const budgets = 'tiny budgets';
const budgetsSeedMin = 27_030_000;
const budgetsSalt = 0xb0d6_e750;

/**
 * `caudal.health.enable=false`. Otherwise a leader that no follower reaches is replaced in time, and few
 * elections have a choice between two replicas that are behind. Lower seeds keep their runs.
 */
export const noDemotions = 'no demotions';
const noDemotionsSeedMin = 27_040_000;
const noDemotionsSalt = 0x0de3_0700;

/** Four brokers are busy, and the balancer waits only seconds. Lower seeds keep their runs. */
const balance = 'balance';
const balanceSeedMin = 27_050_000;
const balanceSalt = 0xba1a_0ce0;
export const overloadBroker = 'overload a broker';
export const refillBroker = 'refill a broker';
export const balanceActions: readonly string[] = [overloadBroker, refillBroker, 'rebalance'];

/** Restore points stay for `recoveryWindowMs`. Lower seeds keep their runs. */
export const recoveryWindow = 'recovery window';
export const recoveryWindowMs = 60_000;
const recoveryWindowSeedMin = 27_060_000;
const recoveryWindowSalt = 0x7ec0_9500;

/** Its runs have a recovery window, and `caudal.remote.deleted.topics.ms=0`. */
export const eraseOneTopic = 'erase a topic';
const erasureSeedMin = 27_070_000;
const erasureSalt = 0x0e7a_5e00;

/** Logs continue after an offset gap, and a reader keeps its own position. Lower seeds have turned the gap off, and keep their runs. */
export const offsetGaps = 'offset gaps';
const offsetGapsSeedMin = 27_080_000;
const offsetGapsSalt = 0x0ff5_e760;

type UsualFeature = keyof typeof featureChances;
export type Feature =
  | UsualFeature
  | typeof oldClients
  | typeof writtenOnce
  | typeof registry
  | typeof mirror
  | typeof fileRanges
  | typeof splitFrames
  | typeof racks
  | typeof budgets
  | typeof balance
  | typeof recoveryWindow
  | typeof offsetGaps
  | typeof noDemotions
  | typeof sickness;

/** The action that elects with loss. In its runs, topics have few copies. */
export const loseLeader = 'lose a leader';

/** The actions with `caudal repair`. Only seeds from `repairSeedMin` on draw them, so stored seeds keep their runs. */
export const repairPartition = 'repair a partition';
export const repairWal = 'repair the write-ahead log';
export const repairs: readonly string[] = [repairPartition, repairWal];
const repairSeedMin = 27_010_200;
const repairChance = 0.15;
const repairSalt = 0x4e9a_1400;

/** These faults destroy a replica. In their runs, each partition has another one. */
export const destructiveFaults: readonly string[] = ['erased disk', 'bit rot', 'read with a wrong checksum'];

export interface Choices {
  readonly clusterFaults: readonly string[];
  readonly bucketFaults: readonly string[];
  readonly actions: readonly string[];
}

export interface Setup {
  readonly features: ReadonlySet<Feature>;
  readonly faults: readonly string[];
  readonly actions: readonly string[];
  /** Topics have one to three replicas, and `min.insync.replicas=1`. */
  readonly hasFewCopies: boolean;
  /** The records of `orders` are the jobs of a share group, here or in the source cluster of a mirror. */
  readonly hasJobs: boolean;
  /** The words of a mutation test. Empty if the seed has chosen. */
  readonly words: readonly string[];
  /** The words that the seed has drawn together, besides its single choices. */
  readonly plot: readonly string[];
}

const usualFeatures = Object.keys(featureChances) as UsualFeature[];
export const allFeatures: readonly Feature[] = [
  ...usualFeatures,
  oldClients,
  writtenOnce,
  registry,
  mirror,
  fileRanges,
  splitFrames,
  racks,
  sickness,
  budgets,
  noDemotions,
  balance,
  recoveryWindow,
  offsetGaps,
];

/** The word of a mutation test for a fault or an action in the target cluster of a mirror. */
export const atTarget = (name: string): string => `target: ${name}`;

/** The situation that a run counts when it begins to use a feature or an action, and when a fault has struck. */
export const tried = (word: string): string => `tried ${word}`;

type Wishes = Pick<Setup, 'words' | 'plot'>;

/** True if the words have `word`. Without words, the plot or chance decides. */
export const isChosen = (prng: Prng, { words, plot }: Wishes, word: string, chance: number): boolean =>
  words.length > 0 ? words.includes(word) : prng.chance(chance) || plot.includes(word);

/** Returns a function that selects those of `names` that the words have, or without words those of the plot and a few at random. */
export const selector =
  (prng: Prng, { words, plot }: Wishes, wordOf: (name: string) => string = (name) => name) =>
  (names: readonly string[], least: number, most: number): string[] => {
    const wished = names.filter((name) => [...words, ...plot].includes(wordOf(name)));
    if (words.length > 0) return wished;
    const drawn = prng.shuffle([...names]).slice(0, prng.between(least, most));
    return [...new Set([...wished, ...drawn.slice(wished.length)])];
  };

/** With `words`, a run has exactly the features, faults and actions that they name. */
export function setupOf(prng: Prng, choices: Choices, words: readonly string[]): Setup {
  // These choices have their own random numbers, so that the stored seeds of planted bugs keep their runs.
  const hasMirror = isChosen(new Prng(prng.seed ^ mirrorSalt), { words, plot: [] }, mirror, mirrorChance);
  const wishes = { words, plot: words.length > 0 ? [] : plotOf(prng.seed, hasMirror) };
  const some = selector(prng, wishes);
  const features = new Set<Feature>(
    usualFeatures.filter((name) => isChosen(prng, wishes, name, featureChances[name])),
  );
  const choose = (name: Feature, seed: number, chance: number): void => {
    if (isChosen(new Prng(seed), wishes, name, chance)) features.add(name);
  };
  choose(oldClients, ~prng.seed, oldClientsChance);
  choose(writtenOnce, prng.seed, prng.seed >= writtenOnceSeedMin && prng.seed % 4 !== 0 ? 1 : 0);
  choose(registry, prng.seed ^ registrySalt, registryChance);
  // The oldest consumers cannot get a record that exceeds their limit.
  if (features.has('large records')) features.delete(oldClients);
  if (hasMirror) features.add(mirror);
  if (words.length > 0 ? words.includes(fileRanges) : hasFileRanges(prng.seed)) features.add(fileRanges);
  choose(splitFrames, prng.seed ^ splitSalt, splitChance);
  choose(racks, prng.seed ^ racksSalt, racksChance);
  choose(sickness, prng.seed ^ sicknessSalt, prng.seed >= sicknessSeedMin ? 1 / 3 : 0);
  choose(budgets, prng.seed ^ budgetsSalt, prng.seed >= budgetsSeedMin ? 1 / 4 : 0);
  const actions = some(choices.actions, 2, 6);
  const faults = [...some(choices.clusterFaults, 0, 3), ...some(choices.bucketFaults, 0, 3)];
  if (features.has(racks)) faults.push(...rackFaultNames);
  if (features.has(sickness)) faults.push('sick broker', 'sick broker', ...sicknessFaultNames);
  const repairPrng = new Prng(prng.seed ^ repairSalt);
  const chance = prng.seed >= repairSeedMin ? repairChance : 0;
  actions.push(...repairs.filter((name) => isChosen(repairPrng, wishes, name, chance)));
  choose(balance, prng.seed ^ balanceSalt, prng.seed >= balanceSeedMin ? 1 / 4 : 0);
  if (features.has(balance)) actions.push(...balanceActions);
  choose(recoveryWindow, prng.seed ^ recoveryWindowSalt, prng.seed >= recoveryWindowSeedMin ? 1 / 3 : 0);
  choose(offsetGaps, prng.seed ^ offsetGapsSalt, prng.seed >= offsetGapsSeedMin ? 3 / 4 : 0);
  const erasureChance = features.has(recoveryWindow) && prng.seed >= erasureSeedMin ? 1 / 2 : 0;
  if (isChosen(new Prng(prng.seed ^ erasureSalt), wishes, eraseOneTopic, erasureChance)) {
    actions.push(eraseOneTopic);
    features.add(recoveryWindow);
  }
  const hasFewCopies =
    actions.includes(repairPartition) ||
    actions.includes(loseLeader) ||
    [...words, ...wishes.plot].includes(atTarget(loseLeader));
  const noDemotionsChance = hasFewCopies && prng.seed >= noDemotionsSeedMin ? 1 / 2 : 0;
  if (!features.has(sickness)) choose(noDemotions, prng.seed ^ noDemotionsSalt, noDemotionsChance);
  if (!hasFewCopies) features.delete('automatic elections');
  return { features, faults, actions, hasFewCopies, hasJobs: features.has('queue'), ...wishes };
}
