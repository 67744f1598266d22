// Which free chunks a pool keeps.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Chunk, ChunkPool } from './chunk.ts';

const newPool = (): ChunkPool => new ChunkPool({ chunkBytesMin: 1, freeBytesMax: 16 });

/** Takes all chunks, and then releases them. */
function use(pool: ChunkPool, ...sizes: number[]): Chunk[] {
  const chunks = sizes.map((size) => pool.take(size));
  for (const chunk of chunks) chunk.release();
  return chunks;
}

test('a new load needs new memory only once, although the chunks of an earlier load fill the pool', () => {
  const pool = newPool();
  use(pool, 1, 1, 1, 1, 1, 1, 2, 2, 2, 2, 2);
  assert.equal(pool.freeBytes, 16);
  const first = use(pool, 4, 8);
  for (const [at, chunk] of use(pool, 4, 8).entries()) assert.equal(chunk, first[at]);
  assert.deepEqual([pool.freeBytes, pool.usedBytes], [16, 0]);
});

test('a chunk above the limit is dropped, and the others stay', () => {
  const pool = newPool();
  use(pool, 4, 32);
  assert.equal(pool.freeBytes, 4);
});

test('a chunk above half of the limit displaces no others, and stays if there is room', () => {
  const pool = newPool();
  use(pool, 2, 4, 16);
  assert.equal(pool.freeBytes, 6);
  const empty = newPool();
  assert.equal(use(empty, 16)[0], empty.take(16));
});

test('trim drops the chunks that nobody has used since the last trim', () => {
  const pool = newPool();
  use(pool, 2, 4);
  pool.trim();
  assert.equal(pool.freeBytes, 6);
  use(pool, 2);
  pool.trim();
  assert.equal(pool.freeBytes, 2);
  pool.trim();
  assert.equal(pool.freeBytes, 0);
});
