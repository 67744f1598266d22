// Which JSON Schemas the registry takes as new ones, and which only in an import. Confluent's Java library 8.3 has given each verdict.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { MemoryRegistry } from '../../../../test/sim/registry/memory-registry.ts';

const draft4 = 'http://json-schema.org/draft-04/schema#';
const draft2020 = 'https://json-schema.org/draft/2020-12/schema';
const bodyOf = (schema: unknown) => ({ schemaType: 'JSON', schema: JSON.stringify(schema) });

const loadable = [
  { $ref: '#/$defs/Id', definitions: { Id: { type: 'string' } } },
  { $ref: '#/definitions/a', required: true, definitions: { a: {}, unused: { title: null } } },
  { properties: { $id: 'order', description: { type: 'string' } } },
  { $schema: draft4, minimum: 1, exclusiveMinimum: true, if: 'any', readOnly: 'yes' },
  { $schema: draft2020, else: 1, maxLength: 9_999_999_999 },
];

/** Java cannot load these, but they have a meaning here. */
const defective: readonly (readonly [object, RegExp])[] = [
  [
    { properties: { a: { type: 'string', required: true } } },
    /#\/properties\/a\/required must be a list of strings/,
  ],
  [{ properties: { a: { description: null } } }, /#\/properties\/a\/description must be a string/],
  [{ type: 'string', minimum: '1' }, /#\/minimum must be a number/],
  [{ items: [{ maxLength: 1.5 }] }, /#\/items\/0\/maxLength must be an integer/],
  [{ minimum: 1, exclusiveMinimum: true }, /unless \$schema names draft 4/],
  [{ $ref: '#/definitions/A<B>', definitions: { 'A<B>': {} } }, /#\/\$ref must be a URI/],
  [
    { $schema: draft2020, definitions: { unused: { type: 'text' } } },
    /#\/definitions\/unused\/type must be a type/,
  ],
  [{ $schema: draft2020, $defs: { unused: { $ref: '#/none' } } }, /must name a part/],
  [{ $schema: null }, /#\/\$schema must be a string/],
];

test('a new schema is one that Java can load, unless validateNewSchemas is false', async () => {
  const registry = new MemoryRegistry();
  await registry.ok('PUT /config', { compatibility: 'NONE' });
  await registry.ok('PUT /config/lax', { compatibility: 'NONE', validateNewSchemas: false });
  for (const schema of loadable) await registry.register('s', bodyOf(schema));
  for (const [schema, message] of defective) {
    assert.match(
      await registry.refused('invalidSchema', 'POST /subjects/s/versions', bodyOf(schema)),
      message,
    );
    await registry.register('lax', bodyOf(schema));
  }
});

test('a schema that follows the specification, but that Java cannot load, is refused only on request', async () => {
  const registry = new MemoryRegistry();
  await registry.ok('PUT /config/strict', { validateNewSchemas: true });
  const tuple = { $schema: 'https://json-schema.org/draft/2019-09/schema', items: [{}] };
  for (const [at, schema] of [{ maxItems: 9_999_999_999 }, tuple].entries()) {
    await registry.register(`s${at}`, bodyOf(schema));
    await registry.refused('invalidSchema', 'POST /subjects/strict/versions', bodyOf(schema));
  }
});

test('a stored schema that Java cannot load stays known, and can get a corrected version', async () => {
  const registry = new MemoryRegistry();
  const stored = bodyOf({ type: 'string', description: null });
  registry.append({ keytype: 'SCHEMA', subject: 's', version: 1, magic: 1 }, { id: 7, ...stored });
  assert.equal(await registry.register('s', { ...stored, schema: ` ${stored.schema}` }), 7);
  assert.equal(await registry.register('s', bodyOf({ type: 'string' })), 8);
});

test('such a schema is not new for a check, for another subject, or with other metadata', async () => {
  const registry = new MemoryRegistry();
  const stored = bodyOf({ type: 'string', description: null });
  const ownedBy = (owner: string) => ({ ...stored, metadata: { properties: { owner } } });
  registry.append({ keytype: 'SCHEMA', subject: 's', version: 1, magic: 1 }, { id: 7, ...ownedBy('a') });
  const check = await registry.ok('POST /compatibility/subjects/s/versions/latest', stored);
  assert.equal(check['is_compatible'], true);
  assert.equal(await registry.register('s', ownedBy('b')), 8);
  assert.equal(await registry.register('other', ownedBy('a')), 7);
  await registry.ok('PUT /config/strict', { validateNewSchemas: true });
  await registry.refused('invalidSchema', 'POST /subjects/strict/versions', ownedBy('a'));
});

test('an import stores any JSON with its text, and a lookup finds it', async () => {
  const registry = new MemoryRegistry();
  await registry.ok('PUT /mode', { mode: 'IMPORT' });
  const unusable = [
    { $ref: 'https://example.invalid/a.json' },
    { pattern: 'a++' },
    { type: 'any' },
    { $ref: '#' },
    JSON.parse(`${'{"items":'.repeat(500)}{}${'}'.repeat(500)}`) as object,
    [],
    null,
  ];
  for (const [at, schema] of [...unusable, ...defective.map(([one]) => one)].entries()) {
    const body = bodyOf(schema);
    assert.equal(await registry.register('s', { ...body, id: at + 1 }), at + 1);
    assert.equal((await registry.ok(`GET /schemas/ids/${at + 1}`))['schema'], body.schema);
    assert.equal((await registry.ok('POST /subjects/s', body))['id'], at + 1);
  }
  await registry.refused('invalidSchema', 'POST /subjects/s/versions', {
    schemaType: 'JSON',
    schema: '{',
    id: 99,
  });
});

test('the refusal of a schema that lacks its schemaType names that field', async () => {
  const registry = new MemoryRegistry();
  for (const [schema, end] of [
    ['{"type": "object"}', /"schemaType": "JSON"\?$/],
    [`{"$schema": "${draft4}"}`, /"schemaType": "JSON"\?$/],
    ['syntax = "proto3"; message A {}', /"schemaType": "PROTOBUF"\?$/],
    ['message A {}', /"schemaType": "PROTOBUF"\?$/],
    ['{"type": "record", "name": "A", "fields": [{"name": "a", "type": "object"}]}', /its references$/],
  ] as const)
    assert.match(await registry.refused('invalidSchema', 'POST /subjects/s/versions', { schema }), end);
});
