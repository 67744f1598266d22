/** After a loss, a log continues after an offset gap. So a reader with its own position skips nothing, and no lag counts the gap. */
import assert from 'node:assert/strict';
import { rangesOf } from '../../../cli/consume/ranges.ts';
import { groupState } from '../../../cli/group/group-state.ts';
import { lagIn } from '../../../cli/group/lag.ts';
import { TopicLogs } from '../../../cli/group/topic-logs.ts';
import { topicCommand } from '../../../cli/restore/topic.ts';
import { electionResults } from '../../../cli/topic/elect-leader.ts';
import { alterConfigs } from '../../../client/admin/configs.ts';
import { takeRestorePoint } from '../../../client/admin/restore-points.ts';
import { restoreTopic } from '../../../client/admin/topic-restore.ts';
import { describeGroup } from '../../../client/groups/group-description.ts';
import { commitOffsets, committedOffsets } from '../../../client/groups/group-offsets.ts';
import { listEndsWithGaps } from '../../../client/offsets.ts';
import type { GapSpan } from '../../../common/protocol/history/offset-gaps.ts';
import { ClusterClient } from '../../support/wire/cluster-client.ts';
import { fixedRecord } from '../../support/wire/fixed-records.ts';
import { outputOf } from '../cli/command-output.ts';
import {
  assertEqual,
  createMirror,
  cut,
  failback,
  leave,
  untilCopied,
  write,
} from '../mirror/cut/cut-steps.ts';
import { restore, saveAndRestore } from '../mirror/cut/start-steps.ts';
import type { MirrorSide } from '../mirror/mirror-side.ts';
import { mirrorStory } from '../mirror/two-clusters.ts';
import { restoring } from '../remote/restore-fixture.ts';
import { scenario } from '../scenario/scenario.ts';
import { orders, type ScriptedCluster } from '../scenario/scripted-cluster.ts';
import { withOffsetGaps } from '../world/sim-broker.ts';
import { AssignedReader } from './assigned-reader.ts';
import { electOther, withShortReplica, writeRecords } from './cut-log.ts';
import { MetricRegistry } from '../../../common/base/metrics.ts';
import { prometheusText } from '../../../common/telemetry/prometheus.ts';
import { groupRetention } from '../../../client/groups/group-retention.ts';
import { resetShareOffsets, shareOffsets } from '../../../client/share/share-offsets.ts';

const settings = [withOffsetGaps];
const withBucket = { source: { hasBucket: true, settings } };
const lost = ['lost1', 'lost2'];
const fresh = ['new1', 'new2', 'new3'];

const gapsOf = async ({ client }: ScriptedCluster, topic = orders): Promise<readonly GapSpan[]> =>
  (await listEndsWithGaps(client.cluster, topic, [0])).get(0)!.gaps?.spans ?? [];

const setGap = ({ client }: ScriptedCluster, value: number): Promise<unknown> =>
  alterConfigs(
    client.cluster,
    { type: 'topic', name: orders },
    { set: new Map([['caudal.offset.gap', String(value)]]), remove: [] },
  );

/** Writes 500 records every 10 seconds. */
async function writeSteadily(side: MirrorSide, seconds: number): Promise<void> {
  for (let left = seconds; left > 0; left -= 10) {
    const record = fixedRecord('key', 'value', { timestamp: Math.floor(side.machine(1).clock.wall()) });
    await new ClusterClient(side.cluster).append(
      orders,
      Array.from({ length: 500 }, () => record),
    );
    await side.world.sleep(10_000);
  }
}

/** The lag of a group at this offset: in the metrics, and in `caudal group describe`. */
async function lagAt(side: MirrorSide, offset: number): Promise<Record<string, number | undefined>> {
  await commitOffsets(side.cluster, 'billing', [{ topic: orders, partition: 0, offset }]);
  await side.world.sleep(5_000);
  const registry = new MetricRegistry(100);
  side.broker(1).observe(registry);
  const text = [...prometheusText(registry)].join('');
  const metric = (name: string): number => Number(new RegExp(`^${name}\\{.*\\} (.*)$`, 'm').exec(text)?.[1]);
  const view = (await new TopicLogs(side.cluster).of(orders))!;
  const { records } = await lagIn(
    side.cluster,
    view,
    { partition: 0, offset, nowMs: 0 },
    side.machine(1).ports,
  );
  const seconds = Math.floor(metric('kafka_consumergroup_lag_seconds'));
  return { metric: metric('kafka_consumergroup_lag'), seconds, command: records };
}

scenario(
  'each unclean election skips offsets, also those of a gap that the elected replica has missed',
  async (actors) => {
    const { cluster } = actors;
    await withShortReplica(actors);
    await setGap(cluster, -1);
    const reader = new AssignedReader(cluster);
    await reader.round();
    await electOther(actors);
    assert.deepEqual(await gapsOf(cluster), [{ from: 2, end: 10_002 }]);
    await writeRecords(actors, 4);
    await reader.round();
    assert.equal(reader.values.length, 5 + 4);

    await setGap(cluster, 100);
    await electOther(actors);
    assert.deepEqual(await gapsOf(cluster), [{ from: 5, end: 10_102 }]);
    await writeRecords(actors, 6);
    await reader.round();
    assert.equal(reader.values.length, 5 + 4 + 6);

    await cluster.start([2]);
    await cluster.untilWhole();
    await cluster.stop(1);
    await cluster.until(() => cluster.replica(2).leader !== undefined);
    assert.equal(await actors.client.write(2, 'value'), 10_108, 'a clean election skips nothing');
  },
);

scenario('the newest records that the command consumes reach back before a gap', async (actors) => {
  const { cluster } = actors;
  await withShortReplica(actors);
  await setGap(cluster, 100);
  await electOther(actors);
  await writeRecords(actors, 2);
  const query = { topic: orders, partitions: [0], until: undefined, readCommitted: false };
  const startOf = async (count: number): Promise<number | undefined> =>
    (await rangesOf(cluster.client.cluster, { ...query, from: { kind: 'newest', count } }))[0]?.start;
  assert.deepEqual([await startOf(2), await startOf(3), await startOf(50)], [102, 1, 0]);
});

scenario('the plan of an election names the gap, or warns if it is off', async (actors) => {
  const { cluster, admin } = actors;
  await cluster.create(orders, [1, 2], { 'min.insync.replicas': '1' });
  await cluster.stop(2);
  await writeRecords(actors, 1);
  cluster.kill(1);
  await cluster.start([2]);
  await cluster.until(() => cluster.partition().leader < 0);
  const plan = async (gap: number): Promise<string> => {
    await setGap(cluster, gap);
    await cluster.world.sleep(500);
    return (await electionResults(admin.client, orders, { partition: 0, acceptLoss: false })).outcomes[0]!
      .text;
  };
  assert.match(await plan(0), /New records would get the lost offsets/);
  assert.match(await plan(-1), /would skip about 10000 offsets.*caudal\.offset\.gap/);
});

mirrorStory(
  'a reader skips nothing after a failover, nor after the failback, and the promotion adds no gap',
  async (clusters) => {
    const { source: primary, target: standby } = clusters;
    await primary.create(orders, 1);
    await write(primary, ['copied']);
    await createMirror(standby, primary);
    await untilCopied(standby, primary);
    clusters.cutLink();
    await write(primary, lost);
    const readers = [new AssignedReader(primary), new AssignedReader(primary, 21)];
    for (const reader of readers) await reader.round();

    await leave(standby, 'stop');
    assert.deepEqual(await gapsOf(standby), [{ from: 2, end: 10_002 }]);
    // The reset marker at offset 1 counts like any other marker.
    assert.deepEqual(await lagAt(standby, 1), { metric: 1, seconds: 0, command: 1 });
    assert.deepEqual(await lagAt(standby, 5_000), { metric: 0, seconds: 0, command: 0 });
    readers[0]!.restartAt(standby);
    await readers[0]!.round();
    await write(standby, fresh);
    assert.deepEqual(await lagAt(standby, 2), { metric: 3, seconds: 5, command: 3 });

    clusters.restoreLink();
    await createMirror(primary, standby);
    assert.deepEqual(await cut(primary, failback), lost);
    await assertEqual(primary, standby);
    for (const reader of readers) {
      await reader.round();
      assert.deepEqual(reader.values, ['copied', ...lost, ...fresh]);
    }
    await leave(primary, 'promote');
    await write(primary, ['after the promotion']);
    assert.equal(primary.leader()!.highWatermark, 10_007);
  },
  { source: { settings }, target: { settings } },
);

mirrorStory(
  'the gap of a failover has four times the offsets that the recent rate gives for the time without contact',
  async (clusters) => {
    const { source, target } = clusters;
    await source.create(orders, 1);
    await createMirror(target, source);
    await writeSteadily(source, 180);
    clusters.cutLink();
    await source.world.sleep(300_000);
    await leave(target, 'stop');
    const [{ from, end }] = (await gapsOf(target)) as [GapSpan];
    // 50 records a second for 300 seconds.
    assert.ok(end - from >= 4 * 15_000 && end - from < 5 * 15_000, `the gap has ${end - from} offsets`);
  },
  { target: { settings } },
);

for (const what of ['topic', 'cluster'])
  mirrorStory(
    `a reader skips nothing after the restore of its ${what}`,
    async ({ source: side }) => {
      await side.create(orders, 1);
      const reader = new AssignedReader(side);
      await write(side, ['saved']);
      await takeRestorePoint(side.cluster);
      await write(side, lost);
      await reader.round();
      if (what === 'cluster') await restore(side);
      else {
        await restoreTopic(side.cluster, { topic: orders, as: 'copy' });
        assert.deepEqual(await gapsOf(side, 'copy'), [], 'a new name needs no gap');
        await side.admin.deleteTopic();
        const result = await outputOf(() => topicCommand(side.cluster, orders, { output: 'text' }));
        assert.match(result, /Each partition skips at least 10,000 offsets after END/);
      }
      reader.restartAt(side);
      await write(side, fresh);
      await reader.round();
      assert.deepEqual(reader.values, ['saved', ...lost, ...fresh]);
      assert.deepEqual(await gapsOf(side), [{ from: 1, end: 10_001 }]);
    },
    withBucket,
  );

mirrorStory(
  'the restore of an older point skips the offsets of the newest one too',
  async ({ source: side }) => {
    await side.create(orders, 1, { 'caudal.offset.gap': '10' });
    await write(side, ['saved']);
    const { number } = await takeRestorePoint(side.cluster);
    await writeSteadily(side, 10);
    await takeRestorePoint(side.cluster);
    side.erase(1);
    await side.startWith(1, [`${restoring}@${number}`]);
    assert.deepEqual(await gapsOf(side), [{ from: 1, end: 511 }]);
    await write(side, fresh);
    await takeRestorePoint(side.cluster);
    await restore(side);
    assert.deepEqual((await gapsOf(side)).at(-1), { from: 514, end: 524 });
  },
  withBucket,
);

mirrorStory(
  'the restore of a topic skips the offsets that newer points have under its name',
  async ({ source: side }) => {
    await side.create(orders, 1, { 'caudal.offset.gap': '10' });
    await write(side, ['saved']);
    const { number: point } = await takeRestorePoint(side.cluster);
    await writeSteadily(side, 10);
    await takeRestorePoint(side.cluster);
    await side.admin.deleteTopic();
    await restoreTopic(side.cluster, { topic: orders, point });
    assert.deepEqual(await gapsOf(side), [{ from: 1, end: 511 }]);

    // The restored topic has another id than its origin.
    await write(side, fresh);
    await takeRestorePoint(side.cluster);
    await side.admin.deleteTopic();
    await restoreTopic(side.cluster, { topic: orders, point });
    assert.deepEqual(await gapsOf(side), [{ from: 1, end: 524 }]);
  },
  { source: { hasBucket: true, settings: [...settings, 'caudal.remote.recovery.window.ms=86400000'] } },
);

mirrorStory(
  'if the bucket is too slow to show the rate, the gap is as long as the log',
  async ({ source: side }) => {
    await side.create(orders, 1, { 'remote.storage.enable': 'true' });
    await writeSteadily(side, 300);
    await takeRestorePoint(side.cluster);
    side.bucket!.latencyMs = 4_000;
    await restore(side);
    assert.deepEqual(await gapsOf(side), [{ from: 15_000, end: 30_000 }]);
  },
  { source: { hasBucket: true, settings: [...settings, 'log.retention.check.interval.ms=1000'] } },
);

mirrorStory(
  'a partition in which a group has never committed does not count its gap as unread',
  async ({ source: side }) => {
    await side.create(orders, 2);
    await write(side, ['unread']);
    await saveAndRestore(side);
    const committed = [{ topic: orders, partition: 1, offset: 0 }];
    await commitOffsets(side.cluster, 'billing', committed);
    const { uncommitted } = await groupState(
      side.cluster,
      await describeGroup(side.cluster, 'billing'),
      await committedOffsets(side.cluster, 'billing'),
      new TopicLogs(side.cluster),
    );
    assert.deepEqual(uncommitted, [{ topic: orders, partition: 0, offsets: 1 }]);
  },
  withBucket,
);

for (const isTiered of [false, true])
  mirrorStory(
    `neither the lag of a share group nor the records that expire unread count a gap (tiered: ${isTiered})`,
    async ({ source: side }) => {
      await side.create(orders, 1, { 'remote.storage.enable': String(isTiered) });
      await write(side, ['read', 'unread']);
      await commitOffsets(side.cluster, 'billing', [{ topic: orders, partition: 0, offset: 1 }]);
      await commitOffsets(side.cluster, 'finished', [{ topic: orders, partition: 0, offset: 2 }]);
      assert.deepEqual(
        await resetShareOffsets(side.cluster, 'queue', [{ topic: orders, partition: 0, offset: 1 }]),
        [],
      );
      await saveAndRestore(side);
      assert.deepEqual(await gapsOf(side), [{ from: 2, end: 10_002 }]);
      assert.deepEqual(
        (await shareOffsets(side.cluster, 'queue')).map(({ lag }) => lag),
        [1],
      );

      const set = new Map([['retention.ms', '10000']]);
      await alterConfigs(side.cluster, { type: 'topic', name: orders }, { set, remove: [] });
      await side.eventually('the gap expires', () => side.leader()?.stored.log.logStartOffset === 10_002);
      const lostBy = async (group: string): Promise<number | undefined> =>
        (await groupRetention(side.cluster, group))[0]?.lostRecords;
      assert.deepEqual([await lostBy('billing'), await lostBy('finished')], [1, 0]);
    },
    { source: { hasBucket: true, settings: [...settings, 'log.retention.check.interval.ms=1000'] } },
  );
