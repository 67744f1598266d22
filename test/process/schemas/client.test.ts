/** The requests and errors of RegistryClient, against a server that gives prepared answers. */
import assert from 'node:assert/strict';
import type { ServerResponse } from 'node:http';
import { test, type TestContext } from 'node:test';

import { RegistryClient, unlessMissing } from '../../../common/schemas/registry-client.ts';
import { TestRegistry } from '../../support/schema-registry.ts';

async function answering(t: TestContext, answer: (response: ServerResponse) => void): Promise<TestRegistry> {
  const server = await TestRegistry.start();
  t.after(() => server.stop());
  server.fault = answer;
  return server;
}

const json = (status: number, body: unknown) => (response: ServerResponse) =>
  void response.writeHead(status).end(JSON.stringify(body));

const clientOf = (...servers: readonly TestRegistry[]): RegistryClient =>
  new RegistryClient(new Map([['schema.registry.url', servers.map(({ url }) => url).join()]]));

test('an error keeps its status, its code and its whole message', async (t) => {
  const message = 'a long reason; '.repeat(200);
  const client = clientOf(await answering(t, json(422, { error_code: 42_201, message })));
  await assert.rejects(client.register('a', { schema: '' }), {
    status: 422,
    errorCode: 42_201,
    message,
    kind: 'invalid',
  });
});

test('a missing subject is undefined, but an unknown path is an error that names the address', async (t) => {
  const server = await answering(t, json(404, { error_code: 40_401, message: 'no' }));
  assert.equal(await unlessMissing(clientOf(server).versions('a')), undefined);
  server.fault = (response) => void response.writeHead(404).end('<html>');
  await assert.rejects(unlessMissing(clientOf(server).versions('a')), {
    errorCode: 404,
    message: `the schema registry ${server.url} answers HTTP 404 for GET /subjects/a/versions`,
  });
});

test('a subject stays one part of the path, and an empty one is refused', async (t) => {
  const server = await answering(t, json(200, {}));
  await clientOf(server).deleteConfig('../a?b');
  await assert.rejects(clientOf(server).deleteConfig(''), /must not be empty/);
  assert.deepEqual(server.requests, ['/config/..%2Fa%3Fb']);
});

test('a response of another form is an error, and null counts as a missing field', async (t) => {
  const server = await answering(t, json(200, { schema: '"int"', references: null }));
  assert.deepEqual(await clientOf(server).schemaById(1), { schema: '"int"' });
  await assert.rejects(clientOf(server).subjects(), /GET \/subjects in an unknown form/);
});

test('after a lost response, a read goes to the next address, but a deletion does not', async (t) => {
  const first = await answering(t, (response) => void response.destroy());
  const second = await answering(t, json(200, [1]));
  await assert.rejects(clientOf(first, second).deleteVersion('a', 'latest'), { kind: 'unavailable' });
  assert.deepEqual(second.requests, []);
  assert.deepEqual(await clientOf(first, second).versions('a'), [1]);
});
