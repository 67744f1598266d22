/** Tests when the model lets retention cover a record. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { simEpochMs } from '../../world/sim-clock.ts';
import { isBeyondRetention } from './log-start.ts';
import type { Term } from './partition-history.ts';

test('a record without a timestamp ages from its commit if its neighbours lie in the future', () => {
  const future = simEpochMs + 3_600_000;
  const records = [future, -1, future].map((timestamp, offset) => ({
    offset,
    content: { timestamp },
    batch: { lastOffset: offset },
    committedAtMs: 1_000,
  }));
  const config = { retentionMs: 12_000, retentionBytes: -1, cleanupPolicy: ['delete'] };
  const term = { records, leader: { stored: { log: { config } } } } as unknown as Term;

  assert.equal(isBeyondRetention(term.records[1]!, term, simEpochMs + 12_999), false);
  assert.equal(isBeyondRetention(term.records[1]!, term, simEpochMs + 13_000), true);
});
