/** A source may have no marker for a transaction that began below its start. The copy must not keep it open. */
import assert from 'node:assert/strict';
import { planCuts } from '../../../../client/admin/cuts/mirror-cuts.ts';
import { alterMirror, describeMirror } from '../../../../client/admin/mirrors.ts';
import { ClusterClient } from '../../../support/wire/cluster-client.ts';
import { fixedRecord } from '../../../support/wire/fixed-records.ts';
import { keptOn } from '../../removal/kept-values.ts';
import { orders } from '../../scenario/scripted-cluster.ts';
import type { MirrorSide } from '../mirror-side.ts';
import { mirrorStory, type TwoClusters } from '../two-clusters.ts';
import {
  assertEqual,
  createMirror,
  cut,
  failback,
  leave,
  recovery,
  stateOf,
  untilCopied,
  write,
} from './cut-steps.ts';
import { deleteBefore, saveAndRestore } from './start-steps.ts';

const unexpiring = { 'retention.ms': '-1' };

/** Its only record is from 1970, so any retention by time has expired it. */
const begin = ({ cluster }: MirrorSide, value: string): ReturnType<ClusterClient['begin']> =>
  new ClusterClient(cluster).begin(value, orders, [fixedRecord(value, value)]);

async function copy({ source, target }: TwoClusters, configs: Record<string, string>): Promise<void> {
  await source.create(orders, 1, configs);
  await createMirror(target, source);
  await untilCopied(target, source);
}

async function writeBothOutcomes(side: MirrorSide): Promise<void> {
  await (await begin(side, 'aborted'))('abort');
  await (await begin(side, 'committed'))('commit');
  await side.eventually(
    'all markers are written',
    () => side.leader()!.lastStableOffset === side.log(1).logEndOffset,
  );
}

async function assertServed(side: MirrorSide, source: MirrorSide, values: readonly string[]): Promise<void> {
  await untilCopied(side, source);
  await side.eventually(
    'the copy follows the start',
    () => side.log(1).logStartOffset === source.log(1).logStartOffset,
  );
  assert.equal(side.leader()!.lastStableOffset, source.leader()!.highWatermark, 'no transaction stays open');
  assert.deepEqual(
    (await side.raw.served(1)).map(([, value]) => value),
    values,
  );
  await assertEqual(side, source);
}

const plannedKinds = async ({ cluster }: MirrorSide): Promise<string[]> =>
  (await planCuts(cluster, failback)).cuts.map(({ kind }) => kind);

for (const age of ['unexpired', 'expired'])
  for (const [place, later] of [
    ['at', []],
    ['after', ['later']],
  ] as const)
    mirrorStory(
      `a failback that cuts ${place} the start of a restored standby reopens no ${age} transaction that the standby has lost`,
      async (clusters) => {
        const { source: a, target: b } = clusters;
        await copy(clusters, age === 'expired' ? {} : unexpiring);
        await b.admin.set('topic', 'remote.log.copy.disable', 'true');
        const end = await begin(a, 'paid');
        await untilCopied(b, a);
        await saveAndRestore(b);
        assert.equal(b.log(1).logStartOffset, 1);
        await write(a, later);
        await alterMirror(b.cluster, { name: 'other', action: 'resume' });
        await untilCopied(b, a);
        await leave(b, 'stop');
        await end('commit');
        await writeBothOutcomes(b);
        await createMirror(a, b);
        assert.deepEqual(await cut(a, failback), age === 'expired' ? [] : ['paid']);
        await assertServed(a, b, [...later, 'committed']);
        assert.match((await keptOn(a, 1)).join(), /^mirror-cut: paid(,later)?$/);
      },
      { target: { hasBucket: true } },
    );

for (const [gap, kind] of [
  [1, 'copy-again'],
  [2, 'cut'],
] as const)
  mirrorStory(
    `a failback ends two transactions if the standby starts ${gap} offset(s) after the cut`,
    async (clusters) => {
      const { source: a, target: b } = clusters;
      await copy(clusters, unexpiring);
      await b.admin.set('topic', 'remote.log.copy.disable', 'true');
      const ends = [await begin(a, 'one'), await begin(a, 'two')];
      await untilCopied(b, a);
      await saveAndRestore(b);
      await leave(b, 'stop');
      for (const end of ends) await end('commit');
      await writeBothOutcomes(b);
      await deleteBefore(b, 2 + gap);
      await createMirror(a, b);
      const kinds = await plannedKinds(a);
      assert.deepEqual(await cut(a, failback), ['one', 'two']);
      await assertServed(a, b, ['committed']);
      assert.deepEqual(kinds, [kind]);
    },
    { target: { hasBucket: true } },
  );

mirrorStory(
  'a failback keeps a log whose transaction spans the start of the standby, but not the cut',
  async (clusters) => {
    const { source: a, target: b } = clusters;
    await copy(clusters, unexpiring);
    const end = await begin(a, 'deleted');
    await write(a, ['kept']);
    await end('commit');
    await writeBothOutcomes(a);
    await begin(a, 'torn');
    await untilCopied(b, a);
    await leave(b, 'stop');
    await write(a, ['unreplicated']);
    await deleteBefore(b, 1);
    await createMirror(a, b);
    assert.deepEqual(await plannedKinds(a), ['cut']);
    await cut(a, failback);
    await assertServed(a, b, ['kept', 'committed']);
  },
);

const hangingIn = (side: MirrorSide): number => stateOf(side)!.partitions[0]!.unmarkedTransactions.length;

/** The only lost offset had the marker of the second transaction, and the copy uses it to abort the first. */
async function loseMarker(clusters: TwoClusters, policy: string): Promise<void> {
  const { source, target, world } = clusters;
  await copy(clusters, { ...unexpiring, 'cleanup.policy': policy });
  const endFirst = await begin(source, 'one');
  const endSecond = await begin(source, 'two');
  await untilCopied(target, source);
  await alterMirror(target.cluster, { name: 'other', action: 'pause' });
  await world.sleep(100);
  await endSecond('commit');
  await source.eventually('the marker is written', () => source.leader()!.highWatermark === 3);
  await endFirst('commit');
  await writeBothOutcomes(source);
  await deleteBefore(source, 3);
  await alterMirror(target.cluster, { name: 'other', action: 'resume' });
  await untilCopied(target, source);
  assert.equal(target.leader()!.lastStableOffset, 3);
  await target.eventually('the mirror finds the transaction', () => hangingIn(target) === 1);
}

for (const policy of ['delete', 'compact,delete'])
  mirrorStory(
    `a recovery ends a transaction for whose marker the lost offsets had no room, with the policy ${policy}`,
    async (clusters) => {
      const { source, target, world } = clusters;
      await loseMarker(clusters, policy);
      assert.deepEqual((await planCuts(target.cluster, recovery)).topics, [], 'the topic must be named');
      assert.deepEqual(await cut(target, { ...recovery, topics: [orders] }), []);
      await target.eventually('the cut is stored', () => stateOf(target)!.partitions[0]!.cuts.length === 1);
      assert.equal(hangingIn(target), 0, 'no outcome outlasts the cut of its records');
      await world.sleep(1_000);
      await assertServed(target, source, ['committed']);
      assert.equal(stateOf(target)!.partitions[0]!.lostOffsets, 1);
    },
  );

mirrorStory(
  'the next transaction of a producer whose marker was deleted blocks a promotion',
  async (clusters) => {
    const { source, target } = clusters;
    await loseMarker(clusters, 'delete');
    const end = await begin(source, 'two');
    await untilCopied(target, source);
    await target.eventually('the transaction blocks the promotion', async () =>
      (await describeMirror(target.cluster, 'other')).topics.some(({ blockers }) =>
        blockers.some(({ cause }) => cause === 'open-transaction'),
      ),
    );
    await end('commit');
    await leave(target, 'promote');
    assert.deepEqual(
      (await target.raw.served(1)).map(([, value]) => value),
      ['committed', 'two'],
    );
  },
);

mirrorStory(
  'a recovery ends a transaction without a marker in a log that has no records left',
  async (clusters) => {
    const { source, target, world } = clusters;
    await loseMarker(clusters, 'delete');
    const end = source.leader()!.highWatermark;
    await deleteBefore(source, end);
    await target.eventually('the copy is empty', () => target.log(1).logStartOffset === end);
    assert.deepEqual(await cut(target, { ...recovery, topics: [orders] }), []);
    await world.sleep(1_000);
    await write(source, ['later']);
    await assertServed(target, source, ['later']);
  },
);
