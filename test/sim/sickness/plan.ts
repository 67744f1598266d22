/** The plan of a run. A seed draws it, or words name a story. */
import { Prng } from '../../../common/base/prng.ts';
import { harmless } from './harmless.ts';
import type { ClusterShape } from './sick-cluster.ts';
import { sicknesses } from './sicknesses.ts';

export interface SicknessPlan extends ClusterShape {
  /** A key of `sicknesses` or of `harmless`. */
  readonly trouble: string;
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
  const durationMs = words.includes('long') || trouble === 'stale-name' ? 90_000 : 20_000;
  return {
    brokers: words.includes('five') ? 5 : 3,
    racks: 3,
    settings: words.filter((word) => word.includes('=')),
    trouble,
    isOnController: !words.includes('other'),
    severity: 0,
    durationMs: words.includes('hour') ? 3_600_000 : durationMs,
    pauseMs: 300,
  };
}

export function planOf(seed: number, words: readonly string[]): SicknessPlan {
  if (words.length > 0) return storyOf(words);
  const prng = new Prng(seed).fork();
  const trouble = prng.pick(troubles);
  const isLong = trouble === 'stale-name' || prng.chance(0.1);
  return {
    brokers: prng.pick([3, 3, 3, 4, 5]),
    racks: prng.pick([0, 3]),
    settings: [],
    trouble,
    isOnController: prng.chance(0.6),
    severity: prng.chance(0.3) ? 0 : prng.unit(),
    durationMs: isLong ? 60_000 : 18_000,
    pauseMs: isLong ? 800 : prng.pick([300, 600]),
  };
}
