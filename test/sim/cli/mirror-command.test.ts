/** The text that `caudal mirror` prints, against two simulated clusters. */
import assert from 'node:assert/strict';
import { cutCommand } from '../../../cli/mirror/cut/cut-command.ts';
import { promoteCommand } from '../../../cli/mirror/promote.ts';
import { stopCommand } from '../../../cli/mirror/stop.ts';
import { deleteRecordsCommand } from '../../../cli/topic/delete-records.ts';
import { deleteRecords, planRecordDeletion } from '../../../client/admin/repair/record-deletion.ts';
import { Steering } from '../mirror/control/steering.ts';
import { failOver, write } from '../mirror/cut/cut-steps.ts';
import { mirrorStory } from '../mirror/two-clusters.ts';
import { orders } from '../scenario/scripted-cluster.ts';
import { outputOf } from './command-output.ts';

const options = { yes: true, dryRun: false, timeout: 60_000, output: 'text' } as const;

mirrorStory('promote does not count the topics that were promoted before', async (clusters) => {
  const { source, target } = clusters;
  const mirror = new Steering(clusters);
  for (const name of [orders, 'payments']) await source.create(name, 1);
  await mirror.create();
  await mirror.untilPhase('copying');
  await mirror.untilPromotable();
  await mirror.do('promote', { topics: [orders] });
  await mirror.untilPhase('promoted');
  const promote = (): Promise<string> => outputOf(() => promoteCommand(target.cluster, 'old', options));
  assert.match(await promote(), /has 1 topic: payments\.\n[^]*\nPromoted 1 topic: payments\. Clients/);
  assert.match(
    await promote(),
    /\nNo topic was left to promote\. Clients can write to 2 topics: orders, pay/,
  );
});

mirrorStory('a pattern without a match changes nothing, except with --skip-unmatched', async (clusters) => {
  const { cluster } = clusters.target;
  const mirror = new Steering(clusters);
  for (const name of [orders, 'payments', 'returns']) await clusters.source.create(name, 1);
  await mirror.create();
  await mirror.untilPhase('copying', 'returns');
  await mirror.untilPromotable();
  for (const [command, name] of [
    [promoteCommand, orders],
    [stopCommand, 'payments'],
  ] as const) {
    const run = (topic: readonly string[], skipUnmatched: boolean): Promise<void> =>
      command(cluster, 'old', { ...options, topic, skipUnmatched });
    await assert.rejects(run([name, 'retruns.*'], false), /matches retruns\.\*, .* --skip-unmatched/);
    await assert.rejects(run(['a.*', 'b.*'], true), /No topic of the mirror matches/);
    await assert.rejects(run([name, 'retruns'], true), /has no topic retruns/);
    assert.equal(mirror.phase(name), 'copying');
    assert.equal(
      await outputOf(() => outputOf(() => run([`${name}.*`, 'billing-.*'], true)), process.stderr),
      'caudal: no topic of mirror old matches billing-.*\n',
    );
  }
  assert.deepEqual(
    [orders, 'payments', 'returns'].map((name) => mirror.phase(name)),
    ['promoted', 'stopped', 'copying'],
  );
});

mirrorStory('delete-records names the mirror of a topic before it shows a plan', async (clusters) => {
  const { source, target } = clusters;
  const mirror = new Steering(clusters);
  await source.create(orders, 1);
  await write(source, ['a1']);
  await mirror.create();
  await mirror.untilPhase('copying');
  await mirror.untilPromotable();
  const before = { kind: 'end' } as const;
  const command = (): Promise<void> => deleteRecordsCommand(target.cluster, orders, { ...options, before });
  await assert.rejects(command(), /orders is mirrored by old, .* delete the records in the source cluster/);
  // A user who may not describe mirrors gets this far.
  const plan = await planRecordDeletion(target.cluster, { topic: orders, partition: 0, before });
  await assert.rejects(
    deleteRecords(target.cluster, plan, plan.ranges[0]!),
    /POLICY_VIOLATION \(the topic is mirrored/,
  );
  await mirror.do('promote');
  await mirror.untilPhase('promoted');
  assert.match(await outputOf(command), /Deleted these records/);
});

mirrorStory(
  'the plan of a failback names a topic that the source lacks',
  async ({ source: a, target: b }) => {
    await a.create(orders, 1);
    await write(a, ['a1']);
    await failOver(a, b, () => a.create('stranded', 1));
    const plan = await outputOf(() =>
      cutCommand(
        a.cluster,
        { name: 'other', purpose: 'failback' },
        { ...options, dryRun: true, discard: false },
      ),
    );
    assert.match(
      plan,
      /stay writable here.*\n {2}topic-missing\n {4}stranded: The source cluster does not have/,
    );
  },
);
