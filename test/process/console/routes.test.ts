/** What the server does for the routes of all resources: errors, names, the read-only rule, streams and their limits. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { after, test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { Type } from 'typebox';

import { ApiError } from '../../../client/errors.ts';
import type { Problem } from '../../../common/http/problem.ts';
import { createLogger } from '../../../common/telemetry/logs.ts';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import { segmentOf } from '../../../console/api/names.ts';
import { methodAndPath } from '../../../console/api/route-parts.ts';
import { schema } from '../../../console/api/schema.ts';
import type { Routes } from '../../../console/server/http/routes.ts';
import { KafkaAccess } from '../../../console/server/identity/kafka-access.ts';
import { bodyBytesMax, streamsPerIdentityMax } from '../../../console/server/limits.ts';
import { type ConsoleOptions, readOnlyReason } from '../../../console/server/options.ts';
import { resources } from '../../../console/server/resources.ts';
import { buildServer } from '../../../console/server/server.ts';

const options: ConsoleOptions = {
  bootstrap: [],
  settings: new Map(),
  timeoutMs: 1000,
  listen: { host: '127.0.0.1', port: 0 },
  allowWrites: false,
  readOnly: true,
  pathPrefix: '',
  publicUrl: undefined,
  allowedHosts: [],
  trustedProxies: [],
};
const named = schema(Type.Object({ name: Type.String() }));
const choice = schema(Type.Object({ to: Type.Enum(['start', 'end']) }, { additionalProperties: false }));
const denied = new ApiError(errorCode.TOPIC_AUTHORIZATION_FAILED, 'orders');
const ends: Promise<void>[] = [];
let floodLines = 0;

interface TestRoutes {
  'GET /echo/:name': { response: { name: string } };
  'GET /choose': { query: { to: 'start' | 'end' }; response: void };
  'POST /ask': { body: { name: string }; response: void };
  'POST /change': { response: void };
  'GET /stream/:name': { line: { name: string } };
  'GET /file/:name': { file: true };
}

function addRoutes(routes: Routes<TestRoutes>): void {
  const read = (path: string) => ({ operationId: path, summary: path, writes: false });
  routes.json('GET /echo/:name', {
    ...read('/echo/:name'),
    params: named,
    response: named,
    handle: async ({ params }) => params,
  });
  routes.json('GET /choose', { ...read('/choose'), query: choice, handle: async () => undefined });
  routes.json('POST /ask', { ...read('/ask'), body: named, handle: async () => undefined });
  routes.json('POST /change', { ...read('/change'), writes: true, handle: () => assert.fail('it ran') });
  routes.stream('GET /stream/:name', {
    ...read('/stream/:name'),
    params: named,
    line: named,
    async *handle({ params, signal }) {
      if (params.name === 'early') throw denied;
      const end = Promise.withResolvers<void>();
      ends.push(end.promise);
      try {
        yield params;
        if (params.name === 'late') throw denied;
        for (; params.name === 'flood' && floodLines < 1000; floodLines++)
          yield { name: 'x'.repeat(100_000) };
        await once(signal, 'abort');
      } finally {
        end.resolve();
      }
    },
  });
  routes.download('GET /file/:name', {
    ...read('/file/:name'),
    params: named,
    contentTypes: ['text/csv'],
    handle: async ({ params }) => ({ fileName: params.name, contentType: 'text/csv', chunks: ['a', 'b'] }),
  });
}

const app = await buildServer(options, {
  access: await KafkaAccess.create(options),
  logger: createLogger({ level: 'error' }),
  resources: [addRoutes],
  pageFolder: 'dist/console',
});
const api = `${await app.listen({ ...options.listen })}/api/v1`;
after(() => app.close());

test('an open cluster is read-only on another address, unless writes are allowed', () => {
  const exposed = { ...options, readOnly: false, listen: { host: '0.0.0.0', port: 0 } };
  assert.match(readOnlyReason(exposed)!, /--allow-writes/);
  assert.equal(readOnlyReason({ ...exposed, allowWrites: true }), undefined);
  assert.match(readOnlyReason({ ...options, allowWrites: true })!, /--read-only/);
});

test('a read-only console refuses only the routes that write, and a large body gets its limit', async () => {
  const post = (path: string, name: string): Promise<Response> =>
    fetch(api + path, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ name }),
    });
  assert.equal((await post('/change', '')).status, 403);
  assert.equal((await post('/ask', '')).status, 204);
  const large = await app.inject({
    method: 'POST',
    url: '/api/v1/ask',
    body: { name: 'x'.repeat(bodyBytesMax) },
  });
  assert.equal(large.json<Problem>().detail, `The body has more than ${bodyBytesMax} bytes.`);
});

test('a refusal names the unknown field, the allowed values or the content type', async () => {
  const refusal = async (path: string, init?: RequestInit): Promise<string> => {
    const { status, detail } = (await (await fetch(api + path, init)).json()) as Problem;
    return `${status} ${detail}`;
  };
  assert.equal(await refusal('/choose?to=end&limt=1'), '400 querystring/limt is an unknown field');
  assert.equal(await refusal('/choose?to=first'), '400 querystring/to must be one of: start, end');
  assert.equal(
    await refusal('/ask', { method: 'POST', body: new URLSearchParams({ name: 'a' }) }),
    '415 A body needs Content-Type: application/json.',
  );
});

test('without the header for escaped names, a name that looks escaped means itself', async () => {
  for (const name of ['a/b', '~a/b', 'a~2Fb', '~a~2Fb', '~~7E'])
    assert.deepEqual(await (await fetch(`${api}/echo/${encodeURIComponent(name)}`)).json(), { name });
});

test('every name survives the path, and stays text in a header', async () => {
  const headers = { 'caudal-escaped-names': 'true' };
  for (const name of [
    '',
    '.',
    '..',
    '~',
    '~..',
    '~a',
    'a/b',
    'a\\b~',
    '~a~2Fb',
    '100%',
    '%2F',
    'a b?#;',
    '<b>é</b>',
  ])
    assert.deepEqual(await (await fetch(`${api}/echo/${segmentOf(name)}`, { headers })).json(), { name });
  const file = await fetch(`${api}/file/${segmentOf('a"\r\n.csv')}`);
  assert.equal(file.headers.get('content-disposition'), 'attachment; filename="a___.csv"');
  assert.equal(await file.text(), 'ab');
});

test('a Kafka error is the status of a stream before its first line, and its last line afterwards', async () => {
  const early = await fetch(`${api}/stream/early`);
  assert.equal(early.status, 403);
  assert.equal(((await early.json()) as Problem).kafkaErrorCode, 'TOPIC_AUTHORIZATION_FAILED');
  const late = await fetch(`${api}/stream/late`);
  assert.equal(late.headers.get('x-content-type-options'), 'nosniff');
  assert.match(await late.text(), /^\{"name":"late"\}\n\{"problem":.*"status":403.*\}\n$/);
});

test('a stream waits for a slow reader, streams are limited, and they end when their caller leaves', async () => {
  const leave = new AbortController();
  const responses = [await fetch(`${api}/stream/flood`, leave)];
  while (responses.length < streamsPerIdentityMax) responses.push(await fetch(`${api}/stream/idle`, leave));
  assert.ok(responses.every(({ ok }) => ok));
  assert.equal((await fetch(`${api}/stream/idle`)).status, 429);
  assert.ok(floodLines < 500, `${floodLines} lines`);
  leave.abort();
  await Promise.all(ends);
  await setImmediate();
  assert.equal((await fetch(`${api}/stream/late`)).status, 200);
});

// The compiler refuses a route that the table lacks, but it cannot see a route that nobody adds.
test('the server has each route of the table from which the page takes its calls', async (context) => {
  const table = readFileSync('console/api/routes.ts', 'utf8');
  const names = [...table.matchAll(/^ {2}'(.+)':/gm)].map((match) => match[1]!);
  assert.ok(names.includes('GET /topics'));
  const whole = await buildServer(options, {
    access: await KafkaAccess.create(options),
    logger: createLogger({ level: 'error' }),
    resources,
    pageFolder: 'dist/console',
  });
  context.after(() => whole.close());
  const missing = names.filter((name) => {
    const { method, path } = methodAndPath(name);
    return !whole.hasRoute({ method, url: `/api/v1${path}` });
  });
  assert.deepEqual(missing, []);
});
