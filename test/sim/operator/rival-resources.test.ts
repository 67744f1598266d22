// Two resources name one subject, topic or group. The owner stays the owner, in whatever order they are deleted and applied again.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { consumerGroups } from '../../../operator/runtime/resources.ts';
import { GroupFixture, namespace } from './consumer-group-fixture.ts';
import { record, SchemaFixture } from './schema-fixture.ts';
import { TopicFixture } from './topic-fixture.ts';

const minute = 60_000;

interface Rivals {
  apply(name: 'owner' | 'rival'): void;
  remove(name: 'owner' | 'rival'): void;
  elapse(ms: number): Promise<void>;
  ready(name: 'owner' | 'rival'): string;
  /** True if the spec of the rival has reached the brokers. */
  hasRivalActed(): Promise<boolean> | boolean;
}

async function schemas(): Promise<Rivals> {
  const fixture = new SchemaFixture();
  const texts = { owner: record('Order', 'id:int'), rival: record('Order', 'id:int', 'note:int?') };
  return {
    apply: (name) => fixture.put(name, { subject: 'orders-value', text: texts[name] }),
    remove: (name) => void fixture.remove(name),
    elapse: (ms) => fixture.driver.elapse(ms),
    ready: (name) => fixture.ready(name),
    hasRivalActed: async () => ((await fixture.versions('orders-value')) as number[]).length > 1,
  };
}

async function topics(): Promise<Rivals> {
  const fixture = await TopicFixture.withCluster();
  const specs = { owner: {}, rival: { adoption: 'Adopt', config: { 'retention.ms': 1 } } } as const;
  return {
    apply: (name) => void fixture.create(name, { topicName: 'orders', ...specs[name] }),
    remove: (name) => fixture.remove(name),
    elapse: (ms) => fixture.elapse(ms),
    ready: (name) => fixture.ready(name),
    hasRivalActed: () => fixture.brokers.changes.some(({ call }) => call === 'configure'),
  };
}

async function groups(): Promise<Rivals> {
  const fixture = new GroupFixture();
  fixture.createCluster();
  const group = fixture.brokers.add('g', [[5, 10]]);
  const reset = { id: 'skip', to: 'Latest', dryRun: false } as const;
  const specs = { owner: {}, rival: { reset, deletionPolicy: 'Delete' } } as const;
  return {
    apply: (name) => fixture.createGroup(name, { groupId: 'g', ...specs[name] }),
    remove: (name) => fixture.kubernetes.remove(consumerGroups, { namespace, name }),
    elapse: (ms) => fixture.driver.elapse(ms),
    ready: (name) => fixture.condition(name, 'Ready'),
    hasRivalActed: () => fixture.brokers.groups.get('g') !== group || group.offsets[0]?.committed !== 5,
  };
}

async function inConflict(create: () => Promise<Rivals>): Promise<Rivals> {
  const rivals = await create();
  for (const name of ['owner', 'rival'] as const) {
    rivals.apply(name);
    await rivals.elapse(minute);
  }
  assert.deepEqual([rivals.ready('owner'), rivals.ready('rival')], ['True Reconciled', 'False Conflict']);
  return rivals;
}

const orders = [
  ['owner', 'rival'],
  ['rival', 'owner'],
] as const;

for (const [kind, create] of Object.entries({ Schema: schemas, Topic: topics, ConsumerGroup: groups })) {
  for (const removals of orders)
    for (const applications of orders)
      test(`a refused ${kind} stays refused if the ${removals[0]} is deleted first, and the ${applications[0]} is applied first`, async () => {
        const rivals = await inConflict(create);
        for (const name of removals) {
          rivals.remove(name);
          await rivals.elapse(5_000);
        }
        await rivals.elapse(10 * minute);
        for (const name of applications) {
          rivals.apply(name);
          await rivals.elapse(5_000);
        }
        await rivals.elapse(2 * minute);
        assert.equal(await rivals.hasRivalActed(), false);
        assert.deepEqual(
          [rivals.ready('owner'), rivals.ready('rival')],
          ['True Reconciled', 'False Conflict'],
        );
      });

  test(`a refused ${kind} takes over when the owner stays away, and then is the owner itself`, async () => {
    const rivals = await inConflict(create);
    rivals.remove('owner');
    await rivals.elapse(minute);
    assert.equal(await rivals.hasRivalActed(), true);
    rivals.apply('owner');
    await rivals.elapse(minute);
    assert.deepEqual([rivals.ready('owner'), rivals.ready('rival')], ['False Conflict', 'True Reconciled']);
  });
}

test('the owner of a group stays its owner after it has deleted the group', async () => {
  const fixture = new GroupFixture();
  fixture.createCluster();
  fixture.brokers.add('g', [[5, 10]]);
  const apply = async (name: string): Promise<void> => {
    fixture.createGroup(name, { groupId: 'g', deletionPolicy: 'Delete' });
    await fixture.driver.elapse(5_000);
  };
  for (const name of ['owner', 'rival']) await apply(name);
  await fixture.driver.elapse(minute);
  for (const name of ['rival', 'owner']) {
    fixture.kubernetes.remove(consumerGroups, { namespace, name });
    await fixture.driver.elapse(minute);
  }
  assert.equal(fixture.brokers.groups.has('g'), false);
  await apply('rival');
  assert.equal(fixture.condition('rival', 'Ready'), 'False WaitingForOwner');
});
