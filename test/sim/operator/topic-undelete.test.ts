// A Topic whose topic was deleted and is still kept by the brokers, with Kubernetes and brokers in memory.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { BrokersUnavailableError } from '../../../operator/runtime/brokers.ts';
import { TopicWorld } from './topic-world.ts';

const dayMs = 86_400_000;

/** Returns a world in which the resource `orders` was deleted with its topic `id-1`, which had 50 records. */
async function afterDeletion(): Promise<TopicWorld> {
  const world = await TopicWorld.withCluster();
  world.brokers.undeleteMs = dayMs;
  world.create('orders', { deletionPolicy: 'Delete' });
  await world.settle();
  world.brokers.write('orders', 50, 500);
  world.remove('orders');
  await world.settle();
  return world;
}

/** Runs the command in the message of a Topic. */
function followAdvice(world: TopicWorld, name = 'orders'): void {
  const advice = new RegExp(`kubectl annotate topic ${name} -n shop (\\S+)=(\\S+) --overwrite`);
  const [, key, value] = advice.exec(world.message(name)) ?? assert.fail(world.message(name));
  world.annotate(name, { [key!]: value! });
}

const recordsOf = (world: TopicWorld): number | undefined =>
  world.brokers.topics.get('orders')?.partitions[0]?.endOffset;

test('a Topic that is applied again names its deleted topic and the deadline, and one annotation brings it back', async () => {
  const world = await afterDeletion();
  world.create('orders', { deletionPolicy: 'Delete', partitions: 2 });
  await world.settle();
  assert.deepEqual([world.ready('orders'), recordsOf(world)], ['True Reconciled', 0]);
  assert.partialDeepStrictEqual(world.get('orders')?.status?.deletedTopic, {
    topicId: 'id-1',
    keptUntil: '1970-01-02T00:00:00Z',
  });
  const events = world.events.recorded.filter(({ reason }) => reason === 'DeletedTopicKept');
  assert.equal(events.length, 1);
  assert.match(events[0]!.message, /id-1.*1970-01-02T00:00:00Z.*caudal.dev\/undelete=/);

  world.brokers.write('orders', 3, 30);
  followAdvice(world);
  await world.elapse(10_000);
  assert.deepEqual([world.ready('orders'), recordsOf(world)], ['True Reconciled', 50]);
  assert.partialDeepStrictEqual(world.get('orders')?.status, {
    topicId: 'id-1',
    partitions: 2,
    deletedTopic: { topicId: 'id-2' },
  });
  assert.equal(world.brokers.deleted[0]?.topic.partitions[0]?.endOffset, 3, 'the new records are kept');

  world.brokers.drop('orders');
  await world.elapse(10_000);
  assert.equal(recordsOf(world), 0, 'the annotation does not undo a later deletion');
  world.brokers.deleted.length = 0;
  await world.sweep();
  assert.equal(world.get('orders')?.status?.deletedTopic, undefined);
});

test('an undelete ends with the old topic after a failure at any call, also under another resource name', async () => {
  for (let failing = 1, calls = Infinity; failing <= calls; failing++) {
    const world = await afterDeletion();
    world.create('renamed', { topicName: 'orders' });
    await world.settle();
    calls = 0;
    world.brokers.intercept = () => {
      if (++calls === failing) throw new BrokersUnavailableError('a fault');
    };
    followAdvice(world, 'renamed');
    await world.elapse(60_000);
    assert.deepEqual([world.ready('renamed'), recordsOf(world)], ['True Reconciled', 50], `call ${failing}`);
  }
});

test('an undelete replaces a topic that a client has created, but not that of another resource', async () => {
  const world = await afterDeletion();
  world.brokers.make('orders');
  world.create('orders');
  await world.settle();
  followAdvice(world);
  world.brokers.topics.get('orders')!.owner = 'Topic/other/orders/uid';
  await world.elapse(10_000);
  assert.deepEqual([world.ready('orders'), recordsOf(world)], ['False Conflict', 0]);
  world.brokers.topics.get('orders')!.owner = '';
  await world.sweep();
  await world.elapse(10_000);
  assert.deepEqual([world.ready('orders'), recordsOf(world)], ['True Reconciled', 50]);
});

test('an undelete does not replace a topic while the brokers would delete it for good', async () => {
  const world = await afterDeletion();
  world.create('orders');
  await world.settle();
  world.brokers.write('orders', 3, 30);
  world.brokers.undeleteMs = 0;
  followAdvice(world);
  await world.elapse(10_000);
  assert.deepEqual([world.ready('orders'), recordsOf(world)], ['False CannotUndelete', 3]);
});
