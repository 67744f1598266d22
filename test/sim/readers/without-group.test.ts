/** A reader without a group meets each feature of Caudal. It reads on, or the command has warned of it and the remedy works. */

// A simulation does not wait for files, so this module must be loaded before the first fold.
import '../../../broker/features/folds/fold-work.ts';
import assert from 'node:assert/strict';
import { cutCommand } from '../../../cli/mirror/cut/cut-command.ts';
import { stopCommand } from '../../../cli/mirror/stop.ts';
import { topicCommand } from '../../../cli/restore/topic.ts';
import { changePartitions } from '../../../cli/topic/partition-change.ts';
import type { Cluster } from '../../../client/cluster.ts';
import { undeleteTopic } from '../../../client/admin/deleted-topics.ts';
import { describeMirror } from '../../../client/admin/mirrors.ts';
import { takeRestorePoint } from '../../../client/admin/restore-points.ts';
import { commitOffsets } from '../../../client/groups/group-offsets.ts';
import { latestTimestamp, listOffsets } from '../../../client/offsets.ts';
import { KafkaTopicAdmin } from '../../../operator/kafka/topic-admin.ts';
import { outputOf } from '../cli/command-output.ts';
import { createMirror, failback, grow, leave, untilCopied, write } from '../mirror/cut/cut-steps.ts';
import { restore } from '../mirror/cut/start-steps.ts';
import { fold, plain, quickRetention, topicOf, untilPhase } from '../mirror/fold/fold-steps.ts';
import { mirrorStory } from '../mirror/two-clusters.ts';
import { scenario } from '../scenario/scenario.ts';
import { orders } from '../scenario/scripted-cluster.ts';
import { SimClient } from '../world/sim-client.ts';
import { AssignedReader } from './assigned-reader.ts';
import { ReadingGroup } from './reading-group.ts';

const dryRun = { dryRun: true, yes: true, timeout: 60_000, output: 'text', discard: false } as const;

const planOf = async (cluster: Cluster, count: number): Promise<string> =>
  (await changePartitions(cluster, orders, count, dryRun)).text;

scenario(
  'a plan names the readers without a group, and says when a broker has not answered',
  async (actors) => {
    const { cluster, admin } = actors;
    const group = await ReadingGroup.start(actors, { 'caudal.ordering': 'strict' });
    await group.write(1);
    // Broker 1 sees only the fetch of this client, and broker 3 only its commit.
    const member = new SimClient(cluster.newMachine(30), cluster.machines);
    await member.read(orders);
    await commitOffsets(member.cluster, 'billing', [{ topic: orders, partition: 0, offset: 1 }]);
    await cluster.client.produce(orders, ['a producer is no reader']);
    const reader = new AssignedReader(cluster);
    await reader.round();
    const readersWithoutGroup = [{ clientId: reader.clientId, user: 'User:ANONYMOUS' }];
    assert.deepEqual((await changePartitions(admin.client, orders, 2, dryRun)).value, {
      plan: { from: 1, to: 2, readersWithoutGroup, hasAllReaders: true },
    });
    for (const host of [21, 22, 23, 24]) await new AssignedReader(cluster, host).round();
    assert.match(await planOf(admin.client, 2), /^Readers without a group: (\S+, ){3}and 2 more\.\n/);
    await cluster.stop(2);
    assert.match(await planOf(admin.client, 2), /more\. Some may be missing/);
  },
);

mirrorStory(
  'the plans of a fold and of the next growth name the reader, and failOnDataLoss=false gets each record once',
  async ({ source: side }) => {
    await side.create(orders, 2, plain);
    const reader = new AssignedReader(side);
    await write(side, ['old'], 1);
    await reader.round();
    assert.equal(await planOf(side.cluster, 4), '', 'a usual growth needs no warning');
    const warning = /Readers without a group: 10\.0\.1\.20\.\s.*failOnDataLoss=false/;
    assert.match(await planOf(side.cluster, 1), warning);
    const access = { of: () => ({ kafka: side.cluster }) };
    const operator = new KafkaTopicAdmin({ access: access as never });
    const intended = { from: 2, to: 1, drainUntilMs: -1, isRunning: false, configs: new Map() };
    const { effects } = await operator.forecast({ namespace: 'shop', name: 'main' }, orders, intended);
    assert.match(effects.join(' '), warning);

    await fold(side, 1, 3_000);
    await untilPhase(side, 'drain');
    await write(side, ['folded'], 1);
    await reader.round();
    await untilPhase(side, 'done');
    await assert.rejects(reader.round(), /partition 1 is gone/);
    reader.failOnDataLoss = false;
    await reader.round();

    reader.failOnDataLoss = true;
    assert.match(await planOf(side.cluster, 2), warning);
    await grow(side, 2);
    await write(side, ['new'], 1);
    await assert.rejects(reader.round(), /partition 1 starts at 1/);
    reader.failOnDataLoss = false;
    await reader.round();
    assert.deepEqual(reader.values, ['old', 'folded', 'new']);
  },
  quickRetention,
);

mirrorStory(
  'ListOffsets counts withheld records, and the poll timeout of the plan outlasts the order barrier',
  async ({ source: side }) => {
    await side.create(orders, 1, { 'caudal.ordering': 'strict', 'caudal.ordering.timeout.ms': '20000' });
    const reader = new AssignedReader(side);
    await write(side, ['read', 'unread']);
    await commitOffsets(side.cluster, 'slow', [{ topic: orders, partition: 0, offset: 1 }]);
    await reader.round();
    const plan = await planOf(side.cluster, 2);
    assert.match(plan, /Readers without a group: 10\.0\.1\.20\./);
    await grow(side, 2);
    await write(side, ['new'], 1);
    const ends = await listOffsets(side.cluster, {
      topic: orders,
      partitions: [1],
      timestamp: latestTimestamp,
    });
    assert.equal(ends.get(1), 1, 'a consumer that starts at the latest offset gets no older record');
    reader.pollTimeoutMs = 5_000;
    await assert.rejects(reader.round(), /no record at 0 of partition 1/);
    reader.pollTimeoutMs = Number(/pollTimeoutMs=(\d+)/.exec(plan)![1]);
    await reader.round();
    assert.deepEqual(reader.values, ['read', 'unread', 'new']);
  },
);

mirrorStory(
  'the reader continues from its checkpoint after an undelete',
  async ({ source: side }) => {
    await side.create(orders, 1);
    const { id } = topicOf(side);
    const reader = new AssignedReader(side);
    await write(side, ['read']);
    await reader.round();
    await write(side, ['unread']);
    await side.admin.deleteTopic();
    await assert.rejects(reader.round(), /UNKNOWN_TOPIC_OR_PARTITION/);
    await undeleteTopic(side.cluster, id, orders);
    await write(side, ['new']);
    await reader.round();
    assert.deepEqual(reader.values, ['read', 'unread', 'new']);
  },
  { source: { settings: ['caudal.topic.undelete.ms=600000'] } },
);

mirrorStory('the reader reads on in a copy, and across its promotion', async ({ source, target }) => {
  await source.create(orders, 1);
  const reader = new AssignedReader(source);
  await write(source, ['read']);
  await reader.round();
  await write(source, ['copied']);
  await createMirror(target, source);
  await untilCopied(target, source);
  reader.restartAt(target);
  await reader.round();
  await leave(target, 'promote');
  // The only new offset is that of the reset marker.
  await reader.round();
  await write(target, ['new']);
  await reader.round();
  assert.deepEqual(reader.values, ['read', 'copied', 'new']);
});

mirrorStory(
  'without an offset gap, a reader beyond the copy must go back after a failover and a failback',
  async (clusters) => {
    const { source: primary, target: standby } = clusters;
    await primary.create(orders, 1);
    await write(primary, ['copied']);
    await createMirror(standby, primary);
    await untilCopied(standby, primary);
    clusters.cutLink();
    await write(primary, ['lost1', 'lost2']);
    const moving = new AssignedReader(primary);
    const staying = new AssignedReader(primary, 21);
    for (const reader of [moving, staying]) await reader.round();
    const expected = ['copied', 'lost1', 'lost2', 'new1', 'new2', 'new3'];

    const failover = await outputOf(() => stopCommand(standby.cluster, 'other', dryRun));
    assert.match(failover, /caudal\.offset\.gap/);
    await leave(standby, 'stop');
    moving.restartAt(standby);
    await assert.rejects(moving.round(), /partition 0 ends at 2/);
    await write(standby, ['new1', 'new2', 'new3']);
    const { topics } = await describeMirror(standby.cluster, 'other', { includesPartitions: true });
    moving.moveBack(0, topics[0]!.partitions[0]!.resetOffset!);
    await moving.round();
    assert.deepEqual(moving.values, expected);

    clusters.restoreLink();
    await createMirror(primary, standby);
    const plan = await outputOf(() => cutCommand(primary.cluster, failback, dryRun));
    assert.match(plan, /reader without a group.* back to the cut/);
    await outputOf(() => cutCommand(primary.cluster, failback, { ...dryRun, dryRun: false, discard: true }));
    await untilCopied(primary, standby);
    staying.moveBack(0, Number(/cut at offset (\d+)/.exec(plan)![1]));
    await staying.round();
    assert.deepEqual(staying.values, expected);
  },
);

for (const what of ['topic', 'cluster'])
  mirrorStory(
    `without an offset gap, a reader that goes back to the end of a restored ${what} gets all new records`,
    async ({ source: side }) => {
      await side.create(orders, 1);
      const reader = new AssignedReader(side);
      await write(side, ['saved']);
      await takeRestorePoint(side.cluster);
      await write(side, ['lost1', 'lost2']);
      await reader.round();
      if (what === 'cluster') await restore(side);
      else {
        await side.admin.deleteTopic();
        const result = await outputOf(() => topicCommand(side.cluster, orders, { output: 'text' }));
        assert.match(result, /END +SAVED\n +0 +0 +1 .*\nA reader without a group.* beyond END/);
      }
      reader.restartAt(side);
      await assert.rejects(reader.round(), /partition 0 ends at 1/);
      reader.moveBack(0, 1);
      await write(side, ['new1', 'new2', 'new3']);
      await reader.round();
      assert.deepEqual(reader.values, ['saved', 'lost1', 'lost2', 'new1', 'new2', 'new3']);
    },
    { source: { hasBucket: true } },
  );
