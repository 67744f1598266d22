// Looks for a planted bug with runs that bypass the write-ahead log. The words are a part of the title of one story.

import assert from 'node:assert/strict';
import type { Simulation } from '../../../support/mutation/simulation-process.ts';
import { stories } from './stories.ts';

export function storyOf(words: readonly string[]): () => Promise<void> {
  const titles = Object.keys(stories).filter((title) => title.includes(words.join(' ')));
  assert.equal(titles.length, 1, `"${words.join(' ')}" names one story`);
  return stories[titles[0]!]!;
}

export const run: Simulation = (_, words) => storyOf(words)();
