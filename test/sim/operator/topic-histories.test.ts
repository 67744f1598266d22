// The Topic controller with Kubernetes and brokers in memory: crashes of the operator at any call, and random orders of events.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Prng } from '../../../common/base/prng.ts';
import { BrokersUnavailableError } from '../../../operator/runtime/brokers.ts';
import { brokerClusters, type Topic, topics } from '../../../operator/runtime/resources.ts';
import { ownerText } from '../../../operator/topic/owner.ts';
import { inCi } from '../../support/length.ts';
import { brokerCluster, clusterKey, namespace, TopicFixture } from './topic-fixture.ts';

class Crash extends Error {}

test('an operator that crashes before or after any call loses nothing and does nothing twice', async () => {
  let crashes = 0;
  for (let at = 0; at < 60; at++) {
    const fixture = await TopicFixture.withCluster();
    let calls = 0;
    const crash = (): void => {
      if (calls++ === at) {
        crashes++;
        throw new Crash();
      }
    };
    fixture.kubernetes.intercept = crash;
    fixture.brokers.intercept = crash;
    fixture.create('orders', {
      partitions: 2,
      config: { 'retention.ms': 5, 'segment.bytes': 6 },
      deletionPolicy: 'Delete',
    });
    await fixture.elapse(10_000);
    fixture.edit('orders', { partitions: 3, config: { 'retention.ms': 7 } });
    await fixture.elapse(10_000);
    assert.equal(fixture.ready('orders'), 'True Reconciled', `crash ${at}`);
    const made = fixture.brokers.topics.get('orders');
    assert.deepEqual([made?.partitions.length, [...(made?.overrides ?? [])]], [3, [['retention.ms', '7']]]);
    fixture.remove('orders');
    await fixture.elapse(10_000);
    assert.deepEqual([fixture.get('orders'), fixture.brokers.topics.size], [undefined, 0], `crash ${at}`);
  }
  assert.ok(crashes >= 30, `${crashes} crashes`);
});

test('in random orders, no Topic gets stuck, no topic has two owners or is deleted in use, and no foreign topic changes', async () => {
  for (let seed = 0; seed < inCi(60, 200); seed++) await randomRun(seed);
});

/** The resources that name the topic with this id, and are not being deleted. */
const resourcesOf = ({ kubernetes, brokers }: TopicFixture, topicId: string): string[] =>
  kubernetes
    .all<Topic>(topics)
    .filter(({ metadata }) => metadata.deletionTimestamp === undefined)
    .filter(({ spec }) => brokers.topics.get(spec.topicName ?? '')?.topicId === topicId)
    .map(({ metadata }) => metadata.name);

async function randomRun(seed: number): Promise<void> {
  const prng = new Prng(seed);
  const fixture = new TopicFixture({ seed });
  const names = ['a', 'b', 'c', 'd'];
  const foreign = structuredClone(fixture.brokers.make('foreign', { partitions: 2 }));
  const deletedInUse: string[] = [];
  fixture.brokers.intercept = ({ call, what }, when) => {
    if (call === 'delete' && when === 'before') deletedInUse.push(...resourcesOf(fixture, what));
    if (prng.below(25) === 0) throw new BrokersUnavailableError('a fault');
  };
  fixture.kubernetes.intercept = () => {
    if (prng.below(40) === 0) throw new Crash();
  };
  const attempt = (work: () => void): void => {
    try {
      work();
    } catch (error) {
      // The object exists already, or no longer exists.
      if (!(error instanceof Error) || error.name !== 'KubeError') throw error;
    }
  };
  const acts: readonly (() => void)[] = [
    () => attempt(() => fixture.kubernetes.create(brokerClusters, brokerCluster())),
    () => attempt(() => fixture.kubernetes.remove(brokerClusters, clusterKey)),
    () => {
      fixture.brokers.reachable = !fixture.brokers.reachable;
    },
    ...names.flatMap((name) => [
      () =>
        attempt(() => {
          const topicName = ['t1', 't2', 'foreign'][prng.below(3)] ?? 't1';
          const takes = topicName !== 'foreign' && prng.below(3) === 0;
          fixture.create(name, {
            topicName,
            partitions: 1 + prng.below(3),
            deletionPolicy: prng.below(2) === 0 ? 'Delete' : 'Retain',
            adoption: takes ? 'TakeOver' : 'Forbid',
          });
        }),
      () =>
        attempt(() =>
          fixture.edit(name, { partitions: 1 + prng.below(3), config: { 'flush.ms': prng.below(3) } }),
        ),
      () => attempt(() => fixture.remove(name)),
      () =>
        attempt(() =>
          fixture.kubernetes.edit<Topic>(topics, { namespace, name }, (one) => ({ ...one, status: {} })),
        ),
      () =>
        attempt(() => {
          const spec = fixture.get(name)?.spec;
          fixture.remove(name);
          if (spec !== undefined) fixture.create(name, spec);
        }),
      () => fixture.brokers.topics.has('t1') && prng.below(4) === 0 && fixture.brokers.drop('t1'),
    ]),
  ];
  for (let step = 0; step < 40; step++) {
    acts[prng.below(acts.length)]?.();
    await fixture.elapse(prng.below(3_000));
  }
  fixture.brokers.intercept = undefined;
  fixture.kubernetes.intercept = undefined;
  fixture.brokers.reachable = true;
  attempt(() => fixture.kubernetes.create(brokerClusters, brokerCluster()));
  await fixture.sweep();
  await fixture.elapse(400_000);
  assert.deepEqual(deletedInUse, [], `seed ${seed}: deleted the topic of these resources`);
  const settled = /^(True Reconciled|False Conflict|False PartitionsCannotShrink|False TopicIdChanged)$/;
  for (const { metadata } of fixture.kubernetes.all<Topic>(topics)) {
    assert.match(fixture.ready(metadata.name), settled, `seed ${seed}: ${metadata.name}`);
  }
  for (const [name, topic] of fixture.brokers.topics) {
    const owners = fixture.kubernetes.all<Topic>(topics).filter((one) => ownerText(one) === topic.owner);
    assert.ok(owners.length <= 1, `seed ${seed}: ${name}`);
  }
  fixture.kubernetes.deleteNamespace(namespace);
  await fixture.elapse(60_000);
  assert.deepEqual(fixture.kubernetes.all(topics), [], `seed ${seed}: stuck`);
  assert.deepEqual(fixture.brokers.topics.get('foreign'), foreign, `seed ${seed}`);
}
