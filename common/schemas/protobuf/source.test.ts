// The imports of a Protobuf schema, which `caudal schema` registers as references.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { isBuiltInImport } from './built-in.ts';
import { protobufImports } from './source.ts';

test('the imports of a text are listed once, without those in comments and strings', () => {
  const text = `\uFEFF// import "line.proto";\r\nsyntax = 'proto3'; /* import "block.proto"; */
    import "a.proto"; import public 'b/' "c.proto"; import weak "d.proto"; import "a.proto";
    option java_package = "import \\"string.proto\\";";`;
  assert.deepEqual(protobufImports(text), ['a.proto', 'b/c.proto', 'd.proto']);
});

test('the imports of a descriptor are listed', () => {
  assert.deepEqual(protobufImports(Buffer.from('\x1a\x07a.proto').toString('base64')), ['a.proto']);
});

test("only Google's and Confluent's common files are built in", () => {
  for (const name of [
    'google/protobuf/timestamp',
    'google/type/money',
    'confluent/meta',
    'confluent/type/decimal',
  ])
    assert.ok(isBuiltInImport(`${name}.proto`), name);
  for (const name of ['google/api/http', 'google/protobuf/other', 'google/type/constructor', 'timestamp'])
    assert.ok(!isBuiltInImport(`${name}.proto`), name);
});
