// Large runs bypass the write-ahead log. The threshold of the power cuts is so low that logs change their path often.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { inCi, scaled } from '../../../support/length.ts';
import { mapInOwnThread } from '../../../support/own-thread.ts';
import { seedOfRun } from '../../../support/seed.ts';
import { cutWorkloads } from '../cut-runs.ts';
import { stories } from './stories.ts';

for (const [title, story] of Object.entries(stories)) test(title, story);

const cuts = scaled(inCi(100, 400));

test(`${cuts} power cuts lose nothing that was written once`, async (t) => {
  const [statistics] = await mapInOwnThread(import.meta.resolve('../cut-runs.ts'), cutWorkloads, [
    { firstSeed: seedOfRun(1), cuts, bypassBytes: 600 },
  ]);
  assert.ok(statistics!.bypassedBytes > cuts * 600, 'runs have bypassed the write-ahead log');
  t.diagnostic(JSON.stringify(statistics));
});
