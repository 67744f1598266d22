/** The list of stray directories comes from the disk. */
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { setAside } from '../../../broker/log/files/folder-changes.ts';
import { segmentBasesIn } from '../../../broker/log/repair/closed-folders.ts';
import { StrayFolders } from '../../../broker/log/repair/stray-folders.ts';
import { Follower } from './follower.ts';

test('a stray directory is listed by the topic id in its partition.metadata, with its segments', async () => {
  const follower = await Follower.start({ segmentBytes: 2500 });
  for (let offset = 0; offset < 5; offset++) await follower.copy(offset, 1);
  const { context } = follower.life.opened.store;
  const { topicId, directory, segments } = follower.stored.log;
  const strays = new StrayFolders(context);
  assert.deepEqual(strays.all(), []);
  setAside(context, directory);
  follower.disk.makeDirectory('/data/t-0.without_id-stray');
  follower.disk.makeDirectory('/data/wal.a-1-stray');
  assert.equal(strays.all().length, 2);
  assert.deepEqual(strays.of(topicId, 1), []);
  assert.deepEqual(
    strays.of(topicId, 0).map(({ path }) => segmentBasesIn(follower.disk, path)),
    [segments.map(({ baseOffset }) => baseOffset)],
  );
});
