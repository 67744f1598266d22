// The texts that Confluent's Java library sends, and that its registry can have stored. test/clients/schemas/confluent-java has recordings.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { ownClientAccept } from '../../../../common/admin-api/schema-registry.ts';
import { compileProtobuf } from '../../../../common/schemas/protobuf/protobuf.ts';
import { protobufRules } from '../../../../common/schemas/protobuf/rules.ts';
import { MemoryRegistry, routeOf } from '../../../../test/sim/registry/memory-registry.ts';
import { requestOfRoute } from '../rules/routes.ts';

const proto = (body: string, syntax = 'proto3'): { schemaType: string; schema: string } => ({
  schemaType: 'PROTOBUF',
  schema: `syntax = "${syntax}"; ${body}`,
});
const register = 'POST /subjects/s/versions';
const lookUp = 'POST /subjects/s';
const map = 'map<string, string> tags = 1;';
const entry = (name: string): string =>
  `message ${name} { option map_entry = true; string key = 1; string value = 2; }`;

async function importing(): Promise<MemoryRegistry> {
  const registry = new MemoryRegistry();
  await registry.ok('PUT /mode', { mode: 'IMPORT' });
  return registry;
}

test('a lookup ignores the place of a map among nested messages, and a registration does not', async () => {
  const registry = new MemoryRegistry();
  await registry.register('s', proto(`message M { message N {} ${map} }`));
  const printed = proto(`message M { ${map} message N {} }`);
  assert.equal((await registry.ok(lookUp, printed))['id'], 1);
  // This serializer would give N the index 1.
  const counted = proto(`message M { repeated TagsEntry tags = 1; ${entry('TagsEntry')} message N {} }`);
  await registry.refused('schemaNotFound', lookUp, counted);
  assert.equal(await registry.register('s', printed), 2);
});

test('a descriptor does not find a version in which its indexes name other messages', async () => {
  const orders = [`${map} message A {} message B {}`, `message A {} message B {} ${map}`];
  for (const [stored, sent] of [orders, orders.toReversed()]) {
    const registry = new MemoryRegistry();
    await registry.register('s', proto(`message M { ${stored} }`));
    const parsed = protobufRules.parse(proto(`message M { ${sent} }`).schema, []);
    const body = { schemaType: 'PROTOBUF', schema: protobufRules.format(parsed, 'serialized') };
    for (const query of ['', '?normalize=true'])
      await registry.refused('schemaNotFound', lookUp + query, body);
  }
});

test('the commands and the operator see a nested message that has moved across a map, but not a respelled JSON number', async () => {
  const registry = new MemoryRegistry();
  const json = (number: string): object => ({ schemaType: 'JSON', schema: `{"maximum":${number}}` });
  await registry.register('proto', proto(`message M { ${map} message N {} }`));
  await registry.register('json', json('1E+3'));
  for (const [subject, body, status] of [
    ['proto', proto(`message M { message N {} ${map} }`), 404],
    ['json', json('1e3'), 200],
  ] as const) {
    const http = { params: { subject }, query: {}, headers: { accept: ownClientAccept }, body };
    const ofCommand = requestOfRoute(routeOf(lookUp).route, http);
    for (const request of [ofCommand, { operation: 'lookUp', subject, body } as const]) {
      const response = await registry.service.handle(request, { principal: 'admin', host: '127.0.0.1' });
      assert.equal(response.status, status, subject);
    }
  }
});

test('with normalize, an entry of any name is a map, so it is not in the indexes of the stored text', async () => {
  const registry = new MemoryRegistry();
  const named = proto(`message M { repeated tagsEntry tags = 1; ${entry('tagsEntry')} message N {} }`);
  assert.doesNotMatch(
    (await registry.ok<{ schema: string }>(`${register}?normalize=true`, named)).schema,
    /Entry/,
  );
  assert.equal((await registry.ok(lookUp, proto(`message M { ${map} message N {} }`)))['id'], 1);
});

test('the default of bytes may lack its quotes, and another default is another schema', async () => {
  const registry = new MemoryRegistry();
  const withDefault = (value: string): object =>
    proto(`message M { optional bytes a = 1 [default = ${value}]; }`, 'proto2');
  for (const value of ['none', '"none"', '/* a */ "no" "ne"'])
    assert.equal(await registry.register('s', withDefault(value)), 1);
  await registry.refused('schemaNotFound', lookUp, withDefault('some'));
});

test('a default without quotes does not take in the next field', async () => {
  const body = (end: string): object =>
    proto(
      `message M { optional bytes a = 1 [default = [x] y]${end} optional int32 b = 2 [deprecated = true]; }`,
      'proto2',
    );
  const registry = new MemoryRegistry();
  assert.match(await registry.refused('invalidSchema', register, body('')), /expected ";"/);
  for (const end of [';', ' /* c */ ;'])
    assert.match((await registry.ok<{ schema: string }>(register, body(end))).schema, /"\[x\] y".*int32 b/s);
});

test('a number that release 0.2.0 has stored with a plus is found with each spelling', async () => {
  const body = (number: string): object =>
    proto(`message M { optional double a = 1 [default = ${number}]; }`, 'proto2');
  const registry = await importing();
  await registry.register('s', { ...body('1e+30'), id: 7 });
  await registry.ok('PUT /mode', { mode: 'READWRITE' });
  for (const number of ['1e30', '1.0e+30']) assert.equal(await registry.register('s', body(number)), 7);
});

test('the stored text has no number that Java cannot parse', async () => {
  const body = proto('message M { optional double a = 1 [default = 1e+30]; }', 'proto2');
  assert.match((await new MemoryRegistry().ok<{ schema: string }>(register, body)).schema, /= 1e30\]/);
});

test('a package may have hyphens and leading digits, and its records are decoded', async () => {
  for (const name of ['my-db.public.t', 'db.1st.t', '2024-db', 'map-db']) {
    const body = proto(
      `package ${name}; message V { int32 n = 1; } message M { message V {} .${name}.V v = 1; }`,
    );
    const { schema } = await new MemoryRegistry().ok<{ schema: string }>(register, body);
    assert.equal(
      compileProtobuf(schema, [])
        .codec([1])
        .decode(Uint8Array.of(10, 2, 8, 1)),
      '{"v":{"n":1}}',
      name,
    );
  }
});

test('an import needs no reference if no field uses its types, unless validateNewSchemas is true', async () => {
  const registry = new MemoryRegistry();
  const body = (field: string): object => proto(`import "rules.proto"; message M { ${field} }`);
  const { schema } = await registry.ok<{ schema: string }>(
    register,
    body('string a = 1 [(rules.text).min = 1];'),
  );
  assert.match(schema, /import "rules.proto".*\(rules\.text\)\.min = 1/s);
  const missing = /the import "rules.proto" is not built in/;
  assert.match(await registry.refused('invalidSchema', register, body('rules.Text a = 1;')), missing);
  await registry.ok('PUT /config', { validateNewSchemas: true });
  assert.match(await registry.refused('invalidSchema', register, body('string a = 1;')), missing);
});

test('a file that protoc refuses is no new version, but can be imported, referred to and followed', async () => {
  for (const body of [
    'reserved 1; string id = 1;',
    'reserved "id"; string id = 1;',
    'reserved 3 to 2; string id = 1;',
    'string id = 1; string other = 19000;',
    'string id = 1; string other = 1;',
    'string id = 1 [default = "x"];',
    'string id = 1 [deprecated = "true"];',
    'string id = 1; oneof empty {}',
  ]) {
    const faulty = proto(`message Parcel { ${body} }`);
    const registry = await importing();
    await registry.register('s', { ...faulty, id: 7 });
    await registry.ok('PUT /mode', { mode: 'READWRITE' });
    await registry.refused('invalidSchema', 'POST /subjects/new/versions', faulty);
    assert.equal(await registry.register('s', { ...faulty, schema: `${faulty.schema} // again` }), 7);
    await registry.refused('incompatibleSchema', register, proto('message Parcel { int32 id = 1; }'));
    await registry.register('s', proto('message Parcel { string id = 1; }'));
    const references = [{ name: 'p.proto', subject: 's', version: 1 }];
    await registry.register('t', { ...proto('import "p.proto"; message M { Parcel p = 1; }'), references });
  }
});

test('a message with two fields of one number has no codec, so all its records get the same verdict', () => {
  const { schema } = proto('message M { string a = 1; string b = 1; }');
  assert.throws(() => compileProtobuf(schema, []), {
    name: 'SchemaError',
    message: 'two fields of M have the same number',
  });
});

test('an import stores a text that only Confluent can parse, but not one that it refuses too', async () => {
  const registry = await importing();
  const bodies = [
    proto('message M { google.protobuf.Timestamp at = 1; }'),
    proto('message M { string a = 1; string a = 2; }'),
    { schemaType: 'PROTOBUF', schema: 'syntax = "proto3";\n\nmessage M {\n  string first-name = 1;\n}\n' },
    { schema: '{"type":"fixed","name":"F","size":100000000}' },
    { schema: `${'{"type":"array","items":'.repeat(150)}"int"${'}'.repeat(150)}` },
  ];
  for (const [at, body] of bodies.entries()) {
    const id = at + 1;
    for (const _again of [false, true]) assert.equal(await registry.register('s', { ...body, id }), id);
    assert.equal((await registry.ok(`GET /schemas/ids/${id}`))['schema'], body.schema);
    assert.equal((await registry.ok(lookUp, body))['id'], id);
    await new MemoryRegistry().refused('invalidSchema', register, body);
  }
  for (const body of [
    proto('message M {'),
    { ...proto(''), schema: '{"type":"int"}' },
    { schema: '"Unknown"' },
  ])
    await registry.refused('invalidSchema', register, { ...body, id: 99 });
});

const address = { type: 'record', name: 'Address', fields: [{ name: 'city', type: 'string', z: 1, a: 2 }] };
const avro = (...types: readonly unknown[]): { schema: string } => ({
  schema: JSON.stringify({
    type: 'record',
    name: 'R',
    fields: types.map((type, at) => ({ name: `f${at}`, type })),
  }),
});

test('with normalize, a generated Avro class finds the version whose references it includes', async () => {
  const registry = new MemoryRegistry();
  const sum = { type: 'bytes', logicalType: 'decimal', scale: 2, precision: 9 };
  await registry.register('a', { schema: JSON.stringify(address) });
  const references = [{ name: 'Address', subject: 'a', version: 1 }];
  await registry.ok(`${register}?normalize=true`, { ...avro('Address', sum), references });
  for (const line of [lookUp, register])
    assert.equal((await registry.ok(`${line}?normalize=true`, avro(address, sum)))['id'], 2);
});

test("with normalize, an Avro schema finds the version from which Confluent's normalize has dropped its default", async () => {
  const withDefault = (value?: string): object => ({
    schema: JSON.stringify({
      type: 'record',
      name: 'R',
      fields: [{ name: 'a', type: ['null', 'string'], default: value }],
    }),
  });
  const registry = new MemoryRegistry();
  await registry.register('s', withDefault());
  await registry.register('t', withDefault('a'));
  assert.equal((await registry.ok(`${lookUp}?normalize=true`, withDefault('b')))['id'], 1);
  await registry.refused('schemaNotFound', lookUp, withDefault('b'));
  await registry.refused('schemaNotFound', 'POST /subjects/t?normalize=true', withDefault('b'));
});

test('an Avro type may be named in an object, and is stored as its name', async () => {
  const { schema } = await new MemoryRegistry().ok<{ schema: string }>(
    register,
    avro(address, { type: 'Address', doc: 'd' }),
  );
  assert.equal(schema, avro(address, 'Address').schema);
});

test('with normalize, a text does not find a version whose indexes count the entry of a map', async () => {
  const nested = 'message Paid {} message Refunded {}';
  const withBody = (body: string): object => proto(`message M { repeated TagsEntry tags = 1; ${body} }`);
  const registry = new MemoryRegistry();
  const counted = withBody(`${entry('TagsEntry')} ${nested}`);
  const { schema } = await registry.ok<{ schema: string }>(register, counted);
  for (const body of [counted, { ...counted, schema }])
    await registry.refused('schemaNotFound', `${lookUp}?normalize=true`, body);
  for (const route of [register, register, lookUp])
    assert.equal((await registry.ok(`${route}?normalize=true`, counted))['id'], 2);
  assert.equal((await registry.ok(lookUp, counted))['id'], 1);
  // No index depends on an entry that comes last.
  const last = withBody(`${nested} ${entry('TagsEntry')}`);
  const id = await registry.register('last', last);
  assert.equal((await registry.ok('POST /subjects/last?normalize=true', last))['id'], id);
});
