// Looks for a planted bug of mirrors in one story. The first word is a test file of this folder, and the second a part of the story's title.
// That file must declare all its tests with `mirrorStory`.

import type { Simulation } from '../../support/mutation/simulation-process.ts';
import { collectStories } from './two-clusters.ts';

const stories = collectStories();

export async function storyOf([file, part]: readonly string[]): Promise<(seed: number) => Promise<void>> {
  await import(`./${file}.test.ts`);
  const found = [...stories].filter(([title]) => title.includes(part!));
  if (found.length !== 1) throw new ReferenceError(`${found.length} stories have "${part}" in their title`);
  return found[0]![1];
}

export const run: Simulation = async (seed, words) => (await storyOf(words))(seed);
