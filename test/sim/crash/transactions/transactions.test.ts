// Random transactions in one log, with truncation, compaction, deletion of records, kills and power cuts. CAUDAL_SEED sets the first seed.

import { strict as assert } from 'node:assert';
import { test } from 'node:test';
import { inCi, scaled } from '../../../support/length.ts';
import { seedOfRun } from '../../../support/seed.ts';
import { runReplacedAbort, runTransactions } from './transactional-log.ts';

const runs = scaled(inCi(20, 60));
const first = seedOfRun(1);

test(`read_committed skips exactly the aborted records in ${runs} random logs`, async () => {
  let compared = 0;
  for (let seed = first; seed < first + runs; seed++) compared += await runTransactions(seed, 120);
  assert.ok(compared > runs, 'some transactions were compared');
});

test('a truncated abort does not return after a kill', () => runReplacedAbort(first));
