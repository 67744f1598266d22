// The admin endpoint: health with reasons and status codes, metrics in pieces, the OpenAPI document, and errors as problem
// details. Most tests run without a socket, a few with a real one.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';

import { fastify } from 'fastify';

import { withoutIpv6 } from '../../test/support/without-ipv6.ts';
import { MetricRegistry } from '../../common/base/metrics.ts';
import { partitionMetrics, topicMetrics } from '../observe/tables/broker-metrics.ts';
import { prometheusText } from '../../common/telemetry/prometheus.ts';
import type { LogFields, Logger } from '../../common/port/logger.ts';
import { silentLogger } from '../../common/port/logger.ts';
import { ListenError } from '../../common/port/network.ts';
import type { SafetyView } from '../../common/admin-api/safety-view.ts';
import { openAdminListener } from './admin-listener.ts';
import { AbsenceRefusal } from '../../common/admin-api/absence-control.ts';
import { loadFeatureRoutes } from '../process/feature-endpoints.ts';
import { type AdminView, buildAdmin } from './server.ts';
import type { BrokerView, HealthCheck } from '../../common/admin-api/broker-view.ts';

const ok: HealthCheck = { name: 'loop', state: 'ok', reason: '' };
const full: HealthCheck = {
  name: 'disk /data',
  state: 'degraded',
  reason: 'no space left: writes are refused',
};
const offline: HealthCheck = {
  name: 'disk /data',
  state: 'degraded',
  reason: 'writing failed',
  restartHelps: true,
};
const loading: HealthCheck = { name: 'log', state: 'failed', reason: 'recovering: 3 of 90 partitions' };

function viewOf(parts: Partial<BrokerView>): AdminView {
  return {
    loadFeatureRoutes,
    version: '1.2.3',
    clusterId: 'cluster-a',
    nodeId: 7,
    changes: undefined,
    groups: undefined,
    control: undefined,
    absences: undefined,
    metricsText: () => [],
    liveness: () => [ok],
    settingsProblems: () => [],
    bucket: () => undefined,
    validationFindings: () => undefined,
    overview: () => Promise.resolve(undefined),
    safety: () => Promise.resolve(undefined),
    readiness: () => [ok],
    ...parts,
  };
}

test('health returns 200 for ok and degraded, and 503 for failed, with all reasons', async () => {
  let checks: readonly HealthCheck[] = [ok];
  const app = await buildAdmin(viewOf({ readiness: () => checks }), silentLogger);
  const get = async (path: string): Promise<{ status: number; body: unknown }> => {
    const reply = await app.inject(path);
    assert.match(String(reply.headers['content-type']), /^application\/json/);
    assert.equal(reply.headers['cache-control'], 'no-store');
    return { status: reply.statusCode, body: reply.json() };
  };
  assert.deepEqual(await get('/readyz'), { status: 200, body: { state: 'ok', checks: [ok] } });
  checks = [ok, full];
  assert.deepEqual(await get('/readyz'), { status: 200, body: { state: 'degraded', checks } });
  checks = [ok, offline];
  assert.deepEqual(await get('/readyz'), { status: 200, body: { state: 'degraded', checks } });
  checks = [ok, full, loading];
  assert.deepEqual(await get('/readyz'), { status: 503, body: { state: 'failed', checks } });
  assert.deepEqual(await get('/livez'), { status: 200, body: { state: 'ok', checks: [ok] } });
  await app.close();
});

test('returns the identity of the broker', async () => {
  const app = await buildAdmin(viewOf({}), silentLogger);
  assert.deepEqual((await app.inject('/v1/broker')).json(), {
    nodeId: 7,
    clusterId: 'cluster-a',
    version: '1.2.3',
  });
  assert.equal((await app.inject({ method: 'HEAD', url: '/livez' })).statusCode, 200);
  await app.close();
});

test('tells if brokers may stop and if everything is replicated, with the problems', async () => {
  const problems = [{ kind: 'under-min-isr', count: 1, names: ['orders-0'] }];
  const brokerProblems = [
    { broker: 3, cause: 'wrong-clock', isDemoted: false, forMs: 9, message: 'Wrong.', detail: '' },
  ];
  const safety: SafetyView = {
    brokerProblems: () => brokerProblems,
    lossesWithout: (nodes) => (nodes.has(2) && nodes.has(5) ? problems : []),
    waitHelps: (nodes) => nodes.has(5),
    missingParts: () => [],
  };
  let isStarting = true;
  const app = await buildAdmin(
    viewOf({ safety: () => Promise.resolve(isStarting ? undefined : safety) }),
    silentLogger,
  );
  const get = async (path: string): Promise<unknown> => (await app.inject(`/v1/safety/${path}`)).json();
  assert.equal((await app.inject('/v1/safety/recovered')).statusCode, 503);
  isStarting = false;
  assert.deepEqual(await get('recovered'), { recovered: true, problems: [], brokerProblems });
  assert.deepEqual(await get('stop?broker=2'), {
    safe: true,
    waitHelps: false,
    problems: [],
    brokerProblems,
  });
  assert.deepEqual(await get('stop?broker=2,5'), { safe: false, waitHelps: true, problems, brokerProblems });
  for (const query of ['', '?broker=', '?broker=a', '?broker=1,'])
    assert.equal((await app.inject(`/v1/safety/stop${query}`)).statusCode, 400, query);
  await app.close();
});

test('checks settings like a start of the broker, and rejects values that are not strings', async () => {
  const asked: unknown[] = [];
  const settingsProblems = (settings: Readonly<Record<string, string>>): string[] => {
    asked.push(settings);
    return ['file: no such setting'];
  };
  const app = await buildAdmin(viewOf({ settingsProblems }), silentLogger);
  const check = (payload: object) => app.inject({ method: 'POST', url: '/v1/settings/check', payload });
  const settings = { 'log.retention.hours': '1', 'num.partitions': '3' };
  assert.deepEqual((await check({ settings })).json(), { problems: ['file: no such setting'] });
  assert.deepEqual(asked, [settings]);
  assert.equal((await check({ settings: { 'log.dirs': { a: 1 } } })).statusCode, 400);
  assert.equal((await check({})).statusCode, 400);
  await app.close();
});

test('docs/reference/admin-api.md names exactly the routes that exist', async () => {
  const app = await buildAdmin(viewOf({}), silentLogger);
  const { paths } = (await app.inject('/openapi.json')).json<{ paths: Record<string, object> }>();
  const routes = Object.entries(paths).flatMap(([path, methods]) =>
    Object.keys(methods).map((method) => `${method.toUpperCase()} ${path}`),
  );
  const page = readFileSync(new URL('../../docs/reference/admin-api.md', import.meta.url), 'utf8');
  const named = page.match(/(?<=`)[A-Z]+ \/[^`]+(?=`)/g);
  assert.deepEqual(new Set(named), new Set([...routes, 'GET /openapi.json']));
});

// The server leaves this check out, because it would lengthen its load.
test('the schemas of all requests obey the meta-schema', async () => {
  type Typed = { schema: object };
  type Operation = { parameters?: Typed[]; requestBody?: { content: Record<string, Typed> } };
  const app = await buildAdmin(viewOf({}), silentLogger);
  const { paths } = (await app.inject('/openapi.json')).json<{
    paths: Record<string, Record<string, Operation>>;
  }>();
  const schemas = Object.values(paths)
    .flatMap((operations) => Object.values(operations))
    .flatMap(({ parameters = [], requestBody }) => [
      ...parameters,
      ...Object.values(requestBody?.content ?? {}),
    ])
    .map(({ schema }) => schema);
  const compile = async (fields: readonly object[]) => {
    const body = { type: 'object', properties: Object.fromEntries(fields.entries()) };
    await fastify()
      .post('/', { schema: { body } }, () => '')
      .ready();
  };
  assert.ok(schemas.length > 0);
  await compile(schemas);
  await assert.rejects(compile([{ type: 'string', minLength: -1 }]), /schema is invalid/);
});

test('the OpenAPI document describes each route and has no dangling references', async () => {
  const app = await buildAdmin(viewOf({}), silentLogger);
  const document = (await app.inject('/openapi.json')).json<{
    openapi: string;
    info: { version: string };
    paths: Record<string, { get: { operationId: string; responses: Record<string, object> } }>;
    components: { schemas: Record<string, object> };
  }>();
  assert.equal(document.openapi, '3.1.0');
  assert.equal(document.info.version, '1.2.3');
  assert.deepEqual(Object.keys(document.paths), [
    '/livez',
    '/readyz',
    '/metrics',
    '/v1/broker',
    '/v1/changes',
    '/v1/groups',
    '/v1/group-owners',
    '/v1/groups/{group}/reset',
    '/v1/groups/{group}/rebalance',
    '/v1/safety/stop',
    '/v1/safety/recovered',
    '/v1/settings/check',
    '/v1/brokers',
    '/v1/brokers/{broker}/absence',
    '/v1/bucket',
    '/v1/schema-validation',
  ]);
  assert.deepEqual(Object.keys(document.paths['/readyz']?.get.responses ?? {}), ['200', '503']);
  const references = [...JSON.stringify(document).matchAll(/"\$ref":"#\/components\/schemas\/([^"]+)"/g)];
  assert.ok(references.length >= 3);
  for (const [, name = ''] of references) assert.ok(document.components.schemas[name], name);
  await app.close();
});

test('returns errors as problem details, and logs internal errors without sending their details', async () => {
  const lines: [string, LogFields | undefined][] = [];
  const logger: Logger = { ...silentLogger, error: (message, fields) => lines.push([message, fields]) };
  const broken = viewOf({
    readiness: () => {
      throw new Error('secret path /var/x');
    },
  });
  const app = await buildAdmin(broken, logger);
  const missing = await app.inject('/nope?a=1');
  assert.equal(missing.statusCode, 404);
  assert.match(String(missing.headers['content-type']), /^application\/problem\+json/);
  assert.deepEqual(missing.json(), {
    type: 'about:blank',
    title: 'Not Found',
    status: 404,
    detail: 'GET /nope?a=1 does not exist.',
    instance: '/nope?a=1',
  });
  assert.equal((await app.inject({ method: 'POST', url: '/livez' })).statusCode, 404);
  const big = await app.inject({
    method: 'POST',
    url: '/livez',
    payload: 'x'.repeat(100_000),
    headers: { 'content-type': 'application/json' },
  });
  assert.ok(big.statusCode === 404 || big.statusCode === 413);
  const failed = await app.inject('/readyz');
  assert.equal(failed.statusCode, 500);
  assert.doesNotMatch(failed.body, /secret/);
  assert.equal(lines.length, 1);
  assert.match(String(lines[0]?.[1]?.['error']), /secret path/);
  await app.close();
});

test('serves the metrics of 10,000 partitions over a socket, and the event loop runs in between', async () => {
  const metrics = new MetricRegistry(1000);
  metrics.cell(topicMetrics.bytesIn, ['orders']).add(12);
  metrics.observe(partitionMetrics.currentOffset, function* () {
    for (let i = 0; i < 10_000; i++) yield [['orders', String(i)], i];
  });
  const server = await openAdminListener(
    viewOf({ metricsText: () => prometheusText(metrics) }),
    { host: '127.0.0.1', port: 0 },
    silentLogger,
  );
  assert.notEqual(server.port, 0);
  let turns = 0;
  let reading = true;
  const turn = (): void => {
    turns++;
    if (reading) setImmediate(turn);
  };
  setImmediate(turn);
  const reply = await fetch(`http://127.0.0.1:${server.port}/metrics`);
  const text = await reply.text();
  reading = false;
  assert.equal(reply.headers.get('content-type'), 'text/plain; version=0.0.4; charset=utf-8');
  assert.match(text, /^kafka_server_brokertopicmetrics_bytesin_total\{topic="orders"\} 12$/m);
  assert.match(text, /^kafka_topic_partition_current_offset\{topic="orders",partition="9999"\} 9999$/m);
  assert.ok(turns > 10, `${turns} turns`);
  await server.close();
  await assert.rejects(fetch(`http://127.0.0.1:${server.port}/livez`), { message: 'fetch failed' });
});

test('open rejects with address-in-use when the port is taken', async () => {
  const server = await openAdminListener(viewOf({}), { host: '127.0.0.1', port: 0 }, silentLogger);
  await assert.rejects(
    openAdminListener(viewOf({}), { host: '127.0.0.1', port: server.port }, silentLogger),
    (error: ListenError) => error instanceof ListenError && error.code === 'address-in-use',
  );
  await server.close();
});

test('an empty host means all IPv4 addresses on a kernel without IPv6', async (context) => {
  const bound = await withoutIpv6(context);
  const server = await openAdminListener(viewOf({}), { host: '', port: 0 }, silentLogger);
  context.after(() => server.close());
  assert.deepEqual(bound, ['0.0.0.0']);
  assert.equal((await fetch(`http://${server.host}:${server.port}/livez`)).status, 200);
});

test('an absence is reported with its reason; unknown reasons and brokers are refused', async () => {
  const reports: [number, string][] = [];
  const absences = {
    report: async (broker: number, reason: string) => {
      if (broker > 3) throw new AbsenceRefusal('unknown-broker', 'Broker 4 is not registered.');
      reports.push([broker, reason]);
    },
  };
  const app = await buildAdmin(viewOf({ absences }), silentLogger);
  const post = async (broker: string, payload: object): Promise<number> =>
    (await app.inject({ method: 'POST', url: `/v1/brokers/${broker}/absence`, payload })).statusCode;
  assert.equal(await post('2', { reason: 'volume-lost' }), 204);
  assert.deepEqual(reports, [[2, 'volume-lost']]);
  assert.equal(await post('2', { reason: 'asleep' }), 400);
  assert.equal(await post('x', { reason: 'gone' }), 400);
  assert.equal(await post('4', { reason: 'gone' }), 404);
  await app.close();
  const starting = await buildAdmin(viewOf({}), silentLogger);
  const { statusCode } = await starting.inject({
    method: 'POST',
    url: '/v1/brokers/2/absence',
    payload: { reason: 'gone' },
  });
  assert.equal(statusCode, 503);
  await starting.close();
});
