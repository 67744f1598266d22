// Looks for a planted bug of the order barrier.

import assert from 'node:assert/strict';
import { hunt } from '../hunt.ts';
import { play } from '../scenario/scenario.ts';
import { inversionsOf } from './count-changes.ts';

await hunt(20, (seed) =>
  play(seed, async (actors) => assert.deepEqual(await inversionsOf(actors, seed, 'strict'), [])),
);
