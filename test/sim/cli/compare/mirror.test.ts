// The comparison of a source cluster with its mirror: during the copy, after a promotion, and after a failover.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { alterMirror, untilMirror, untilMirrorSettles } from '../../../../client/admin/mirrors.ts';
import { setScramCredential } from '../../../../client/admin/scram-credentials.ts';
import { compareClusters } from '../../../../client/compare/compare.ts';
import { commitOffsets } from '../../../../client/groups/group-offsets.ts';
import { seedOfRun } from '../../../support/seed.ts';
import {
  commit,
  sides,
  startMirror,
  StoryMember,
  untilOffset,
  untilState,
} from '../../mirror/groups/group-fixture.ts';
import { playMirrorStory, type TwoClusters } from '../../mirror/two-clusters.ts';
import { ClusterClient } from '../../../support/wire/cluster-client.ts';
import { numberedRecords, unexpiring } from '../../../support/wire/fixed-records.ts';
import { linesOf } from './two-clusters.ts';

const name = 'old';
const wait = { timeoutMs: 60_000 };

async function compare({ source, target }: TwoClusters): Promise<string[]> {
  const { crc32c, compression } = target.machines[0]!.ports;
  const clusters = { OLD: source.cluster, NEW: target.cluster };
  return linesOf(await compareClusters(clusters, { crc32c, compression, all: true }));
}

async function untilCopied({ source, target }: TwoClusters): Promise<void> {
  const configs = { 'bootstrap.servers': source.bootstrapServers, 'caudal.promote.quiet.ms': '0' };
  await alterMirror(target.cluster, { name, action: 'create', configs });
  const end = await new ClusterClient(source.cluster).highWatermark('orders');
  await target.eventually('orders is copied', () => target.leader()?.highWatermark === end);
}

async function endCopy({ target }: TwoClusters, action: 'promote' | 'stop'): Promise<void> {
  const { topics } = await alterMirror(target.cluster, { name, action });
  const ended = await untilMirrorSettles(target.cluster, name, topics, wait);
  assert.equal(ended.state, action === 'stop' ? 'stopped' : 'promoted');
}

test('a promoted mirror equals its source, until the source gets another record', () =>
  playMirrorStory(seedOfRun(1), async (clusters) => {
    const { source, target } = clusters;
    const inOld = new ClusterClient(source.cluster);
    await inOld.createTopic('orders', unexpiring({ configs: { 'unclean.leader.election.enable': 'true' } }));
    await inOld.append('orders', numberedRecords(0, 5));
    for (const outcome of ['commit', 'abort'] as const)
      await (await inOld.begin('payments', 'orders', numberedRecords(5, 6)))(outcome);
    await untilCopied(clusters);
    await untilMirror(target.cluster, name, ({ topics }) => topics[0]?.blockers.length === 0, wait);
    assert.deepEqual(await compare(clusters), ['equal']);

    await endCopy(clusters, 'promote');
    assert.deepEqual(await compare(clusters), ['equal']);
    await new ClusterClient(target.cluster).append('orders', numberedRecords(100, 103));
    await commitOffsets(target.cluster, 'billing', [{ topic: 'orders', partition: 0, offset: 12 }]);
    assert.deepEqual(await compare(clusters), ['equal']);

    await inOld.append('orders', numberedRecords(6, 7));
    assert.deepEqual(await compare(clusters), [
      'different',
      'difference orders-0: OLD has records that were not copied: the copy in NEW has ended at offset 9, and the log of OLD ends at 10',
    ]);
  }));

test('compaction after the end of a copy is no lag', () =>
  playMirrorStory(
    seedOfRun(1),
    async (clusters) => {
      const { source, target, world } = clusters;
      const configs = { 'cleanup.policy': 'compact', 'segment.ms': '1000', 'min.cleanable.dirty.ratio': '0' };
      await source.create('orders', 1, configs);
      await source.raw.write(1, 'old', { key: 'key' });
      await untilCopied(clusters);
      await endCopy(clusters, 'stop');
      await target.eventually('the copied record is compacted', async () => {
        await target.raw.write(1, 'new', { key: 'key' });
        await world.sleep(2_000);
        return !(await target.client.read('orders')).includes('old');
      });
      assert.deepEqual(await compare(clusters), ['equal']);
    },
    { target: { settings: ['log.cleaner.backoff.ms=1000'] } },
  ));

test('a group that has moved before its topic is no difference, unless it also runs in the source cluster', () =>
  playMirrorStory(
    seedOfRun(1),
    async (clusters) => {
      const { source, target } = clusters;
      await startMirror(clusters);
      await commit(source, 4);
      await untilOffset(target, 4);
      const moved = new StoryMember(target, 'classic');
      await moved.untilJoined();
      await moved.commit(7);
      await untilState(clusters, 'moved');
      assert.deepEqual(await compare(clusters), ['equal']);

      await new StoryMember(source, 'classic').untilJoined();
      await untilState(clusters, 'on-both');
      // A group with a misspelled id has not got its offsets, so it may have skipped records.
      await commit(target, 10, 'raeders');
      assert.deepEqual((await compare(clusters)).toSorted(), [
        'difference raeders on orders-0: the offset is missing in OLD, and 10 in NEW',
        'difference readers on orders-0: the offset is 4 in OLD, and 7 in NEW; the group has members in both clusters',
        'different',
      ]);
    },
    sides(),
  ));

test('the first administrator of a cluster with a mirror is no difference, but any other user is', () =>
  playMirrorStory(
    seedOfRun(1),
    async (clusters) => {
      const { target } = clusters;
      const { cryptography } = target.machines[0]!.ports;
      await clusters.source.create('orders', 1);
      for (const user of ['first', 'eve'])
        await setScramCredential(target.cluster, cryptography, {
          user,
          mechanism: 'SCRAM-SHA-256',
          password: 'secret',
        });
      assert.ok((await compare(clusters)).includes('difference first with SCRAM-SHA-256: only NEW has it'));
      await untilCopied(clusters);
      assert.deepEqual(await compare(clusters), [
        'different',
        'difference eve with SCRAM-SHA-256: only NEW has it',
      ]);
    },
    { target: { settings: ['super.users=User:node; User:first'] } },
  ));

test('the log alone shows the end of the copy when the mirror is deleted', () =>
  playMirrorStory(seedOfRun(1), async (clusters) => {
    const inOld = new ClusterClient(clusters.source.cluster);
    await inOld.createTopic('orders', unexpiring());
    await inOld.append('orders', numberedRecords(0, 5));
    await untilCopied(clusters);
    await endCopy(clusters, 'stop');
    await new ClusterClient(clusters.target.cluster).append('orders', numberedRecords(100, 103));
    await alterMirror(clusters.target.cluster, { name, action: 'delete' });
    assert.deepEqual(await compare(clusters), ['equal']);
    await inOld.append('orders', numberedRecords(5, 6));
    assert.equal((await compare(clusters))[0], 'different');
  }));

test('a transaction that a failover has aborted differs only if the source commits it', () =>
  playMirrorStory(seedOfRun(1), async (clusters) => {
    const inOld = new ClusterClient(clusters.source.cluster);
    await inOld.createTopic('orders', unexpiring());
    const endFirst = await inOld.begin('first', 'orders', numberedRecords(0, 1));
    const endSecond = await inOld.begin('second', 'orders', numberedRecords(1, 2));
    await untilCopied(clusters);
    await endCopy(clusters, 'stop');
    await endFirst('abort');
    assert.equal((await compare(clusters))[0], 'incomplete');
    await endSecond('commit');
    assert.deepEqual(await compare(clusters), [
      'different',
      'difference orders-0: offset 1: the record is committed in OLD, and aborted in NEW',
    ]);
  }));
