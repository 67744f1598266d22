// Registrations and lookups: ids, versions, levels, references, metadata, modes and concurrent writers.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { hash } from 'node:crypto';

import { compatibilityLevels } from '../../../../common/admin-api/schema-registry.ts';
import { avroRecord, MemoryRegistry } from '../../../../test/sim/registry/memory-registry.ts';

const first = avroRecord('R', 'a');
const second = avroRecord('R', 'a', 'b?');
const register = 'POST /subjects/s/versions';

test('a schema has one id in all subjects of a context, and each context counts its own ids', async () => {
  const registry = new MemoryRegistry();
  assert.equal(await registry.register('s', first), 1);
  assert.equal(await registry.register('s', second), 2);
  assert.equal(await registry.register('t', second), 2);
  assert.equal(await registry.register(':.eu:s', second), 1);
  assert.equal(await registry.register(':.:s', first), 1);
  assert.deepEqual(await registry.ok('GET /subjects/s/versions'), [1, 2]);
  assert.deepEqual(await registry.ok('GET /contexts'), ['.', '.eu']);
  for (const path of [
    '/contexts/.eu/schemas/ids/1',
    '/contexts/eu/schemas/ids/1',
    '/schemas/ids/1?subject=:.eu:s',
  ])
    assert.equal((await registry.ok(`GET ${path}`))['schema'], second.schema);
  const { guid } = await registry.ok<{ guid: string }>('GET /schemas/ids/2');
  assert.equal(guid.replaceAll('-', ''), hash('md5', second.schema));
  assert.deepEqual(await registry.ok(`GET /schemas/guids/${guid}/ids`), [
    { context: '.', id: 2 },
    { context: '.eu', id: 1 },
  ]);
});

test('a version is stored with the key and the value of Confluent', async () => {
  const registry = new MemoryRegistry();
  const { guid } = await registry.ok<{ guid: string }>(register, { schema: '{"type": "string"}' });
  assert.deepEqual(registry.records, [
    {
      key: '{"keytype":"SCHEMA","subject":"s","version":1,"magic":1}',
      value: `{"subject":"s","version":1,"id":1,"guid":"${guid}","schema":"\\"string\\"","ts":1000,"deleted":false}`,
      offset: 0,
    },
  ]);
});

test('each level compares in its directions, and a transitive level with all versions', async () => {
  const cases = [
    { versions: [['a']], next: ['a', 'b'], acceptedBy: /NONE|FORWARD/ },
    { versions: [['a', 'b']], next: ['a'], acceptedBy: /NONE|BACKWARD/ },
    { versions: [['a'], ['a', 'b?']], next: ['a', 'b'], acceptedBy: /NONE|FORWARD|^BACKWARD$|^FULL$/ },
    {
      versions: [
        ['a', 'b'],
        ['a', 'b?'],
      ],
      next: ['a'],
      acceptedBy: /NONE|BACKWARD|^FORWARD$|^FULL$/,
    },
  ];
  for (const { versions, next, acceptedBy } of cases) {
    for (const compatibility of compatibilityLevels) {
      const registry = new MemoryRegistry();
      for (const fields of versions) await registry.register('s', avroRecord('R', ...fields));
      await registry.ok('PUT /config/s', { compatibility });
      const body = avroRecord('R', ...next);
      const check = await registry.ok('POST /compatibility/subjects/s/versions', body);
      assert.deepEqual(check, { is_compatible: acceptedBy.test(compatibility) }, compatibility);
      assert.equal((await registry.call(register, body)).status, acceptedBy.test(compatibility) ? 200 : 409);
    }
  }
});

test('a refusal names the field, the rule, the version and the remedy', async () => {
  const registry = new MemoryRegistry();
  await registry.register('s', first);
  const message = await registry.refused('incompatibleSchema', register, avroRecord('R', 'a', 'price'));
  assert.match(
    message,
    /BACKWARD.*READER_FIELD_MISSING_DEFAULT_VALUE at R\.price \(version 1, backward\).*default/,
  );
});

test('a subject inherits each field of its config from its context, and the context from .__GLOBAL', async () => {
  const registry = new MemoryRegistry();
  await registry.ok('PUT /config/:.__GLOBAL:', { compatibility: 'full', normalize: true });
  await registry.ok('PUT /config', { compatibility: 'NONE' });
  await registry.ok('PUT /contexts/.eu/config', { compatibilityGroup: 'major' });
  await registry.ok('PUT /config/:.eu:s', { normalize: false, compatibility: 'FORWARD' });
  await registry.ok('PUT /config/:.eu:s', { compatibility: null });
  assert.deepEqual(await registry.ok('GET /config/:.eu:s'), { normalize: false });
  assert.deepEqual(await registry.ok('GET /config/:.eu:s?defaultToGlobal=true'), {
    compatibilityLevel: 'FULL',
    normalize: false,
    compatibilityGroup: 'major',
  });
  await registry.refused('subjectConfigNotFound', 'GET /config/s');
  assert.deepEqual(await registry.ok('DELETE /config'), { compatibilityLevel: 'NONE' });
});

test('only versions of the same compatibility group are compared', async () => {
  const registry = new MemoryRegistry();
  await registry.ok('PUT /config/s', { compatibilityGroup: 'major' });
  const of = (major: number, field: string) => ({
    ...avroRecord('R', field),
    metadata: { properties: { major } },
  });
  await registry.register('s', of(1, 'a'));
  await registry.register('s', of(2, 'b'));
  assert.match(await registry.refused('incompatibleSchema', register, of(1, 'b')), /version 1/);
  assert.equal((await registry.ok('GET /subjects/s/metadata?key=major&value=1'))['version'], 1);
});

test('metadata is inherited and merged with the config, and other metadata gets another id', async () => {
  const registry = new MemoryRegistry();
  await registry.ok('PUT /config/s', {
    defaultMetadata: { properties: { owner: 'nobody', tier: 'low' } },
    overrideMetadata: { properties: { tier: 'high' } },
  });
  const owned = { ...first, metadata: { properties: { owner: 'sales', tier: 'none' } } };
  assert.equal(await registry.register('s', owned), 1);
  assert.equal(await registry.register('s', owned), 1);
  assert.equal(await registry.register('s', first), 1);
  assert.deepEqual((await registry.ok(register, second))['metadata'], {
    properties: { owner: 'sales', tier: 'high' },
  });
  const ruleSet = {
    domainRules: [{ name: 'positive', kind: 'CONDITION', mode: 'WRITE', type: 'CEL', disabled: false }],
  };
  assert.equal(await registry.register('s', { ruleSet }), 3);
  const stored = await registry.ok('GET /schemas/ids/3');
  assert.equal(stored['schema'], second.schema);
  assert.deepEqual(stored['ruleSet'], ruleSet);
  assert.equal((await registry.ok<unknown[]>('GET /schemas?ruleType=CEL')).length, 1);
});

test('a registration with a version succeeds only as the next version, and can be repeated', async () => {
  const registry = new MemoryRegistry();
  await registry.register('s', first);
  assert.match(
    await registry.refused('invalidSchema', register, { ...second, version: 3 }),
    /next version .* is 2/,
  );
  const stored = await registry.ok(register, { ...second, version: 2 });
  assert.deepEqual(stored['metadata'], { properties: { 'confluent:version': '2' } });
  assert.deepEqual(await registry.ok(register, { ...second, version: 2 }), stored);
});

test('a lookup finds a schema with references also by the text that includes them', async () => {
  const registry = new MemoryRegistry();
  await registry.register('part', avroRecord('Part', 'a'));
  const id = await registry.register('s', {
    ...avroRecord('R', 'p:Part'),
    references: [{ name: 'Part', subject: 'part', version: -1 }],
  });
  const { schema } = await registry.ok(`GET /schemas/ids/${id}?format=resolved`);
  const found = await registry.ok('POST /subjects/s', { schema });
  assert.deepEqual(found['references'], [{ name: 'Part', subject: 'part', version: 1 }]);
  assert.deepEqual(await registry.ok('GET /subjects/part/versions/1/referencedby'), [id]);
});

test('an alias stands for its subject in reads and writes', async () => {
  const registry = new MemoryRegistry();
  await registry.ok('PUT /config/short', { alias: 's' });
  await registry.register('short', first);
  assert.deepEqual(await registry.ok('GET /subjects'), ['s']);
  assert.equal((await registry.ok('GET /subjects/short/versions/latest'))['subject'], 's');
});

test('READONLY refuses new schemas but answers known ones, and READONLY_OVERRIDE wins over a subject', async () => {
  const registry = new MemoryRegistry();
  await registry.register('s', first);
  await registry.ok('PUT /mode', { mode: 'READONLY' });
  assert.equal(await registry.register('s', first), 1);
  await registry.refused('operationNotPermitted', register, second);
  await registry.refused('operationNotPermitted', 'DELETE /subjects/s');
  await registry.ok('PUT /mode/s', { mode: 'READWRITE' });
  await registry.register('s', second);
  await registry.ok('PUT /mode', { mode: 'READONLY_OVERRIDE' });
  await registry.refused('operationNotPermitted', 'DELETE /subjects/s');
});

test('an import keeps id, version and text, and overwrites neither an id nor a version', async () => {
  const registry = new MemoryRegistry();
  await registry.register('other', first);
  await registry.refused('operationNotPermitted', register, { ...second, id: 7 });
  await registry.refused('operationNotPermitted', 'PUT /mode', { mode: 'IMPORT' });
  await registry.ok('PUT /mode?force=true', { mode: 'IMPORT' });
  const spaced = { schema: second.schema.replaceAll(',', ', ') };
  for (const body of [spaced, spaced, second])
    assert.equal(await registry.register('s', { ...body, id: 7, version: 4 }), 7);
  assert.equal(await registry.register('t', { ...second, id: 7 }), 7);
  assert.equal((await registry.ok('GET /subjects/s/versions/4'))['schema'], spaced.schema);
  assert.match(
    await registry.refused('operationNotPermitted', register, { ...second, id: 1 }),
    /id 1 belongs/,
  );
  assert.match(
    await registry.refused('operationNotPermitted', register, { ...first, id: 8, version: 4 }),
    /Version 4/,
  );
  await registry.ok('DELETE /mode');
  assert.equal((await registry.ok('POST /subjects/s', second))['id'], 7);
  assert.equal(await registry.register('new', avroRecord('New')), 8);
});

test('a schema with an invalid default or namespace is registered and changed, but not one with an invalid name', async () => {
  const registry = new MemoryRegistry();
  await registry.register('s', avroRecord('my-shop.R', 'a?:int'));
  await registry.register('s', avroRecord('my-shop.R', 'a?:int', 'b?:int'));
  await registry.refused('invalidSchema', 'POST /subjects/t/versions', avroRecord('my-R'));
  await registry.ok('PUT /config/t', { validateNewSchemas: false });
  await registry.register('t', avroRecord('my-R'));
});

test('validateNewSchemas refuses an invalid default, but an imported schema with one is found', async () => {
  const registry = new MemoryRegistry();
  await registry.ok('PUT /config', { validateNewSchemas: true });
  const faulty = avroRecord('R', 'a?:int');
  await registry.refused('invalidSchema', register, faulty);
  await registry.ok('PUT /mode/s', { mode: 'IMPORT' });
  await registry.register('s', { ...faulty, id: 5 });
  await registry.ok('DELETE /mode/s');
  assert.equal(await registry.register('s', { schema: ` ${faulty.schema}` }), 5);
});

test('a schema is checked again if the level changes during its check', async () => {
  const registry = new MemoryRegistry();
  await registry.register('s', avroRecord('R', 'a', 'b'));
  registry.duringCheck = (job) => {
    if (job === 'compare')
      registry.decide({ kind: 'setConfig', scope: '', update: { compatibilityLevel: 'FULL' } });
  };
  assert.match(await registry.refused('incompatibleSchema', register, first), /FULL/);
});

test('a schema is refused if its reference is deleted during its check', async () => {
  const registry = new MemoryRegistry();
  await registry.register('part', avroRecord('Part'));
  registry.duringCheck = () =>
    void registry.decide({ kind: 'deleteSubject', subject: 'part', isPermanent: false });
  const body = { ...avroRecord('R', 'p:Part'), references: [{ name: 'Part', subject: 'part', version: 1 }] };
  assert.match(await registry.refused('invalidSchema', register, body), /is deleted/);
});

test('300 concurrent writers of one subject each get a version, with one parse and one comparison', async () => {
  const registry = new MemoryRegistry();
  const bodies = Array.from({ length: 300 }, (_, index) => avroRecord('R', `f${index}?`));
  const ids = await Promise.all([...bodies, ...bodies].map((body) => registry.register('s', body)));
  assert.equal(new Set(ids).size, 300);
  assert.deepEqual(ids.slice(300), ids.slice(0, 300));
  assert.deepEqual(registry.jobs, { parse: 300, format: 0, compare: 299 });
});

test('a wrong request gets its error code, and writes nothing', async () => {
  const registry = new MemoryRegistry();
  const reference = { name: 'A', subject: 'a', version: 1 };
  const deep = JSON.parse(`${'['.repeat(20_000)}${']'.repeat(20_000)}`) as unknown;
  for (const [reason, line, body] of [
    ['invalidBody', register, null],
    ['invalidBody', register, { ...first, id: 1.5 }],
    ['invalidBody', register, { ...first, metadata: { tags: { a: deep } } }],
    ['invalidBody', register, { ...first, ruleSet: { domainRules: [{ name: 'a', expr: deep }] } }],
    ['invalidRuleSet', register, { ...first, ruleSet: { domainRules: [{ name: 'a', mode: 'UPGRADE' }] } }],
    ['invalidSchema', register, {}],
    ['invalidSchema', register, { schema: { type: 'string' } }],
    ['invalidSchema', register, { ...first, schemaType: 'XML' }],
    ['invalidSchema', register, { ...first, references: [reference] }],
    ['invalidSchema', register, { ...first, references: [null] }],
    ['invalidSchema', register, { ...first, references: Array(201).fill(reference) }],
    [
      'schemaTooLarge',
      register,
      { schema: `{"type":"fixed","name":"F","size":1,"doc":"${'é'.repeat(600_000)}"}` },
    ],
    ['invalidSubject', 'POST /subjects/a%0Ab/versions', first],
    ['invalidSubject', 'POST /subjects/:.eu:/versions', first],
    ['invalidSubject', 'POST /subjects/:.__GLOBAL:s/versions', first],
    ['invalidSubject', 'POST /contexts/a!/subjects/s/versions', first],
    ['invalidVersion', 'GET /subjects/s/versions/2147483648', undefined],
    ['schemaNotFound', 'GET /schemas/ids/abc', undefined],
    ['invalidCompatibilityLevel', 'PUT /config', { compatibility: 'SOME' }],
    ['invalidBody', 'PUT /config', { compatibilityGroup: 'g'.repeat(70_000) }],
    ['invalidMode', 'PUT /mode', {}],
  ] as const)
    await registry.refused(reason, line, body);
  assert.deepEqual(registry.records, []);
});

test('with validateFields, no top-level field may have a reserved name', async () => {
  const registry = new MemoryRegistry();
  await registry.ok('PUT /config', { validateFields: true });
  const metadata = { properties: { 'confluent:reserved': 'x, b' } };
  assert.match(
    await registry.refused('incompatibleSchema', register, { ...second, metadata }),
    /reserved field b/,
  );
  await registry.register('s', { ...first, metadata });
  assert.match(
    await registry.refused('incompatibleSchema', register, { ...second, metadata: {} }),
    /x removed/,
  );
});

test('the response to a change of a config has the whole config of its scope', async () => {
  const registry = new MemoryRegistry();
  assert.deepEqual(await registry.ok('PUT /config/s', { compatibility: 'FULL' }), { compatibility: 'FULL' });
  assert.deepEqual(await registry.ok('PUT /config/s', { normalize: true }), {
    compatibility: 'FULL',
    normalize: true,
  });
});

test('the parameter subject narrows the subjects of an id, unless it names only a context', async () => {
  const registry = new MemoryRegistry();
  for (const subject of [':.eu:s', ':.eu:t']) await registry.register(subject, first);
  assert.deepEqual(await registry.ok('GET /schemas/ids/1/subjects?subject=:.eu:'), [':.eu:s', ':.eu:t']);
  assert.deepEqual(await registry.ok('GET /contexts/.eu/schemas/ids/1/subjects?subject=t'), [':.eu:t']);
  assert.deepEqual(await registry.ok('GET /schemas/ids/1/subjects?subject=t'), [':.eu:t']);
});

test('a lookup of an empty schema finds nothing, and a schemaType in lower case is invalid', async () => {
  const registry = new MemoryRegistry();
  await registry.register('s', first);
  await registry.refused('schemaNotFound', 'POST /subjects/s', { schema: '' });
  await registry.refused('invalidSchema', register, { ...first, schemaType: 'avro' });
});

test('an id is taken from the context in which the given subject has it, and the response names that subject', async () => {
  const registry = new MemoryRegistry();
  await registry.register('other', first);
  await registry.register(':.eu:s', second);
  const found = await registry.ok('GET /schemas/ids/1?subject=s');
  assert.equal(found['schema'], second.schema);
  assert.equal(found['subject'], ':.eu:s');
  registry.log.catchUp = async () => ({ kind: 'unavailable', message: 'No leader.' });
  assert.deepEqual(await registry.ok('GET /schemas/ids/1?subject=s'), found);
  assert.equal((await registry.ok('GET /schemas/ids/1?subject=unknown'))['schema'], first.schema);
});

test('a repeated prefix of the default context names the same subject, and overwrites no version', async () => {
  const registry = new MemoryRegistry();
  await registry.register('s', avroRecord('R', 'a'));
  for (const subject of [':.:s', ':.::.:s', ':.::.::.:s']) {
    await registry.refused('incompatibleSchema', `POST /subjects/${subject}/versions`, { schema: '"int"' });
    assert.equal((await registry.ok(`GET /subjects/${subject}/versions/1`))['id'], 1);
  }
});

test('with normalize, the references may come in any order, and are checked in the stored order', async () => {
  const registry = new MemoryRegistry();
  await registry.register('a', avroRecord('A'));
  await registry.register('b', avroRecord('B'));
  const a = { name: 'A', subject: 'a', version: 1 };
  const b = { name: 'B', subject: 'b', version: 1 };
  const body = { ...avroRecord('R', 'a:A', 'b:B'), references: [b, a] };
  const stored = await registry.ok('POST /subjects/s/versions?normalize=true', body);
  assert.deepEqual(stored['references'], [a, b]);
  await registry.ok('PUT /mode/copy', { mode: 'IMPORT' });
  assert.equal(await registry.register('copy', { ...body, schema: ` ${body.schema}`, id: 3 }), 3);
});
