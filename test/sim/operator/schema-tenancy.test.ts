// Schemas of other namespaces: which subjects they may change, and which ones they may refer to.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { record, SchemaFixture } from './schema-fixture.ts';

const allowedNamespaces = ['red', 'blue'];
const secret = record('Secret', 'pin:int');
const referringTo = (subject: string, version?: number) => ({
  text: record('Copy', 'secret:Secret'),
  references: [{ name: 'Secret', subject, ...(version !== undefined && { version }) }],
});

test('a cluster that does not allow the namespace counts as missing, also for a deletion', async () => {
  const fixture = new SchemaFixture();
  assert.equal(await fixture.apply('red/a', { deletionPolicy: 'Delete' }), 'False ClusterNotFound');
  assert.deepEqual(fixture.writes, []);
  await fixture.editCluster((spec) => ({ ...spec, allowedNamespaces }));
  assert.equal(fixture.ready('red/a'), 'True Reconciled');
  await fixture.editCluster((spec) => ({ ...spec, allowedNamespaces: [] }));
  await fixture.remove('red/a');
  assert.deepEqual([fixture.get('red/a'), await fixture.versions('a')], [undefined, [1]]);
});

test('only the namespaces of a Topic and of the cluster may change the subjects of that topic', async () => {
  const userNamespaces = [{ namespace: 'green', userNames: ['*'] }];
  const fixture = new SchemaFixture({ allowedNamespaces: ['*'], userNamespaces });
  fixture.topicOwners.set('orders', 'red');
  for (const name of ['blue/a', 'green/a'])
    for (const subject of ['orders-value', 'orders-key', 'orders', ':.eu:orders-value']) {
      const spec = { subject, compatibility: 'NONE', deletionPolicy: 'Delete' } as const;
      assert.equal(await fixture.apply(name, spec), 'False NotAllowed', `${name} ${subject}`);
      await fixture.remove(name);
    }
  assert.deepEqual(fixture.writes, []);
  assert.equal(await fixture.apply('red/orders-value'), 'True Reconciled');
  assert.equal(await fixture.apply('orders-key'), 'True Reconciled');
});

test('a subject is not deleted after its topic has gone to another namespace', async () => {
  const fixture = new SchemaFixture({ allowedNamespaces });
  await fixture.apply('blue/orders-value', { deletionPolicy: 'Delete' });
  fixture.topicOwners.set('orders', 'red');
  await fixture.remove('blue/orders-value');
  assert.deepEqual(
    [fixture.get('blue/orders-value'), await fixture.versions('orders-value')],
    [undefined, [1]],
  );
});

test('a subject stays with its namespace when its resource is gone', async () => {
  const fixture = new SchemaFixture({ allowedNamespaces });
  await fixture.apply('red/secret', { text: secret });
  await fixture.remove('red/secret');
  fixture.restartOperator();
  assert.equal(await fixture.apply('blue/secret', { text: secret }), 'False NotAllowed');
  assert.equal(await fixture.apply('blue/copy', referringTo('secret')), 'False NotAllowed');
  assert.equal(await fixture.apply('red/secret', { text: secret }), 'True Reconciled');
});

test('a reference to a foreign subject is refused, and tells nothing about that subject', async () => {
  const fixture = new SchemaFixture({ allowedNamespaces });
  fixture.topicOwners.set('pins', 'red');
  await fixture.byHand({ operation: 'register', subject: 'pins-value', body: { schema: secret } });
  const messages = new Set<string>();
  for (const version of [undefined, 1, 2]) {
    assert.equal(await fixture.apply('blue/copy', referringTo('pins-value', version)), 'False NotAllowed');
    messages.add(fixture.message('blue/copy'));
  }
  assert.deepEqual([messages.size, await fixture.versions('copy')], [1, []]);
  assert.equal(await fixture.apply('red/own', referringTo('pins-value')), 'True Reconciled');
});

test('an alias leads neither a Schema nor a reference to the subject of another namespace', async () => {
  const fixture = new SchemaFixture({ allowedNamespaces });
  await fixture.apply('red/secret', { text: secret });
  const spec = { text: secret, deletionPolicy: 'Delete' } as const;
  await fixture.apply('blue/own', spec);
  await fixture.byHand({ operation: 'setConfig', subject: 'own', body: { alias: 'secret' } });
  const changed = { ...spec, text: record('Secret', 'pin:int', 'more:int?') };
  assert.equal(await fixture.apply('blue/own', changed), 'False SubjectIsAlias');
  assert.equal(await fixture.apply('blue/copy', referringTo('own', 1)), 'False SubjectIsAlias');
  await fixture.remove('blue/own');
  assert.deepEqual([fixture.get('blue/own'), await fixture.versions('secret')], [undefined, [1]]);
});

test('userNamespaces limits subjects and references, and shares the subject of another namespace', async () => {
  const userNamespaces = [{ namespace: 'blue', userNames: ['blue-*'], resourceNames: ['blue-*', 'shared'] }];
  const fixture = new SchemaFixture({ allowedNamespaces, userNamespaces });
  await fixture.apply('red/shared', { text: secret });
  await fixture.byHand({ operation: 'register', subject: 'unowned', body: { schema: secret } });
  assert.equal(await fixture.apply('blue/other'), 'False NotAllowed');
  assert.equal(await fixture.apply('blue/blue-a', referringTo('unowned')), 'False NotAllowed');
  assert.equal(await fixture.apply('blue/blue-a', referringTo('shared')), 'True Reconciled');
  assert.equal(await fixture.apply('blue/shared'), 'False Conflict');
  assert.doesNotMatch(fixture.message('blue/shared'), /\bred\b/);
});

test('a subject that was made by hand or copied is closed to a namespace that has nothing to do with it', async () => {
  const fixture = new SchemaFixture({ allowedNamespaces });
  for (const subject of ['pins-value', 'shared', 'other'])
    await fixture.byHand({ operation: 'register', subject, body: { schema: secret } });
  const spec = { text: secret, compatibility: 'NONE', deletionPolicy: 'Delete' } as const;
  assert.equal(await fixture.apply('blue/pins-value', spec), 'False NotAllowed');
  assert.equal(await fixture.apply('blue/copy', referringTo('pins-value')), 'False NotAllowed');
  await fixture.remove('blue/pins-value');
  assert.deepEqual(
    [await fixture.versions('pins-value'), await fixture.level('pins-value')],
    [[1], undefined],
  );
  assert.equal(fixture.subjectOwners.has('pins-value'), false);

  fixture.topicOwners.set('pins', 'red');
  fixture.subjectOwners.set('shared', 'red');
  for (const name of ['red/pins-value', 'red/shared', 'other'])
    assert.equal(await fixture.apply(name, { text: secret }), 'True Reconciled', name);
});
