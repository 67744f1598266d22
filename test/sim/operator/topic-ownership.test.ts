// Ownership of topics, with Kubernetes and brokers in memory: adoption, several Topics for one topic, handover, and owners that no
// longer exist.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { topics } from '../../../operator/runtime/resources.ts';
import { clusterKey, topicResource, TopicFixture } from './topic-fixture.ts';

const callsOf = (fixture: TopicFixture): readonly string[] => fixture.brokers.changes.map(({ call }) => call);

test('a topic that another program deleted and recreated is adopted only if the spec allows it', async () => {
  const fixture = await TopicFixture.withCluster();
  fixture.create('orders');
  await fixture.settle();
  fixture.brokers.topics.delete('orders');
  fixture.brokers.make('orders', { partitions: 7 });
  await fixture.settle();
  assert.equal(fixture.ready('orders'), 'False TopicIdChanged');
  assert.equal(fixture.brokers.topics.get('orders')?.owner, '');
  fixture.edit('orders', { adoption: 'Adopt', partitions: 7 });
  await fixture.settle();
  assert.equal(fixture.ready('orders'), 'True Reconciled');
});

test('an existing topic is adopted only if the spec allows it', async () => {
  const fixture = await TopicFixture.withCluster();
  fixture.brokers.make('orders', { partitions: 2 });
  fixture.create('orders', { partitions: 3 });
  await fixture.settle();
  assert.equal(fixture.ready('orders'), 'False Conflict');
  assert.match(fixture.message('orders'), /adoption: Adopt/);
  assert.equal(fixture.get('orders')?.status?.topicId, undefined);
  fixture.edit('orders', { adoption: 'Adopt' });
  await fixture.settle();
  assert.equal(fixture.ready('orders'), 'True Reconciled');
  assert.deepEqual(callsOf(fixture), ['own', 'grow']);
});

test('of two Topics for one topic the first writer owns it, and deletion of the other one does not affect it', async () => {
  for (let seed = 0; seed < 20; seed++) {
    const fixture = await TopicFixture.withCluster({ seed });
    fixture.create('first', { topicName: 'orders', deletionPolicy: 'Delete' });
    fixture.create('second', { topicName: 'orders', deletionPolicy: 'Delete' });
    await fixture.settle();
    const states = ['first', 'second'].map((name) => fixture.ready(name)).toSorted();
    assert.deepEqual(states, ['False Conflict', 'True Reconciled'], `seed ${seed}`);
    const loser = fixture.ready('first') === 'False Conflict' ? 'first' : 'second';
    const winner = loser === 'first' ? 'second' : 'first';
    const topicId = fixture.brokers.topics.get('orders')?.topicId;
    assert.match(fixture.message(loser), new RegExp(`${winner}.*uid`));
    fixture.remove(loser);
    await fixture.settle();
    assert.equal(fixture.get(loser), undefined);
    assert.equal(fixture.brokers.topics.get('orders')?.topicId, topicId);
    assert.equal(fixture.ready(winner), 'True Reconciled');
  }
});

test('a topic that is handed over to another Topic is kept when the old one is deleted', async () => {
  const fixture = await TopicFixture.withCluster();
  fixture.create('old', { topicName: 'orders', deletionPolicy: 'Delete' });
  await fixture.settle();
  const topicId = fixture.brokers.topics.get('orders')?.topicId;
  fixture.create('new', { topicName: 'orders', deletionPolicy: 'Delete', adoption: 'TakeOver' });
  await fixture.settle();
  assert.deepEqual([fixture.ready('old'), fixture.ready('new')], ['False Conflict', 'True Reconciled']);
  fixture.remove('old');
  await fixture.settle();
  assert.equal(fixture.get('old'), undefined);
  assert.equal(fixture.brokers.topics.get('orders')?.topicId, topicId);
  assert.ok(fixture.events.reasons.includes('TopicKept'));
  fixture.remove('new');
  await fixture.settle();
  assert.equal(fixture.brokers.topics.has('orders'), false);
});

test('a topic that another program creates just before the operator does is a conflict, not a failure', async () => {
  const fixture = await TopicFixture.withCluster();
  fixture.brokers.intercept = ({ call }, when) => {
    if (call === 'create' && when === 'before' && fixture.brokers.topics.size === 0) {
      fixture.brokers.make('orders', { owner: 'somebody else’s tool' });
    }
  };
  fixture.create('orders', { adoption: 'Adopt' });
  await fixture.elapse(1_000);
  assert.equal(fixture.ready('orders'), 'False Conflict');
  assert.match(fixture.message('orders'), /"somebody else’s tool"/);
  assert.ok(fixture.events.recorded.every(({ message }) => !/rejected/.test(message)));
  assert.deepEqual(callsOf(fixture), ['create']);
});

test('a topic whose owner no longer exists after a restore can be adopted', async () => {
  const fixture = await TopicFixture.withCluster();
  fixture.brokers.make('orders', { owner: 'Topic/shop/old-orders/uid-before-the-restore' });
  fixture.brokers.make('far', { owner: 'Topic/another-namespace/far/uid-9' });
  fixture.create('orders');
  fixture.create('far', { adoption: 'Adopt' });
  await fixture.settle();
  assert.equal(fixture.ready('orders'), 'False Conflict');
  assert.match(fixture.message('orders'), /no longer exists.*adoption: Adopt/);
  assert.equal(fixture.ready('far'), 'False Conflict', 'an owner in another namespace may still exist');
  fixture.edit('orders', { adoption: 'Adopt' });
  await fixture.elapse(31_000);
  assert.equal(fixture.ready('orders'), 'True Reconciled');
});

test('after a restore, or next to another operator, topics without a current owner are never deleted', async () => {
  const fixture = await TopicFixture.withCluster();
  const strangers = [
    'Topic/shop/orders/uid-before-the-restore',
    'Topic/shop/gone/uid-3',
    'another operator',
    '',
  ];
  for (const [at, owner] of strangers.entries()) fixture.brokers.make(`t${at}`, { owner });
  const before = structuredClone([...fixture.brokers.topics]);
  for (const policy of ['Delete', 'Retain'] as const) {
    // A restored Topic has another uid than the Topic that owned the topic.
    for (const at of strangers.keys()) fixture.create(`t${at}`, { deletionPolicy: policy });
    await fixture.elapse(3_600_000);
    await fixture.sweep();
    for (const at of strangers.keys()) fixture.remove(`t${at}`);
    await fixture.elapse(3_600_000);
    assert.deepEqual(fixture.kubernetes.all(topics), []);
  }
  assert.deepEqual([...fixture.brokers.topics], before);
  assert.deepEqual(fixture.brokers.changes, []);
});

test('a waiting Topic adopts the topic 30 seconds after the Topic that owns it is deleted', async () => {
  const fixture = await TopicFixture.withCluster();
  fixture.create('old', { topicName: 'orders' });
  await fixture.settle();
  fixture.create('new', { topicName: 'orders', adoption: 'Adopt' });
  await fixture.settle();
  assert.equal(fixture.ready('new'), 'False Conflict');
  fixture.remove('old');
  await fixture.settle();
  assert.equal(fixture.get('old'), undefined);
  assert.match(fixture.ready('new'), /WaitingForOwner/);
  await fixture.elapse(31_000);
  assert.equal(fixture.ready('new'), 'True Reconciled');
  assert.deepEqual(callsOf(fixture), ['create', 'own'], 'the deleted Topic changes nothing in the brokers');
});

test('two Topics with adoption TakeOver do not take the topic from each other in a loop', async () => {
  for (let seed = 0; seed < 20; seed++) {
    const fixture = await TopicFixture.withCluster({ seed });
    fixture.create('a', { topicName: 'orders', adoption: 'TakeOver' });
    fixture.create('b', { topicName: 'orders', adoption: 'TakeOver' });
    await fixture.elapse(60_000);
    assert.ok(fixture.brokers.changes.length <= 3, `seed ${seed}: ${fixture.brokers.changes.length} changes`);
    const states = ['a', 'b'].map((name) => fixture.ready(name)).toSorted();
    assert.deepEqual(states, ['False Conflict', 'True Reconciled']);
    const loser = fixture.ready('a') === 'False Conflict' ? 'a' : 'b';
    fixture.edit(loser, { partitions: 2 });
    await fixture.elapse(60_000);
    assert.equal(fixture.ready(loser), 'True Reconciled', 'a Topic with a changed spec takes the topic over');
  }
});

test('a topic with deletionPolicy Delete passes to the resource that still names it, with its records', async () => {
  for (let seed = 0; seed < 20; seed++) {
    const fixture = await TopicFixture.withCluster({ seed });
    const spec = { topicName: 'orders', deletionPolicy: 'Delete' } as const;
    fixture.create('first', spec);
    await fixture.settle();
    fixture.brokers.write('orders', 50, 500);
    fixture.create('second', spec);
    // A prune does not wait until the operator has seen the new resource.
    if (seed % 2 === 0) await fixture.settle();
    fixture.remove('first');
    await fixture.elapse(10_000);
    assert.equal(fixture.brokers.topics.get('orders')?.partitions[0]?.endOffset, 50, `seed ${seed}`);
    assert.deepEqual([fixture.get('first'), fixture.ready('second')], [undefined, 'True Reconciled']);
    fixture.remove('second');
    await fixture.settle();
    assert.equal(fixture.brokers.topics.size, 0, 'the last resource deletes the topic');
  }
});

test('a topic does not pass to a resource of a namespace that the cluster does not allow', async () => {
  const fixture = await TopicFixture.withCluster();
  fixture.create('orders', { deletionPolicy: 'Delete' });
  const stranger = topicResource('orders', { clusterRef: clusterKey });
  fixture.kubernetes.create(topics, { ...stranger, metadata: { namespace: 'stranger', name: 'orders' } });
  await fixture.settle();
  fixture.remove('orders');
  await fixture.settle();
  assert.equal(fixture.brokers.topics.size, 0);
});

test('a Topic that has lost its status neither folds its topic nor resets a configuration', async () => {
  const fixture = await TopicFixture.withCluster();
  fixture.create('orders', { partitions: 4, config: { 'retention.ms': -1 } });
  await fixture.settle();
  fixture.remove('orders');
  fixture.create('orders', { partitions: 2 });
  await fixture.elapse(10_000);
  const { partitions, overrides } = fixture.brokers.topics.get('orders')!;
  assert.deepEqual([partitions.length, overrides.get('retention.ms')], [4, '-1']);
  assert.equal(fixture.ready('orders'), 'False PartitionsCannotShrink');
});
