// Each batch has an intact copy, but other damage is in the way: around that copy, or in the list of aborted transactions.

import { strict as assert } from 'node:assert';
import {
  type BatchSource,
  unknownCompaction,
  withUnconfirmed,
} from '../../../../broker/log/repair/batch-source.ts';
import { readIntactBatches } from '../../../../broker/log/repair/intact-batches.ts';
import type { BrokerId } from '../../../../common/base/brand.ts';
import { batchHeaderBytes, placeBatch } from '../../../../common/protocol/record-batch.ts';
import { batchOf, record } from '../../../support/wire/batch.ts';
import { contentOf, damage, keyed, positionOf, repair, type Replica, replicaOf, zero } from '../replicas.ts';

export const stories: Record<string, () => Promise<void>> = {};
const story = (title: string, run: () => Promise<void>): void => void (stories[title] = run);

/** It finds all positions first, because it may destroy the lengths. */
function destroy(replica: Replica, ...batches: number[]): void {
  const positions = batches.map((batch) => positionOf(replica, batch));
  for (const position of positions) damage(replica, position, batchHeaderBytes, zero);
}

/** The sources of a compacted log. Undefined stands for a replica that is down. */
function sourcesOf(...replicas: (Replica | BatchSource | undefined)[]): BatchSource[] {
  const ids = replicas.map((_, at) => at as BrokerId);
  const sourceOf = (replica: Replica | BatchSource | undefined): BatchSource =>
    typeof replica === 'function'
      ? replica
      : async (wanted) => replica && readIntactBatches(replica.stored, wanted);
  return withUnconfirmed(new Map(ids.map((id) => [id, sourceOf(replicas[id])])), ids);
}

const withAbort = 'T:a=aborted x=0,y=0 abort z=0 | y=1';

story('a swap does not wait for a list of aborted transactions that its damage blocks', async () => {
  for (const cutsPower of [false, true]) {
    const replica = await replicaOf(withAbort);
    const source = await replicaOf(withAbort);
    await source.clean();
    await replica.opened.checkpointer.run();
    replica.disk.remove(replica.log.segments[0]!.path('.txnindex'));
    await replica.restart();
    damage(replica, positionOf(replica, 1) + 65);
    assert.equal(await repair(replica, source).catch(String), 'swapped', 'the repair has failed');
    if (cutsPower) await replica.cutPower();
    assert.equal(await contentOf(replica), 'x=0 z=0 y=1', 'the log has wrong records');
  }
});

story('a crash after a cleaning leaves the lists of aborted transactions intact', async () => {
  const script = 'x=0,y=0 | T:a=aborted abort z=0 | y=1';
  const replica = await replicaOf(script);
  await replica.clean();
  assert.equal(replica.log.segments.length, 2, 'the cleaning has merged the segments');
  await replica.cutPower();
  const { transactions } = replica.log.segments[0]!;
  await transactions.verify();
  assert.deepEqual([transactions.isEmpty, transactions.isDamaged], [false, false], 'the list is lost');
});

story(
  'a gap between two damaged batches stands for a batch that is damaged in the other replica',
  async () => {
    const script = 'a=0 b=0 x=0 c=0 d=0 | x=1';
    const replica = await replicaOf(script);
    const source = await replicaOf(script);
    await source.clean();
    destroy(replica, 2);
    destroy(source, 1, 2);
    assert.equal(await repair(replica, source), 'swapped', 'the repair has failed');
    await repair(source, replica);
    for (const one of [replica, source])
      assert.equal(await contentOf(one), 'a=0 b=0 c=0 d=0 x=1', 'the log has wrong records');
  },
);

/** Compaction changes the batches on both sides of `c=0`, so no repair in place can confirm that one. */
const enclosing = 'a=0 x=0,b=0 c=0 x=0,d=0 e=0 | x=1';

story('the last copy of a batch is used, although it lies between two destroyed ones', async () => {
  const replica = await replicaOf(enclosing);
  const other = await replicaOf(enclosing);
  await other.clean();
  destroy(replica, 1, 3);
  destroy(other, 2);
  const attempt = (...down: undefined[]) => repair(replica, ...sourcesOf(replica, other, ...down));
  assert.equal(await attempt(undefined), 'not repaired', 'a wrong batch is taken');
  assert.equal(await attempt(), 'swapped', 'the repair has failed');
  await repair(other, replica);
  for (const one of [replica, other])
    assert.equal(await contentOf(one), 'a=0 b=0 c=0 d=0 e=0 x=1', 'the log has wrong records');
});

/** In the first replica, `c=0` has moved to the offset of `b=0`, between destroyed batches. Only the last replica has `b=0`. */
async function withMovedBatch(): Promise<readonly [Replica, Replica, Replica]> {
  const replicas = await Promise.all([1, 2, 3].map(() => replicaOf('a=0 b=0 c=0 x=0,d=0 e=0 | x=1')));
  const [replica, second, last] = replicas as [Replica, Replica, Replica];
  for (const other of [second, last]) await other.clean();
  const lowered = positionOf(replica, 2) + 7;
  destroy(replica, 0, 1, 3);
  damage(replica, lowered, 1, (byte) => byte - 1);
  destroy(second, 1);
  return [replica, second, last];
}

story('a moved batch between two destroyed ones does not replace a confirmed copy', async () => {
  const replicas = await withMovedBatch();
  assert.equal(await repair(replicas[0], ...sourcesOf(...replicas)), 'swapped', 'the repair has failed');
  assert.equal(await contentOf(replicas[0]), 'a=0 b=0 c=0 d=0 e=0 x=1', 'the log has wrong records');
});

story('a moved batch does not replace a copy that an older release cannot supply', async () => {
  const [replica, second, last] = await withMovedBatch();
  const fetched: BatchSource = async (wanted) => ({
    ...(await readIntactBatches(last.stored, wanted)),
    endOffset: wanted.startOffset,
    compactionEnd: unknownCompaction,
  });
  const outcome = await repair(replica, ...sourcesOf(replica, second, fetched));
  assert.equal(outcome, 'not repaired', 'a wrong batch is taken');
});

story('a batch between two destroyed ones does not stand for another offset', async () => {
  const replica = await replicaOf(enclosing);
  destroy(replica, 1, 3);
  const wanted = { startOffset: 2, endOffset: 6, dropsAborted: false, takesUnconfirmed: true };
  const { batches, endOffset } = await readIntactBatches(replica.stored, wanted);
  assert.deepEqual([batches, endOffset], [[], 1], 'a wrong batch is given');
});

story('the last copy of a batch is found between a gap and a destroyed batch', async () => {
  const script = 'a=0 x=0,b=0 x=0 c=0 x=0,d=0 e=0 | x=1';
  const replica = await replicaOf(script);
  const other = await replicaOf(script);
  await other.clean();
  destroy(replica, 3);
  destroy(other, 1, 3);
  assert.notEqual(
    await repair(replica, ...sourcesOf(replica, other)),
    'not repaired',
    'the repair has failed',
  );
  await repair(other, replica);
  await other.clean();
  assert.equal(await contentOf(other), 'a=0 b=0 c=0 d=0 e=0 x=1', 'the log has wrong records');
});

story('a batch within a record does not stand for the damaged batch of that record', async () => {
  const inner = batchOf([keyed('c=forged')]);
  placeBatch(inner, 0, 2, 0);
  const replicas = await Promise.all([1, 2].map(() => replicaOf('a=0 b=0')));
  for (const replica of replicas) await replica.append(batchOf([record(inner)]));
  const [flipped, destroyed] = replicas as [Replica, Replica];
  damage(flipped, positionOf(flipped, 2) + 30);
  destroy(flipped, 1);
  destroy(destroyed, 2);
  const wanted = { startOffset: 2, endOffset: 3, dropsAborted: false, takesUnconfirmed: true };
  for (const { stored } of replicas)
    assert.deepEqual((await readIntactBatches(stored, wanted)).batches, [], 'a wrong batch is given');
});
