// A time index loses its last entry, and the last batches of its segment are backdated. So only a batch in the
// middle shows the loss.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { offsetForTimestamp } from '../../../broker/log/read/offset-lookup.ts';
import { closeLogStore } from '../../../broker/log/recovery/store-open.ts';
import type { Offset } from '../../../common/base/brand.ts';
import { noCompression as compression } from '../world/no-compression.ts';
import { Follower } from './follower.ts';
import { timedBatch } from './log-fixture.ts';

const future = 2 ** 50;

/** Fills the log up to offset 100. Only offset 50 has `time`. */
async function fill(follower: Follower, epoch: number, time: number): Promise<void> {
  for (let offset: number = follower.stored.log.logEndOffset; offset < 100; offset++)
    await follower.copy(offset, epoch, timedBatch([offset === 50 ? time : 1]));
}

async function restartWithoutEntry(follower: Follower, proof?: Uint8Array): Promise<void> {
  const { store, checkpointer } = follower.life.opened;
  const segment = follower.stored.log.segments[0]!;
  await closeLogStore(store, checkpointer, 1);
  follower.disk.open(segment.path('.timeindex'), 'write').truncate(12);
  if (proof !== undefined) follower.disk.open(segment.path('.timeproof'), 'create').writeSync([proof], 0);
  await follower.kill();
}

async function assertFound({ stored: { log } }: Follower): Promise<void> {
  assert.equal((await offsetForTimestamp({ log, limitOffset: 100, compression }, future))?.offset, 50);
}

test('retention keeps a segment whose time index has lost its newest entry', async () => {
  const follower = await Follower.start({
    retentionMs: 1000,
    messageTimestampAfterMaxMs: 0,
    segmentMs: Infinity,
  });
  await fill(follower, 1, future);
  follower.stored.log.roll();
  await restartWithoutEntry(follower);
  assert.equal(await follower.life.housekeeping.retain(() => 100 as Offset), 0);
  await assertFound(follower);
});

for (const [name, change] of Object.entries({
  'an append': (follower: Follower) => follower.copy(100, 1, timedBatch([1])),
  'a truncation': (follower: Follower) => follower.truncate(90),
}))
  test(`a lookup finds the record of a lost time entry after ${name}`, async () => {
    const follower = await Follower.start({ segmentMs: Infinity });
    await fill(follower, 1, future);
    await restartWithoutEntry(follower);
    await change(follower);
    await assertFound(follower);
  });

test('the proof of truncated batches does not count for their successors', async () => {
  const follower = await Follower.start({ segmentMs: Infinity });
  await fill(follower, 1, 1);
  await follower.checkpoint();
  const proof = follower.disk.readFile(follower.stored.log.active.path('.timeproof'));
  await follower.truncate(40);
  await fill(follower, 2, future);
  await restartWithoutEntry(follower, proof);
  await assertFound(follower);
});
