/** A false alarm may need a rare moment, and flapping needs time. So these stories last for an hour. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seedOfRun } from '../../support/seed.ts';
import { runSickness } from './run.ts';

const seed = seedOfRun(1);

for (const trouble of ['all-disks-slow', 'all-disks-stall', 'short-pauses', 'slow-disk'])
  test(`an hour of ${trouble} brings no false alarm and no flapping (seed ${seed})`, async () => {
    const { problems } = await runSickness(seed, [trouble, 'hour']);
    assert.deepEqual(problems, []);
  });
