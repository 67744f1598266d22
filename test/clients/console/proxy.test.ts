/** The console behind a real nginx. The block `location` and the flags of the console come from docs/operate/console.md. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { type IncomingMessage, request, type RequestOptions } from 'node:http';
import { text } from 'node:stream/consumers';
import { after, before, describe, test, type TestContext } from 'node:test';

import type { FastifyInstance } from 'fastify';
import { Type } from 'typebox';

import { createLogger } from '../../../common/telemetry/logs.ts';
import { segmentOf } from '../../../console/api/names.ts';
import { schema } from '../../../console/api/schema.ts';
import { HttpError } from '../../../console/server/http/errors.ts';
import type { Routes } from '../../../console/server/http/routes.ts';
import { KafkaAccess } from '../../../console/server/identity/kafka-access.ts';
import { produceBodyBytesMax } from '../../../console/server/limits.ts';
import type { ConsoleOptions } from '../../../console/server/options.ts';
import { buildServer } from '../../../console/server/server.ts';
import { caudalCommand } from '../../support/caudal.ts';
import { basic, type ConsoleProcess, startConsole } from '../../support/console/console.ts';
import { type SecuredBroker, startSecuredBroker } from '../../support/console/secured.ts';
import { run } from '../../support/process.ts';
import { type Nginx, skipWithoutNginx, startNginx } from '../../support/programs/nginx.ts';

const skip = await skipWithoutNginx();
const page = readFileSync('docs/operate/console.md', 'utf8');
const [, flags = '', block = ''] = /caudal console -b \S+ (.*)\n```\n\n```nginx\n([^`]*)```/.exec(page)!;
const documented = (port: number | string): string => block.replace(':8080', `:${port}`);

/** `path` is below /api/v1. */
async function call(
  port: number,
  path: string,
  options: RequestOptions = {},
  body?: string,
): Promise<IncomingMessage> {
  const headers = {
    host: 'tools.example.com',
    'content-type': 'application/json',
    ...(options.headers as object),
  };
  const sent = request({
    ...options,
    host: '127.0.0.1',
    port,
    path: `/kafka/api/v1${path}`,
    headers,
    agent: false,
  });
  const [response] = (await once(sent.end(body), 'response')) as [IncomingMessage];
  return response;
}

const statusOf = async (...args: Parameters<typeof call>): Promise<number | undefined> =>
  (await call(...args)).resume().statusCode;

describe('with the documented flags', { skip }, () => {
  let secured: SecuredBroker;
  let running: ConsoleProcess;
  let nginx: Nginx;
  let direct: number;
  before(async () => {
    secured = await startSecuredBroker();
    running = await startConsole(secured.broker, { args: [...secured.args, ...flags.split(' ')] });
    direct = Number(new URL(running.url).port);
    nginx = await startNginx(documented(direct));
  });
  after(() => Promise.all([nginx.stop(), running.stop(), secured.remove()]));

  const signIn = (port: number, password: string, options: RequestOptions): Promise<number | undefined> =>
    statusOf(port, '/session', { ...options, method: 'POST' }, JSON.stringify({ username: 'ann', password }));
  const untilLogged = (message: string, address: string): Promise<void> =>
    running.until(() => running.err.some((line) => line.includes(message) && line.includes(address)));

  test('a foreign host name is refused', async () => {
    assert.equal(await statusOf(nginx.port, '/session'), 200);
    assert.equal(await statusOf(nginx.port, '/session', { headers: { host: 'other.example' } }), 403);
    // Some proxies replace Host, and name the original in this header.
    const headers = { host: '127.0.0.1', 'x-forwarded-host': 'other.example' };
    assert.equal(await statusOf(direct, '/session', { headers }), 403);
  });

  test('wrong passwords slow only the address that sent them, whichever address it claims', async () => {
    const guesses = Array.from({ length: 8 }, (_, at) =>
      signIn(nginx.port, `wrong-${at}`, {
        localAddress: '127.0.0.2',
        headers: { 'x-forwarded-for': `192.0.2.${at}` },
      }),
    );
    assert.deepEqual(new Set(await Promise.all(guesses)), new Set([401, 429]));
    assert.equal(await signIn(nginx.port, 'ann-secret', { localAddress: '127.0.0.3' }), 200);
    const headers = basic('ann', 'ann-secret');
    assert.equal(await statusOf(nginx.port, '/cluster', { localAddress: '127.0.0.4', headers }), 200);
    await untilLogged('sign-in failed', '127.0.0.2');
    await untilLogged('signed in', '127.0.0.3');
  });

  test('X-Forwarded-For counts only from a named proxy, and without the port that some proxies add', async () => {
    const headers = { 'x-forwarded-for': '192.0.2.77:50123' };
    assert.equal(await signIn(direct, 'ann-secret', { localAddress: '127.0.0.5', headers }), 200);
    await untilLogged('signed in', '127.0.0.5');
    assert.equal(await signIn(direct, 'ann-secret', { headers }), 200);
    await untilLogged('signed in', '"192.0.2.77"');
  });

  test('the largest request passes', async () => {
    const body = '{"records":[{"value":{"text":"a"}}]}'.padEnd(produceBodyBytesMax);
    const options = { method: 'POST', headers: basic('admin', 'admin-secret') };
    assert.equal(await statusOf(nginx.port, '/topics/none/records', options, body), 404);
  });
});

test('a trusted proxy must be an IP address or a range', async () => {
  for (const wrong of ['nginx', '10.0.0.0/33', '0.0.0.0/0']) {
    const { code, stderr } = await run(caudalCommand, ['console', '--trusted-proxies', `::1,${wrong}`]);
    assert.equal(code, 2);
    assert.match(stderr, /must be a list of IP addresses or ranges/);
  }
});

const options: ConsoleOptions = {
  bootstrap: [],
  settings: new Map(),
  timeoutMs: 1000,
  listen: { host: '127.0.0.1', port: 0 },
  allowWrites: false,
  readOnly: true,
  pathPrefix: '/kafka',
  publicUrl: new URL('https://tools.example.com/kafka'),
  allowedHosts: [],
  trustedProxies: [],
};

interface TestRoutes {
  'GET /echo/:name': { response: { name: string } };
  'GET /file': { file: true };
}

interface ProxiedServer {
  readonly port: number;
  readonly app: FastifyInstance;
  /** The download sends its first line, and then waits for this promise. */
  readonly rest: PromiseWithResolvers<string>;
}

/** The server of the console with two routes of this test, behind the block that `edit` returns. */
async function proxied(context: TestContext, edit: (block: string) => string): Promise<ProxiedServer> {
  const rest = Promise.withResolvers<string>();
  const named = schema(Type.Object({ name: Type.String() }));
  const read = (path: string) => ({ operationId: path, summary: path, writes: false });
  async function* chunks(): AsyncGenerator<string> {
    yield 'first\n';
    yield await rest.promise;
  }
  const addRoutes = (routes: Routes<TestRoutes>): void => {
    routes.json('GET /echo/:name', {
      ...read('/echo/:name'),
      params: named,
      response: named,
      handle: async ({ params }) => params,
    });
    routes.download('GET /file', {
      ...read('/file'),
      contentTypes: ['text/csv'],
      handle: async () => ({ fileName: 'a.csv', contentType: 'text/csv', chunks: chunks() }),
    });
  };
  const app = await buildServer(options, {
    access: await KafkaAccess.create(options),
    logger: createLogger({ level: 'error' }),
    resources: [addRoutes],
    pageFolder: 'dist/console',
  });
  const nginx = await startNginx(edit(documented(new URL(await app.listen({ ...options.listen })).port)));
  context.after(() => Promise.all([nginx.stop(), app.close()]));
  return { port: nginx.port, app, rest };
}

const unchanged = (directives: string): string => directives;
/** The default of nginx before 1.29.7. */
const withHttp10 = (directives: string): string =>
  directives.replace('proxy_http_version 1.1', 'proxy_http_version 1.0');
const fail = ({ rest }: ProxiedServer): void => rest.reject(new HttpError(503, 'The broker is down.'));

for (const [situation, edit, interrupt] of [
  ['a broker fails', unchanged, fail],
  [
    'the process of the console dies',
    unchanged,
    ({ app }: ProxiedServer) => app.server.closeAllConnections(),
  ],
  ['a broker fails, and the proxy uses HTTP/1.0', withHttp10, fail],
  ['the console stops, and the proxy uses HTTP/1.0', withHttp10, ({ app }: ProxiedServer) => app.close()],
] as const)
  test(`a download ends with an error if ${situation}`, { skip }, async (context) => {
    const server = await proxied(context, edit);
    const response = await call(server.port, '/file');
    assert.equal(response.statusCode, 200);
    await Promise.all([assert.rejects(text(response), { code: 'ECONNRESET' }), interrupt(server)]);
  });

test('a download is whole through a proxy that uses HTTP/1.0', { skip }, async (context) => {
  const { port, rest } = await proxied(context, withHttp10);
  rest.resolve('second\n');
  assert.equal(await text(await call(port, '/file')), 'first\nsecond\n');
});

test('every name survives a proxy that decodes the path to remove the prefix', { skip }, async (context) => {
  const { port } = await proxied(context, (directives) => directives.replace(/(proxy_pass \S+);/, '$1/;'));
  const headers = { 'caudal-escaped-names': 'true' };
  for (const name of ['team/app', '/a//b/../c/', 'a\\b', '..', '~a~2Fb', '50%2F ?#;+é'])
    assert.deepEqual(JSON.parse(await text(await call(port, `/echo/${segmentOf(name)}`, { headers }))), {
      name,
    });
});
