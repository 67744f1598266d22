/** Each replica applies a cut once, whenever it learns of it. Compaction, the bucket and running consumers follow the cut. */
import assert from 'node:assert/strict';
import { cutEmptiesLog } from '../../../../broker/features/mirror/leader/log-cuts.ts';
import { applyCuts, fenceTopics, planCuts } from '../../../../client/admin/cuts/mirror-cuts.ts';
import { alterMirror } from '../../../../client/admin/mirrors.ts';
import { deleteRecords } from '../../../../client/admin/repair/record-deletion.ts';
import { takeRestorePoint } from '../../../../client/admin/restore-points.ts';
import { commitOffsets, committedOffsets } from '../../../../client/groups/group-offsets.ts';
import { ClusterClient } from '../../../support/wire/cluster-client.ts';
import { fixedRecord } from '../../../support/wire/fixed-records.ts';
import { restoring } from '../../remote/restore-fixture.ts';
import { tiered } from '../../remote/tiered-fixture.ts';
import { orders } from '../../scenario/scripted-cluster.ts';
import type { MirrorSide } from '../mirror-side.ts';
import { mirrorStory } from '../two-clusters.ts';
import {
  assertEqual,
  createMirror,
  cut,
  failback,
  failOver,
  grow,
  leave,
  untilCopied,
  write,
} from './cut-steps.ts';

const frequentWork = ['log.cleaner.backoff.ms=1000', 'log.retention.check.interval.ms=1000'];
const threeBrokers = { source: { brokers: 3 } } as const;

const untilValues = (side: MirrorSide, id: number, values: readonly string[]): Promise<void> =>
  side.eventually(`replica ${id} has ${values.join()}`, async () => {
    if (side.replica(id).isRewriting) return false;
    return (await side.values(id)).filter((value) => /^[a-z]+\d*$/.test(value)).join() === values.join();
  });

mirrorStory(
  'a replica that was away for two cuts applies both before it is elected uncleanly',
  async (clusters) => {
    const { source: a, target: b } = clusters;
    await a.create(orders, [2, 3]);
    await write(a, ['kept']);
    await failOver(a, b, () => write(a, ['lost1', 'lost2', 'lost3']));
    await a.stop(3);
    await cut(a, failback);
    await write(b, ['new']);
    await untilCopied(a, b);
    await leave(a, 'stop');
    await cut(a, failback);
    clusters.cutLink();
    a.cut(2, 3);
    await a.start([3]);
    a.kill(2);
    await a.eventually('the partition has no leader', () => a.partition().leader === -1);
    await a.admin.elect('unclean');
    await a.eventually('replica 3 leads', () => a.leader() === a.replica(3));
    assert.equal(a.log(3).logEndOffset, 1, 'the replica has only the records below the first cut');
    clusters.restoreLink();
    await assertEqual(a, b);
  },
  { source: { brokers: 3, settings: ['min.insync.replicas=1'] } },
);

mirrorStory(
  'a mirror is not deleted while a replica that is away still needs its cut',
  async ({ source: a, target: b }) => {
    const remove = (): Promise<unknown> => alterMirror(a.cluster, { name: 'other', action: 'delete' });
    await a.create(orders, [2, 3]);
    await write(a, ['kept']);
    await failOver(a, b, () => write(a, ['lost1']));
    await a.stop(3);
    await cut(a, failback);
    await untilCopied(a, b);
    await leave(a, 'stop');
    await assert.rejects(remove(), /orders-0 on broker 3 is not in sync/);
    await a.admin.move([2, 1]);
    await remove();
  },
  { source: { brokers: 3, settings: ['min.insync.replicas=1'] } },
);

mirrorStory(
  'power cuts around a cut bring no removed record back, and remove none that was copied after it',
  async (clusters) => {
    const { source: a, target: b, world } = clusters;
    await a.create(orders, 3);
    await write(a, ['kept']);
    await failOver(a, b, () => write(a, ['lost1', 'lost2', 'lost3']));
    await write(b, ['new']);
    await applyCuts(a.cluster, failback, await fenceTopics(a.cluster, failback));
    await world.sleep(world.prng.below(8));
    a.cutPower(1, 2, 3);
    await a.start([1, 2, 3]);
    for (const id of [1, 2, 3]) await untilValues(a, id, ['kept', 'new']);
    await a.untilWhole();
    await untilCopied(a, b);
    clusters.cutLink();
    a.cutPower(1, 2, 3);
    await a.start([1, 2, 3]);
    await a.untilWhole();
    assert.deepEqual(await a.client.read(orders), ['kept', 'new']);
  },
  threeBrokers,
);

mirrorStory(
  'a key keeps its old value if compaction has replaced it by a record that is cut',
  async ({ source: a, target: b, world }) => {
    await a.create(orders, 1, {
      'cleanup.policy': 'compact',
      'segment.ms': '1000',
      'min.cleanable.dirty.ratio': '0',
    });
    await write(a, ['k-old', 'other']);
    await failOver(a, b, async () => {
      for (const value of ['k-lost', 'x', 'y']) {
        await write(a, [value]);
        await world.sleep(3_000);
      }
    });
    assert.deepEqual(await a.client.read(orders), ['other', 'k-lost', 'x', 'y']);
    assert.equal((await planCuts(a.cluster, failback)).cuts[0]!.kind, 'copy-again');
    assert.deepEqual(await cut(a, failback), ['k-lost', 'x', 'y']);
    await untilCopied(a, b);
    assert.deepEqual(await a.client.read(orders), ['k-old', 'other']);
  },
  { source: { settings: ['log.cleaner.backoff.ms=1000'] } },
);

for (const place of ['above', 'below'] as const)
  mirrorStory(
    `the objects of removed records are never served again after a cut ${place} the local start, also after a restore`,
    async ({ source: a, target: b }) => {
      await a.create(orders, 1, {
        ...tiered,
        ...(place === 'above' && { 'local.retention.ms': '3600000' }),
      });
      await write(a, ['kept']);
      await failOver(a, b, () => write(a, ['lost1', 'lost2', 'lost3']));
      const uploaded = (): number => a.broker(1).replicas.tiering!.uploadedOffset(a.leader()!.leader!) ?? 0;
      await takeRestorePoint(a.cluster);
      await a.eventually('the bucket has the records', () => uploaded() === 4);
      if (place === 'below') await a.eventually('the disk has none', () => a.log(1).localStartOffset === 4);
      await write(b, ['new']);
      assert.deepEqual(await cut(a, failback), ['lost1', 'lost2', 'lost3']);
      await assertEqual(a, b);
      await takeRestorePoint(a.cluster);
      await a.eventually('the bucket has the copied records', () => uploaded() === 3);
      if (place === 'below') await a.eventually('the disk has none', () => a.log(1).localStartOffset === 3);
      assert.deepEqual(await a.client.read(orders), ['kept', 'new']);
      await takeRestorePoint(a.cluster);
      a.erase(1);
      await a.startWith(1, [restoring]);
      await a.eventually('the restored broker leads', () => a.leader() !== undefined);
      assert.deepEqual(await a.client.read(orders), ['kept', 'new']);
    },
    {
      source: { hasBucket: true, settings: ['log.retention.check.interval.ms=1000'] },
      target: { hasBucket: true },
    },
  );

mirrorStory(
  'a consumer that has read removed records learns of the cut by its epoch',
  async ({ source: a, target: b }) => {
    await a.create(orders, 1);
    await write(a, ['kept']);
    const epochs: number[] = [];
    await failOver(a, b, async () => {
      await write(a, ['lost1']);
      epochs.push(a.partition().leaderEpoch);
      a.cutPower(1);
      await a.start([1]);
      await write(a, ['lost2']);
      epochs.push(a.partition().leaderEpoch);
    });
    assert.notEqual(epochs[0], epochs[1]);
    await write(b, ['b1', 'b2', 'b3']);
    await cut(a, failback);
    await untilCopied(a, b);
    for (const lastFetchedEpoch of epochs) {
      const { divergingEpoch } = await a.raw.fetch(1, { fetchOffset: 3, lastFetchedEpoch });
      assert.equal(divergingEpoch.endOffset, 1, `epoch ${lastFetchedEpoch} ends at the cut`);
    }
    const lastFetchedEpoch = b.partition().leaderEpoch;
    assert.deepEqual(await a.raw.read(1, { fetchOffset: 4, lastFetchedEpoch }), ['b3']);
  },
);

mirrorStory(
  'after a failback that was given up and repeated, a consumer of the standby still continues',
  async ({ source: a, target: b }) => {
    await a.create(orders, 1);
    await write(a, ['kept']);
    await failOver(a, b, () => write(b, ['b1', 'b2', 'b3']));
    await fenceTopics(a.cluster, failback);
    await leave(a, 'stop');
    await cut(a, failback);
    await untilCopied(a, b);
    const lastFetchedEpoch = b.partition().leaderEpoch;
    assert.deepEqual(await a.raw.read(1, { fetchOffset: 4, lastFetchedEpoch }), ['b3']);
  },
);

mirrorStory(
  'a replica that returns after the log start has passed the cut joins the others',
  async ({ source: a, target: b }) => {
    await a.create(orders, [1, 2, 3]);
    await write(a, ['kept']);
    await failOver(a, b, () => write(a, ['lost1', 'lost2']));
    await a.stop(3);
    await write(b, ['b1', 'b2', 'b3', 'b4']);
    await cut(a, failback);
    await untilCopied(a, b);
    await deleteRecords(b.cluster, await b.cluster.route(orders), { partition: 0, first: 0, last: 4 });
    await a.eventually('the log start follows', () => a.log(1).logStartOffset === 5);
    await a.start([3]);
    await untilValues(a, 3, ['b4']);
  },
  threeBrokers,
);

mirrorStory(
  'a log that has lost all its records to a deletion is not cut again',
  async ({ source: a, target: b, world }) => {
    await a.create(orders, 1);
    await write(a, ['kept']);
    await failOver(a, b, () => write(a, ['lost1']));
    await write(b, ['b1', 'b2']);
    await cut(a, failback);
    await untilCopied(a, b);
    await leave(a, 'promote');
    await write(a, ['a1']);
    await deleteRecords(a.cluster, await a.cluster.route(orders), { partition: 0, first: 0, last: 5 });
    await grow(a, 2);
    await world.sleep(1_000);
    assert.equal(a.log(1).logEndOffset, 6);
    a.cutPower(1);
    await a.start([1]);
    await write(a, ['a2']);
    assert.equal(a.log(1).logEndOffset, 7);
  },
);

for (const [kind, configs, offset] of [
  ['tiered', tiered, 2],
  ['compacted', { 'cleanup.policy': 'compact', 'segment.ms': '1000', 'min.cleanable.dirty.ratio': '0' }, 0],
] as const)
  mirrorStory(
    `a group goes back to a transaction that its failover has aborted, when the cut empties a ${kind} log`,
    async ({ source: a, target: b, world }) => {
      await a.create(orders, 1, configs);
      await write(a, ['earlier', 'before']);
      const end = await new ClusterClient(a.cluster).begin('payments', orders, [fixedRecord('p', 'paid')]);
      await write(a, ['after']);
      await createMirror(b, a);
      await untilCopied(b, a);
      await leave(b, 'stop');
      await end('commit');
      for (const value of ['x', 'y']) {
        await write(b, [value]);
        await world.sleep(3_000);
      }
      await b.eventually('the cut cannot keep the log', () => cutEmptiesLog(b.replica(1).stored, 4));
      assert.deepEqual(
        await commitOffsets(b.cluster, 'local', [{ topic: orders, partition: 0, offset: 4 }]),
        [],
      );
      const order = { ...failback, topics: [orders] };
      await applyCuts(b.cluster, order, await fenceTopics(b.cluster, order));
      a.kill(1);
      await world.sleep(2_000);
      assert.equal(b.log(1).logEndOffset, 0, 'nothing is copied again yet');
      assert.equal((await committedOffsets(b.cluster, 'local'))[0]?.offset, offset);
      // After a second failover, new records get offsets below the cut.
      await leave(b, 'stop');
      const { logEndOffset } = b.log(1);
      await write(b, ['one', 'two', 'three']);
      assert.equal((await committedOffsets(b.cluster, 'local'))[0]?.offset, Math.min(offset, logEndOffset));
    },
    { source: { hasBucket: true }, target: { hasBucket: true, settings: frequentWork } },
  );
