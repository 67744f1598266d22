// Who may use the admin endpoint: the loopback rule, tokens with their roles, and the audit log. TLS is in test/process/admin/security.test.ts.

import assert from 'node:assert/strict';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';

import type { FastifyInstance, InjectOptions } from 'fastify';

import { removeFolder, temporaryFolder } from '../../test/support/process.ts';
import type { AuditEvent } from '../../common/port/audit.ts';
import type { BrokerView } from '../../common/admin-api/broker-view.ts';
import { silentLogger } from '../../common/port/logger.ts';
import { loopbackOnly } from './callers.ts';
import { loadFeatureRoutes } from '../process/feature-endpoints.ts';
import { buildAdmin } from './server.ts';
import { TokenFile } from './token-file.ts';

const folder = await temporaryFolder('tokens');
after(() => removeFolder(folder));
const path = join(folder, 'tokens');
const reading = 'reader-token-0123456789';
const changing = 'admin-token-0123456789';
const text = `# comment\n\nreader grafana ${reading}\r\n administrator ada ${changing}\n`;

const reports: number[] = [];
const view = {
  loadFeatureRoutes,
  version: '1',
  clusterId: 'c',
  nodeId: 1,
  absences: { report: async (broker: number) => void reports.push(broker) },
  control: {
    reportOwners: () => undefined,
    reset: async () => ({ dryRun: true, fencedMembers: 0, offsets: [] }),
  },
  metricsText: () => [],
  liveness: () => [],
  readiness: () => [],
} as unknown as BrokerView;

const read: InjectOptions = { url: '/v1/broker' };
const change: InjectOptions = { method: 'POST', url: '/v1/brokers/3/absence', body: { reason: 'gone' } };
const withToken = (request: InjectOptions, token: string): InjectOptions => ({
  ...request,
  headers: { authorization: `Bearer ${token}` },
});
const statusOf = async (app: FastifyInstance, request: InjectOptions): Promise<number> =>
  (await app.inject(request)).statusCode;

const audited: [string, AuditEvent][] = [];
writeFileSync(path, text);
const tokens = new TokenFile(path, silentLogger);
const guarded = await buildAdmin(view, silentLogger, {
  ...loopbackOnly,
  authenticates: true,
  callerOf: (token) => tokens.callerOf(token),
  audit: {
    denied: (event) => audited.push(['denied', event]),
    changed: (event) => audited.push(['changed', event]),
  },
});
const open = await buildAdmin(view, silentLogger);

test('without authentication, loopback addresses may do everything, but web pages may not', async () => {
  for (const remoteAddress of ['127.0.0.1', '127.8.9.1', '::1', '::ffff:127.0.0.1'])
    assert.equal(await statusOf(open, { ...change, remoteAddress }), 204, remoteAddress);
  assert.equal(await statusOf(open, { ...change, headers: { origin: 'https://evil.example' } }), 403);
  for (const host of ['evil.example:9644', 'localhost.evil.example', '127.0.0.1.evil.example'])
    assert.equal(await statusOf(open, { ...change, headers: { host } }), 403, host);
  for (const host of ['localhost', '127.0.0.1:9644', '[::1]:9644'])
    assert.equal(await statusOf(open, { ...change, headers: { host } }), 204, host);
});

test('without authentication, other addresses get health, metrics and the reason of a refusal', async () => {
  for (const remoteAddress of ['10.0.0.1', '::ffff:10.0.0.1', '2001:db8::1', '128.0.0.1']) {
    for (const url of ['/livez', '/readyz?verbose', '/metrics'])
      assert.equal(await statusOf(open, { url, remoteAddress }), 200, url);
    const refusal = await open.inject({
      ...read,
      remoteAddress,
      headers: { 'x-forwarded-for': '127.0.0.1' },
    });
    assert.equal(refusal.statusCode, 403);
    assert.match(refusal.json<{ detail: string }>().detail, /only loopback addresses.*admin\.token\.file/);
  }
});

test('a 403 says how to get in', async () => {
  const refusals: readonly (readonly [FastifyInstance, InjectOptions, RegExp])[] = [
    [
      open,
      { ...read, headers: { host: 'broker.example:9644' } },
      /Use localhost or an IP address in the URL/,
    ],
    [open, { ...read, headers: { origin: 'https://console.example' } }, /header Origin/],
    [open, { ...read, remoteAddress: '10.0.0.1' }, /from the broker's machine/],
  ];
  for (const [app, request, way] of refusals) {
    const { status, detail } = (await app.inject(request)).json<{ status: number; detail: string }>();
    assert.equal(status, 403);
    assert.match(detail, way);
    assert.match(detail, /admin\.token\.file.*"Authorization: Bearer TOKEN"/);
    // The line of the message is valid in a token file.
    const file = join(folder, 'suggested');
    writeFileSync(file, /the line "(.*?)"/.exec(detail)![1]!.replace('TOKEN', reading));
    assert.equal(new TokenFile(file, silentLogger).callerOf(reading)?.role, 'administrator');
  }
  const { detail } = (await guarded.inject(withToken(change, reading))).json<{ detail: string }>();
  assert.match(detail, /admin\.token\.file.*admin\.administrators/);
  audited.length = 0;
});

test('with tokens, each documented route but health and metrics refuses a caller without one, also on loopback', async () => {
  const { paths } = guarded.swagger() as { paths: Record<string, object> };
  const served: string[] = [];
  for (const [url, methods] of [...Object.entries(paths), ['/openapi.json', { get: {} }] as const])
    for (const method of Object.keys(methods)) {
      const reply = await guarded.inject({ method: method as 'get', url: url.replaceAll(/\{\w+\}/g, '1') });
      if (reply.statusCode === 401) assert.equal(reply.headers['www-authenticate'], 'Bearer');
      else served.push(url);
    }
  assert.deepEqual(served, ['/livez', '/readyz', '/metrics']);
  for (const url of ['/livez/../v1/broker', '/v1/broker?/livez', '/%761/broker'])
    assert.equal(await statusOf(guarded, { url }), 401, url);
});

test('a reader may read, and only an administrator may change; both are audited without their tokens', async () => {
  reports.length = audited.length = 0;
  assert.equal(await statusOf(guarded, withToken(read, reading)), 200);
  assert.equal(await statusOf(guarded, withToken(read, `${reading}x`)), 401);
  assert.equal(await statusOf(guarded, withToken(change, reading)), 403);
  assert.deepEqual(reports, []);
  assert.equal(await statusOf(guarded, withToken(change, changing)), 204);
  assert.deepEqual(reports, [3]);
  assert.deepEqual(
    audited.map(([kind, { principal, request }]) => `${kind} ${principal} ${request}`),
    [
      'denied User:ANONYMOUS GET /v1/broker',
      'denied User:grafana POST /v1/brokers/3/absence',
      'changed User:ada POST /v1/brokers/3/absence',
    ],
  );
  assert.doesNotMatch(JSON.stringify(audited), /0123456789/);
});

test('a report of group owners and a dry run are no changes for the audit log', async () => {
  audited.length = 0;
  const post = (url: string, body: object): Promise<number> =>
    statusOf(guarded, withToken({ method: 'POST', url, body }, changing));
  assert.equal(await post('/v1/group-owners', { owners: [] }), 200);
  assert.equal(await post('/v1/groups/planned/reset', { to: 'latest', dryRun: true }), 200);
  assert.equal(await post('/v1/groups/done/reset', { to: 'latest' }), 200);
  assert.deepEqual(
    audited.map(([, { request }]) => request),
    ['POST /v1/groups/done/reset'],
  );
});

test('a changed token file applies at once, and a missing or invalid one refuses all tokens', async () => {
  const statuses = (): Promise<number[]> =>
    Promise.all([reading, changing].map((token) => statusOf(guarded, withToken(read, token))));
  writeFileSync(path, `reader grafana ${reading}\n`);
  assert.deepEqual(await statuses(), [200, 401]);
  for (const [content, problem] of [
    [`${text}root bob ${reading}2`, 'line 5 must be "reader NAME TOKEN" or "administrator NAME TOKEN"'],
    [`${text}reader bob short`, 'line 5 has a token of fewer than 16 characters'],
    [`${text}administrator bob ${reading}`, 'line 5 has the token of an earlier line'],
  ] as const) {
    writeFileSync(path, content);
    assert.deepEqual(await statuses(), [401, 401]);
    assert.equal(tokens.problem, `${path}: ${problem}`);
  }
  rmSync(path);
  assert.deepEqual(await statuses(), [401, 401]);
  writeFileSync(path, text);
  assert.deepEqual(await statuses(), [200, 200]);
});
