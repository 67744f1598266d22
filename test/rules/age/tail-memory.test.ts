/** A busy partition turns the tail cache over, while quiet partitions still have ranges in its evicted chunks. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { TailCache, TailRanges } from '../../../broker/log/read/tail-cache.ts';
import { ChunkPool } from '../../../common/base/chunk.ts';

setFlagsFromString('--expose-gc');
const collect = runInNewContext('gc') as () => void;

const chunkBytes = 1024;
const cachedChunks = 4;

function writeOnceToEach(count: number): { partitions: TailRanges[]; memory: WeakRef<Uint8Array>[] } {
  const pool = new ChunkPool({ chunkBytesMin: chunkBytes, freeBytesMax: 0 });
  const limits = { bytesMax: cachedChunks * chunkBytes, copyBytesMax: 512, appendChunkBytes: chunkBytes };
  const cache = new TailCache({ pool, ...limits });
  const partitions = Array.from({ length: count }, () => new TailRanges(cache));
  const memory = partitions.map((ranges) => {
    const slice = cache.admit(new Uint8Array(10), undefined);
    ranges.add(slice, 0, 1);
    cache.admit(new Uint8Array(chunkBytes - 10), undefined);
    return new WeakRef(slice.held.chunk.bytes);
  });
  return { partitions, memory };
}

for (const count of [10, 80])
  test(`${count} quiet partitions keep no evicted chunk in memory`, async () => {
    const { partitions, memory } = writeOnceToEach(count);
    await setImmediate();
    collect();
    assert.equal(memory.filter((bytes) => bytes.deref() !== undefined).length, cachedChunks);
    assert.equal(partitions.filter((ranges) => ranges.find(0) >= 0).length, cachedChunks);
  });
