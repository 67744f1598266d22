/**
 * A release is killed with a schema registry and a topic that validates its records. Afterwards each GET route gives the same answers,
 * known schemas keep their ids, and the stored rules still refuse.
 */
import assert from 'node:assert/strict';
import { Agent } from 'node:http';
import type { CaudalPeer } from '../../support/caudal.ts';
import { callRegistry } from '../../support/registry-call.ts';
import { avroRecord, closedObject, protoFile } from '../../support/schema-files.ts';
import { ClusterClient } from '../../support/wire/cluster-client.ts';
import { fixedRecord, unexpiring } from '../../support/wire/fixed-records.ts';
import { testEachRelease } from './feature.contract.ts';

const order = (...more: readonly object[]): object => ({
  schema: avroRecord('Order', 'buyer: Person', ...more),
  references: [{ name: 'shop.Person', subject: 'person', version: 1 }],
});

/** They get the ids from 1 on. */
const schemas: readonly (readonly [subject: string, body: object])[] = [
  ['person', { schema: avroRecord('Person', 'age: int'), metadata: { properties: { owner: 'shop' } } }],
  ['orders-value', order()],
  ['orders-value', order({ name: 'count', type: 'int', default: 1 })],
  ['bills', { schemaType: 'PROTOBUF', schema: protoFile('message Bill {\n  int64 cents = 1;\n}') }],
  ['carts', { schemaType: 'JSON', schema: closedObject({ sku: { type: 'string' } }) }],
  ['hidden', { schema: avroRecord('Hidden') }],
  ['purged', { schema: avroRecord('Purged') }],
];

async function ask<Body>({ registryUrl }: CaudalPeer, line: string, body?: object): Promise<Body> {
  const { status, text } = await callRegistry(registryUrl, line, { body });
  assert.equal(status, 200, `${line}: ${text}`);
  return JSON.parse(text) as Body;
}

const register = async (broker: CaudalPeer, subject: string, body: object): Promise<number> =>
  (await ask<{ readonly id: number }>(broker, `POST /subjects/${subject}/versions`, body)).id;

async function fill(broker: CaudalPeer): Promise<void> {
  for (const [at, [subject, body]] of schemas.entries())
    assert.equal(await register(broker, subject, body), at + 1);
  await register(broker, ':.eu:person', { schema: avroRecord('Person') });
  for (const path of ['hidden', 'purged', 'purged?permanent=true'])
    await ask(broker, `DELETE /subjects/${path}`);
  await ask(broker, 'PUT /config', { compatibility: 'NONE' });
  await ask(broker, 'PUT /config/orders-value', { compatibility: 'FULL' });
  await ask(broker, 'PUT /mode/carts', { mode: 'READONLY' });
}

/**
 * Later releases also name a version of the schema of an id, and tell if that of a GUID is deleted. The test registers the whole response
 * for an id, so the fields do no harm.
 */
function withoutLaterFields(line: string, text: string): string {
  if (!/\/schemas\/(ids|guids)\/[^/]+\?/.test(line)) return text;
  const later = ['subject', 'version', 'ts', 'deleted', 'foundById'];
  return JSON.stringify(Object.entries(JSON.parse(text) as object).filter(([name]) => !later.includes(name)));
}

/** Returns the status and the body of each GET route for each subject and id, with and without deleted versions. The context has one subject. */
async function answersOf(
  broker: CaudalPeer,
  paths: readonly string[],
): Promise<ReadonlyMap<string, unknown>> {
  const { guid } = await ask<{ readonly guid: string }>(broker, 'GET /subjects/person/versions/1');
  const lines = paths.flatMap((path) =>
    schemas.slice(0, path.includes(':context') ? 1 : undefined).flatMap(([subject], at) => {
      const values: Record<string, unknown> = { subject, guid, id: at + 1, version: 1, context: '.eu' };
      const line = `GET ${path.replace(/:(\w+)/g, (_, name: string) => String(values[name]))}?key=owner&value=shop`;
      return [line, `${line}&deleted=true`];
    }),
  );
  const answers = new Map<string, unknown>();
  const agent = new Agent({ keepAlive: true });
  for (const line of new Set(lines)) {
    const { status, code, text } = await callRegistry(broker.registryUrl, line, { agent });
    assert.ok(status < 500, `${line}: ${text}`);
    answers.set(line, code === 200 ? withoutLaterFields(line, text) : code);
  }
  agent.destroy();
  return answers;
}

await testEachRelease(
  'the registry gives the same answers after an upgrade and a rollback, and goes on with its ids and rules',
  { offer: 'setting broker caudal.registry.listener', registry: true },
  async ({ broker, client, release, successors }) => {
    const paths = [...release.offers.keys()].flatMap(
      (name) => /^route registry GET (\S+)$/.exec(name)?.[1] ?? [],
    );
    const writer = new ClusterClient(client);
    /** The content follows the magic byte and the id 2. */
    const writeOrder = (...content: readonly number[]): Promise<number> =>
      writer.append('orders', [fixedRecord(null, null, { value: Uint8Array.of(0, 0, 0, 0, 2, ...content) })]);
    await fill(broker);
    await writer.createTopic('orders', unexpiring({ configs: { 'caudal.schema.content': 'reject' } }));
    await writeOrder(42);

    for (const [step, program] of successors.entries()) {
      const before = await answersOf(broker, paths);
      assert.match(String(before.get('GET /schemas/ids/4/schema?key=owner&value=shop')), /message Bill/);
      await broker.kill();
      broker.program = program;
      await broker.start();
      assert.deepEqual(await answersOf(broker, paths), before);

      for (const [at, [subject, body]] of schemas.slice(0, 4).entries())
        assert.equal(await register(broker, subject, body), at + 1);
      assert.equal(await register(broker, `again${step}`, await ask(broker, 'GET /schemas/ids/3')), 3);
      // The id of the purged schema is not given out again.
      assert.equal(
        await register(broker, 'new', { schema: avroRecord(`Step${step}`) }),
        schemas.length + 1 + step,
      );
      const refusalOf = async (subject: string, body: object): Promise<number> =>
        (await callRegistry(broker.registryUrl, `POST /subjects/${subject}/versions`, { body })).code;
      assert.equal(await refusalOf('orders-value', order({ name: 'needed', type: 'int' })), 409);
      assert.equal(await refusalOf('carts', { schema: avroRecord('Cart') }), 42_205);
      await assert.rejects(writeOrder(42, 42), /INVALID_RECORD/);
      assert.equal(await writeOrder(42), 1 + step);
    }
  },
);
