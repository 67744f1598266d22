// Repairs of ranges whose records are deleted: on this replica, or only on a source so far.

import { strict as assert } from 'node:assert';
import type { Offset } from '../../../../common/base/brand.ts';
import { contentOf, damage, plain, positionOf, repair, type Replica, replicaOf, zero } from '../replicas.ts';

export const stories: Record<string, () => Promise<void>> = {};
const story = (title: string, run: () => Promise<void>): void => void (stories[title] = run);

const deleteBefore = ({ opened, stored }: Replica, offset: number): Promise<void> =>
  opened.store.deleteRecordsBefore(stored, offset as Offset, 'retention');

story('deleted records need no source', async () => {
  const replica = await replicaOf('a=1 b=2 c=3', plain);
  damage(replica, positionOf(replica, 1) + 16);
  assert.equal(await repair(replica), 'not repaired', 'a wrong batch is taken');
  await deleteBefore(replica, 2);
  assert.equal(await repair(replica), 'swapped', 'the repair has failed');
  assert.equal(await contentOf(replica), 'a=1 c=3', 'the log has wrong records');
});

story(
  'the log start passes a damaged range that only the source has deleted, and no other record',
  async () => {
    const replica = await replicaOf('a=1 b=2 c=3 d=4', plain);
    const source = await replicaOf('a=1 b=2 c=3 d=4', plain);
    await deleteBefore(source, 3);
    for (const one of [replica, source]) damage(one, positionOf(one, 1) + 16);
    assert.equal(await repair(replica, source), 'swapped', 'the repair has failed');
    await replica.cutPower();
    assert.equal(replica.log.logStartOffset, 2, 'records are skipped');
  },
);

story('the gap of a source that has dropped deleted records is not taken for compaction', async () => {
  const replica = await replicaOf('a=1 b=2 c=3 d=4', plain);
  const source = await replicaOf('a=1 b=2 c=3 d=4', plain);
  const { length } = source.batches()[0]!;
  await deleteBefore(source, 2);
  damage(source, 0, 2 * length, zero);
  assert.equal(await repair(source), 'swapped', 'the repair has failed');
  damage(replica, length, 2 * length, zero);
  assert.equal(await repair(replica, source), 'swapped', 'the repair has failed');
  assert.equal(replica.log.logStartOffset, 2, 'records are skipped');
  assert.equal(await contentOf(replica), 'a=1 c=3 d=4', 'the log has wrong records');
});

story(
  'a range gets the batch that contains the log start, although no source has the one before',
  async () => {
    const replica = await replicaOf('a=1 b=2,c=3 d=4', plain);
    const source = await replicaOf('a=1 b=2,c=3 d=4', plain);
    for (const one of [replica, source]) await deleteBefore(one, 2);
    damage(replica, 0, positionOf(replica, 2), zero);
    damage(source, 16);
    assert.equal(await repair(replica, source), 'swapped', 'the repair has failed');
    assert.equal(await contentOf(replica), 'b=2 c=3 d=4', 'the log has wrong records');
  },
);
