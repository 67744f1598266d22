/**
 * Simulates one hour of a cluster, and prints what happened. It takes a minute or two, so it is not a part of the everyday tests: see
 * `make hours`.
 */
import assert from 'node:assert/strict';
import { freshSeed } from '../../support/seed.ts';
import { runHour } from './run.ts';

const seed = freshSeed();
const { simulatedMs, acknowledgements, faults, leaderChanges } = await runHour(seed);
const minutes = Math.round(simulatedMs / 60_000);
process.stdout.write(
  `seed ${seed}: ${minutes} minutes, ${acknowledgements} records acknowledged, ${faults.length} faults, ${leaderChanges} changes of leaders\n`,
);
assert.ok(
  acknowledgements >= 10_000 && faults.length >= 100 && leaderChanges >= 20,
  'the hour was too quiet',
);
