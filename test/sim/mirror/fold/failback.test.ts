/** A failback of a topic whose partitions differ between the two clusters. `a` is the old primary, and `b` the standby. */
import assert from 'node:assert/strict';
import { fenceTopics, planCuts } from '../../../../client/admin/cuts/mirror-cuts.ts';
import { ClusterClient } from '../../../support/wire/cluster-client.ts';
import { orders } from '../../scenario/scripted-cluster.ts';
import { assertEqual, cut, exported, failback, grow, leave, untilCopied } from '../cut/cut-steps.ts';
import type { MirrorSide } from '../mirror-side.ts';
import { mirrorStory } from '../two-clusters.ts';
import {
  assertHealthy,
  beginStandby,
  compacted,
  entriesOf,
  fold,
  mirrorOf,
  plain,
  put,
  tableOf,
  topicOf,
  untilListed,
  untilPhase,
} from './fold-steps.ts';
import { keptOn } from '../../removal/kept-values.ts';

const kindsOf = async (side: MirrorSide): Promise<string[]> => [
  ...new Set((await planCuts(side.cluster, failback)).cuts.map(({ kind }) => kind)),
];

mirrorStory('a topic that only the old primary has folded is replaced', async (clusters) => {
  const { source: a, target: b } = clusters;
  await beginStandby(clusters, compacted);
  await leave(b, 'stop');
  await fold(a, 1);
  await untilPhase(a, 'done');
  await put(a, 0, 'e=stranded');
  await put(b, 1, 'b=new');
  await mirrorOf(a, b);
  assert.deepEqual(await kindsOf(a), ['replace']);
  assert.deepEqual(await cut(a, failback), ['old', 'old', 'old', 'stranded']);
  await assertEqual(a, b);
  assert.deepEqual(await tableOf(a), [['a=old'], ['b=new', 'c=old', 'd=old']]);
  assert.deepEqual(await keptOn(a, 1), ['topic-replaced: old,old,old,old,stranded']);
});

mirrorStory('a topic that both clusters have folded loses only its late records', async (clusters) => {
  const { source: a, target: b } = clusters;
  await beginStandby(clusters, compacted);
  await fold(a, 1);
  await untilPhase(a, 'done');
  await b.eventually('the partition is removed', () => topicOf(b).partitions.length === 1);
  await leave(b, 'stop');
  await put(a, 0, 'e=stranded');
  await mirrorOf(a, b);
  assert.deepEqual(await kindsOf(a), ['cut']);
  assert.deepEqual(await cut(a, failback), ['stranded']);
  await grow(b, 2);
  await put(b, 1, 'f=new');
  await assertEqual(a, b);
  await assertHealthy(a);
});

mirrorStory('a topic whose last phase of a fold still runs is replaced', async (clusters) => {
  const { source: a, target: b } = clusters;
  await beginStandby(clusters, { ...compacted, 'caudal.fold.grace.ms': '600000' });
  await fold(a, 1);
  await untilListed(b, 1);
  await leave(b, 'stop');
  await put(a, 0, 'e=stranded');
  await mirrorOf(a, b);
  assert.deepEqual(await cut(a, failback), ['stranded']);
  await assertEqual(a, b);
});

mirrorStory(
  'a failback during a drain cuts the topic, and its fold then follows the standby',
  async (clusters) => {
    const { source: a, target: b } = clusters;
    await beginStandby(clusters, plain);
    await fold(a, 1);
    await untilPhase(a, 'drain');
    await put(a, 1, 'b=folded');
    await untilCopied(b, a);
    await leave(b, 'stop');
    await put(a, 1, 'b=stranded');
    await mirrorOf(a, b);
    assert.deepEqual(await kindsOf(a), ['cut']);
    assert.deepEqual(await cut(a, failback), ['stranded']);
    await put(b, 1, 'b=standby');
    await assertEqual(a, b);
    await leave(a, 'promote');
    await put(a, 1, 'b=back');
    assert.deepEqual((await entriesOf(a))[0], ['a=old', 'b=folded', 'b=standby', 'b=back']);
  },
);

mirrorStory(
  'the key merge of a fold waits while a failback holds the topic, and goes on if it is given up',
  async (clusters) => {
    const { source: a, target: b, world } = clusters;
    await beginStandby(clusters, compacted);
    await leave(b, 'stop');
    await mirrorOf(a, b);
    await fold(a, 1);
    await untilPhase(a, 'drain');
    await fenceTopics(a.cluster, failback);
    await world.sleep(5_000);
    assert.equal(topicOf(a).fold?.phase, 'drain');
    await leave(a, 'stop');
    await untilListed(a, 1);
    assert.deepEqual(await tableOf(a), [['a=old', 'b=old', 'c=old', 'd=old']]);
  },
);

mirrorStory(
  'a topic with more partitions here is replaced, and its export passes an order barrier',
  async (clusters) => {
    const { source: a, target: b } = clusters;
    await beginStandby(clusters, { 'caudal.ordering': 'strict' });
    await leave(b, 'stop');
    await new ClusterClient(a.cluster).mustCommit('slow', orders, { 0: 1, 1: 1 });
    await grow(a, 4);
    await put(a, 3, 'd=stranded');
    await mirrorOf(a, b);
    assert.deepEqual(await cut(a, failback), ['stranded']);
    await assertEqual(a, b);
    assert.equal(topicOf(a).partitions.length, 2);
  },
);

mirrorStory(
  'a topic that has only its name in common with its source is taken only by its name and with consent',
  async ({ source: a, target: b }) => {
    await a.create(orders, 1);
    await b.create(orders, 1);
    await put(a, 0, 'a=local');
    await put(b, 0, 'a=other');
    await mirrorOf(a, b);
    const { topics, warnings } = await planCuts(a.cluster, { ...failback, replacesUnrelated: true });
    assert.deepEqual(topics, []);
    assert.match(warnings[0]!.message, /only its name in common.* name it.* removes all its records/);
    await assert.rejects(fenceTopics(a.cluster, { ...failback, topics: [orders] }), /--replace-unrelated/);
    const named = { ...failback, topics: [orders], replacesUnrelated: true };
    assert.deepEqual(await exported(a, await planCuts(a.cluster, named)), ['local']);
    assert.deepEqual(await cut(a, named), ['local']);
    await assertEqual(a, b);
  },
);
