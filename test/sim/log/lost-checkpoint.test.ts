// Without `caudal-recovery-checkpoint`, a start does not know where a log begins. It must keep all segments that it finds.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import type { Offset } from '../../../common/base/brand.ts';
import { closeLogStore } from '../../../broker/log/recovery/store-open.ts';
import type { SimDisk } from '../world/sim-disk.ts';
import { Follower } from './follower.ts';

const path = '/data/caudal-recovery-checkpoint';

const losses: Readonly<Record<string, (disk: SimDisk) => void>> = {
  missing: (disk) => disk.remove(path),
  damaged: (disk) => {
    const file = disk.open(path, 'write');
    file.writeSync([Uint8Array.of(0)], 3);
    file.close();
  },
};

for (const [loss, lose] of Object.entries(losses))
  for (const isClean of [true, false])
    test(`a ${loss} checkpoint after ${isClean ? 'a clean stop' : 'a kill'}: a log keeps the records after its deleted ones`, async () => {
      const follower = await Follower.start({ segmentBytes: 2500 });
      for (let offset = 0; offset < 10; offset++) await follower.copy(offset, 1);
      const { opened, housekeeping } = follower.life;
      await follower.checkpoint();
      await opened.store.deleteRecordsBefore(follower.stored, 4 as Offset, 'delete-records');
      await housekeeping.retainOne(follower.stored, 4 as Offset);
      // The write-ahead log forgets the records and their deletion.
      for (let round = 0; round < 2; round++) {
        await follower.fillWriteAheadFile();
        await follower.checkpoint();
      }
      const kept = [4, 5, 6, 7, 8, 9].map((offset) => [offset, 1]);
      assert.deepEqual(follower.batches, kept);
      if (isClean) await closeLogStore(opened.store, opened.checkpointer, 1);
      follower.damage = lose;
      await follower.kill();
      assert.deepEqual(follower.batches, kept);
      follower.damage = () => undefined;
      await follower.cutPower();
      assert.deepEqual(follower.batches, kept);
    });

test('a start without the journal knows a truncation that has left the write-ahead log', async () => {
  const follower = await Follower.start();
  await follower.fillWriteAheadFile();
  for (const offset of [0, 1, 2]) await follower.copy(offset, 0);
  await follower.checkpoint();
  await follower.truncate(1);
  for (let round = 0; round < 3; round++) {
    await follower.fillWriteAheadFile();
    await follower.checkpoint();
  }
  follower.damage = (disk) => disk.remove('/data/caudal-recovery-journal');
  await follower.kill();
  assert.deepEqual(follower.batches, [[0, 0]]);
});
