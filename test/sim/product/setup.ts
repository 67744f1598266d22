/** The features, faults and actions of one run. A seed turns on few of each, so that these few meet often. */
import { Prng } from '../../../common/base/prng.ts';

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
  /** Invalid objects and the objects of purged topics stay for `shortPeriodMs`, and not for days. */
  'short periods': 0.3,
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

type UsualFeature = keyof typeof featureChances;
export type Feature = UsualFeature | typeof oldClients | typeof registry;

/** The action that elects with loss. In its runs, topics have one or two replicas and `min.insync.replicas=1`. */
export const loseLeader = 'lose a leader';

/** These faults destroy one copy of a record, which with few replicas may be the only one. Nobody could name that loss beforehand. */
const needSeveralCopies = ['erased disk', 'bit rot', 'read with a wrong checksum', 'harmed object'];

export interface Choices {
  readonly clusterFaults: readonly string[];
  readonly bucketFaults: readonly string[];
  readonly actions: readonly string[];
}

export interface Setup {
  readonly features: ReadonlySet<Feature>;
  readonly faults: readonly string[];
  readonly actions: readonly string[];
  /** The words of a hunt. Empty if the seed has chosen. */
  readonly words: readonly string[];
}

const allFeatures = Object.keys(featureChances) as UsualFeature[];

/** With `words`, a run has exactly the features, faults and actions that they name. */
export function setupOf(prng: Prng, choices: Choices, words: readonly string[]): Setup {
  const some = (names: readonly string[], least: number, most: number): string[] =>
    words.length > 0
      ? names.filter((name) => words.includes(name))
      : prng.shuffle([...names]).slice(0, prng.between(least, most));
  const features = new Set<Feature>(
    allFeatures.filter((name) =>
      words.length > 0 ? words.includes(name) : prng.chance(featureChances[name]),
    ),
  );
  // These choices have their own random numbers, so that the stored seeds of planted bugs keep their runs.
  if (words.length > 0 ? words.includes(oldClients) : new Prng(~prng.seed).chance(oldClientsChance))
    features.add(oldClients);
  if (words.length > 0 ? words.includes(registry) : new Prng(prng.seed ^ registrySalt).chance(registryChance))
    features.add(registry);
  const actions = some(choices.actions, 2, 6);
  let faults = [...some(choices.clusterFaults, 0, 3), ...some(choices.bucketFaults, 0, 3)];
  if (actions.includes(loseLeader)) faults = faults.filter((name) => !needSeveralCopies.includes(name));
  else features.delete('automatic elections');
  // The model compares the times of records and of restore points with one clock.
  if (features.has('retention by time') || actions.some((name) => name.startsWith('restore')))
    faults = faults.filter((name) => name !== 'clock jump');
  return { features, faults, actions, words };
}
