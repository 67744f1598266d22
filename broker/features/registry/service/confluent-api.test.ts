// Each route, parameter and field of a request in Confluent's REST API 8.3.1 is applied or refused.
// broker/features/registry/real/http/server.test.ts has the routes that do not reach the service.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { avroRecord, MemoryRegistry, routeOf } from '../../../../test/sim/registry/memory-registry.ts';
import { registryRoutes } from '../rules/routes.ts';

const first = avroRecord('R', 'a');
const second = avroRecord('R', 'a', 'b?');
const third = avroRecord('R', 'a', 'b?', 'c?');
const user = { ...avroRecord('User', 'p:Part'), references: [{ name: 'Part', subject: 'part', version: 1 }] };
const taggedWith = (name: string): { schema: string } => ({
  schema: JSON.stringify({
    type: 'record',
    name: 'T',
    fields: [{ name, type: 'int', default: 0, 'confluent:tags': ['PII'] }],
  }),
});
const unordered = { schema: '{"type":"bytes","scale":1,"precision":2}' };
const ruleSet = { domainRules: [{ name: 'r', type: 'CEL' }] };
const tagChange = [{ schemaEntity: { entityPath: 'R.a', entityType: 'sr_field' }, tags: ['PII'] }];

async function filledRegistry(): Promise<MemoryRegistry> {
  const registry = new MemoryRegistry();
  for (const [subject, body] of [
    ['s', first], // The id 1. This version is soft-deleted.
    ['s', { ...second, metadata: { properties: { major: '1' } } }],
    ['s', { ...third, metadata: { properties: { major: '2' } }, ruleSet }],
    ['part', avroRecord('Part')],
    ['user', user], // The id 5
    ['user2', user],
    ['gone', { ...user, ...avroRecord('Gone', 'p:Part') }],
    ['user3', { ...user, ...avroRecord('Third', 'p:Part') }],
    ['tagged', taggedWith('a')], // The id 8
    ['decimal', { schema: '{"type":"bytes","precision":2,"scale":1}' }],
    [':.eu:part', avroRecord('Part')],
    [':.eu:user', user],
  ] as const)
    await registry.register(subject, body);
  for (const path of ['s/versions/1', 'gone']) await registry.ok(`DELETE /subjects/${path}`);
  await registry.ok('PUT /config/short', { alias: ':.eu:user' });
  await registry.ok('PUT /config/:.__GLOBAL:', { normalize: false });
  for (const [subject, mode] of [
    ['import', 'IMPORT'],
    ['locked', 'READONLY'],
    [':.eu:locked', 'READONLY'],
  ] as const)
    await registry.ok(`PUT /mode/${subject}`, { mode });
  return registry;
}

const { records } = await filledRegistry();
const { guid } = await new MemoryRegistry(records).ok<{ guid: string }>('GET /schemas/ids/5');

/** A parameter or a field, and what only the outcome with it has. The outcome is the status, the body and the written records. */
type Effect = readonly [addition: string | object, sign: RegExp];
interface Row {
  readonly line: string;
  readonly body?: object;
  readonly effects?: readonly Effect[];
}

const resolved: Effect = ['format=resolved', /type:\{type:record,name:Part/];
const qualified: Effect = ['referenceFormat=qualified', /subject::\.eu:part/];
const findTags: Effect = ['findTags=PII', /^400.*findTags is not supported/];
const paging: readonly Effect[] = [
  ['limit=1', /^200 \[(?:\{[^{}]*\}|[^,{]+)\] $/],
  ['offset=99', /^200 \[\] $/],
  ['limit=all', /^400.*whole numbers/],
];
const contractEffects = (sign: RegExp): Effect[] => [
  [{ metadata: { properties: { owner: 'x' } } }, sign],
  [{ ruleSet: { ...ruleSet, enableAt: 'NONE' } }, sign],
];
const stored = (fields: object): Effect[] =>
  Object.entries(fields).map(([name, value]) => [
    { [name]: value },
    new RegExp(`^200 .*${name}:.* \\{keytype:CONFIG`),
  ]);
const configEffects = stored({
  compatibility: 'FULL',
  compatibilityPolicy: 'LENIENT',
  compatibilityGroup: 'major',
  alias: 'part',
  aliasForDeks: 'part',
  normalize: true,
  validateFields: true,
  validateNewSchemas: true,
  validateRules: true,
  defaultMetadata: { properties: { a: 'b' } },
  overrideMetadata: { properties: { a: 'b' } },
  defaultRuleSet: ruleSet,
  overrideRuleSet: ruleSet,
});
const ruleEffects = Object.entries({
  doc: 'why',
  kind: 'CONDITION',
  mode: 'READ',
  type: 'CEL',
  tags: ['PII'],
  params: { a: 'b' },
  expr: 'true',
  onSuccess: 'NONE',
  onFailure: 'DLQ',
  disabled: 'true',
}).map(
  ([name, value]): Effect => [
    { ruleSet: { domainRules: [{ name: 'r', [name]: value }] } },
    new RegExp(`^200 .*${name}:${JSON.stringify(value).replaceAll('"', '').replace(/[[{]/, '.')}`),
  ],
);
const checkEffects: readonly Effect[] = [
  ['verbose=true', /messages/],
  [{ schemaType: 'JSON', schema: '{}' }, /is_compatible:false/],
  [{ references: [{ name: 'X', subject: 'x', version: 1 }] }, /^422.*does not exist/],
];

const table: readonly Row[] = [
  {
    line: 'GET /schemas',
    effects: [
      ['subjectPrefix=:.eu:', /:\.eu:user/],
      ['deleted=true', /subject:gone/],
      ['latestOnly=true', /^(?!.*subject:s,version:2)200/],
      ['ruleType=CEL', /^200 \[\{subject:s,version:3/],
      ['aliases=true', /subject::\.eu:user.*aliases:\[short\]/],
      ['resourceType=topic', /^400.*resourceType is not supported/],
      ['associationType=value', /^400.*associationType is not supported/],
      ['lifecycle=WEAK', /^400.*lifecycle is not supported/],
      ['limit=1', /^(?!.*subject:part)200/],
      paging[1]!,
    ],
  },
  { line: 'GET /schemas/types' },
  {
    line: 'GET /schemas/ids/2',
    effects: [
      ['subject=:.eu:', /subject::\.eu:user/],
      ['subject=short', /subject::\.eu:user/],
      ['fetchMaxId=true', /maxId:9/],
    ],
  },
  { line: 'GET /schemas/ids/2?subject=:.eu:', effects: [resolved, qualified] },
  { line: 'GET /schemas/ids/8', effects: [findTags] },
  { line: 'GET /schemas/ids/2/schema', effects: [['subject=:.eu:', /name:User/]] },
  { line: 'GET /schemas/ids/5/schema', effects: [resolved] },
  ...['subjects', 'versions'].flatMap((list): Row[] => [
    {
      line: `GET /schemas/ids/1/${list}`,
      effects: [
        ['deleted=true', /\bs\b/],
        ['subject=:.eu:', /:\.eu:part/],
      ],
    },
    { line: `GET /schemas/ids/5/${list}`, effects: paging },
  ]),
  { line: `GET /schemas/guids/${guid}`, effects: [resolved] },
  { line: `GET /schemas/guids/${guid}/ids` },
  {
    line: 'GET /subjects',
    effects: [
      ['subjectPrefix=t', /\[tagged\]/],
      ['deleted=true', /decimal,gone/],
      ['deletedOnly=true', /\[gone\]/],
      ...paging,
    ],
  },
  {
    line: 'POST /subjects/user',
    body: user,
    effects: [resolved, ...contractEffects(/^404/), [{ version: 2 }, /^404/]],
  },
  { line: 'POST /subjects/s', body: first, effects: [['deleted=true', /^200/]] },
  { line: 'POST /subjects/decimal', body: unordered, effects: [['normalize=true', /^200/]] },
  { line: 'DELETE /subjects/gone', effects: [['permanent=true', /^200.*keytype:SCHEMA/]] },
  { line: 'GET /subjects/s/metadata', effects: [['key=major&value=1', /version:2/]] },
  { line: 'GET /subjects/gone/metadata', effects: [['deleted=true', /^200/]] },
  { line: 'GET /subjects/user/metadata', effects: [resolved] },
  {
    line: 'GET /subjects/s/versions',
    effects: [
      ['deleted=true', /\[1,2,3\]/],
      ['deletedOnly=true', /\[1\]/],
      ['deletedAsNegative=true', /\[-1,2,3\]/],
      ...paging,
    ],
  },
  {
    line: 'POST /subjects/new/versions',
    body: unordered,
    effects: [['normalize=true', /precision:2,scale:1/]],
  },
  { line: 'POST /subjects/new/versions', body: user, effects: [resolved] },
  {
    line: 'POST /subjects/import/versions',
    body: { ...user, id: 50 },
    effects: [resolved, [{ version: 7 }, /version:7/]],
  },
  {
    line: 'POST /subjects/s/versions',
    body: { ...second, metadata: { properties: { major: '1' } } },
    effects: [[{ version: -1 }, /version:4/]],
  },
  {
    line: 'POST /subjects/new/versions',
    body: first,
    effects: [
      [{ id: 50 }, /^422.*not in import mode/],
      [{ version: 2 }, /^422.*next version/],
      [{ schemaType: 'JSON', schema: '{}' }, /schemaType:JSON/],
      [user, /references:\[\{name:Part,subject:part,version:1/],
      [{ metadata: { tags: { a: ['PII'] } } }, /tags:\{a:\[PII/],
      [{ metadata: { properties: { a: 'b' } } }, /properties:\{a:b/],
      [{ metadata: { sensitive: ['a'] } }, /sensitive:\[a/],
      [{ ruleSet: { migrationRules: [{ name: 'm', mode: 'UPGRADE' }] } }, /migrationRules:\[\{name:m/],
      [{ ruleSet: { encodingRules: [{ name: 'e' }] } }, /encodingRules:\[\{name:e/],
      [{ ruleSet: { ...ruleSet, enableAt: 'NONE' } }, /^200.*enableAt:NONE/],
      [{ ruleSet: { ...ruleSet, enableAt: 'NEVER' } }, /^422.*enableAt must be one of/],
      ...ruleEffects,
      [{ schemaTagsToAdd: tagChange }, /^422.*schemaTagsToAdd is not supported[^{]*$/],
      [{ schemaTagsToRemove: tagChange }, /^422.*schemaTagsToRemove is not supported[^{]*$/],
    ],
  },
  {
    line: 'POST /subjects/tagged/versions',
    body: avroRecord('T', 'b?'),
    effects: [[{ propagateSchemaTags: true }, /^422.*propagateSchemaTags is not supported[^{]*$/]],
  },
  { line: 'GET /subjects/:.eu:user/versions/1', effects: [resolved, qualified] },
  { line: 'GET /subjects/tagged/versions/1', effects: [findTags] },
  { line: 'GET /subjects/s/versions/1', effects: [['deleted=true', /^200/]] },
  { line: 'GET /subjects/s/versions/1/schema', effects: [['deleted=true', /^200/]] },
  { line: 'GET /subjects/user/versions/1/schema', effects: [resolved] },
  { line: 'GET /subjects/part/versions/1/referencedby', effects: [['deleted=true', /\[5,6,7\]/], ...paging] },
  { line: 'DELETE /subjects/s/versions/1', effects: [['permanent=true', /^200.*keytype:SCHEMA/]] },
  // A check compares parsed schemas, so `normalize` only sorts its references.
  { line: 'POST /compatibility/subjects/s/versions', body: third, effects: checkEffects },
  { line: 'POST /compatibility/subjects/s/versions/2', body: third, effects: checkEffects },
  ...['', '/s'].flatMap((scope): Row[] => [
    { line: `GET /config${scope}`, effects: [['defaultToGlobal=true', /normalize:false/]] },
    { line: `PUT /config${scope}`, body: {}, effects: configEffects },
    { line: `DELETE /config${scope}` },
    {
      line: `PUT /mode${scope}`,
      body: { mode: 'IMPORT' },
      effects: [
        ['force=true', /^200/],
        [{ mode: 'FORWARD' }, /^422.*Use one of/],
      ],
    },
  ]),
  { line: 'PUT /mode/locked', body: {}, effects: [[{ mode: null }, /^200.*subject:locked,magic:0\} null$/]] },
  { line: 'GET /mode' },
  { line: 'GET /mode/s', effects: [['defaultToGlobal=true', /^200/]] },
  { line: 'DELETE /mode', effects: [['recursive=true', /^(?!.*eu).*subject:import.*subject:locked/]] },
  {
    line: 'DELETE /mode/:.eu:',
    effects: [['recursive=true', /^200 \{\} \{keytype:MODE,subject::\.eu:locked,magic:0\} null$/]],
  },
  { line: 'GET /contexts', effects: [['contextPrefix=.e', /\[\.eu\]/], ...paging] },
  { line: 'DELETE /contexts/.eu' },
];

/** The text has no quotes, so that the patterns stay short. */
async function outcomeOf(line: string, body: object | undefined): Promise<string> {
  const registry = new MemoryRegistry(records);
  const response = await registry.call(line, body);
  const written = registry.records.slice(records.length).map(({ key, value }) => `${key} ${value}`);
  return `${response.status} ${JSON.stringify(response.body)} ${written.join(' ')}`.replaceAll(/["\\]/g, '');
}

test('each parameter and each field changes the outcome, or is refused by its name', async () => {
  const wrong: string[] = [];
  for (const { line, body, effects = [] } of table) {
    const plain = await outcomeOf(line, body);
    for (const [addition, sign] of effects) {
      const outcome = await (typeof addition === 'string'
        ? outcomeOf(`${line}${line.includes('?') ? '&' : '?'}${addition}`, body)
        : outcomeOf(line, { ...body, ...addition }));
      if (!sign.test(outcome)) wrong.push(`${line} with ${JSON.stringify(addition)}: ${outcome}`);
      if (sign.test(plain)) wrong.push(`${line} without ${JSON.stringify(addition)}: ${plain}`);
    }
  }
  assert.deepEqual(wrong, []);
});

test('the table has each route', () => {
  const listed = new Set(table.map(({ line }) => routeOf(line).route));
  assert.deepEqual(
    registryRoutes.filter((route) => !listed.has(route) && !route.path.startsWith('/contexts/:context')),
    [],
  );
});

test('requests about tags are served if they would change nothing', async () => {
  const registry = new MemoryRegistry(records);
  const harmless = { schemaTagsToAdd: [], schemaTagsToRemove: null, propagateSchemaTags: true };
  await registry.register('s', { ...avroRecord('R', 'a', 'd?'), ...harmless });
  assert.equal(await registry.register('tagged', { ...taggedWith('a'), ...harmless }), 8);
  await registry.ok('GET /schemas/ids/2?findTags=*');
  const proto = (options: string): object => ({
    schemaType: 'PROTOBUF',
    schema: `syntax = "proto3"; import "confluent/meta.proto"; message M { string tags = 1 ${options}; }`,
    ...harmless,
  });
  await registry.register('proto', proto(''));
  await registry.register('proto', proto('[(confluent.field_meta).tags = "PII"]'));
  await registry.refused('invalidBody', 'POST /subjects/proto/versions', proto(''));
});

test('propagateSchemaTags is refused only if the schema lacks a tag of the latest version', async () => {
  /** The field `a` of the type A has `tags`, and that of B has `others`. `more` adds a field in front. */
  type Build = (tags: readonly string[], others: readonly string[], more: boolean) => object;
  const inJson = (tags: readonly string[]): object => (tags.length > 0 ? { 'confluent:tags': tags } : {});
  const inProto = (tags: readonly string[]): string =>
    `[(confluent.field_meta) = { doc: "{ tags;", ${tags.length > 0 ? `tags: ${JSON.stringify(tags)}` : ''} }]`;
  const builds: readonly Build[] = [
    (tags, others, more) => {
      const part = (name: string, own: readonly string[]): object => ({
        name,
        type: { type: 'record', name, fields: [{ name: 'a', type: 'int', ...inJson(own) }] },
      });
      const fields = [...(more ? [{ name: 'n', type: 'int' }] : []), part('A', tags), part('B', others)];
      return { schema: JSON.stringify({ type: 'record', name: 'R', fields }) };
    },
    (tags, others, more) => {
      const part = (own: readonly string[]): object => ({ properties: { a: inJson(own) } });
      const properties = { ...(more && { n: {} }), A: part(tags), B: part(others) };
      return { schemaType: 'JSON', schema: JSON.stringify({ properties }) };
    },
    (tags, others, more) => ({
      schemaType: 'PROTOBUF',
      schema: `syntax = "proto3"; import "confluent/meta.proto";
        message A { ${more ? 'int32 n = 2;' : ''} int32 a = 1 ${inProto(tags)}; }
        message B { string tags = 2; int32 a = 1 ${inProto(others)}; }`,
    }),
  ];
  for (const build of builds) {
    const registry = new MemoryRegistry();
    await registry.ok('PUT /config', { compatibility: 'NONE' });
    const statusOf = async (...parts: Parameters<Build>): Promise<number> =>
      (await registry.call('POST /subjects/s/versions', { ...build(...parts), propagateSchemaTags: true }))
        .status;
    assert.equal(await statusOf([], [], false), 200);
    assert.equal(await statusOf(['PII'], [], false), 200);
    assert.equal(await statusOf(['PII'], [], true), 200);
    // The producers of the version 2 go on, but those of the version 1 would write without the tag.
    assert.equal(await statusOf(['PII'], [], false), 200);
    assert.equal(await statusOf([], [], false), 422);
    assert.equal(await statusOf([], ['PII'], true), 422);
    assert.equal(await statusOf(['KEY'], [], true), 422);
    assert.equal(await statusOf(['KEY', 'PII'], [], true), 200);
  }
});

test('the whole response for an id can be registered, looked up and checked under another subject', async () => {
  const registry = new MemoryRegistry(records);
  // These are the soft-deleted version 1 of s, its version 3, and the version 1 of user.
  for (const id of [1, 3, 5]) {
    const fetched = await registry.ok(`GET /schemas/ids/${id}`);
    await registry.ok(`PUT /config/copy${id}`, { compatibility: 'NONE' });
    await registry.register(`copy${id}`, { schema: '"int"' });
    assert.equal(
      (await registry.ok(`POST /compatibility/subjects/copy${id}/versions`, fetched))['is_compatible'],
      true,
    );
    assert.equal(await registry.register(`copy${id}`, fetched), id);
    assert.equal((await registry.ok(`POST /subjects/copy${id}`, fetched))['version'], 2);
  }
  // An import, the response for a version, and -1 still choose the version.
  const fetched = await registry.ok('GET /schemas/ids/3?subject=s');
  assert.equal((await registry.ok('POST /subjects/import/versions', { ...fetched, id: 3 }))['version'], 3);
  const { id: _id, ...version } = await registry.ok('GET /subjects/s/versions/3');
  assert.match(await registry.refused('invalidSchema', 'POST /subjects/new/versions', version), /not 3/);
  const earlier = { ...(await registry.ok('GET /schemas/ids/2')), version: -1 };
  assert.equal((await registry.ok('POST /subjects/s/versions', earlier))['version'], 4);
});

test('the version -1 makes an earlier schema the latest one, and can be repeated', async () => {
  const registry = new MemoryRegistry();
  for (const body of [first, second]) await registry.register('s', body);
  for (let round = 0; round < 2; round++) {
    const { version, schema } = await registry.ok('POST /subjects/s/versions', { ...first, version: -1 });
    assert.deepEqual([version, schema], [3, first.schema]);
  }
  assert.deepEqual(await registry.ok('GET /subjects/s/versions'), [1, 2, 3]);
  assert.equal((await registry.ok('POST /subjects/s', { ...second, version: -1 }))['version'], 2);
});

test('a recursive deletion of modes goes on in further batches', async () => {
  const registry = new MemoryRegistry();
  for (let index = 0; index < 500; index++)
    registry.append(
      { keytype: 'MODE', subject: String(index).padEnd(900, 'x'), magic: 0 },
      { mode: 'READONLY' },
    );
  await registry.ok('PUT /mode', { mode: 'IMPORT' });
  const subjects = [...registry.state.modes.keys()].slice(0, -1);
  assert.equal(registry.decide({ kind: 'deleteMode', scope: '', subjects }).kind, 'partial');
  assert.deepEqual(await registry.ok('DELETE /mode?recursive=true'), { mode: 'IMPORT' });
  assert.equal(registry.state.modes.size, 0);
});

test('a recursive deletion of modes needs the right on each subject that it changes', async () => {
  const registry = new MemoryRegistry(records);
  const line = 'DELETE /mode?recursive=true';
  for (const grant of ['cluster', 'AlterConfigs import']) registry.grants.add(`alice ${grant}`);
  assert.doesNotMatch(await registry.refused('forbidden', line, undefined, 'alice'), /locked/);
  assert.equal(registry.state.modes.size, 3);
  registry.grants.add('alice AlterConfigs locked');
  await registry.ok(line, undefined, 'alice');
  assert.deepEqual([...registry.state.modes.keys()], [':.eu:locked']);
});

test('the schema of an id names a version, but only of a subject that the caller may describe', async () => {
  const registry = new MemoryRegistry(records);
  registry.grants.add('alice Describe user2');
  const placeOf = async (path: string, caller?: string): Promise<unknown[]> => {
    const { subject, version, deleted } = await registry.ok(`GET /schemas/${path}`, undefined, caller);
    return [subject, version, deleted];
  };
  assert.deepEqual(await placeOf('ids/1'), ['s', 1, true]);
  assert.deepEqual(await placeOf('ids/5'), ['user', 1, false]);
  assert.deepEqual(await placeOf('ids/5?subject=user2'), ['user2', 1, false]);
  assert.deepEqual(await placeOf('ids/5?subject=user', 'alice'), ['user2', 1, false]);
  assert.deepEqual(await placeOf('ids/4', 'alice'), [undefined, undefined, undefined]);
  assert.deepEqual(await placeOf(`guids/${guid}`), [undefined, undefined, false]);
});

test('another context answers for the default one, if a consumer gets the same schema for that id', async () => {
  const registry = new MemoryRegistry();
  for (const body of [first, second]) await registry.register(':.eu:s', body);
  for (const line of ['GET /subjects/s/versions/1', 'GET /subjects/s/versions/latest', 'POST /subjects/s'])
    assert.equal((await registry.ok(line, first))['subject'], ':.eu:s');
  assert.equal(await registry.ok('GET /subjects/s/versions/1/schema'), first.schema);
  assert.deepEqual(await registry.ok('GET /subjects/s/versions/1/referencedby'), []);
  await registry.refused('subjectNotFound', 'GET /subjects/:.us:s/versions/1');
  // An alias gives no access to the namesakes of its subject.
  await registry.ok('PUT /config/mine', { alias: 's' });
  registry.grants.add('alice Describe mine');
  for (const name of ['s', 'mine'])
    for (const line of [
      `GET /subjects/${name}/versions/1`,
      `POST /subjects/${name}`,
      `GET /schemas/ids/1?subject=${name}`,
    ])
      assert.doesNotMatch(JSON.stringify((await registry.call(line, first, 'alice')).body), /\.eu|record/);

  const behind = new MemoryRegistry(registry.records);
  behind.log.catchUp = async () => registry.state;
  await registry.register('s', third);
  assert.equal((await behind.ok('GET /subjects/s/versions/1'))['subject'], 's');
  // The id 1 of this subject now means the schema of the default context.
  await registry.refused('schemaNotFound', 'POST /subjects/s', first);
  assert.equal((await registry.ok('POST /subjects/s', second))['subject'], ':.eu:s');
});
