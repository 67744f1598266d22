/** `caudal.ordering=strict` keeps the order of each key when the number of partitions changes. */
import assert from 'node:assert/strict';
import { scenario } from '../scenario/scenario.ts';
import { inversionsOf } from './count-changes.ts';

scenario('no record overtakes an earlier one of its key while brokers fail', async (actors, seed) => {
  assert.deepEqual(await inversionsOf(actors, seed, 'strict', ['growth', 'fold', 'undo']), []);
});

scenario('with bestEffort, the same traffic has inversions', async (actors, seed) => {
  assert.notDeepEqual(await inversionsOf(actors, seed, 'bestEffort', ['growth']), []);
});
