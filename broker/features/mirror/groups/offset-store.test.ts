// Tests that a slow copy cannot replace newer offsets with the ones that it has read earlier.

import assert from 'node:assert/strict';
import test from 'node:test';
import type { TopicId } from '../../../../common/base/brand.ts';
import { GroupFixture } from '../../../../test/support/groups/group-fixture.ts';
import {
  type CopyPass,
  OffsetStore,
  type OffsetStoreDependencies,
  type StoredOffsets,
} from './offset-store.ts';

const topicId = 't'.padEnd(22, 'A') as TopicId;

function storeOf(): {
  group: GroupFixture;
  store: OffsetStore;
  copy: (pass: CopyPass, offset: number) => Promise<StoredOffsets>;
} {
  const group = new GroupFixture();
  group.topics.set('t', topicId);
  group.topics.mirror('t', 'copying');
  const groups = {
    machineOf: () => group.machine,
    shards: () => [{ machine: group.machine }].values(),
    ask: (_: string, name: 'copyOffsets', command: never) => Promise.resolve(group.do(name, command)),
  };
  const store = new OffsetStore({
    groups,
    clock: { wall: () => group.nowMs },
  } as unknown as OffsetStoreDependencies);
  const copy = (pass: CopyPass, offset: number): Promise<StoredOffsets> =>
    store.storeCommitted(pass, 'g', [
      { topicId, partition: 0, endOffset: 100, source: { offset, metadata: '' } },
    ]);
  return { group, store, copy };
}

test('a pass stores nothing for a group after another pass has written for it', async () => {
  const { group, store, copy } = storeOf();
  await store.inPass(async (slow) => {
    await store.inPass((final) => copy(final, 9));
    assert.match((await copy(slow, 5)).obstacle ?? '', /being copied/);
  });
  assert.deepEqual(group.fetch([0]), [9]);
});

test('a pass that has changed nothing does not hinder another one', async () => {
  const { group, store, copy } = storeOf();
  await store.inPass((first) => copy(first, 5));
  await store.inPass(async (final) => {
    await store.inPass((periodic) => copy(periodic, 5));
    await copy(final, 9);
  });
  assert.deepEqual(group.fetch([0]), [9]);
});

test('a pass stores nothing after the coordinator has loaded the group again', async () => {
  const { group, store, copy } = storeOf();
  await store.inPass(async (slow) => {
    group.reload();
    await copy(slow, 5);
  });
  assert.deepEqual(group.fetch([0]), [-1]);
});
