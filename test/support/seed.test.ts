// The seed that a person gives to a run.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seedOfRun } from './seed.ts';

test('a seed must be a whole number, so that no loop over seeds is empty', () => {
  process.env['CAUDAL_SEED'] = '7';
  assert.equal(seedOfRun(1), 7);
  for (const wrong of ['abc', '', '-1', '1.5']) {
    process.env['CAUDAL_SEED'] = wrong;
    assert.throws(() => seedOfRun(1), /must be a whole number/, wrong);
  }
});
