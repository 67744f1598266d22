/** Each boundary of a fold, step by step on three simulated brokers. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { scenarioWith } from '../scenario/scenario.ts';
import { quickCleanup, stories } from './stories.ts';

for (const [title, story] of Object.entries(stories)) scenarioWith(...quickCleanup)(title, story);

test('each story has a name of its own, by which a mutation test finds it', () => {
  const names = Object.values(stories).map(({ name }) => name);
  assert.equal(new Set(names).size, names.length);
});
