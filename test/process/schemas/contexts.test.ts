/** Contexts of a schema registry. Each context counts its own ids, so one id can mean several schemas. */
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';

import { SchemaRegistry } from '../../../common/schemas/registry.ts';
import type { RecordPart } from '../../../common/schemas/wire-format.ts';
import { TestRegistry, withSchemaId } from '../../support/schema-registry.ts';

const record = (name: string, fields: readonly string[], type = 'int'): string =>
  JSON.stringify({ type: 'record', name, fields: fields.map((field) => ({ name: field, type })) });

let server: TestRegistry;
before(async () => {
  server = await TestRegistry.start();
  const references = [{ name: 'Line', subject: 'line', version: 1 }];
  for (const [context, topic, fields] of [
    ['', 'sales', ['price', 'quantity']],
    [':.eu:', 'orders', ['quantity', 'price']],
  ] as const) {
    assert.equal(server.register(`${context}${topic}-value`, { schema: record('Order', fields) }), 1);
    server.register(`${context}line`, { schema: record('Line', fields) });
    server.register(`${context}${topic}-key`, { schema: record('Cart', ['line'], 'Line'), references });
  }
  server.register(':.us:sales-value', { schema: record('Order', ['tax', 'total']) });
});
after(() => server.stop());

const client = (path = ''): SchemaRegistry =>
  new SchemaRegistry(new Map([['schema.registry.url', server.url + path]]));

/** The numbers 1 and 50. */
const payload = [2, 100];

async function read(registry: SchemaRegistry, id: number, place: Partial<RecordPart>): Promise<unknown> {
  const result = await registry.decode(withSchemaId(id, payload), {
    topic: 'other',
    part: 'value',
    headers: [],
    ...place,
  });
  return result.kind === 'decoded' ? result.json : result;
}

test('a subject encodes with its own schema and references, also if another context has the same id', async () => {
  const registry = client();
  const order = '{"quantity":1,"price":50}';
  const encoded = async (subject: string, json: string): Promise<Uint8Array> =>
    (await registry.schema({ subject })).encode(json);
  assert.deepEqual(await encoded('sales-value', order), withSchemaId(1, [100, 2]));
  assert.deepEqual(await encoded(':.eu:orders-value', order), withSchemaId(1, payload));
  assert.deepEqual(await encoded(':.eu:orders-key', `{"line":${order}}`), withSchemaId(3, payload));
});

test('a record is decoded in the context that has the subject of its topic, and otherwise in the default one', async () => {
  const registry = client();
  assert.equal(await read(registry, 1, { topic: 'sales' }), '{"price":1,"quantity":50}');
  assert.equal(await read(registry, 1, { topic: 'orders' }), '{"quantity":1,"price":50}');
  assert.equal(await read(registry, 1, { topic: 'other' }), '{"price":1,"quantity":50}');
  assert.equal(
    await read(registry, 3, { topic: 'orders', part: 'key' }),
    '{"line":{"quantity":1,"price":50}}',
  );
});

test('a dead letter is decoded in the context of the topic that it came from', async () => {
  const headers = [{ key: '__dlq.errors.topic', value: Buffer.from('orders') }];
  assert.equal(await read(client(), 1, { topic: 'dlq.orders', headers }), '{"quantity":1,"price":50}');
});

test('an address that names a context decodes in it, also for a topic without a subject', async () => {
  for (const topic of ['sales', 'other'])
    assert.equal(await read(client('/contexts/.us'), 1, { topic }), '{"tax":1,"total":50}');
});
