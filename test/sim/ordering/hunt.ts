// Looks for a planted bug of the order barrier, in the changes that the arguments name.

import assert from 'node:assert/strict';
import { hunt } from '../hunt.ts';
import { play } from '../scenario/scenario.ts';
import { type Change, inversionsOf } from './count-changes.ts';

const steps = process.argv.slice(2) as Change[];

await hunt(20, (seed) =>
  play(seed, async (actors) => assert.deepEqual(await inversionsOf(actors, seed, 'strict', steps), [])),
);
