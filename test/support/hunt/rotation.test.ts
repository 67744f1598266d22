// The choice of planted bugs for one run.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { bugsOfRun, rotationSeed } from './rotation.ts';

const bugs = ['a', 'b', 'c', 'd', 'e'];

test('each seed continues where the one before it has ended, so each bug is planted equally often', () => {
  const choices = [10, 11, 12, 13, 14].map((seed) => bugsOfRun(bugs, 2, seed).join(''));
  assert.deepEqual(choices, ['ab', 'cd', 'ea', 'bc', 'de']);
});

test('a count above the number of bugs plants each bug once', () => {
  assert.deepEqual(bugsOfRun(bugs, 1_000, 3).toSorted(), bugs);
});

test('CAUDAL_HUNT_SEED replaces the seed of the commit', () => {
  process.env['CAUDAL_HUNT_SEED'] = '7';
  assert.equal(rotationSeed(), 7);
});
