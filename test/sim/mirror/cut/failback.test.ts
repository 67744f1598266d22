/** A former source cluster becomes the mirror of its standby. It loses exactly the records that the standby lacks, after their export. */
import assert from 'node:assert/strict';
import { mirrorEpochJump } from '../../../../broker/features/mirror/rules/sync/first-epoch.ts';
import { cutCommand } from '../../../../cli/mirror/cut/cut-command.ts';
import { planText } from '../../../../cli/mirror/cut/cut-text.ts';
import { countRemoval } from '../../../../client/admin/cuts/removed-records.ts';
import { applyCuts, fenceTopics, planCuts } from '../../../../client/admin/cuts/mirror-cuts.ts';
import { alterMirror, describeMirror } from '../../../../client/admin/mirrors.ts';
import { deleteRecords } from '../../../../client/admin/repair/record-deletion.ts';
import { commitOffsets, committedOffsets } from '../../../../client/groups/group-offsets.ts';
import { keptOn } from '../../removal/kept-values.ts';
import { orders } from '../../scenario/scripted-cluster.ts';
import { mirrorStory } from '../two-clusters.ts';
import { ClusterClient } from '../../../support/wire/cluster-client.ts';
import { fixedRecord } from '../../../support/wire/fixed-records.ts';
import {
  assertEqual,
  createMirror,
  cut,
  exported,
  failback,
  failOver,
  leave,
  stateOf,
  untilCopied,
  write,
} from './cut-steps.ts';

mirrorStory(
  'two clusters fail back several times in a row, and their epochs only rise',
  async ({ source: a, target: b }) => {
    await a.create(orders, 1);
    await write(a, ['a1', 'a2']);
    await failOver(a, b, () => write(a, ['lost1', 'lost2']));
    let writer = b;
    let follower = a;
    for (const [round, lost] of [['lost1', 'lost2'], [], ['late1'], []].entries()) {
      await write(writer, [`w${round}`]);
      assert.deepEqual(await cut(follower, failback), lost);
      assert.ok(
        follower.partition().leaderEpoch > writer.partition().leaderEpoch + mirrorEpochJump,
        'no client sees a lower epoch, also after many elections in the source cluster',
      );
      await assertEqual(follower, writer);
      await assert.rejects(write(follower, ['refused']), /POLICY_VIOLATION/);
      await leave(follower, round === 1 ? 'stop' : 'promote');
      if (round === 1) await write(writer, ['late1']);
      const former = writer;
      writer = follower;
      follower = former;
    }
    assert.deepEqual(await writer.client.read(orders), ['a1', 'a2', 'w0', 'w1', 'w2', 'w3']);
  },
);

mirrorStory(
  'the export has each record that consumers lose, also of torn and open transactions',
  async ({ source: a, target: b }) => {
    const writer = new ClusterClient(a.cluster);
    const begin = (value: string): ReturnType<ClusterClient['begin']> =>
      writer.begin(value, orders, [fixedRecord(null, value)]);
    await a.create(orders, 1);
    const torn = await begin('torn');
    const tornAndAborted = await begin('torn and aborted');
    await write(a, ['kept']);
    await failOver(a, b, async () => {
      await torn('commit');
      await tornAndAborted('abort');
      await (await begin('aborted'))('abort');
      await (await begin('committed'))('commit');
      await begin('open');
    });
    const plan = await planCuts(a.cluster, failback);
    const removals = [await countRemoval({ ...a.machine(1).ports, cluster: a.cluster }, plan.cuts[0]!)];
    assert.deepEqual(await cut(a, failback), ['torn', 'committed', 'open']);
    assert.match(
      planText({ ...failback, added: [], plan, removals, files: [], keptFor: '7 days' }, false),
      /from offset 0 on/,
    );
    await write(b, ['new']);
    await assertEqual(a, b);
    assert.equal(a.leader()!.lastStableOffset, b.leader()!.highWatermark, 'no transaction stays open');
    assert.deepEqual(await keptOn(a, 1), ['mirror-cut: torn,aborted (aborted),committed,open (undecided)']);
  },
);

mirrorStory(
  'a group goes back to a transaction that its failover has aborted, when a cut brings the commit',
  async ({ source: a, target: b }) => {
    await a.create(orders, 1);
    await write(a, ['before']);
    const end = await new ClusterClient(a.cluster).begin('payments', orders, [fixedRecord(null, 'paid')]);
    await write(a, ['after']);
    await createMirror(b, a);
    await untilCopied(b, a);
    await leave(b, 'stop');
    await end('commit');
    assert.deepEqual(
      await commitOffsets(b.cluster, 'local', [{ topic: orders, partition: 0, offset: 3 }]),
      [],
    );
    await cut(b, { ...failback, topics: [orders] });
    await assertEqual(b, a);
    assert.equal((await committedOffsets(b.cluster, 'local'))[0]?.offset, 1);
  },
);

mirrorStory(
  'a failback removes no record that its plan lacks, and can be repeated or given up',
  async ({ source: a, target: b }) => {
    await a.create(orders, 1);
    await write(a, ['kept']);
    await failOver(a, b, () => write(a, ['early']));
    const outdated = await planCuts(a.cluster, failback);
    await write(a, ['late']);
    await fenceTopics(a.cluster, failback);
    await assert.rejects(write(a, ['refused']), /POLICY_VIOLATION/);
    await assert.rejects(
      applyCuts(a.cluster, failback, outdated),
      /nobody has agreed/,
      'a cut with an outdated plan is refused',
    );
    const { problems } = await describeMirror(a.cluster, 'other');
    assert.ok(problems.some(({ cause }) => cause === 'awaits-cut'));
    await leave(a, 'stop');
    await write(a, ['after']);
    await fenceTopics(a.cluster, failback);
    a.cutPower(1);
    await a.start([1]);
    const plan = await fenceTopics(a.cluster, failback);
    assert.deepEqual(await exported(a, plan), ['early', 'late', 'after']);
    await applyCuts(a.cluster, failback, plan);
    await write(b, ['new']);
    await a.eventually('the copy goes on', () => a.leader()?.highWatermark === 3);
    await applyCuts(a.cluster, failback, plan);
    await assertEqual(a, b);
  },
);

mirrorStory(
  'without the mirror of the standby, the records decide where the cut is',
  async ({ source: a, target: b }) => {
    await a.create(orders, 1);
    await write(a, ['a1', 'a2', 'a3', 'a4', 'a5']);
    await failOver(a, b, () => write(a, ['x1', 'x2', 'x3', 'x4']));
    await write(b, ['b1', 'b2', 'b3', 'b4', 'b5', 'b6']);
    await alterMirror(b.cluster, { name: 'other', action: 'delete' });
    assert.deepEqual(await cut(a, failback), ['x1', 'x2', 'x3', 'x4']);
    await assertEqual(a, b);
  },
);

mirrorStory(
  'a topic that only has the same name is passed over by a pattern',
  async ({ source: a, target: b }) => {
    await a.create(orders, 1);
    await write(a, ['a1']);
    await failOver(a, b, async () => {
      await a.admin.deleteTopic();
      await a.create(orders, 1);
      await write(a, ['another']);
    });
    const plan = await fenceTopics(a.cluster, { ...failback, topics: ['ord.*'] });
    assert.deepEqual(plan.topics, []);
    assert.equal(plan.warnings[0]?.topic, orders);
    assert.equal(stateOf(a), undefined);
  },
);

mirrorStory('a cluster does not fail back to its own mirror', async ({ source: a, target: b }) => {
  await a.create(orders, 1);
  await write(a, ['a1']);
  await createMirror(b, a);
  await untilCopied(b, a);
  await createMirror(a, b);
  await assert.rejects(fenceTopics(a.cluster, failback), /still mirrors orders/);
});

mirrorStory(
  'only its name takes a topic back that was moved here from a source that does not follow it',
  async ({ source: a, target: b }) => {
    for (const topic of [orders, 'payments']) await a.create(topic, 1);
    await write(a, ['a1']);
    await createMirror(b, a);
    await untilCopied(b, a);
    await leave(b, 'promote');
    for (const topics of [[], ['.*']])
      assert.deepEqual((await planCuts(b.cluster, { ...failback, topics })).topics, []);
    await assert.rejects(fenceTopics(b.cluster, { ...failback, topics: ['('] }), /INVALID_REQUEST/);
    assert.deepEqual(await cut(b, { ...failback, topics: [orders] }), []);
    await assertEqual(b, a);
    await b.client.produce('payments', ['still writable']);
  },
);

mirrorStory(
  'the command removes records without an export only with --discard',
  async ({ source: a, target: b }) => {
    const options = { yes: true, dryRun: false, timeout: 0, output: 'name' } as const;
    await a.create(orders, 1);
    await write(a, ['kept']);
    await failOver(a, b, () => write(a, ['lost']));
    await assert.rejects(
      cutCommand(a.cluster, failback, { ...options, discard: false }),
      /1 record would be removed/,
    );
    await cutCommand(a.cluster, failback, { ...options, discard: true, dryRun: true });
    assert.equal(stateOf(a), undefined, 'the topic still takes writes');
    await cutCommand(a.cluster, failback, { ...options, discard: true });
    await write(b, ['new']);
    await assertEqual(a, b);
    assert.deepEqual(await a.client.read(orders), ['kept', 'new']);
  },
);

mirrorStory(
  'the export has all stranded records, also if the log start of the standby has passed them',
  async ({ source: a, target: b }) => {
    await a.create(orders, 1);
    await write(a, ['copied']);
    await failOver(a, b, () => write(a, ['lost1', 'lost2']));
    await write(b, ['b1', 'b2', 'b3', 'b4']);
    await deleteRecords(b.cluster, await b.cluster.route(orders), { partition: 0, first: 0, last: 4 });
    assert.deepEqual(await cut(a, failback), ['copied', 'lost1', 'lost2']);
    await untilCopied(a, b);
    assert.deepEqual(await a.client.read(orders), ['b4']);
  },
);
