/** The replicas and `min.insync.replicas` of topics without options, in new clusters of whole brokers. */
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { takeRestorePoint } from '../../../client/admin/restore-points.ts';
import { createTopicsApi } from '../../../common/protocol/generated/create-topics.ts';
import {
  describeConfigsApi,
  describeConfigsRequest,
} from '../../../common/protocol/generated/describe-configs.ts';
import {
  metadataApi,
  metadataRequest,
  metadataRequestTopic,
} from '../../../common/protocol/generated/metadata.ts';
import { createTopicsOf } from '../../support/wire/requests.ts';
import { MirrorSide } from '../mirror/mirror-side.ts';
import { peersOf, restoring } from '../remote/restore-fixture.ts';
import { ClusterOfThree, memberSettings } from '../world/cluster-of-three.ts';
import { startBroker } from '../world/sim-broker.ts';
import { SimWorld } from '../world/sim-world.ts';

/** Returns `name=value` of each setting that a broker describes. */
async function described(
  { client }: ClusterOfThree,
  resourceType: number,
  resourceName: string,
): Promise<string[]> {
  const request = describeConfigsRequest({
    resources: [{ resourceType, resourceName, configurationKeys: null }],
  });
  const { results } = await (await client.cluster.node(1)).request(describeConfigsApi, request);
  return results[0]!.configs.map(({ name, value }) => `${name}=${value}`);
}

async function layoutOf(three: ClusterOfThree, topic: string): Promise<string> {
  await three.until(() => three.isInSync(topic));
  const settings = await described(three, 2, topic);
  return `${three.partition(topic).replicas.length}, ${settings.find((one) => one.startsWith('min.insync'))}`;
}

async function create(three: ClusterOfThree, topic: string, replicationFactor = -1): Promise<string> {
  await three.client.cluster.askAdmin(createTopicsApi, createTopicsOf([topic], { replicationFactor }));
  return layoutOf(three, topic);
}

test('three new brokers replicate a topic without options, until their files name another default', async () => {
  const settings: string[] = [];
  const three = new ClusterOfThree(1, settings);
  await three.world.run(async () => {
    await three.startAll();
    assert.equal(await create(three, 'plain'), '3, min.insync.replicas=2');
    assert.equal(await create(three, 'explicit', 3), '3, min.insync.replicas=2');
    const topics = [metadataRequestTopic({ name: 'automatic' })];
    await three.client.cluster.askAdmin(
      metadataApi,
      metadataRequest({ topics, allowAutoTopicCreation: true }),
    );
    assert.equal(await layoutOf(three, 'automatic'), '3, min.insync.replicas=2');
    assert.ok((await described(three, 4, '1')).includes('default.replication.factor=3'));
    assert.deepEqual(await described(three, 4, ''), []);

    settings.push('default.replication.factor=1');
    for (const id of [1, 2, 3]) three.kill(id);
    await three.startAll();
    assert.equal(await create(three, 'later'), '1, min.insync.replicas=1');
    assert.ok((await described(three, 4, '1')).includes('default.replication.factor=1'));
  });
});

test('a topic from before the first registration of the third broker gets its third replica later', async () => {
  const three = new ClusterOfThree(2);
  await three.world.run(async () => {
    let reason: (() => string | undefined) | undefined;
    const twoServe = three.start([1, 2]);
    void startBroker(three.machines[2]!, {
      settings: memberSettings(3),
      onWait: (given) => (reason = given),
    });
    await three.until(() => /leader|metadata/.test(reason?.() ?? ''));
    three.kill(3);
    await twoServe;
    assert.equal(three.broker(1).metadata.image().brokers.size, 2);
    assert.equal(await create(three, 'early'), '2, min.insync.replicas=1');
    await three.start([3]);
    await three.until(() => three.partition('early').isr.length === 3);
    assert.equal(await layoutOf(three, 'early'), '3, min.insync.replicas=2');
  });
});

for (const [isMarked, ids, expected] of [
  [true, [1], '1, min.insync.replicas=1'],
  [true, [1, 2, 3], '3, min.insync.replicas=2'],
  [false, [1, 2, 3], '1, min.insync.replicas=1'],
] as const)
  test(`a restore on ${ids.length} broker(s) keeps the defaults of a cluster ${isMarked ? 'with' : 'without'} the mark`, async () => {
    const three = new MirrorSide(new SimWorld(3), '10.0.0', { brokers: 3, hasBucket: true });
    three.settings.length = 0;
    await three.world.run(async () => {
      const first = isMarked ? [] : ['default.replication.factor=1'];
      await Promise.all([1, 2, 3].map((id) => three.startWith(id, first)));
      await takeRestorePoint(three.cluster);
      three.erase(1, 2, 3);
      await Promise.all(ids.map((id) => three.startWith(id, [restoring, peersOf(...ids)])));
      await three.client.produce('after', ['accepted']);
      assert.equal(await layoutOf(three, 'after'), expected);
      if (ids.length === 3) assert.equal(await create(three, 'explicit', 3), '3, min.insync.replicas=2');
      else assert.ok((await described(three, 2, 'after')).includes('caudal.replication.factor=3'));
    });
  });
