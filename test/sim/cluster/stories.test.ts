/** The life of brokers and the replication of partitions in a cluster of three, one story for each test. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { scenarioWith } from '../scenario/scenario.ts';
import { clusterFaults } from './faults.ts';
import { mutants } from './mutants.ts';
import { settings, stories, withChecks } from './stories.ts';

const scenario = scenarioWith(...settings);

for (const [title, story] of Object.entries(stories)) scenario(title, withChecks(story));

test('the words of each planted bug name a story, a run or a kind of fault', () => {
  const storyNames = Object.values(stories).map(({ name }) => name);
  const known = [...storyNames, 'compacted', 'alone', ...Object.keys(clusterFaults)];
  const unknown = mutants.flatMap(({ words = [] }) => words).filter((word) => !known.includes(word));
  assert.deepEqual(unknown, []);
});
