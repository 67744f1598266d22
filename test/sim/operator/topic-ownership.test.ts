// Ownership of topics, with Kubernetes and brokers in memory: adoption, several Topics for one topic, handover, and owners that no
// longer exist.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { topics } from '../../../operator/runtime/resources.ts';
import { clusterKey, topicResource, TopicWorld } from './topic-world.ts';

const callsOf = (world: TopicWorld): readonly string[] => world.brokers.changes.map(({ call }) => call);

test('a topic that another program deleted and recreated is adopted only if the spec allows it', async () => {
  const world = await TopicWorld.withCluster();
  world.create('orders');
  await world.settle();
  world.brokers.topics.delete('orders');
  world.brokers.make('orders', { partitions: 7 });
  await world.settle();
  assert.equal(world.ready('orders'), 'False TopicIdChanged');
  assert.equal(world.brokers.topics.get('orders')?.owner, '');
  world.edit('orders', { adoption: 'Adopt', partitions: 7 });
  await world.settle();
  assert.equal(world.ready('orders'), 'True Reconciled');
});

test('an existing topic is adopted only if the spec allows it', async () => {
  const world = await TopicWorld.withCluster();
  world.brokers.make('orders', { partitions: 2 });
  world.create('orders', { partitions: 3 });
  await world.settle();
  assert.equal(world.ready('orders'), 'False Conflict');
  assert.match(world.message('orders'), /adoption: Adopt/);
  assert.equal(world.get('orders')?.status?.topicId, undefined);
  world.edit('orders', { adoption: 'Adopt' });
  await world.settle();
  assert.equal(world.ready('orders'), 'True Reconciled');
  assert.deepEqual(callsOf(world), ['own', 'grow']);
});

test('of two Topics for one topic the first writer owns it, and deletion of the other one does not affect it', async () => {
  for (let seed = 0; seed < 20; seed++) {
    const world = await TopicWorld.withCluster({ seed });
    world.create('first', { topicName: 'orders', deletionPolicy: 'Delete' });
    world.create('second', { topicName: 'orders', deletionPolicy: 'Delete' });
    await world.settle();
    const states = ['first', 'second'].map((name) => world.ready(name)).toSorted();
    assert.deepEqual(states, ['False Conflict', 'True Reconciled'], `seed ${seed}`);
    const loser = world.ready('first') === 'False Conflict' ? 'first' : 'second';
    const winner = loser === 'first' ? 'second' : 'first';
    const topicId = world.brokers.topics.get('orders')?.topicId;
    assert.match(world.message(loser), new RegExp(`${winner}.*uid`));
    world.remove(loser);
    await world.settle();
    assert.equal(world.get(loser), undefined);
    assert.equal(world.brokers.topics.get('orders')?.topicId, topicId);
    assert.equal(world.ready(winner), 'True Reconciled');
  }
});

test('a topic that is handed over to another Topic is kept when the old one is deleted', async () => {
  const world = await TopicWorld.withCluster();
  world.create('old', { topicName: 'orders', deletionPolicy: 'Delete' });
  await world.settle();
  const topicId = world.brokers.topics.get('orders')?.topicId;
  world.create('new', { topicName: 'orders', deletionPolicy: 'Delete', adoption: 'TakeOver' });
  await world.settle();
  assert.deepEqual([world.ready('old'), world.ready('new')], ['False Conflict', 'True Reconciled']);
  world.remove('old');
  await world.settle();
  assert.equal(world.get('old'), undefined);
  assert.equal(world.brokers.topics.get('orders')?.topicId, topicId);
  assert.ok(world.events.reasons.includes('TopicKept'));
  world.remove('new');
  await world.settle();
  assert.equal(world.brokers.topics.has('orders'), false);
});

test('a topic that another program creates just before the operator does is a conflict, not a failure', async () => {
  const world = await TopicWorld.withCluster();
  world.brokers.intercept = ({ call }, when) => {
    if (call === 'create' && when === 'before' && world.brokers.topics.size === 0) {
      world.brokers.make('orders', { owner: 'somebody else’s tool' });
    }
  };
  world.create('orders', { adoption: 'Adopt' });
  await world.elapse(1_000);
  assert.equal(world.ready('orders'), 'False Conflict');
  assert.match(world.message('orders'), /"somebody else’s tool"/);
  assert.ok(world.events.recorded.every(({ message }) => !/rejected/.test(message)));
  assert.deepEqual(callsOf(world), ['create']);
});

test('a topic whose owner no longer exists after a restore can be adopted', async () => {
  const world = await TopicWorld.withCluster();
  world.brokers.make('orders', { owner: 'Topic/shop/old-orders/uid-before-the-restore' });
  world.brokers.make('far', { owner: 'Topic/another-namespace/far/uid-9' });
  world.create('orders');
  world.create('far', { adoption: 'Adopt' });
  await world.settle();
  assert.equal(world.ready('orders'), 'False Conflict');
  assert.match(world.message('orders'), /no longer exists.*adoption: Adopt/);
  assert.equal(world.ready('far'), 'False Conflict', 'an owner in another namespace may still exist');
  world.edit('orders', { adoption: 'Adopt' });
  await world.settle();
  assert.equal(world.ready('orders'), 'True Reconciled');
});

test('after a restore, or next to another operator, topics without a current owner are never deleted', async () => {
  const world = await TopicWorld.withCluster();
  const strangers = [
    'Topic/shop/orders/uid-before-the-restore',
    'Topic/shop/gone/uid-3',
    'another operator',
    '',
  ];
  for (const [at, owner] of strangers.entries()) world.brokers.make(`t${at}`, { owner });
  const before = structuredClone([...world.brokers.topics]);
  for (const policy of ['Delete', 'Retain'] as const) {
    // A restored Topic has another uid than the Topic that owned the topic.
    for (const at of strangers.keys()) world.create(`t${at}`, { deletionPolicy: policy });
    await world.elapse(3_600_000);
    await world.sweep();
    for (const at of strangers.keys()) world.remove(`t${at}`);
    await world.elapse(3_600_000);
    assert.deepEqual(world.kubernetes.all(topics), []);
  }
  assert.deepEqual([...world.brokers.topics], before);
  assert.deepEqual(world.brokers.changes, []);
});

test('a waiting Topic adopts the topic as soon as the Topic that owns it is deleted', async () => {
  const world = await TopicWorld.withCluster();
  world.create('old', { topicName: 'orders' });
  await world.settle();
  world.create('new', { topicName: 'orders', adoption: 'Adopt' });
  await world.settle();
  assert.equal(world.ready('new'), 'False Conflict');
  world.remove('old');
  await world.settle();
  assert.equal(world.get('old'), undefined);
  assert.equal(world.ready('new'), 'True Reconciled');
  assert.deepEqual(callsOf(world), ['create', 'own'], 'the deleted Topic changes nothing in the brokers');
});

test('two Topics with adoption TakeOver do not take the topic from each other in a loop', async () => {
  for (let seed = 0; seed < 20; seed++) {
    const world = await TopicWorld.withCluster({ seed });
    world.create('a', { topicName: 'orders', adoption: 'TakeOver' });
    world.create('b', { topicName: 'orders', adoption: 'TakeOver' });
    await world.elapse(60_000);
    assert.ok(world.brokers.changes.length <= 3, `seed ${seed}: ${world.brokers.changes.length} changes`);
    const states = ['a', 'b'].map((name) => world.ready(name)).toSorted();
    assert.deepEqual(states, ['False Conflict', 'True Reconciled']);
    const loser = world.ready('a') === 'False Conflict' ? 'a' : 'b';
    world.edit(loser, { partitions: 2 });
    await world.elapse(60_000);
    assert.equal(world.ready(loser), 'True Reconciled', 'a Topic with a changed spec takes the topic over');
  }
});

test('a topic with deletionPolicy Delete passes to the resource that still names it, with its records', async () => {
  for (let seed = 0; seed < 20; seed++) {
    const world = await TopicWorld.withCluster({ seed });
    const spec = { topicName: 'orders', deletionPolicy: 'Delete' } as const;
    world.create('first', spec);
    await world.settle();
    world.brokers.write('orders', 50, 500);
    world.create('second', spec);
    // A prune does not wait until the operator has seen the new resource.
    if (seed % 2 === 0) await world.settle();
    world.remove('first');
    await world.elapse(10_000);
    assert.equal(world.brokers.topics.get('orders')?.partitions[0]?.endOffset, 50, `seed ${seed}`);
    assert.deepEqual([world.get('first'), world.ready('second')], [undefined, 'True Reconciled']);
    world.remove('second');
    await world.settle();
    assert.equal(world.brokers.topics.size, 0, 'the last resource deletes the topic');
  }
});

test('a topic does not pass to a resource of a namespace that the cluster does not allow', async () => {
  const world = await TopicWorld.withCluster();
  world.create('orders', { deletionPolicy: 'Delete' });
  const stranger = topicResource('orders', { clusterRef: clusterKey });
  world.kubernetes.create(topics, { ...stranger, metadata: { namespace: 'stranger', name: 'orders' } });
  await world.settle();
  world.remove('orders');
  await world.settle();
  assert.equal(world.brokers.topics.size, 0);
});

test('a Topic that has lost its status neither folds its topic nor resets a configuration', async () => {
  const world = await TopicWorld.withCluster();
  world.create('orders', { partitions: 4, config: { 'retention.ms': -1 } });
  await world.settle();
  world.remove('orders');
  world.create('orders', { partitions: 2 });
  await world.elapse(10_000);
  const { partitions, overrides } = world.brokers.topics.get('orders')!;
  assert.deepEqual([partitions.length, overrides.get('retention.ms')], [4, '-1']);
  assert.equal(world.ready('orders'), 'False PartitionsCannotShrink');
});
