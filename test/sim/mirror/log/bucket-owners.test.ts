/** A mirror raises leader epochs by far more than a restore does. The owners of a bucket must still tell their objects apart. */
import assert from 'node:assert/strict';
import { RestoreRun } from '../../../../broker/features/backups/restore/restore-run.ts';
import { deleteTopics } from '../../../../client/admin/admin.ts';
import { deleteRecords } from '../../../../client/admin/repair/record-deletion.ts';
import { takeRestorePoint } from '../../../../client/admin/restore-points.ts';
import { restoring } from '../../remote/restore-fixture.ts';
import { tiered } from '../../remote/tiered-fixture.ts';
import { orders } from '../../scenario/scripted-cluster.ts';
import { createMirror, cut, failback, grow, leave, untilCopied, write } from '../cut/cut-steps.ts';
import type { MirrorSide } from '../mirror-side.ts';
import { mirrorStory, type TwoClusters } from '../two-clusters.ts';
import { invalidObjectsIn } from '../../../../broker/features/backups/restore/invalid-listing.ts';

const withBucket = {
  hasBucket: true,
  settings: [
    'log.retention.check.interval.ms=1000',
    'log.segment.delete.delay.ms=1000',
    'caudal.remote.heartbeat.ms=1000',
  ],
};
const withBuckets = { source: withBucket, target: withBucket };

const untilRemote = (side: MirrorSide): Promise<void> =>
  side.eventually(
    'the records have left the disk',
    () => side.log(1).localStartOffset === side.log(1).logEndOffset,
  );

/** The source has one record in its bucket. The target has copied it, and has failed over, which appends a marker. */
async function copyAndFailOver({ source, target }: TwoClusters): Promise<void> {
  await source.create(orders, 1, tiered);
  await write(source, ['old']);
  await createMirror(target, source);
  await untilCopied(target, source);
  await leave(target, 'stop');
  for (const side of [source, target]) await untilRemote(side);
}

async function restore(side: MirrorSide): Promise<void> {
  side.erase(1);
  await side.startWith(1, [restoring]);
  await side.eventually('the restored cluster leads', () => side.leader() !== undefined);
}

async function keptIn({ world }: TwoClusters, side: MirrorSide): Promise<unknown[]> {
  const { ports } = world.machine('10.0.9.1');
  const options = { ports, bucket: side.bucket!.open(ports.timers), patienceMs: 10_000 };
  const { clusterId } = side.broker(1).storage.identity;
  const kept = await RestoreRun.with(options, (run) => invalidObjectsIn(run, clusterId, orders));
  return kept.map(({ reason, from, end }) => [reason, from, end]);
}

const removals: Record<string, (side: MirrorSide) => Promise<unknown>> = {
  DeleteRecords: async ({ cluster }) =>
    deleteRecords(cluster, await cluster.retry(() => cluster.route(orders)), {
      partition: 0,
      first: 0,
      last: 1,
    }),
  'a purge': ({ cluster }) => deleteTopics(cluster, [orders]),
};

for (const [name, remove] of Object.entries(removals))
  mirrorStory(
    `after ${name}, the inherited objects of a topic stay that has got a partition since its failover`,
    async (clusters) => {
      const { target, world } = clusters;
      await copyAndFailOver(clusters);
      await grow(target, 2);
      await takeRestorePoint(target.cluster);
      await restore(target);
      await remove(target);
      await world.sleep(15_000);
      assert.deepEqual(await keptIn(clusters, target), [['other-owner', 0, 2]]);
    },
    withBuckets,
  );

mirrorStory(
  'a cluster that takes its bucket back uploads again, although the other one has had a failback',
  async (clusters) => {
    const { source, target, world } = clusters;
    await copyAndFailOver(clusters);
    await takeRestorePoint(source.cluster);
    await world.sleep(1_000);
    const firstDisk = source.machine(1).disk.survivor(world.prng);
    await restore(source);
    await write(target, ['of the standby']);
    await createMirror(source, target);
    await cut(source, failback);
    await untilCopied(source, target);
    await untilRemote(source);
    source.kill(1);
    source.machine(1).cutPower();
    source.machine(1).powerOn('nothing', firstDisk);
    await source.start([1]);
    await source.eventually('the first cluster leads', () => source.leader() !== undefined);
    await write(source, ['new']);
    assert.equal((await takeRestorePoint(source.cluster, true)).failedPartitions, 0);
    await untilRemote(source);
    assert.deepEqual(await source.client.read(orders), ['old', 'new']);
    assert.deepEqual(await keptIn(clusters, source), [['superseded-history', 1, 3]]);
  },
  withBuckets,
);

mirrorStory(
  'a restored cluster uploads a new partition that the lost one had mirrored, and keeps the objects of that one',
  async (clusters) => {
    const { source, target } = clusters;
    const isUploaded = (): boolean => target.log(1, orders, 1).localStartOffset > 0;
    await source.create(orders, 1, tiered);
    await createMirror(target, source);
    await untilCopied(target, source);
    await takeRestorePoint(target.cluster);
    await grow(source, 2);
    await write(source, ['lost'], 1);
    await target.eventually('the mirror has the partition', () => target.leader(orders, 1) !== undefined);
    await target.eventually('the copy is uploaded', isUploaded);
    await restore(target);
    await leave(target, 'stop');
    await grow(target, 2);
    await write(target, ['new'], 1);
    await target.eventually('the new partition is uploaded', isUploaded);
    assert.deepEqual(await keptIn(clusters, target), [['superseded-history', 0, 1]]);
  },
  withBuckets,
);
