/** The choices of a run with a mirror, besides those for its source cluster. */
import type { Prng } from '../../../../common/base/prng.ts';
import { type OldRelease, oldReleases } from '../../mirror/watched-link.ts';
import { choices } from '../choices.ts';
import { atTarget, type Feature, loseLeader, selector, type Setup, withFittingFaults } from '../setup.ts';

export interface MirrorChoices {
  readonly linkFaults: readonly string[];
  readonly actions: readonly string[];
}

export interface MirrorSetup extends MirrorChoices {
  readonly target: Setup;
  /** The source cluster has only the API versions of this release. */
  readonly release: OldRelease | undefined;
  /** The mirror begins with `caudal.forward.writes=true`. */
  readonly forwardsWrites: boolean;
  /** The mirror copies only a few kilobytes in a second. */
  readonly isSlow: boolean;
  /** At the end, the clusters change their roles. */
  readonly failsBack: boolean;
}

/** The target cluster gets the records and offsets of these features, but neither their clients nor their settings. */
const onlyAtSource: readonly Feature[] = ['group', 'queue', 'registry', 'automatic elections'];

function targetSetupOf(prng: Prng, source: Setup): Setup {
  const some = selector(prng, source.words, atTarget);
  const usable = choices.actions.filter((name) => !/group|queue|letters/.test(name) && name !== loseLeader);
  const actions = some(usable, 1, 4);
  // A copy has at least the replicas of its source, so only few copies at the source allow a loss at the target.
  if (source.hasFewCopies) actions.push(...some([loseLeader], 1, 1));
  return withFittingFaults({
    ...source,
    features: new Set([...source.features].filter((name) => !onlyAtSource.includes(name))),
    faults: [...some(choices.clusterFaults, 0, 3), ...some(choices.bucketFaults, 0, 2)],
    actions,
  });
}

export function mirrorSetupOf(
  prng: Prng,
  source: Setup,
  { linkFaults, actions }: MirrorChoices,
): MirrorSetup {
  const { words } = source;
  const some = selector(prng, words);
  const has = (word: string, chance: number): boolean =>
    words.length > 0 ? words.includes(word) : prng.chance(chance);
  return {
    target: targetSetupOf(prng, source),
    linkFaults: some(linkFaults, 0, 3),
    actions: some(actions, 2, 5),
    release: (Object.keys(oldReleases) as OldRelease[]).find((name) => has(name, 0.2)),
    forwardsWrites: has('forwarded writes', 0.5),
    isSlow: has('slow mirror', 0.15),
    failsBack: has('failback', 0.4),
  };
}

/** The words for the choices besides faults and actions. */
export const allOptions: readonly string[] = [
  ...Object.keys(oldReleases),
  'forwarded writes',
  'slow mirror',
  'failback',
];

export const optionsOf = ({ release, forwardsWrites, isSlow, failsBack }: MirrorSetup): string[] => [
  ...(release === undefined ? [] : [release]),
  ...(forwardsWrites ? ['forwarded writes'] : []),
  ...(isSlow ? ['slow mirror'] : []),
  ...(failsBack ? ['failback'] : []),
];
