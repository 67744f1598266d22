// Looks for a planted bug in the repairs of ranges. The words are a part of the title of one story.

import type { Simulation } from '../../support/mutation/simulation-process.ts';
import { stories as deleted } from './deleted/stories.ts';
import { stories as epochs } from './epochs/stories.ts';
import { stories as lastCopies } from './last-copies/stories.ts';
import { stories as neighbours } from './neighbours/stories.ts';
import { stories } from './stories.ts';

export function storyOf(words: readonly string[]): () => Promise<void> {
  const [, story] =
    Object.entries({ ...stories, ...neighbours, ...epochs, ...lastCopies, ...deleted }).find(([title]) =>
      title.includes(words.join(' ')),
    ) ?? [];
  if (story === undefined) throw new Error(`"${words.join(' ')}" names no story`);
  return story;
}

export const run: Simulation = (_, words) => storyOf(words)();
