// Tests how a download tells a damaged object from a damaged transfer.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { crc32c } from '../../../../common/base/hash/crc32c.ts';
import type { ObjectStore } from '../../../../common/port/object-store.ts';
import { BucketCalls } from '../bucket-calls.ts';
import { PointStore } from './point-store.ts';

const right = 7;

/** Downloads an object of one byte. Each request gets the next of `arrivals`, which is removed. */
function download(arrivals: number[]): Promise<number | undefined> {
  const bucket: Pick<ObjectStore, 'get'> = {
    async get(_key, _position, into) {
      assert.ok(arrivals.length > 0, 'the object was downloaded too often');
      into[0] = arrivals.shift()!;
    },
  };
  const store = new PointStore({
    // Without retries, the calls need neither timers nor random numbers.
    calls: new BucketCalls(bucket as ObjectStore, {} as never, {} as never),
    crc32c,
    budget: {} as never,
    random: {} as never,
    clusterId: 'cluster',
    retry: (work) => work(),
    checksChecksums: () => true,
  });
  return store.download('key', [0, 1], ([byte]) => (byte === right ? byte : undefined));
}

test('a download is repeated until the bytes are right', async () => {
  assert.equal(await download([1, 2, 3, right]), right);
});

test('two transfers with the same damage do not make an object damaged', async () => {
  assert.equal(await download([1, 2, 1, right]), right);
});

test('an object is damaged as soon as three downloads have the same wrong bytes', async () => {
  const arrivals = [1, 2, 1, 1, right];
  assert.equal(await download(arrivals), undefined);
  assert.deepEqual(arrivals, [right]);
});

test('four downloads with different wrong bytes are an error of the bucket, not a damaged object', async () => {
  await assert.rejects(download([1, 2, 3, 4]), { code: 'checksum', message: /the downloads of key/ });
});
