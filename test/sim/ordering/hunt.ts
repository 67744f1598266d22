// Looks for a planted bug of the order barrier, in the changes that the arguments name. Without any, a stale producer writes.

import assert from 'node:assert/strict';
import { hunt } from '../hunt.ts';
import { type Actors, play } from '../scenario/scenario.ts';
import { staleProducer } from './backlog.ts';
import { type Change, inversionsOf } from './count-changes.ts';

const steps = process.argv.slice(2) as Change[];
const keepsOrder = async (actors: Actors, seed: number): Promise<void> =>
  assert.deepEqual(await inversionsOf(actors, seed, 'strict', steps), []);

await hunt(40, (seed) => play(seed, steps.length === 0 ? staleProducer : keepsOrder));
