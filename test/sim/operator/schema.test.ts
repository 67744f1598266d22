// The Schema controller over Kubernetes in memory and the real rules of the registry.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Prng } from '../../../common/base/prng.ts';
import { KubeError } from '../../../operator/runtime/kubernetes.ts';
import { brokerClusters } from '../../../operator/runtime/resources.ts';
import { MemoryRegistry } from '../registry/memory-registry.ts';
import { record, SchemaFixture } from './schema-fixture.ts';
import { clusterKey } from './topic-fixture.ts';

const minuteMs = 61_000;
const subject = 'orders-value';
const first = record('Order', 'id:int');
const second = record('Order', 'id:int', 'size:int?');
const incompatible = record('Order', 'id:int', 'size:int', 'weight:int');
const money = (...fields: string[]): string => record('Money', 'cents:int', ...fields);
const usesMoney = {
  text: record('Order', 'total:Money'),
  references: [{ name: 'Money', subject: 'money' }],
};
const deleted = { deletionPolicy: 'Delete' } as const;

test('each new text of each type becomes a version, and the status has its id', async () => {
  const fixture = new SchemaFixture();
  const proto = (fields: string): string => `syntax = "proto3"; message A { ${fields} }`;
  const texts = {
    AVRO: [first, second],
    PROTOBUF: [proto('int32 a = 1;'), proto('int32 a = 1; int32 b = 2;')],
    JSON: ['{"type":"integer"}', '{"type":"number"}'],
  } as const;
  let id = 0;
  for (const type of ['AVRO', 'PROTOBUF', 'JSON'] as const)
    for (const [index, text] of texts[type].entries()) {
      const name = type.toLowerCase();
      assert.equal(await fixture.apply(name, { type, text, subject: `${name}/a` }), 'True Reconciled');
      const version = index + 1;
      const expected = { subject: `${name}/a`, id: ++id, version, latestVersion: version };
      assert.partialDeepStrictEqual(fixture.status(name), expected);
    }
});

test('a resource writes nothing when it is reconciled, reformatted or applied again', async () => {
  const fixture = new SchemaFixture();
  const spec = { ...usesMoney, compatibility: 'FULL' } as const;
  await fixture.apply('money', { text: money() });
  await fixture.apply(subject, spec);
  fixture.writes.length = 0;
  fixture.kubernetes.calls.length = 0;
  await fixture.driver.elapse(5 * minuteMs);
  assert.deepEqual(fixture.kubernetes.calls, []);
  await fixture.apply(subject, { ...spec, text: JSON.stringify(JSON.parse(spec.text), null, 4) });
  await fixture.remove(subject);
  assert.equal(await fixture.apply(subject, spec), 'True Reconciled');
  assert.partialDeepStrictEqual(fixture.status(subject), { id: 2, version: 1 });
  assert.deepEqual(fixture.writes, []);
});

test('a refused text has its reasons in the status, and no id', async () => {
  const fixture = new SchemaFixture();
  await fixture.apply(subject, { text: first });
  assert.equal(await fixture.apply(subject, { text: incompatible }), 'False Incompatible');
  const { problems = [], id, version, appliedVersion, latestVersion } = fixture.status(subject);
  assert.deepEqual([id, version, appliedVersion, latestVersion], [undefined, undefined, 1, 1]);
  assert.match(problems[0] ?? '', /size/);
  assert.match(problems[1] ?? '', /weight/);
  assert.equal(await fixture.apply(subject, { text: record('Order', 'id:integer') }), 'False InvalidSchema');
  assert.match(fixture.status(subject).problems?.join() ?? '', /integer/);
  assert.equal(await fixture.apply(subject, { text: second }), 'True Reconciled');
  assert.equal(fixture.status(subject).problems, undefined);
  assert.deepEqual(fixture.warnings(), ['Incompatible', 'InvalidSchema']);
});

test('the level is set before the text of the same change', async () => {
  const fixture = new SchemaFixture();
  await fixture.apply(subject, { text: first });
  fixture.writes.length = 0;
  assert.equal(
    await fixture.apply(subject, { text: incompatible, compatibility: 'NONE' }),
    'True Reconciled',
  );
  assert.deepEqual(fixture.writes, ['setConfig', 'register']);
  assert.equal(await fixture.apply(subject, { text: '"int"', compatibility: 'FULL' }), 'False Incompatible');
});

test('a removed level is reset, and settings that the resource has not made stay', async () => {
  const fixture = new SchemaFixture();
  await fixture.apply(subject, { compatibility: 'NONE' });
  await fixture.byHand({ operation: 'setConfig', subject, body: { compatibilityGroup: 'major' } });
  await fixture.byHand({ operation: 'setConfig', body: { compatibility: 'FULL' } });
  assert.equal(await fixture.apply(subject, { text: '"int"' }), 'False Incompatible');
  assert.deepEqual(await fixture.byHand({ operation: 'getConfig', subject }), {
    compatibilityGroup: 'major',
  });
  await fixture.byHand({ operation: 'setConfig', subject, body: { compatibility: 'FORWARD' } });
  await fixture.driver.elapse(minuteMs);
  assert.equal(await fixture.level(subject), 'FORWARD');
});

test('the policy is set before the text, and is reset apart from the level', async () => {
  const fixture = new SchemaFixture();
  const config = (): Promise<unknown> => fixture.byHand({ operation: 'getConfig', subject });
  await fixture.apply(subject, { type: 'JSON', text: '{"type":"object"}' });
  const text = '{"type":"object","properties":{"a":{"type":"string"}}}';
  const spec = { type: 'JSON', text, compatibility: 'FULL' } as const;
  assert.equal(await fixture.apply(subject, spec), 'False Incompatible');
  const lenient = { ...spec, compatibilityPolicy: 'LENIENT' } as const;
  assert.equal(await fixture.apply(subject, lenient), 'True Reconciled');
  assert.deepEqual(await config(), { compatibilityLevel: 'FULL', compatibilityPolicy: 'LENIENT' });
  fixture.restartOperator();
  await fixture.apply(subject, spec);
  assert.deepEqual(await config(), { compatibilityLevel: 'FULL' });
  await fixture.byHand({ operation: 'setConfig', subject, body: { compatibilityPolicy: 'LENIENT' } });
  await fixture.driver.elapse(minuteMs);
  assert.deepEqual(await config(), { compatibilityLevel: 'FULL', compatibilityPolicy: 'LENIENT' });
});

test('a revert adds no version and is NotLatest, until the newer version is deleted', async () => {
  const fixture = new SchemaFixture();
  for (const text of [first, second]) await fixture.apply(subject, { text });
  assert.equal(await fixture.apply(subject, { text: first }), 'False NotLatest');
  assert.partialDeepStrictEqual(fixture.status(subject), { id: 1, version: 1, latestVersion: 2 });
  await fixture.byHand({ operation: 'deleteVersion', subject, version: '2' });
  await fixture.driver.elapse(minuteMs);
  assert.equal(fixture.ready(subject), 'True Reconciled');
});

test('changes by hand: a newer version is reported, and a level or a deleted subject comes back', async () => {
  const fixture = new SchemaFixture();
  await fixture.apply(subject, { text: first, compatibility: 'FULL' });
  await fixture.byHand({ operation: 'register', subject, body: { schema: second } });
  await fixture.byHand({ operation: 'setConfig', subject, body: { compatibility: 'NONE' } });
  await fixture.driver.elapse(minuteMs);
  assert.deepEqual([fixture.ready(subject), await fixture.level(subject)], ['False NotLatest', 'FULL']);
  await fixture.byHand({ operation: 'deleteSubject', subject });
  await fixture.driver.elapse(minuteMs);
  assert.deepEqual([fixture.ready(subject), await fixture.level(subject)], ['True Reconciled', 'FULL']);
  assert.partialDeepStrictEqual(fixture.status(subject), { id: 1, version: 3 });
  assert.deepEqual(fixture.warnings(), ['NotLatest', 'RegisteredAgain']);
});

test('a subject in the mode READONLY refuses a new text with the words of the registry', async () => {
  const fixture = new SchemaFixture();
  await fixture.apply(subject, { text: first });
  await fixture.byHand({ operation: 'setMode', subject, body: { mode: 'READONLY' } });
  await fixture.driver.elapse(minuteMs);
  assert.equal(fixture.ready(subject), 'True Reconciled');
  assert.equal(await fixture.apply(subject, { text: second }), 'False Refused');
  assert.match(fixture.message(subject), /read-?only/i);
});

test('a restored registry gets its lost versions again, and the status has the new ids', async () => {
  const fixture = new SchemaFixture();
  for (const text of [money(), money('tax:int?')]) await fixture.apply('money', { text });
  await fixture.apply(subject, { ...usesMoney, compatibility: 'FULL' });
  assert.partialDeepStrictEqual(fixture.status(subject), { id: 3, references: [{ version: 2 }] });
  fixture.registry = new MemoryRegistry();
  await fixture.driver.elapse(minuteMs);
  assert.partialDeepStrictEqual(fixture.status('money'), { id: 1, version: 1 });
  assert.partialDeepStrictEqual(fixture.status(subject), { id: 2, references: [{ version: 1 }] });
  assert.equal(await fixture.level(subject), 'FULL');
  assert.ok(fixture.warnings().includes('RegisteredAgain'));
});

test('a reference waits for its subject and its version, and follows only without a version', async () => {
  const fixture = new SchemaFixture();
  const pinned = { ...usesMoney, references: [{ name: 'Money', subject: 'money', version: 2 }] };
  assert.equal(await fixture.apply('follower', usesMoney), 'False WaitingForReference');
  await fixture.apply('pinned', pinned);
  await fixture.apply('money', { text: money() });
  assert.equal(fixture.ready('follower'), 'True Reconciled');
  assert.match(fixture.message('pinned'), /has no version 2/);
  await fixture.apply('money', { text: money('a:int?') });
  await fixture.apply('money', { text: money('a:int?', 'b:int?') });
  assert.partialDeepStrictEqual(fixture.status('follower'), { version: 3, references: [{ version: 3 }] });
  assert.partialDeepStrictEqual(fixture.status('pinned'), { version: 1, references: [{ version: 2 }] });
  assert.deepEqual(fixture.warnings(), []);
});

test('a refused text of a shared type leaves its followers ready, until they change too', async () => {
  const fixture = new SchemaFixture();
  await fixture.apply('money', { text: money() });
  await fixture.apply(subject, usesMoney);
  assert.equal(await fixture.apply('money', { text: money('tax:int') }), 'False Incompatible');
  assert.equal(fixture.ready(subject), 'True Reconciled');
  const changed = { ...usesMoney, text: record('Order', 'total:Money', 'size:int?') };
  assert.equal(await fixture.apply(subject, changed), 'False WaitingForReference');
});

test('schemas that change together get one new version each, in any order', async () => {
  for (let seed = 1; seed <= 8; seed++) {
    const fixture = new SchemaFixture({}, seed);
    await fixture.apply('money', { text: money() });
    await fixture.apply(subject, usesMoney);
    fixture.put(subject, { ...usesMoney, text: record('Order', 'total:Money', 'size:int?') });
    await fixture.apply('money', { text: money('tax:int?') });
    assert.deepEqual(await fixture.versions(subject), [1, 2], `seed ${seed}`);
  }
});

test('a reference without a context is in the context of its schema', async () => {
  const fixture = new SchemaFixture();
  await fixture.apply('money', { text: money() });
  assert.equal(
    await fixture.apply('order', { ...usesMoney, subject: ':.eu:order' }),
    'False WaitingForReference',
  );
  await fixture.apply('euro', { subject: ':.eu:money', text: money() });
  assert.equal(fixture.ready('order'), 'True Reconciled');
});

test('references that follow each other in a circle cause no endless versions', async () => {
  const fixture = new SchemaFixture();
  const referringTo = (other: string) =>
    ({ type: 'JSON', text: '{}', references: [{ name: other, subject: other }] }) as const;
  await fixture.apply('a', { type: 'JSON', text: '{}' });
  await fixture.apply('b', referringTo('a'));
  assert.equal(await fixture.apply('a', referringTo('b')), 'False ReferenceCycle');
  assert.deepEqual([await fixture.versions('a'), await fixture.versions('b')], [[1], [1]]);
});

test('of two resources for one subject only the first acts, also while the store lags', async () => {
  const fixture = new SchemaFixture();
  fixture.kubernetes.lagging = true;
  fixture.put('a', { subject, text: first, ...deleted });
  fixture.put('b', { subject, text: second, ...deleted });
  for (let round = 0; round < 3; round++) {
    fixture.kubernetes.sync();
    await fixture.driver.settle();
  }
  fixture.kubernetes.lagging = false;
  const [holder = '', other = ''] = fixture.ready('a') === 'True Reconciled' ? ['a', 'b'] : ['b', 'a'];
  assert.deepEqual([fixture.ready(other), await fixture.versions(subject)], ['False Conflict', [1]]);
  await fixture.remove(holder);
  assert.deepEqual([fixture.ready(other), await fixture.versions(subject)], ['True Reconciled', [1, 2]]);
});

test('a deletion keeps the subject by default, and with Delete leaves only the ids', async () => {
  const fixture = new SchemaFixture();
  await fixture.apply(subject, { compatibility: 'FULL' });
  await fixture.remove(subject);
  assert.deepEqual([await fixture.versions(subject), await fixture.level(subject)], [[1], 'FULL']);
  await fixture.apply(subject, { compatibility: 'FULL', ...deleted });
  await fixture.remove(subject);
  assert.deepEqual([await fixture.versions(subject), await fixture.level(subject)], [[], undefined]);
  assert.deepEqual([fixture.get(subject), fixture.subjectOwners.size], [undefined, 0]);
  await fixture.byHand({ operation: 'getSchema', id: '1' });
});

test('a deletion keeps a subject that has never accepted a text of the resource', async () => {
  const fixture = new SchemaFixture();
  await fixture.byHand({ operation: 'register', subject, body: { schema: first } });
  assert.equal(await fixture.apply(subject, deleted), 'False Incompatible');
  await fixture.remove(subject);
  assert.deepEqual([fixture.get(subject), await fixture.versions(subject)], [undefined, [1]]);
});

test('a deletion waits without a deadline while a schema refers to the subject', async () => {
  const fixture = new SchemaFixture();
  await fixture.apply('money', { text: money(), ...deleted });
  await fixture.apply(subject, { ...usesMoney, ...deleted });
  await fixture.remove('money');
  await fixture.driver.elapse(20 * minuteMs);
  assert.deepEqual(
    [fixture.ready('money'), fixture.ready(subject)],
    ['False DeletionBlocked', 'True Reconciled'],
  );
  await fixture.remove(subject);
  assert.deepEqual([fixture.get('money'), await fixture.versions('money')], [undefined, []]);
});

test('a deletion keeps the subject if the policy has just become Retain', async () => {
  const fixture = new SchemaFixture();
  await fixture.apply(subject, deleted);
  fixture.kubernetes.lagging = true;
  await fixture.remove(subject);
  fixture.kubernetes.sync();
  await fixture.apply(subject, { deletionPolicy: 'Retain' });
  assert.deepEqual([fixture.get(subject), await fixture.versions(subject)], [undefined, [1]]);
});

test('a deletion gives up after its deadline without a registry, and at once without a cluster', async () => {
  const fixture = new SchemaFixture();
  for (const name of ['a', 'b']) await fixture.apply(name, deleted);
  fixture.fails = () => true;
  await fixture.remove('a');
  await fixture.driver.elapse(9 * minuteMs);
  assert.equal(fixture.ready('a'), 'False DeletionBlocked');
  assert.partialDeepStrictEqual(
    [fixture.ready('b'), fixture.status('b')],
    ['False ClusterNotReady', { id: 1 }],
  );
  await fixture.driver.elapse(minuteMs);
  fixture.kubernetes.remove(brokerClusters, clusterKey);
  await fixture.remove('b');
  assert.deepEqual([fixture.get('a'), fixture.get('b')], [undefined, undefined]);
  assert.ok(fixture.warnings().includes('NotDeleted'));
});

test('a cluster without a registry is reported, and is used as soon as it has one', async () => {
  const fixture = new SchemaFixture();
  await fixture.editCluster(({ schemaRegistry: _registry, ...spec }) => spec);
  assert.equal(await fixture.apply(subject), 'False NoRegistry');
  assert.deepEqual(fixture.writes, []);
  await fixture.editCluster((spec) => ({ ...spec, schemaRegistry: {} }));
  assert.equal(fixture.ready(subject), 'True Reconciled');
});

test('under lost requests, lost responses, stale stores and restarts, each text gets one version and no level stays', async () => {
  for (let seed = 1; seed <= 10; seed++) {
    const prng = new Prng(seed);
    const fixture = new SchemaFixture({}, seed);
    const { kubernetes } = fixture;
    kubernetes.lagging = true;
    fixture.fails = () => prng.chance(0.05);
    kubernetes.intercept = () => {
      if (prng.chance(0.1)) throw new KubeError(500, 'InternalError', 'lost');
    };
    const fields: string[] = [];
    for (let step = 0; step < 25; step++) {
      if (prng.chance(0.2)) fields.push(`f${step}:int?`);
      const level = prng.chance(0.5) ? ({ compatibility: 'FULL' } as const) : {};
      fixture.put('money', { text: money(...fields), ...level });
      fixture.put(subject, usesMoney);
      if (prng.chance(0.7)) kubernetes.sync();
      if (prng.chance(0.1)) fixture.restartOperator();
      await fixture.driver.elapse(prng.between(0, 6_000));
    }
    fixture.fails = () => false;
    kubernetes.intercept = undefined;
    kubernetes.sync();
    kubernetes.lagging = false;
    fixture.put('money', { text: money(...fields) });
    await fixture.driver.elapse(2 * minuteMs);
    const { version = 0 } = fixture.status('money');
    const state = [fixture.ready('money'), fixture.ready(subject), await fixture.level('money')];
    assert.deepEqual(state, ['True Reconciled', 'True Reconciled', undefined], `seed ${seed}`);
    assert.ok(version <= fields.length + 1, `seed ${seed}`);
    assert.equal(fixture.status(subject).references?.[0]?.version, version, `seed ${seed}`);
  }
});
