// Looks for a planted bug of the order barrier, in the changes that the words name. Without any, a stale producer writes.

import assert from 'node:assert/strict';
import type { Simulation } from '../../support/mutation/simulation-process.ts';
import { play } from '../scenario/scenario.ts';
import { staleProducer } from './backlog.ts';
import { type Change, inversionsOf } from './count-changes.ts';

export const run: Simulation = (seed, words) => {
  if (words.length === 0) return play(seed, staleProducer);
  return play(seed, async (actors) => {
    const inversions = await inversionsOf(actors, seed, 'strict', words as readonly Change[]);
    assert.deepEqual(inversions, [], 'a group reads the records of a key out of order');
  });
};
