// The contract of the SchemaChecks port, for the threads and for the simulation. Then what only the threads promise: isolation.
// limited-thread.test.ts has their limits.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Worker, WorkerOptions } from 'node:worker_threads';

import { schemaCheckLimits } from '../../../broker/limits.ts';
import { startSchemaThread, ThreadChecks } from '../../../broker/os/schema-checks/thread-checks.ts';
import { systemTimers } from '../../../common/os/timers.ts';
import { silentLogger as logger } from '../../../common/port/logger.ts';
import type {
  CheckResult,
  RecordContent,
  SchemaChecks,
  SchemaType,
  WholeSchema,
} from '../../../common/port/schema-checks.ts';
import { simSchemaChecks } from '../../sim/world/sim-schema-checks.ts';

const schemaOf = (type: SchemaType, text: string | object): WholeSchema => ({
  type,
  text: typeof text === 'string' ? text : JSON.stringify(text),
  references: [],
});
const avroWith = (...names: string[]): WholeSchema =>
  schemaOf('AVRO', {
    type: 'record',
    name: 'shop.Order',
    fields: names.map((name) => ({ name, type: 'int' })),
  });
const avro = avroWith('id');
const protobuf = schemaOf(
  'PROTOBUF',
  'syntax = "proto3"; package shop; message Order { int32 id = 1; message Line { string sku = 1; } }',
);
const json = schemaOf('JSON', { title: 'Order', type: 'object', properties: { id: { type: 'integer' } } });

const content = (bytes: string | number[], headerRest?: number[]): RecordContent => ({
  bytes: typeof bytes === 'string' ? Buffer.from(bytes) : Uint8Array.from(bytes),
  headerRest: headerRest && Uint8Array.from(headerRest),
});

function valueOf<Value>(result: CheckResult<Value>): Value {
  assert.ok(result.kind === 'done', JSON.stringify(result));
  return result.value;
}

const threads = new ThreadChecks({ logger, limits: schemaCheckLimits });
const adaptors: Record<string, SchemaChecks> = { threads, simulation: simSchemaChecks(systemTimers) };

for (const [name, checks] of Object.entries(adaptors)) {
  test(`${name}: each type of schema is parsed and printed, and a wrong one is invalid`, async () => {
    for (const schema of [avro, protobuf, json]) {
      const forms = valueOf(await checks.parse(schema));
      assert.match(forms.name!, /Order$/);
      assert.deepEqual(valueOf(await checks.parse({ ...schema, text: forms.canonical })), forms);
      assert.match(valueOf(await checks.format(schema, 'ignore_extensions')), /Order/);
      const wrong = { ...schema, text: schema.text.slice(0, -3) };
      assert.equal((await checks.parse(wrong)).kind, 'invalid');
      assert.equal((await checks.checkContents(wrong, [content([0])])).kind, 'invalid');
    }
    assert.deepEqual(await checks.parse(schemaOf('AVRO', `"int"${' '.repeat(5 << 20)}`)), {
      kind: 'invalid',
      message: 'the schema and its references exceed 4194304 bytes',
    });
  });

  test(`${name}: a comparison follows its direction, and another type of schema is incompatible`, async () => {
    const rules = async (proposed: WholeSchema, direction: 'backward' | 'forward'): Promise<string[]> =>
      valueOf(await checks.compare({ proposed, old: avro, direction, isLenient: false })).map(
        ({ rule }) => rule,
      );
    assert.deepEqual(await rules(avroWith('id', 'count'), 'backward'), [
      'READER_FIELD_MISSING_DEFAULT_VALUE',
    ]);
    assert.deepEqual(await rules(avroWith('id', 'count'), 'forward'), []);
    assert.deepEqual(await rules(json, 'forward'), ['SCHEMA_TYPE_CHANGED']);
  });

  test(`${name}: the record types of Protobuf are its messages, with their indexes`, async () => {
    assert.deepEqual(valueOf(await checks.recordTypes(avro)), [{ name: 'shop.Order', indexes: [] }]);
    assert.deepEqual(valueOf(await checks.recordTypes(schemaOf('JSON', {}))), []);
    assert.deepEqual(valueOf(await checks.recordTypes(protobuf)), [
      { name: 'shop.Order', indexes: [0] },
      { name: 'shop.Order.Line', indexes: [0, 0] },
    ]);
  });

  const cases: [WholeSchema, [RecordContent, RegExp | undefined][]][] = [
    [
      avro,
      [
        [content([2]), undefined],
        [content([2, 0]), /1 bytes follow its end/],
        [content([]), /ends too early/],
        [content([2], []), undefined],
      ],
    ],
    [
      protobuf,
      [
        [content([0, 8, 1]), undefined],
        [content([4, 0, 0, 10, 1, 65]), undefined],
        [content([10, 1, 65], [4, 0, 0]), undefined],
        [content([2, 2, 8, 1]), /no message with the indexes 1/],
        [content([8, 1], []), /ends too early/],
        [content([0, 8]), /index out of range/],
        [content([0, 8, 1, 0]), /./],
        [content([0, 8, 1, 12]), /./],
        [content([4, 0, 0, 10, 1, 255]), /./],
      ],
    ],
    [
      json,
      [
        [content('{"id":1}'), undefined],
        [content('{"id":"1"}'), /#\/id: .*integer/],
        [content('{"id":1} x'), /JSON/],
        [content([34, 255, 34]), /utf-8/],
      ],
    ],
  ];
  for (const [schema, expected] of cases)
    test(`${name}: the check of ${schema.type} contents names each wrong one, with the reason`, async () => {
      const faults = valueOf(
        await checks.checkContents(
          schema,
          expected.map(([one]) => one),
        ),
      );
      const wrong = expected.flatMap(([, reason], position) => (reason === undefined ? [] : [position]));
      assert.deepEqual(
        faults.map(({ position }) => position),
        wrong,
      );
      for (const { position, message } of faults) assert.match(message, expected[position]![1]!);
    });

  test(`${name}: valid Protobuf passes also if it has no form in JSON`, async () => {
    const schema = schemaOf(
      'PROTOBUF',
      `syntax = "proto3"; import "google/protobuf/any.proto"; import "google/protobuf/timestamp.proto";
      message Event { google.protobuf.Any detail = 1; google.protobuf.Timestamp time = 2; }`,
    );
    const anyOfOtherSchema = content([0, 10, 9, 10, 3, ...Buffer.from('a/B'), 18, 2, 8, 1]);
    const timeAfterYear9999 = content([0, 18, 7, 8, 255, 255, 255, 255, 255, 127]);
    assert.deepEqual(valueOf(await checks.checkContents(schema, [anyOfOtherSchema, timeAfterYear9999])), []);
  });

  test(`${name}: faults keep their positions in a long list, and end after a hundred`, async () => {
    const contents = Array.from({ length: 5_000 }, (_, at) => content(at >= 4_321 ? [] : [2]));
    assert.deepEqual(
      valueOf(await checks.checkContents(avro, contents)).map(({ position }) => position),
      Array.from({ length: 100 }, (_, at) => 4_321 + at),
    );
  });
}

test('other records and schemas are checked while a record with a slow pattern runs', async () => {
  const started: Worker[] = [];
  const startThread = (options: WorkerOptions): Worker => {
    started.push(startSchemaThread(options));
    return started.at(-1)!;
  };
  const pattern = schemaOf('JSON', { type: 'string', pattern: '^(a+)+$' });
  const contents = [content(`"${'a'.repeat(60)}b"`), content('"b"')];
  // Without a limit of time, the slow record ends only with its thread. So the other checks cannot have waited for it.
  const unlimited = new ThreadChecks({
    logger,
    limits: { ...schemaCheckLimits, jobCpuMsMax: Infinity },
    startThread,
  });
  const slow = unlimited.checkContents(pattern, contents);
  while (started.length < 2) await new Promise((resolve) => setTimeout(resolve, 10));
  // A very busy machine can make the quick thread give up a good record too. It is then sent again, under a new key.
  const isChecked = (): Promise<boolean> =>
    Promise.race([
      unlimited.checkContents({ ...avro }, [content([2])]).then(({ kind }) => kind === 'done'),
      new Promise<boolean>((resolve) => setTimeout(resolve, 5_000, false).unref()),
    ]);
  while (!(await isChecked()));
  await started[1]!.terminate();
  assert.equal((await slow).kind, 'unavailable');
});

test('the record types of a large schema come from the thread in several answers', async () => {
  const pages: number[] = [];
  const startThread = (options: WorkerOptions): Worker =>
    startSchemaThread(options).on('message', (answer: CheckResult<unknown[]>) => {
      if (answer.kind === 'done') pages.push(answer.value.length);
    });
  const names = Array.from({ length: 2_001 }, (_, at) => `M${at}`);
  const schema = schemaOf('PROTOBUF', names.map((name) => `message ${name} {}`).join(' '));
  const checks = new ThreadChecks({ logger, limits: schemaCheckLimits, startThread });
  assert.deepEqual(
    valueOf(await checks.recordTypes(schema)).map(({ name }) => name),
    names,
  );
  assert.deepEqual(pages, [1_000, 1_000, 1]);
});

test('a check of contents ends early if its caller no longer waits', async () => {
  let calls = 0;
  const contents = Array.from({ length: 10_000 }, () => content([2]));
  const result = await threads.checkContents(avro, contents, () => ++calls > 1);
  assert.deepEqual([result.kind, calls], ['unavailable', 2]);
});
