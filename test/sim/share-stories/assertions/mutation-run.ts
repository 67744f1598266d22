// Runs one fixed story, in which a planted bug trips an assertion of the product. The word is `tracker`, `state` or `brokers`.

import type { Simulation } from '../../../support/mutation/simulation-process.ts';
import { stateStory, trackerStory } from './pure-stories.ts';

export const run: Simulation = async (_seed, [story]) => {
  if (story === 'tracker') return trackerStory();
  if (story === 'state') return stateStory();
  // Each bug has its own process, and most of them need no broker.
  const { brokerStory } = await import('./broker-story.ts');
  return brokerStory();
};
