// A segment can have millions of aborted transactions. Each fetch looks for a few of them.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LogFixture } from '../../../test/sim/log/log-fixture.ts';
import type { AbortedSearch } from './transaction-index.ts';

const searchOf = (from: number, to: number): AbortedSearch => ({ from, to, found: [], hasEnded: false });

test('a lookup among 10,000 aborted transactions reads fewer than 50 of them', () => {
  const index = new LogFixture().log.active.transactions;
  const seen = new Set<number>();
  const entries = Array.from({ length: 10_000 }, (_, number) => ({
    producerId: 1,
    firstOffset: 10 * number,
    get lastOffset() {
      seen.add(number);
      return 10 * number + 5;
    },
    lastStableOffset: 10 * number + 6,
  }));
  for (const entry of entries) index.add(entry);
  const search = searchOf(90_005, 90_020);
  index.collect(search);
  assert.deepEqual(
    search.found.map(({ firstOffset }) => firstOffset),
    [90_000, 90_010],
  );
  assert.ok(seen.size < 50, `${seen.size} were read`);
});

for (const use of ['lookup', 'truncation'])
  for (const isDamaged of [false, true])
    test(`a ${use} ${isDamaged ? 'finds the damage of' : 'reads'} an evicted page`, async () => {
      const fixture = new LogFixture();
      const { active } = fixture.log;
      const index = active.transactions;
      for (let at = 0; at < 20; at += 2)
        index.add({ producerId: 1, firstOffset: at, lastOffset: at + 1, lastStableOffset: at + 2 });
      await index.sync();
      fixture.evictIndexes();
      // The producer id of the fifth entry.
      if (isDamaged) fixture.disk.open(active.path('.txnindex'), 'write').writeSync([Uint8Array.of(2)], 145);
      const search = searchOf(8, use === 'lookup' ? 12 : 20);
      if (use === 'truncation') index.truncate(12);
      else await index.readFor(search);
      assert.equal(index.collect(search), !isDamaged);
      assert.deepEqual([index.isDamaged, search.found.length], [isDamaged, isDamaged ? 0 : 2]);
    });
