// The limits in userNamespaces bind the Topics and ConsumerGroups of a namespace.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { consumerGroups, topics } from '../../../../operator/runtime/resources.ts';
import { TeamFixture } from './team-fixture.ts';

const takeOver = { adoption: 'TakeOver', config: { 'retention.ms': 1000 } } as const;
const reset = { id: 'one', to: 'Latest', dryRun: false } as const;
const sized = (partitions: number, bytes: number): object => ({
  partitions,
  config: { 'retention.bytes': bytes },
});

test('a team with all names takes no internal topic, and none of another team, also after that resource is deleted', async () => {
  const fixture = new TeamFixture().limit({ resourceNames: ['*'] });
  fixture.brokers.make('__consumer_offsets');
  await fixture.topic('a/pay', { deletionPolicy: 'Delete' });
  fixture.quiet();
  for (const [at, topicName] of ['pay', '__consumer_offsets', '_schemas', '__transaction.state'].entries())
    assert.equal(await fixture.topic(`b/t${at}`, { ...takeOver, topicName }), 'NotAllowed');
  await fixture.drop(topics, 'a/pay');
  await fixture.elapse(60_000);
  assert.deepEqual(fixture.brokers.changes, []);

  fixture.brokers.topics.get('pay')!.owner = '';
  await fixture.sweep();
  assert.equal(fixture.reason(topics, 'b/t0'), 'Reconciled');
});

test('a Topic outside the names blocks no deletion, and works as soon as its name is allowed', async () => {
  const fixture = new TeamFixture().limit();
  await fixture.topic('a/a-pay', { deletionPolicy: 'Delete' });
  assert.equal(await fixture.topic('b/a-pay', takeOver), 'NotAllowed');
  await fixture.drop(topics, 'a/a-pay');
  assert.equal(fixture.brokers.topics.size, 0);
  await fixture.limit({ resourceNames: ['*'] }).settle();
  assert.equal(fixture.reason(topics, 'b/a-pay'), 'Reconciled');
});

test('resources from before the limits keep working, with one warning each', async () => {
  const fixture = new TeamFixture();
  fixture.groups.add('old', [[5, 10]]);
  await fixture.topic('a/old', { partitions: 4 });
  await fixture.group('a/old');
  await fixture.group('a/a-jobs', { share: { deadLetters: { topic: 'dlq.old' } } });
  fixture.groups.down = true;
  await fixture.elapse(60_000);
  await fixture.limit({ maxPartitions: 2, maxStoredBytes: 10 }).settle();
  fixture.groups.down = false;
  await fixture.elapse(60_000);
  assert.equal(await fixture.topic('a/old', { config: { 'retention.ms': 5 } }), 'Reconciled');
  assert.equal(await fixture.group('a/old', { reset }), 'Reconciled');
  assert.equal(fixture.groups.groups.get('old')?.offsets[0]?.committed, 10);
  assert.equal(fixture.reason(consumerGroups, 'a/a-jobs'), 'NoGroupYet');
  assert.equal(fixture.reason(topics, 'a/old', 'WithinLimits'), 'OutsideLimits');
  assert.equal(fixture.events.recorded.filter(({ reason }) => reason === 'OutsideLimits').length, 3);
  assert.equal(await fixture.topic('a/old', { partitions: 5 }), 'LimitExceeded');
});

test('a retained topic counts, and a refused Topic gets its room after its deletion', async () => {
  const fixture = new TeamFixture().limit({ maxPartitions: 4 });
  await fixture.topic('a/a-1', { partitions: 3 });
  await fixture.drop(topics, 'a/a-1');
  await fixture.elapse(600_000);
  assert.equal(await fixture.topic('a/a-2', { partitions: 2 }), 'LimitExceeded');
  assert.equal(await fixture.topic('b/b-1', { partitions: 4 }), 'Reconciled');
  fixture.brokers.drop('a-1');
  await fixture.elapse(180_000);
  assert.equal(fixture.reason(topics, 'a/a-2'), 'Reconciled');
});

test('maxStoredBytes needs a retention in bytes, and counts the size of a larger topic', async () => {
  const fixture = new TeamFixture().limit({ maxStoredBytes: 100 });
  assert.equal(await fixture.topic('a/a-1'), 'LimitExceeded');
  assert.equal(await fixture.topic('a/a-1', sized(2, 51)), 'LimitExceeded');
  assert.equal(await fixture.topic('a/a-1', sized(2, 50)), 'Reconciled');
  await fixture.topic('a/a-1', sized(4, 10));
  await fixture.elapse(180_000);
  assert.equal(fixture.brokers.topics.get('a-1')?.partitions.length, 4);
  assert.equal(await fixture.topic('a/a-1', { retention: { keepFor: ['a-app'] } }), 'LimitExceeded');
  assert.equal(await fixture.topic('a/a-2', sized(1, 10)), 'Reconciled');
  fixture.brokers.write('a-1', 1, 90);
  await fixture.elapse(60_000);
  assert.equal(await fixture.topic('a/a-3', sized(1, 10)), 'LimitExceeded');
});

test('a team undeletes only names that no other team has, and only within its partitions', async () => {
  for (const [name, partitions, reason] of [
    ['a-1', 4, 'Reconciled'],
    ['a-1', 5, 'LimitExceeded'],
    ['shared', 4, 'NotAllowed'],
  ] as const) {
    const fixture = new TeamFixture().limit({ maxPartitions: 4 });
    fixture.brokers.undeleteMs = 1000;
    const { topicId } = fixture.brokers.make(name, { partitions });
    fixture.brokers.drop(name);
    await fixture.topic(`a/${name}`, { partitions: 4 });
    await fixture.undelete(`a/${name}`);
    await fixture.elapse(1000);
    assert.equal(fixture.reason(topics, `a/${name}`), reason);
    assert.equal(fixture.brokers.topics.get(name)?.topicId === topicId, reason === 'Reconciled');
  }
});

test('a ConsumerGroup outside the names does not read, reset or delete the group, and is no rival', async () => {
  const fixture = new TeamFixture().limit();
  fixture.groups.add('a-app', [[5, 10]]);
  assert.equal(await fixture.group('b/a-app', { reset, deletionPolicy: 'Delete' }), 'NotAllowed');
  await fixture.drop(consumerGroups, 'b/a-app');
  await fixture.group('b/a-app');
  await fixture.elapse(60_000);
  assert.deepEqual(fixture.groups.calls, []);
  assert.equal(await fixture.group('a/a-app'), 'Reconciled');
});

test('dead letters and resets reach no new topic outside the names', async () => {
  const fixture = new TeamFixture().limit();
  fixture.groups.add('b-app', [[5, 10]]);
  assert.equal(await fixture.group('b/b-jobs', { share: { deadLetters: { topic: 'a-pay' } } }), 'NotAllowed');
  assert.equal(await fixture.group('b/b-app', { reset: { ...reset, topics: ['a-pay'] } }), 'NotAllowed');
  assert.deepEqual([fixture.groups.configs.size, fixture.groups.resets], [0, []]);
  assert.equal(await fixture.group('b/b-app', { reset: { ...reset, topics: ['t'] } }), 'Reconciled');
});
