// Large writes leave in slices between which the event loop turns. Their order and their callbacks stay.

import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { test } from 'node:test';
import { TurnBudget } from '../port/turn-budget.ts';
import { sliceBytes, SlicedStream } from './sliced-stream.ts';
import { systemTimers } from './timers.ts';

/** The peer takes all bytes at once, and the budget is always spent. */
function sliced() {
  const writes: Buffer[] = [];
  const ended = Promise.withResolvers<void>();
  const unused = () => assert.fail('not used');
  const inner = {
    remoteAddress: '',
    remotePort: 0,
    write(buffers: readonly Uint8Array[], done: () => void) {
      writes.push(Buffer.concat(buffers));
      process.nextTick(done);
    },
    queuedBytes: () => 0,
    end: ended.resolve,
    pause: unused,
    resume: unused,
    destroy: unused,
  };
  let nowMs = 0;
  const stream = new SlicedStream(inner, new TurnBudget(systemTimers, () => (nowMs += 10)));
  return { stream, writes, ended: ended.promise };
}

test('small writes leave at once, also while the budget is spent', () => {
  const { stream, writes } = sliced();
  stream.write([randomBytes(10)], () => undefined);
  stream.write([randomBytes(sliceBytes)], () => undefined);
  assert.equal(writes.length, 2);
});

test('a large write pauses between its slices, and neither a later write nor the end overtakes it', async () => {
  const { stream, writes, ended } = sliced();
  const large = [randomBytes(7), randomBytes(3 * sliceBytes)];
  const small = randomBytes(5);
  const finished: string[] = [];
  stream.write(large, () => finished.push('large'));
  await new Promise((resolve) => setImmediate(resolve));
  assert.deepEqual([writes.length, finished.length, stream.queuedBytes()], [1, 0, 2 * sliceBytes + 7]);
  stream.write([small], () => finished.push('small'));
  stream.end();
  await ended;
  assert.ok(Buffer.concat(writes).equals(Buffer.concat([...large, small])));
  assert.deepEqual([writes.length, finished, stream.queuedBytes()], [4, ['large', 'small'], 0]);
});
