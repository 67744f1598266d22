// The table of access rights, and the reads that need no leader.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { avroRecord, MemoryRegistry, routeOf } from '../../../../test/sim/registry/memory-registry.ts';
import { registryRoutes } from '../rules/routes.ts';

const references = [{ name: 'Part', subject: 'part', version: 1 }];
const order = { ...avroRecord('Order', 'p:Part'), references };

/** `orders-value` with the id 2 and `secret-value` with the id 3 refer to `part` with the id 1. */
async function filledRegistry(...grants: readonly string[]): Promise<MemoryRegistry> {
  const registry = new MemoryRegistry();
  await registry.register('part', avroRecord('Part'));
  await registry.register('orders-value', order);
  await registry.register('secret-value', { ...avroRecord('Secret', 'p:Part'), references });
  await registry.register('secret-key', order);
  await registry.register(':.hidden:secret-value', avroRecord('Secret'));
  for (const grant of grants) registry.grants.add(`alice ${grant}`);
  return registry;
}

test('each operation needs its right, and no other right replaces it', async () => {
  const all = [
    'Describe orders',
    'Write orders',
    'Delete orders',
    'AlterConfigs orders',
    'cluster',
    'Write other',
  ];
  const describing = /^(?:Describe|Write|Delete) orders/;
  const { guid } = await (await filledRegistry()).ok<{ guid: string }>('GET /schemas/ids/2');
  const rows = [
    ['GET /subjects/orders-value/versions', undefined, describing],
    ['GET /subjects/orders-value/versions/1', undefined, describing],
    ['GET /subjects/orders-value/versions/1/schema', undefined, describing],
    ['GET /subjects/orders-value/versions/1/referencedby', undefined, describing],
    ['GET /subjects/orders-value/metadata', undefined, describing],
    ['GET /schemas/ids/2', undefined, describing],
    ['GET /schemas/ids/2/schema', undefined, describing],
    ['GET /schemas/ids/2/subjects', undefined, describing],
    ['GET /schemas/ids/2/versions', undefined, describing],
    [`GET /schemas/guids/${guid}`, undefined, describing],
    [`GET /schemas/guids/${guid}/ids`, undefined, describing],
    ['POST /subjects/orders-value', order, describing],
    ['POST /compatibility/subjects/orders-value/versions', order, describing],
    ['GET /config/orders-value?defaultToGlobal=true', undefined, /orders/],
    ['GET /mode/orders-value?defaultToGlobal=true', undefined, /orders/],
    ['POST /subjects/orders-key/versions', avroRecord('Key'), /Write orders/],
    ['POST /contexts/.eu/subjects/orders-key/versions', avroRecord('Key'), /Write orders/],
    ['DELETE /subjects/orders-value', undefined, /Delete/],
    ['DELETE /subjects/orders-value/versions/1', undefined, /Delete/],
    ['PUT /config/orders-value', { compatibility: 'NONE' }, /AlterConfigs/],
    ['PUT /mode/orders-value', { mode: 'READONLY' }, /AlterConfigs/],
    ['PUT /mode/orders-key', { mode: 'import' }, /cluster/],
    ['PUT /config', { compatibility: 'NONE' }, /cluster/],
    ['PUT /config/:.eu:', { compatibility: 'NONE' }, /cluster/],
    ['DELETE /config', undefined, /cluster/],
    ['DELETE /mode', undefined, /cluster/],
    ['DELETE /contexts/.eu', undefined, /cluster/],
  ] as const;
  const asked = new Set(rows.map(([line]) => routeOf(line).route.operation));
  // These lists need no right. They have only what the user may describe.
  assert.deepEqual(
    new Set(registryRoutes.map(({ operation }) => operation)).difference(asked),
    new Set(['listSchemas', 'listTypes', 'listSubjects', 'listContexts']),
  );
  for (const [line, body, allowed] of rows) {
    // The GUID of a hidden schema gets the same answer as an unknown one.
    const refusal = line.includes(guid) ? 'schemaNotFound' : 'forbidden';
    for (const grant of all) {
      const registry = await filledRegistry(grant);
      if (allowed.test(grant)) await registry.ok(line, body, 'alice');
      else await registry.refused(refusal, line, body, 'alice');
    }
  }
});

test('the right on a subject lets a user read the versions that it refers to, and no other', async () => {
  const registry = await filledRegistry('Describe orders');
  await registry.register('part', avroRecord('Part', 'new?'));
  assert.equal((await registry.ok('GET /subjects/part/versions/1', undefined, 'alice'))['id'], 1);
  await registry.ok('GET /schemas/ids/1', undefined, 'alice');
  for (const path of [
    'subjects/part/versions/2',
    'subjects/part/versions/latest',
    'schemas/ids/3',
    'schemas/ids/4',
  ])
    await registry.refused('forbidden', `GET /${path}`, undefined, 'alice');
});

test('a new reference needs the right on its subject, and an import the right on the cluster', async () => {
  const registry = await filledRegistry('Write orders');
  const line = 'POST /subjects/orders-key/versions';
  assert.equal(await registry.register('orders-value', order, 'alice'), 2);
  assert.match(await registry.refused('forbidden', line, order, 'alice'), /Describe on the topic "part"/);
  await registry.ok('PUT /mode/orders-key', { mode: 'IMPORT' });
  await registry.refused('forbidden', line, { ...avroRecord('Key'), id: 9 }, 'alice');
});

test('lists and their pages have only what the user may describe', async () => {
  const registry = await filledRegistry('Describe orders', 'Describe part');
  const get = (path: string): Promise<unknown[]> => registry.ok(`GET ${path}`, undefined, 'alice');
  assert.deepEqual(await get('/subjects'), ['orders-value', 'part']);
  assert.deepEqual(await get('/subjects?offset=1&limit=1'), ['part']);
  assert.deepEqual(await get('/contexts'), ['.']);
  assert.deepEqual(await get('/schemas/ids/2/subjects'), ['orders-value']);
  assert.deepEqual(await get('/subjects/part/versions/1/referencedby'), [2]);
  assert.equal((await get('/schemas?subjectPrefix=:*:')).length, 2);
});

test('a refusal does not show whether a hidden subject or schema exists, or what its name is', async () => {
  const registry = await filledRegistry('Write orders', 'Delete part');
  const answer = async (line: string, body?: object): Promise<string> =>
    JSON.stringify(await registry.call(line, body, 'alice'));
  const check = 'POST /compatibility/subjects/orders-value/versions';
  const probes = async (name: string): Promise<string> => {
    const referring = { ...order, references: [{ name: 'S', subject: `${name}-value`, version: 1 }] };
    const answers = [await answer(`GET /subjects/${name}-value/versions/1`), await answer(check, referring)];
    return answers.join().replaceAll(name, 'NAME');
  };
  assert.equal(await probes('secret'), await probes('absent'));
  const { guid } = await registry.ok<{ guid: string }>('GET /schemas/ids/3');
  await registry.refused('schemaNotFound', `GET /schemas/guids/${guid}`, undefined, 'alice');
  await registry.ok('PUT /config/orders-key', { alias: 'secret-value' });
  for (const line of ['DELETE /subjects/part', 'GET /schemas/ids/3', 'GET /subjects/orders-key/versions/1'])
    assert.doesNotMatch(await answer(line), /"status":200|secret/i);
});

test('without a leader, known ids and versions are served, and nothing is reported as missing', async () => {
  const registry = await filledRegistry();
  registry.log.catchUp = async () => ({ kind: 'unavailable', message: 'No leader.' });
  for (const path of ['schemas/ids/2', 'subjects/part/versions/1']) await registry.ok(`GET /${path}`);
  await registry.ok('POST /subjects/orders-value', order);
  for (const path of [
    'schemas/ids/9',
    'subjects/part/versions/2',
    'subjects/part/versions/latest',
    'subjects',
  ])
    assert.equal(await registry.refused('unknownLeader', `GET /${path}`), 'No leader.');
});

test('a broker that is behind catches up before it takes an id from another context', async () => {
  const behind = new MemoryRegistry();
  await behind.register(':.eu:s', avroRecord('Europe'));
  const leader = new MemoryRegistry(behind.records);
  const schemaOfId = async (): Promise<unknown> =>
    (await behind.ok('GET /schemas/ids/1?subject=s'))['schema'];
  behind.log.catchUp = async () => leader.state;
  assert.equal(await schemaOfId(), avroRecord('Europe').schema);
  await leader.register('s', avroRecord('Default'));
  assert.equal(await schemaOfId(), avroRecord('Default').schema);
});
