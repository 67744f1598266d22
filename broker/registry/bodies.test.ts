/** The common limit of the bodies that the registry is receiving. */
import assert from 'node:assert/strict';
import { PassThrough } from 'node:stream';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';

import { registryHttpLimits } from '../limits.ts';
import { BodyReader } from './bodies.ts';

const { bodyBytesMax, allBodiesBytesMax } = registryHttpLimits;

test('unfinished bodies block only large ones, and only until their clients leave', async () => {
  const reader = new BodyReader();
  const read = (bytes: number): Promise<unknown> =>
    reader.read({ headers: {} }, new PassThrough().end('1'.padEnd(bytes)));
  const streams = Array.from({ length: allBodiesBytesMax / bodyBytesMax }, () => new PassThrough());
  const unfinished = streams.map((stream) => reader.read({ headers: {} }, stream));
  for (const stream of streams) stream.write(Buffer.alloc(bodyBytesMax));
  await nextTurn();
  await assert.rejects(read(100_000), { statusCode: 503 });
  assert.equal(await read(1000), 1);
  streams[0]!.destroy(new Error('reset'));
  await assert.rejects(unfinished[0]!, { statusCode: 400 });
  assert.equal(await read(100_000), 1);
});
