// The Schema controller over Kubernetes in memory and the real rules of the registry.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Prng } from '../../../common/base/prng.ts';
import { KubeError } from '../../../operator/runtime/kubernetes.ts';
import { brokerClusters } from '../../../operator/runtime/resources.ts';
import { MemoryRegistry } from '../registry/memory-registry.ts';
import { record, SchemaWorld } from './schema-world.ts';
import { clusterKey } from './topic-world.ts';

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
  const world = new SchemaWorld();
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
      assert.equal(await world.apply(name, { type, text, subject: `${name}/a` }), 'True Reconciled');
      const version = index + 1;
      const expected = { subject: `${name}/a`, id: ++id, version, latestVersion: version };
      assert.partialDeepStrictEqual(world.status(name), expected);
    }
});

test('a resource writes nothing when it is reconciled, reformatted or applied again', async () => {
  const world = new SchemaWorld();
  const spec = { ...usesMoney, compatibility: 'FULL' } as const;
  await world.apply('money', { text: money() });
  await world.apply(subject, spec);
  world.writes.length = 0;
  world.kubernetes.calls.length = 0;
  await world.driver.elapse(5 * minuteMs);
  assert.deepEqual(world.kubernetes.calls, []);
  await world.apply(subject, { ...spec, text: JSON.stringify(JSON.parse(spec.text), null, 4) });
  await world.remove(subject);
  assert.equal(await world.apply(subject, spec), 'True Reconciled');
  assert.partialDeepStrictEqual(world.status(subject), { id: 2, version: 1 });
  assert.deepEqual(world.writes, []);
});

test('a refused text has its reasons in the status, and no id', async () => {
  const world = new SchemaWorld();
  await world.apply(subject, { text: first });
  assert.equal(await world.apply(subject, { text: incompatible }), 'False Incompatible');
  const { problems = [], id, version, appliedVersion, latestVersion } = world.status(subject);
  assert.deepEqual([id, version, appliedVersion, latestVersion], [undefined, undefined, 1, 1]);
  assert.match(problems[0] ?? '', /size/);
  assert.match(problems[1] ?? '', /weight/);
  assert.equal(await world.apply(subject, { text: record('Order', 'id:integer') }), 'False InvalidSchema');
  assert.match(world.status(subject).problems?.join() ?? '', /integer/);
  assert.equal(await world.apply(subject, { text: second }), 'True Reconciled');
  assert.equal(world.status(subject).problems, undefined);
  assert.deepEqual(world.warnings(), ['Incompatible', 'InvalidSchema']);
});

test('the level is set before the text of the same change', async () => {
  const world = new SchemaWorld();
  await world.apply(subject, { text: first });
  world.writes.length = 0;
  assert.equal(await world.apply(subject, { text: incompatible, compatibility: 'NONE' }), 'True Reconciled');
  assert.deepEqual(world.writes, ['setConfig', 'register']);
  assert.equal(await world.apply(subject, { text: '"int"', compatibility: 'FULL' }), 'False Incompatible');
});

test('a removed level is reset, and settings that the resource has not made stay', async () => {
  const world = new SchemaWorld();
  await world.apply(subject, { compatibility: 'NONE' });
  await world.byHand({ operation: 'setConfig', subject, body: { compatibilityGroup: 'major' } });
  await world.byHand({ operation: 'setConfig', body: { compatibility: 'FULL' } });
  assert.equal(await world.apply(subject, { text: '"int"' }), 'False Incompatible');
  assert.deepEqual(await world.byHand({ operation: 'getConfig', subject }), { compatibilityGroup: 'major' });
  await world.byHand({ operation: 'setConfig', subject, body: { compatibility: 'FORWARD' } });
  await world.driver.elapse(minuteMs);
  assert.equal(await world.level(subject), 'FORWARD');
});

test('the policy is set before the text, and is reset apart from the level', async () => {
  const world = new SchemaWorld();
  const config = (): Promise<unknown> => world.byHand({ operation: 'getConfig', subject });
  await world.apply(subject, { type: 'JSON', text: '{"type":"object"}' });
  const text = '{"type":"object","properties":{"a":{"type":"string"}}}';
  const spec = { type: 'JSON', text, compatibility: 'FULL' } as const;
  assert.equal(await world.apply(subject, spec), 'False Incompatible');
  const lenient = { ...spec, compatibilityPolicy: 'LENIENT' } as const;
  assert.equal(await world.apply(subject, lenient), 'True Reconciled');
  assert.deepEqual(await config(), { compatibilityLevel: 'FULL', compatibilityPolicy: 'LENIENT' });
  world.restartOperator();
  await world.apply(subject, spec);
  assert.deepEqual(await config(), { compatibilityLevel: 'FULL' });
  await world.byHand({ operation: 'setConfig', subject, body: { compatibilityPolicy: 'LENIENT' } });
  await world.driver.elapse(minuteMs);
  assert.deepEqual(await config(), { compatibilityLevel: 'FULL', compatibilityPolicy: 'LENIENT' });
});

test('a revert adds no version and is NotLatest, until the newer version is deleted', async () => {
  const world = new SchemaWorld();
  for (const text of [first, second]) await world.apply(subject, { text });
  assert.equal(await world.apply(subject, { text: first }), 'False NotLatest');
  assert.partialDeepStrictEqual(world.status(subject), { id: 1, version: 1, latestVersion: 2 });
  await world.byHand({ operation: 'deleteVersion', subject, version: '2' });
  await world.driver.elapse(minuteMs);
  assert.equal(world.ready(subject), 'True Reconciled');
});

test('changes by hand: a newer version is reported, and a level or a deleted subject comes back', async () => {
  const world = new SchemaWorld();
  await world.apply(subject, { text: first, compatibility: 'FULL' });
  await world.byHand({ operation: 'register', subject, body: { schema: second } });
  await world.byHand({ operation: 'setConfig', subject, body: { compatibility: 'NONE' } });
  await world.driver.elapse(minuteMs);
  assert.deepEqual([world.ready(subject), await world.level(subject)], ['False NotLatest', 'FULL']);
  await world.byHand({ operation: 'deleteSubject', subject });
  await world.driver.elapse(minuteMs);
  assert.deepEqual([world.ready(subject), await world.level(subject)], ['True Reconciled', 'FULL']);
  assert.partialDeepStrictEqual(world.status(subject), { id: 1, version: 3 });
  assert.deepEqual(world.warnings(), ['NotLatest', 'RegisteredAgain']);
});

test('a subject in the mode READONLY refuses a new text with the words of the registry', async () => {
  const world = new SchemaWorld();
  await world.apply(subject, { text: first });
  await world.byHand({ operation: 'setMode', subject, body: { mode: 'READONLY' } });
  await world.driver.elapse(minuteMs);
  assert.equal(world.ready(subject), 'True Reconciled');
  assert.equal(await world.apply(subject, { text: second }), 'False Refused');
  assert.match(world.message(subject), /read-?only/i);
});

test('a restored registry gets its lost versions again, and the status has the new ids', async () => {
  const world = new SchemaWorld();
  for (const text of [money(), money('tax:int?')]) await world.apply('money', { text });
  await world.apply(subject, { ...usesMoney, compatibility: 'FULL' });
  assert.partialDeepStrictEqual(world.status(subject), { id: 3, references: [{ version: 2 }] });
  world.registry = new MemoryRegistry();
  await world.driver.elapse(minuteMs);
  assert.partialDeepStrictEqual(world.status('money'), { id: 1, version: 1 });
  assert.partialDeepStrictEqual(world.status(subject), { id: 2, references: [{ version: 1 }] });
  assert.equal(await world.level(subject), 'FULL');
  assert.ok(world.warnings().includes('RegisteredAgain'));
});

test('a reference waits for its subject and its version, and follows only without a version', async () => {
  const world = new SchemaWorld();
  const pinned = { ...usesMoney, references: [{ name: 'Money', subject: 'money', version: 2 }] };
  assert.equal(await world.apply('follower', usesMoney), 'False WaitingForReference');
  await world.apply('pinned', pinned);
  await world.apply('money', { text: money() });
  assert.equal(world.ready('follower'), 'True Reconciled');
  assert.match(world.message('pinned'), /has no version 2/);
  await world.apply('money', { text: money('a:int?') });
  await world.apply('money', { text: money('a:int?', 'b:int?') });
  assert.partialDeepStrictEqual(world.status('follower'), { version: 3, references: [{ version: 3 }] });
  assert.partialDeepStrictEqual(world.status('pinned'), { version: 1, references: [{ version: 2 }] });
  assert.deepEqual(world.warnings(), []);
});

test('a refused text of a shared type leaves its followers ready, until they change too', async () => {
  const world = new SchemaWorld();
  await world.apply('money', { text: money() });
  await world.apply(subject, usesMoney);
  assert.equal(await world.apply('money', { text: money('tax:int') }), 'False Incompatible');
  assert.equal(world.ready(subject), 'True Reconciled');
  const changed = { ...usesMoney, text: record('Order', 'total:Money', 'size:int?') };
  assert.equal(await world.apply(subject, changed), 'False WaitingForReference');
});

test('schemas that change together get one new version each, in any order', async () => {
  for (let seed = 1; seed <= 8; seed++) {
    const world = new SchemaWorld({}, seed);
    await world.apply('money', { text: money() });
    await world.apply(subject, usesMoney);
    world.put(subject, { ...usesMoney, text: record('Order', 'total:Money', 'size:int?') });
    await world.apply('money', { text: money('tax:int?') });
    assert.deepEqual(await world.versions(subject), [1, 2], `seed ${seed}`);
  }
});

test('a reference without a context is in the context of its schema', async () => {
  const world = new SchemaWorld();
  await world.apply('money', { text: money() });
  assert.equal(
    await world.apply('order', { ...usesMoney, subject: ':.eu:order' }),
    'False WaitingForReference',
  );
  await world.apply('euro', { subject: ':.eu:money', text: money() });
  assert.equal(world.ready('order'), 'True Reconciled');
});

test('references that follow each other in a circle cause no endless versions', async () => {
  const world = new SchemaWorld();
  const referringTo = (other: string) =>
    ({ type: 'JSON', text: '{}', references: [{ name: other, subject: other }] }) as const;
  await world.apply('a', { type: 'JSON', text: '{}' });
  await world.apply('b', referringTo('a'));
  assert.equal(await world.apply('a', referringTo('b')), 'False ReferenceCycle');
  assert.deepEqual([await world.versions('a'), await world.versions('b')], [[1], [1]]);
});

test('of two resources for one subject only the first acts, also while the store lags', async () => {
  const world = new SchemaWorld();
  world.kubernetes.lagging = true;
  world.put('a', { subject, text: first, ...deleted });
  world.put('b', { subject, text: second, ...deleted });
  for (let round = 0; round < 3; round++) {
    world.kubernetes.sync();
    await world.driver.settle();
  }
  world.kubernetes.lagging = false;
  const [holder = '', other = ''] = world.ready('a') === 'True Reconciled' ? ['a', 'b'] : ['b', 'a'];
  assert.deepEqual([world.ready(other), await world.versions(subject)], ['False Conflict', [1]]);
  await world.remove(holder);
  assert.deepEqual([world.ready(other), await world.versions(subject)], ['True Reconciled', [1, 2]]);
});

test('a deletion keeps the subject by default, and with Delete leaves only the ids', async () => {
  const world = new SchemaWorld();
  await world.apply(subject, { compatibility: 'FULL' });
  await world.remove(subject);
  assert.deepEqual([await world.versions(subject), await world.level(subject)], [[1], 'FULL']);
  await world.apply(subject, { compatibility: 'FULL', ...deleted });
  await world.remove(subject);
  assert.deepEqual([await world.versions(subject), await world.level(subject)], [[], undefined]);
  assert.deepEqual([world.get(subject), world.subjectOwners.size], [undefined, 0]);
  await world.byHand({ operation: 'getSchema', id: '1' });
});

test('a deletion keeps a subject that has never accepted a text of the resource', async () => {
  const world = new SchemaWorld();
  await world.byHand({ operation: 'register', subject, body: { schema: first } });
  assert.equal(await world.apply(subject, deleted), 'False Incompatible');
  await world.remove(subject);
  assert.deepEqual([world.get(subject), await world.versions(subject)], [undefined, [1]]);
});

test('a deletion waits without a deadline while a schema refers to the subject', async () => {
  const world = new SchemaWorld();
  await world.apply('money', { text: money(), ...deleted });
  await world.apply(subject, { ...usesMoney, ...deleted });
  await world.remove('money');
  await world.driver.elapse(20 * minuteMs);
  assert.deepEqual(
    [world.ready('money'), world.ready(subject)],
    ['False DeletionBlocked', 'True Reconciled'],
  );
  await world.remove(subject);
  assert.deepEqual([world.get('money'), await world.versions('money')], [undefined, []]);
});

test('a deletion keeps the subject if the policy has just become Retain', async () => {
  const world = new SchemaWorld();
  await world.apply(subject, deleted);
  world.kubernetes.lagging = true;
  await world.remove(subject);
  world.kubernetes.sync();
  await world.apply(subject, { deletionPolicy: 'Retain' });
  assert.deepEqual([world.get(subject), await world.versions(subject)], [undefined, [1]]);
});

test('a deletion gives up after its deadline without a registry, and at once without a cluster', async () => {
  const world = new SchemaWorld();
  for (const name of ['a', 'b']) await world.apply(name, deleted);
  world.fails = () => true;
  await world.remove('a');
  await world.driver.elapse(9 * minuteMs);
  assert.equal(world.ready('a'), 'False DeletionBlocked');
  assert.partialDeepStrictEqual([world.ready('b'), world.status('b')], ['False ClusterNotReady', { id: 1 }]);
  await world.driver.elapse(minuteMs);
  world.kubernetes.remove(brokerClusters, clusterKey);
  await world.remove('b');
  assert.deepEqual([world.get('a'), world.get('b')], [undefined, undefined]);
  assert.ok(world.warnings().includes('NotDeleted'));
});

test('a cluster without a registry is reported, and is used as soon as it has one', async () => {
  const world = new SchemaWorld();
  await world.editCluster(({ schemaRegistry: _registry, ...spec }) => spec);
  assert.equal(await world.apply(subject), 'False NoRegistry');
  assert.deepEqual(world.writes, []);
  await world.editCluster((spec) => ({ ...spec, schemaRegistry: {} }));
  assert.equal(world.ready(subject), 'True Reconciled');
});

test('under lost requests, lost responses, stale stores and restarts, each text gets one version and no level stays', async () => {
  for (let seed = 1; seed <= 10; seed++) {
    const prng = new Prng(seed);
    const world = new SchemaWorld({}, seed);
    const { kubernetes } = world;
    kubernetes.lagging = true;
    world.fails = () => prng.chance(0.05);
    kubernetes.intercept = () => {
      if (prng.chance(0.1)) throw new KubeError(500, 'InternalError', 'lost');
    };
    const fields: string[] = [];
    for (let step = 0; step < 25; step++) {
      if (prng.chance(0.2)) fields.push(`f${step}:int?`);
      const level = prng.chance(0.5) ? ({ compatibility: 'FULL' } as const) : {};
      world.put('money', { text: money(...fields), ...level });
      world.put(subject, usesMoney);
      if (prng.chance(0.7)) kubernetes.sync();
      if (prng.chance(0.1)) world.restartOperator();
      await world.driver.elapse(prng.between(0, 6_000));
    }
    world.fails = () => false;
    kubernetes.intercept = undefined;
    kubernetes.sync();
    kubernetes.lagging = false;
    world.put('money', { text: money(...fields) });
    await world.driver.elapse(2 * minuteMs);
    const { version = 0 } = world.status('money');
    const state = [world.ready('money'), world.ready(subject), await world.level('money')];
    assert.deepEqual(state, ['True Reconciled', 'True Reconciled', undefined], `seed ${seed}`);
    assert.ok(version <= fields.length + 1, `seed ${seed}`);
    assert.equal(world.status(subject).references?.[0]?.version, version, `seed ${seed}`);
  }
});
