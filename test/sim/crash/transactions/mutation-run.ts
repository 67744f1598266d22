// Looks for a planted bug in random transactional logs. The word `replacedAbort` selects that story.

import type { Simulation } from '../../../support/mutation/simulation-process.ts';
import { runReplacedAbort, runTransactions } from './transactional-log.ts';

export const run: Simulation = (seed, words) =>
  words[0] === 'replacedAbort' ? runReplacedAbort(seed) : runTransactions(seed, 120);
