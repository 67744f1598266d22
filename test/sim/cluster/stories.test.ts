/** The life of brokers and the replication of partitions in a cluster of three, one story for each test. */
import { scenarioWith } from '../scenario/scenario.ts';
import { settings, stories, withChecks } from './stories.ts';

const scenario = scenarioWith(...settings);

for (const [title, story] of Object.entries(stories)) scenario(title, withChecks(story));
