/** A restore of either cluster can shorten a log at both ends. The other cluster then has the last copy, and must keep it. */
import assert from 'node:assert/strict';
import { planCuts } from '../../../../client/admin/cuts/mirror-cuts.ts';
import { alterMirror, describeMirror } from '../../../../client/admin/mirrors.ts';
import { takeRestorePoint } from '../../../../client/admin/restore-points.ts';
import { resetShareOffsets, shareOffsets } from '../../../../client/share/share-offsets.ts';
import { tiered } from '../../remote/tiered-fixture.ts';
import { orders } from '../../scenario/scripted-cluster.ts';
import { commit, offsetOf, untilOffset } from '../groups/group-fixture.ts';
import type { MirrorSide } from '../mirror-side.ts';
import { mirrorStory, type TwoClusters } from '../two-clusters.ts';
import {
  assertEqual,
  createMirror,
  cut,
  failback,
  failOver,
  leave,
  recovery,
  stateOf,
  untilCopied,
  write,
} from './cut-steps.ts';
import { deleteBefore, restore, saveAndRestore } from './start-steps.ts';

const values = ['a', 'b', 'c'];
const notSaved = { 'remote.log.copy.disable': 'true' };
const sourceBucket = { source: { hasBucket: true } };
const targetBucket = { target: { hasBucket: true } };
const leavingDisk = {
  hasBucket: true,
  settings: [
    'caudal.remote.all.topics=true',
    'log.local.retention.ms=1',
    'log.retention.check.interval.ms=1000',
  ],
};

async function copy({ source, target }: TwoClusters, configs: Record<string, string> = {}): Promise<void> {
  await source.create(orders, 1, configs);
  await write(source, values);
  await createMirror(target, source);
  await untilCopied(target, source);
}

const untilProblem = (side: MirrorSide, cause: string): Promise<void> =>
  side.eventually(`the mirror reports ${cause}`, async () =>
    (await describeMirror(side.cluster, 'other')).problems.some((problem) => problem.cause === cause),
  );

const untilStart = (side: MirrorSide, start: number): Promise<void> =>
  side.eventually(`each replica starts at ${start}`, () =>
    side.partition().replicas.every((id) => side.log(id).logStartOffset === start),
  );

mirrorStory(
  'a standby keeps its records when the restored primary is empty, and a failback returns them to all replicas',
  async (clusters) => {
    const { source: a, target: b } = clusters;
    await a.create(orders, 3, notSaved);
    await write(a, values);
    await createMirror(b, a);
    await untilCopied(b, a);
    await saveAndRestore(a);
    await untilProblem(b, 'source-truncated');
    assert.deepEqual(await b.client.read(orders), values);

    await leave(b, 'stop');
    await createMirror(a, b);
    // This replica returns when its leader has reached the end of its empty log again.
    const away = a.partition().replicas.find((id) => id !== a.partition().leader && id !== a.controller)!;
    await a.stop(away);
    assert.deepEqual(await cut(a, failback), []);
    await untilCopied(a, b);
    await a.start([away]);
    await untilStart(a, 0);
    await assertEqual(a, b);
  },
  { source: { hasBucket: true, brokers: 3 } },
);

mirrorStory(
  'a standby that was down keeps its records when the restored primary starts after them, until a recovery exports them',
  async (clusters) => {
    const { source, target } = clusters;
    await copy(clusters, notSaved);
    await target.stop(1);
    await write(source, ['never copied']);
    await saveAndRestore(source);
    await write(source, ['new']);
    await target.start([1]);
    await untilProblem(target, 'source-truncated');
    assert.deepEqual(await cut(target, recovery), values);
    await assertEqual(target, source);
  },
  sourceBucket,
);

mirrorStory(
  'groups that skip the lost records at the restored primary do not skip them at its standby',
  async (clusters) => {
    const { source, target, world } = clusters;
    const moveGroupsTo = async (offset: number): Promise<void> => {
      await commit(source, offset);
      const offsets = [{ topic: orders, partition: 0, offset }];
      assert.deepEqual(await resetShareOffsets(source.cluster, 'workers', offsets), []);
    };
    await copy(clusters, notSaved);
    await moveGroupsTo(1);
    await untilOffset(target, 1);
    await world.sleep(6_000);
    await target.stop(1);
    await saveAndRestore(source);
    await write(source, ['new']);
    await moveGroupsTo(4);
    await target.start([1]);
    await untilProblem(target, 'source-truncated');
    await leave(target, 'stop');
    assert.deepEqual(await target.client.read(orders), values);
    assert.equal(await offsetOf(target), 1);
    assert.equal((await shareOffsets(target.cluster, 'workers'))[0]?.startOffset, 1);
  },
  sourceBucket,
);

mirrorStory(
  'a recovery exports the records whose objects the restored primary has lost, and keeps the others',
  async (clusters) => {
    const { source, target } = clusters;
    await copy(clusters, tiered);
    await takeRestorePoint(source.cluster);
    const first = source.bucket!.keys().filter((key) => !/\/(tests|points|copies)\//.test(key));
    await write(source, ['d']);
    await untilCopied(target, source);
    await takeRestorePoint(source.cluster);
    for (const key of first) source.bucket!.objects.delete(key);
    await restore(source);
    await untilProblem(target, 'source-truncated');
    assert.deepEqual(await cut(target, recovery), values);
    await untilStart(target, 3);
    await assertEqual(target, source);
  },
  sourceBucket,
);

mirrorStory(
  'a standby follows retention across a restore of the primary, and deletions after that restore',
  async (clusters) => {
    const { source, target, world } = clusters;
    await copy(clusters, { 'retention.ms': '60000', 'segment.ms': '1000' });
    await target.stop(1);
    await saveAndRestore(source);
    await source.eventually(
      'retention deletes the records',
      () => source.log(1).logStartOffset === 3,
      200_000,
    );
    await target.start([1]);
    await untilStart(target, 3);
    await write(source, ['d', 'e']);
    await untilCopied(target, source);
    await world.sleep(2_000);
    await target.stop(1);
    await deleteBefore(source, 5);
    await target.start([1]);
    await untilStart(target, 5);
  },
  { source: { hasBucket: true, settings: ['log.retention.check.interval.ms=1000'] } },
);

async function restoreEmptyStandby(clusters: TwoClusters): Promise<void> {
  await copy(clusters);
  await clusters.target.admin.set('topic', 'remote.log.copy.disable', 'true');
  await saveAndRestore(clusters.target);
}

mirrorStory(
  'a restored standby that lacks the first records shows them as lag, blocks a promotion, and copies them in a recovery',
  async (clusters) => {
    const { source, target } = clusters;
    await restoreEmptyStandby(clusters);
    await alterMirror(target.cluster, { name: 'other', action: 'resume' });
    await untilProblem(target, 'records-missing');
    await write(source, ['d']);
    await untilCopied(target, source);
    assert.equal((await describeMirror(target.cluster, 'other')).topics[0]!.lagRecords, 3);
    await assert.rejects(alterMirror(target.cluster, { name: 'other', action: 'promote' }), /offsets 0 to 2/);

    assert.deepEqual(await cut(target, recovery), []);
    await untilStart(target, 0);
    await assertEqual(target, source);
    await leave(target, 'promote');
  },
  targetBucket,
);

mirrorStory(
  'a standby whose bucket has lost objects blocks a promotion, and copies the records in a recovery',
  async (clusters) => {
    const { source, target } = clusters;
    // A log that has reached its size excuses only the records before its start.
    await copy(clusters, { 'retention.bytes': '0' });
    await takeRestorePoint(target.cluster);
    await target.eventually('the records have left the disk', () => target.log(1).localStartOffset === 3);
    await target.stop(1);
    for (const key of target.bucket!.keys())
      if (!/\/(tests|points|copies)\//.test(key)) target.bucket!.objects.delete(key);
    await target.start([1]);
    await untilProblem(target, 'records-missing');
    assert.deepEqual(await cut(target, recovery), []);
    await assertEqual(target, source);
  },
  {
    source: { settings: ['log.retention.check.interval.ms=3600000'] },
    target: leavingDisk,
  },
);

mirrorStory(
  'a standby that cannot read its last records still notices that the restored primary has replaced them',
  async (clusters) => {
    const { source, target } = clusters;
    await copy(clusters);
    await takeRestorePoint(source.cluster);
    await write(source, ['lost']);
    await untilCopied(target, source);
    await takeRestorePoint(target.cluster);
    await target.eventually('the records have left the disk', () => target.log(1).localStartOffset === 4);
    for (const key of target.bucket!.keys())
      if (!/\/(tests|points|copies)\//.test(key)) target.bucket!.objects.delete(key);
    await restore(source);
    await write(source, ['new', 'newer']);
    await untilProblem(target, 'diverged');
    assert.equal(target.log(1).logEndOffset, 4);
    await cut(target, recovery);
    await assertEqual(target, source);
  },
  { ...sourceBucket, target: leavingDisk },
);

mirrorStory(
  'a failback exports the first records of the old primary if the standby lacks them',
  async (clusters) => {
    const { source: a, target: b } = clusters;
    await restoreEmptyStandby(clusters);
    await leave(b, 'stop');
    await write(a, ['late']);
    await createMirror(a, b);
    assert.deepEqual(await cut(a, failback), [...values, 'late']);
  },
  targetBucket,
);

mirrorStory(
  'a failback does not copy a partition again for records that its retention has deleted',
  async ({ source: a, target: b }) => {
    await a.create(orders, 1, { 'retention.ms': '60000', 'segment.ms': '1000' });
    await write(a, values);
    await failOver(a, b, () =>
      a.eventually('retention deletes the records', () => a.log(1).logStartOffset === 3, 200_000),
    );
    assert.equal((await planCuts(a.cluster, failback)).cuts[0]!.kind, 'cut');
    await cut(a, failback);
    await untilCopied(a, b);
    await leave(a, 'promote');
    assert.deepEqual([a.log(1).logStartOffset, b.log(1).logStartOffset], [3, 0]);
  },
  {
    source: { settings: ['log.retention.check.interval.ms=1000'] },
    target: { settings: ['log.retention.check.interval.ms=3600000'] },
  },
);

mirrorStory(
  'a failback counts the objects of a tiered partition for its retention.bytes',
  async ({ source: a, target: b, world }) => {
    await a.create(orders, 1, { ...tiered, 'segment.ms': '1000' });
    for (const value of values) {
      await write(a, [value.padEnd(1_000, '.')]);
      await world.sleep(2_000);
      await takeRestorePoint(a.cluster);
    }
    await failOver(a, b, async () => {
      await a.eventually('the records have left the disk', () => a.log(1).localStartOffset === 3);
      await a.admin.set('topic', 'retention.bytes', '1500');
      await a.eventually('retention deletes a record', () => a.log(1).logStartOffset === 1);
    });
    assert.equal((await planCuts(a.cluster, failback)).cuts[0]!.kind, 'cut');
  },
  { source: { hasBucket: true, settings: ['log.retention.check.interval.ms=1000'] } },
);

const compacted = { 'cleanup.policy': 'compact', 'segment.ms': '1000', 'min.cleanable.dirty.ratio': '0' };

/** While the standby is down, the primary loses `lost`, gets `later`, and compacts. A key is the first letter of its value. */
async function replaceAndCompact(
  clusters: TwoClusters,
  lost: readonly string[],
  later: readonly string[],
): Promise<void> {
  const { source, target, world } = clusters;
  await copy(clusters, compacted);
  // One read of the log does not get past this record.
  await write(source, ['long'.padEnd(300_000, '.')]);
  await takeRestorePoint(source.cluster);
  await write(source, lost);
  await untilCopied(target, source);
  await world.sleep(2_000);
  await target.stop(1);
  await restore(source);
  await write(source, later);
  await source.eventually('the primary compacts', async () => {
    await world.sleep(2_000);
    await write(source, ['z']);
    return source.log(1).cleanedOffset > values.length + later.length;
  });
  await target.start([1]);
}

const compacting = { source: { hasBucket: true, settings: ['log.cleaner.backoff.ms=1000'] } };

for (const [what, later] of [
  ['the last copied offset', ['new', 'k1', 'k2', 'k3']],
  ['all offsets that it has lost', ['k1', 'k2', 'k3', 'k4']],
] as const)
  mirrorStory(
    `a partition fails if the restored primary has compacted ${what}`,
    async (clusters) => {
      const { source, target } = clusters;
      const lost = ['w-lost', 'x-lost', 'y-lost'];
      await replaceAndCompact(clusters, lost, later);
      await untilProblem(target, 'diverged');
      assert.deepEqual(await cut(target, recovery), lost);
      await untilCopied(target, source);
      assert.deepEqual(await target.client.read(orders), await source.client.read(orders));
    },
    compacting,
  );

mirrorStory(
  'a failback returns the keys that the restored primary has lost, also if it has compacted their offsets',
  async (clusters) => {
    const { source: a, target: b } = clusters;
    await replaceAndCompact(clusters, ['x-lost', 'y-lost'], ['k1', 'k2', 'k3']);
    await leave(b, 'stop');
    await createMirror(a, b);
    assert.equal((await cut(a, failback))[0], 'k3');
    await assertEqual(a, b);
  },
  compacting,
);

mirrorStory(
  'a failback exports the new keys of the restored primary, also if the standby has compacted their offsets',
  async (clusters) => {
    const { source: a, target: b, world } = clusters;
    await copy(clusters, compacted);
    await takeRestorePoint(a.cluster);
    await write(a, ['x-lost']);
    await untilCopied(b, a);
    await leave(b, 'stop');
    await b.eventually('the standby compacts', async () => {
      await write(b, ['x-new']);
      await world.sleep(2_000);
      return !(await b.client.read(orders)).includes('x-lost');
    });
    await restore(a);
    await write(a, ['new']);
    await createMirror(a, b);
    assert.deepEqual(await cut(a, failback), ['new']);
  },
  { ...sourceBucket, target: { settings: ['log.cleaner.backoff.ms=1000'] } },
);

mirrorStory(
  'a copy goes on if the restored primary has lost nothing, and has compacted the last copied record',
  async (clusters) => {
    const { source, target } = clusters;
    await replaceAndCompact(clusters, [], ['a2', 'b2', 'c2']);
    await untilCopied(target, source);
    assert.equal(stateOf(target)!.partitions[0]!.failure, '');
  },
  compacting,
);
