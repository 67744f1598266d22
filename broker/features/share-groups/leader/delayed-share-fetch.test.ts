// The memory that the response of a ShareFetch keeps.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ChunkPool } from '../../../../common/base/chunk.ts';
import { DelayedShareFetch } from './delayed-share-fetch.ts';
import type { FetchedRecords } from './fetched-records.ts';

test('a response with a small part of many chunks keeps only the memory that it is charged', async () => {
  const pool = new ChunkPool({ chunkBytesMin: 4096, freeBytesMax: 0 });
  const length = 30_000;
  const fill = (fetched: FetchedRecords): undefined => {
    for (let first = 0; first < 16; first++) {
      const chunk = pool.take(1 << 20);
      fetched.chunks.push(chunk);
      fetched.add({ bytes: chunk.bytes.fill(first, 0, length), start: 0, length } as never);
      fetched.claim.delivery.size++;
    }
  };
  let chargedBytes = 0;
  const room = { take: (bytes: number) => bytes, hold: (bytes: number) => void (chargedBytes = bytes) };
  const fetch = new DelayedShareFetch(
    { clock: { monotonic: () => 0 }, readPath: { pool } } as never,
    [{ waiters: new Set(), driverFor: () => ({ fill }) } as never],
    { maxRecords: 500, maxBytes: 1 << 20, maxWaitMs: 0, room } as never,
  );
  const [fetched] = (await fetch.run()).values();
  assert.equal(pool.usedBytes, chargedBytes);
  const batches = Array.from({ length: 16 }, (_, first) => Buffer.alloc(length, first));
  assert.ok(Buffer.concat(fetched!.parts).equals(Buffer.concat(batches)));
});
