/** The text that `caudal mirror` prints, against two simulated clusters. */
import assert from 'node:assert/strict';
import { mock } from 'node:test';
import { cutCommand } from '../../../cli/mirror/cut/cut-command.ts';
import { describeCommand } from '../../../cli/mirror/describe.ts';
import { promoteCommand } from '../../../cli/mirror/promote.ts';
import { steerCommand } from '../../../cli/mirror/steer.ts';
import { stopCommand } from '../../../cli/mirror/stop.ts';
import { deleteRecordsCommand } from '../../../cli/topic/delete-records.ts';
import { deleteRecords, planRecordDeletion } from '../../../client/admin/repair/record-deletion.ts';
import { Steering } from '../mirror/control/steering.ts';
import { failOver, write } from '../mirror/cut/cut-steps.ts';
import { mirrorStory } from '../mirror/two-clusters.ts';
import { orders } from '../scenario/scripted-cluster.ts';

const options = { yes: true, dryRun: false, timeout: 60_000, output: 'text' } as const;

/** Returns what a command prints on a stream. The test runner writes bytes to stdout, and these pass. */
async function outputOf(
  command: () => Promise<unknown>,
  stream: NodeJS.WriteStream = process.stdout,
): Promise<string> {
  const pass = stream.write.bind(stream);
  let text = '';
  const writes = mock.method(stream, 'write', (chunk: string | Uint8Array) => {
    if (typeof chunk !== 'string') return pass(chunk);
    text += chunk;
    return true;
  });
  await command().finally(() => writes.mock.restore());
  return text;
}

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

mirrorStory(
  'a pattern without a match is a warning, unless the command has no other topic',
  async (clusters) => {
    const { cluster } = clusters.target;
    const mirror = new Steering(clusters);
    for (const name of [orders, 'payments']) await clusters.source.create(name, 1);
    await mirror.create();
    await mirror.untilPhase('copying', 'payments');
    await mirror.untilPromotable();
    const commands = (topic: readonly string[]): (() => Promise<void>)[] => {
      const given = { ...options, topic, partitions: false, discard: false };
      const dryRun = { ...given, dryRun: true };
      return [
        () => describeCommand(cluster, 'old', given),
        () => steerCommand(cluster, { action: 'pause', name: 'old' }, dryRun),
        () => cutCommand(cluster, { name: 'old', purpose: 'recovery' }, dryRun),
        () => stopCommand(cluster, 'old', dryRun),
        () => promoteCommand(cluster, 'old', given),
      ];
    };
    for (const topic of [
      ['a.*', 'b.*'],
      [orders, 'paymnets'],
    ])
      for (const command of commands(topic))
        await assert.rejects(command(), /has no topic|No topic of the mirror/);
    assert.equal(mirror.phase(), 'copying');
    for (const command of commands([orders, 'billing-.*']))
      assert.equal(
        await outputOf(() => outputOf(command), process.stderr),
        'caudal: no topic of mirror old matches billing-.*; check that pattern\n',
      );
    assert.deepEqual([mirror.phase(), mirror.phase('payments')], ['promoted', 'copying']);
  },
);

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
