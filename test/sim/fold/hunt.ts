// Looks for a planted bug of folds: under random faults, or in the story that the argument names.

import { hunt } from '../hunt.ts';
import { play } from '../scenario/scenario.ts';
import { run } from './run.ts';
import { quickCleanup, stories } from './stories.ts';

const story = Object.values(stories).find(({ name }) => name === process.argv[2]);

await (story === undefined ? hunt(30, run) : hunt(1, (seed) => play(seed, story, quickCleanup)));
