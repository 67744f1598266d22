/** `caudal schema check --against` compares two folders without any server, and its exit codes tell the results apart. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';

import {
  avroRecord,
  closedObject,
  type FileTexts,
  folderWith,
  protoFile,
  schemaManifest,
  shopFiles,
} from '../../support/schema-files.ts';
import { caudalFor, failsWith } from '../../support/package/caudal-command.ts';

/** An address that cannot be parsed, so any use of a cluster would fail. */
const caudal = caudalFor('no cluster');

interface Checked {
  readonly code: number | null;
  /** By subject, without those that are unchanged. */
  readonly results: Readonly<Record<string, string>>;
  readonly reasons: string;
}

async function check(
  t: TestContext,
  changes: FileTexts,
  flags: readonly string[] = [],
  old: FileTexts = shopFiles,
): Promise<Checked> {
  const folders = [await folderWith(t, { ...old, ...changes }), '--against', await folderWith(t, old)];
  const { code, stdout, stderr } = await caudal(['schema', 'check', ...folders, ...flags, '--json']);
  assert.equal(stderr, '');
  const { schemas } = JSON.parse(stdout) as {
    schemas: { subject: string; result: string; reasons: string[] }[];
  };
  const changed = schemas.filter(({ result }) => result !== 'unchanged');
  return {
    code,
    results: Object.fromEntries(changed.map(({ subject, result }) => [subject, result])),
    reasons: changed.flatMap(({ reasons }) => reasons).join('\n'),
  };
}

test('another layout is no change, and a new file is new', async (t) => {
  const compact = JSON.stringify(JSON.parse(shopFiles['avro/person.avsc']!));
  assert.deepEqual(await check(t, { 'avro/person.avsc': compact, 'b.avsc': '"int"' }), {
    code: 0,
    results: { b: 'new' },
    reasons: '',
  });
});

test('a change in a used file also breaks its users, in each format', async (t) => {
  const { code, results, reasons } = await check(t, {
    'avro/person.avsc': avroRecord('Person', 'name: string', 'age: int'),
    'json/parts/item.json': closedObject({ sku: { type: 'integer' } }),
    'proto/shop/money.proto': protoFile('message Money { string cents = 1; }'),
  });
  assert.equal(code, 1);
  for (const subject of ['shop.Person', 'orders-value', 'item.json', 'carts-value', 'shop/money.proto'])
    assert.equal(results[subject], 'incompatible', subject);
  assert.match(reasons, /age.*default.*READER_FIELD_MISSING_DEFAULT_VALUE/);
});

test('the level decides the direction, and a manifest has its own level', async (t) => {
  const added = { 'avro/person.avsc': avroRecord('Person', 'name: string', 'age: int') };
  assert.deepEqual((await check(t, added, ['--level', 'forward'])).results, {
    'shop.Person': 'compatible',
    'orders-value': 'compatible',
  });
  const manifest = (type: string, compatibility: string): FileTexts => ({
    'a.yaml': schemaManifest('a', { text: `"${type}"`, compatibility }),
  });
  assert.equal((await check(t, manifest('long', 'BACKWARD'), [], manifest('int', 'FULL'))).code, 0);
  assert.equal((await check(t, manifest('long', 'FULL'), [], manifest('int', 'FULL'))).code, 1);
});

test('the refusal of a new JSON property names --lenient, and a manifest has its own policy', async (t) => {
  const old = '{"type":"object"}';
  const text = '{"type":"object","properties":{"a":{"type":"string"}}}';
  assert.match((await check(t, { 'a.json': text }, [], { 'a.json': old })).reasons, /pass --lenient/);
  const manifest = (spec: object): FileTexts => ({
    'a.yaml': schemaManifest('a', { type: 'JSON', ...spec }),
  });
  const lenient = manifest({ text, compatibilityPolicy: 'LENIENT' });
  assert.deepEqual((await check(t, lenient, [], manifest({ text: old }))).results, { a: 'compatible' });
});

test('a renamed Avro type is compared with the older file at its path', async (t) => {
  const { code, results } = await check(t, { 'a.avsc': avroRecord('New') }, [], {
    'a.avsc': avroRecord('Old'),
  });
  assert.deepEqual([code, results], [1, { 'shop.New': 'incompatible' }]);
});

test('an invalid file gives 3, and a broken older file or a wrong path gives 4', async (t) => {
  const badName = avroRecord('A', 'first-name: string');
  const invalid = await check(t, { 'a.avsc': badName, 'b.proto': 'message {' });
  assert.deepEqual([invalid.code, invalid.results], [3, { 'shop.A': 'invalid', 'b.proto': 'invalid' }]);
  for (const old of ['{"type":', avroRecord('A', 'b: Missing')]) {
    const { code, results } = await check(t, { 'a.avsc': avroRecord('A') }, [], { 'a.avsc': old });
    assert.deepEqual([code, results], [4, { 'shop.A': 'unchecked' }]);
  }
  const folder = await folderWith(t, { 'a.avsc': '"int"', 'empty/README': '' });
  const command = (path: string, against: string): string[] => [
    'schema',
    'check',
    join(folder, path),
    '--against',
    join(folder, against),
  ];
  await failsWith(caudal, { code: 4, message: /there is no schema in/ }, command('empty', '.'));
  await failsWith(caudal, { code: 4, message: /there is no schema in .*empty/ }, command('.', 'empty'));
  await failsWith(caudal, { code: 4, message: /no such file.*old/ }, command('a.avsc', 'old'));
  await failsWith(caudal, { code: 2, message: /needs an older copy/ }, command('.', '.'));
});

test('the imports of an older file come from the older folder, also if that is inside the checked one', async (t) => {
  const files = (type: string, root: string): FileTexts => ({
    [`${root}/a.avsc`]: avroRecord('A', 'b: B'),
    [`${root}/lib/b.avsc`]: avroRecord('B', `x: ${type}`),
  });
  const folder = await folderWith(t, { ...files('int', '.'), ...files('string', 'old') });
  for (const paths of [[folder], [join(folder, 'a.avsc'), '-I', join(folder, 'lib')]]) {
    const { code, stdout } = await caudal(['schema', 'check', ...paths, '--against', join(folder, 'old')]);
    assert.equal(code, 1, stdout);
    assert.match(stdout, /\nSchemas: 2 incompatible\.\n$/);
  }
});
