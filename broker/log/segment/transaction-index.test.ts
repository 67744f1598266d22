// A segment can have millions of aborted transactions. Each fetch, and each batch of a compaction, looks for a few of them.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { AbortedTxn } from '../../../common/protocol/generated/record/aborted-txn.ts';
import { CleanedTransactions } from '../cleaner/transactions.ts';
import { TransactionIndex } from './transaction-index.ts';

test('a lookup among 10,000 aborted transactions reads fewer than 50 of them', () => {
  const index = new TransactionIndex();
  const seen = new Set<number>();
  for (let firstOffset = 0; firstOffset < 100_000; firstOffset += 10)
    index.add({
      producerId: 1,
      firstOffset,
      get lastOffset() {
        seen.add(firstOffset);
        return firstOffset + 5;
      },
      lastStableOffset: firstOffset + 6,
    });
  const found: AbortedTxn[] = [];
  index.collect(90_005, 90_020, found);
  assert.deepEqual(
    found.map(({ firstOffset }) => firstOffset),
    [90_000, 90_010],
  );
  const cleaned = new CleanedTransactions(index.entries);
  const aborted = [89_999, 90_000, 90_005, 90_006, 100_000].filter((offset) => cleaned.isAborted(1, offset));
  assert.deepEqual(aborted, [90_000, 90_005]);
  assert.ok(seen.size < 50, `${seen.size} were read`);
});
