/** The plan of a run. A seed draws it, or words name a story. */
import { Prng } from '../../../common/base/prng.ts';
import { harmless } from './harmless.ts';
import { secondEvents } from './second-events.ts';
import type { ClusterShape } from './sick-cluster.ts';
import { sicknesses } from './sicknesses.ts';

export interface SicknessPlan extends ClusterShape {
  /** A key of `sicknesses` or of `harmless`. */
  readonly trouble: string;
  /** Begins during the sickness: a key of `secondEvents` or of `sicknesses`. */
  readonly second: string | undefined;
  readonly hasTransactions: boolean;
  readonly isOnController: boolean;
  readonly severity: number;
  readonly durationMs: number;
  /** The mean pause of a writer between two records. */
  readonly pauseMs: number;
}

export const troubles: readonly string[] = [...Object.keys(sicknesses), ...Object.keys(harmless)];

/** The active controller of three brokers has the mildest form of the trouble. Further words change that, or are settings. */
function storyOf([trouble = '', ...words]: readonly string[]): SicknessPlan {
  if (!troubles.includes(trouble)) throw new Error(`"${trouble}" is none of: ${troubles.join(' ')}`);
  const second = words.find((word) => word in secondEvents || word in sicknesses);
  const durationMs =
    words.includes('long') || second !== undefined || trouble === 'stale-name' ? 60_000 : 20_000;
  return {
    brokers: words.includes('five') ? 5 : 3,
    racks: 3,
    settings: words.filter((word) => word.includes('=')),
    trouble,
    second,
    hasTransactions: true,
    isOnController: !words.includes('other'),
    severity: 0,
    durationMs: words.includes('hour') ? 3_600_000 : durationMs,
    pauseMs: words.includes('hour') ? 1_000 : 300,
  };
}

export function planOf(seed: number, words: readonly string[]): SicknessPlan {
  if (words.length > 0) return storyOf(words);
  const prng = new Prng(seed).fork();
  const trouble = prng.pick(troubles);
  // Two wrong clocks of three would be the majority.
  const others = Object.keys(sicknesses).filter(
    (name) => !name.startsWith('clock') || !trouble.startsWith('clock'),
  );
  const drawn = prng.pick([...Object.keys(secondEvents), prng.pick(others)]);
  const second = trouble in sicknesses && prng.chance(0.35) ? drawn : undefined;
  const isLong = second !== undefined || trouble === 'stale-name' || prng.chance(0.1);
  return {
    brokers: prng.pick([3, 3, 3, 4, 5]),
    racks: prng.pick([0, 3]),
    settings: [],
    trouble,
    second,
    hasTransactions: prng.chance(0.3),
    isOnController: prng.chance(0.6),
    severity: prng.chance(0.3) ? 0 : prng.unit(),
    durationMs: isLong ? 60_000 : 18_000,
    pauseMs: isLong ? 800 : prng.pick([300, 600]),
  };
}
