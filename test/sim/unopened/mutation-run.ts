// Looks for a planted bug in the story that the word names. Without a word, the seed draws a case of the storage model.

import type { Simulation } from '../../support/mutation/simulation-process.ts';

export const run: Simulation = async (seed, [word]) => {
  // The first module changes the product, so it must be loaded before it.
  if (word === undefined) return (await import('../storage/late-cases.ts')).run(seed, []);
  const { play } = await import('../scenario/scenario.ts');
  const stories = await import('./stories.ts');
  if (word === stories.crashInRewrite.name)
    return play(1, async (actors) => void (await stories.crashInRewrite(actors, seed >> 1, seed % 2 > 0)));
  const story = Object.values(stories).find(({ name }) => name === word);
  if (story === undefined) throw new ReferenceError(`no story is called ${word}`);
  return play(seed, async (actors) => void (await story(actors, seed, false)));
};
