/** An administrator creates, changes and deletes a mirror. */
import assert from 'node:assert/strict';
import { setFeatureLevel } from '../../../../client/admin/features.ts';
import { describeMirrors } from '../../../../client/admin/mirrors.ts';
import { alterMirrorApi, alterMirrorRequest } from '../../../../common/protocol/generated/alter-mirror.ts';
import { mirrorVersion, walVersion } from '../../../../broker/core/metadata/features.ts';
import {
  describeMirrorsApi,
  describeMirrorsRequest,
} from '../../../../common/protocol/generated/describe-mirrors.ts';
import { orders } from '../../scenario/scripted-cluster.ts';
import { mirrorStory } from '../two-clusters.ts';
import { Steering } from './steering.ts';

mirrorStory('create tries the source cluster, and stores nothing if that fails', async (clusters) => {
  const { source, target } = clusters;
  const mirror = new Steering(clusters);
  await source.client.produce(orders, ['a']);
  const at = (address: string): { configs: Record<string, string> } => ({
    configs: { 'bootstrap.servers': address },
  });
  const closedPort = `${source.machine(1).address}:9`;
  assert.match(await mirror.refusal('create', at(closedPort)), /^INVALID_CONFIG.*10\.0\.1\.1:9/);
  assert.match(await mirror.refusal('create', at(target.bootstrapServers)), /cannot be its own source/);
  await mirror.do('create', { ...at(source.bootstrapServers), validateOnly: true });
  assert.deepEqual(await describeMirrors(target.cluster), []);
  assert.equal(target.image.features.has(mirrorVersion), false);

  await mirror.do('create', { ...at(closedPort), skipsSourceCheck: true });
  await mirror.untilDescribed(
    'the cause is named',
    ({ problems }) => problems[0]?.cause === 'source-unreachable',
  );
  const { state, lagRecords, sourceClusterId } = await mirror.describe();
  assert.deepEqual(
    { state, lagRecords, sourceClusterId },
    { state: 'interrupted', lagRecords: null, sourceClusterId: null },
  );

  // A setting that keeps the connection needs no source cluster.
  await mirror.do('alter', { configs: { 'caudal.rate.bytes': '1000000' } });
  await mirror.do('alter', at(source.bootstrapServers));
  await mirror.untilDescribed('the mirror copies', (described) => described.state === 'copying');
});

mirrorStory(
  'each broker answers for the active controller',
  async (clusters) => {
    const { source, target } = clusters;
    await source.client.produce(orders, ['a']);
    await new Steering(clusters).create();
    await new Steering(clusters).untilPhase('copying');
    for (const id of [1, 2, 3]) {
      const connection = await target.cluster.node(id);
      const { mirrors } = await connection.request(describeMirrorsApi, describeMirrorsRequest({}));
      assert.deepEqual(
        mirrors.map(({ topics }) => topics.map(({ name }) => name)),
        [[orders]],
      );
    }
  },
  { target: { brokers: 3 } },
);

mirrorStory(
  'create does not wait for a source cluster that drops all packets',
  async (clusters) => {
    const { source, target } = clusters;
    clusters.cutLink();
    const beganMs = target.nowMs;
    const configs = [{ name: 'bootstrap.servers', value: source.bootstrapServers }];
    const request = alterMirrorRequest({ name: 'old', action: 'create', configs });
    const { blockers } = await target.cluster.askAdmin(alterMirrorApi, request, { timeoutMs: 60_000 });
    assert.equal(blockers[0]?.cause, 'source-unreachable');
    assert.ok(target.nowMs - beganMs < 9_000, `the check took ${target.nowMs - beganMs} ms`);
  },
  { source: { brokers: 3 } },
);

mirrorStory(
  'when the feature returns to 0, no node keeps a metadata log with records of mirrors',
  async (clusters) => {
    const { source, target } = clusters;
    const mirror = new Steering(clusters);
    await source.client.produce(orders, ['a']);
    await mirror.create();
    await mirror.untilPromotable();
    await mirror.do('stop');
    await mirror.untilPhase('stopped');
    await mirror.do('delete');
    const lastOffset = target.image.lastContainedOffset;
    await setFeatureLevel(target.cluster, { name: mirrorVersion, level: 0, validateOnly: false });
    await target.eventually('each metadata log starts after the records of the mirror', () =>
      target.brokers.values().every(({ quorum }) => quorum!.log.position.startOffset > lastOffset),
    );
    for (const id of [1, 2, 3]) await target.stop(id);
    await target.start([1, 2, 3]);
    await target.client.produce(orders, ['b']);
    assert.deepEqual(await target.client.read(orders), ['a', 'b']);
  },
  { target: { brokers: 3 } },
);

mirrorStory(
  `the metadata log is also replaced when ${walVersion} returns to 0`,
  async ({ target }) => {
    await setFeatureLevel(target.cluster, { name: walVersion, level: 1, validateOnly: false });
    await target.eventually('each broker has the level', () =>
      target.brokers.values().every(({ quorum }) => quorum!.publisher.image().features.has(walVersion)),
    );
    const lastOffset = target.image.lastContainedOffset;
    await setFeatureLevel(target.cluster, { name: walVersion, level: 0, validateOnly: false });
    await target.eventually('each metadata log starts after the record of level 1', () =>
      target.brokers.values().every(({ quorum }) => quorum!.log.position.startOffset > lastOffset),
    );
  },
  { target: { brokers: 3 } },
);

mirrorStory('create warns of a named topic that the source cluster does not list', async (clusters) => {
  await clusters.source.create(orders, 1);
  const { warnings } = await new Steering(clusters).create({ 'topics.include': 'orders,ordres,later.*' });
  assert.deepEqual(
    warnings.map(({ cause, topic }) => [cause, topic]),
    [['topic-missing', 'ordres']],
  );
  assert.match(warnings[0]!.message, /does not list the topic ordres/);
});
