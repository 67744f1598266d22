// Power cuts in rare states of one log, one story for each test.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seedOfRun } from '../../support/seed.ts';
import { mutants } from './mutants.ts';
import { stories } from './stories.ts';

const seed = seedOfRun(1);

for (const [title, story] of Object.entries(stories)) test(`${title} (seed ${seed})`, () => story(seed));

test('the words of each planted bug name a story', () => {
  const known = Object.values(stories).map(({ name }) => name);
  const unknown = mutants.flatMap(({ words = [] }) => words).filter((word) => !known.includes(word));
  assert.deepEqual(unknown, []);
});
