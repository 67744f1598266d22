// Looks for a mutant of the cut of a restore point in the story that the word names.

import type { Simulation } from '../../../support/mutation/simulation-process.ts';
import { TieredFixture } from '../tiered-fixture.ts';
import * as stories from './stories.ts';

export function storyOf([word]: readonly string[]): (seed: number) => unknown {
  const story = Object.values(stories).find(({ name }) => name === word);
  if (story === undefined) throw new ReferenceError(`no story is called ${word}`);
  return (seed) => {
    const fixture = new TieredFixture(seed);
    stories.prepare(fixture);
    return fixture.cluster.world.run(async () => {
      await fixture.cluster.startAll();
      await story(fixture);
    });
  };
}

export const run: Simulation = (seed, words) => storyOf(words)(seed);
