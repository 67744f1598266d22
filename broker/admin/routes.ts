// Read-only routes of the admin endpoint: health, metrics, and the identity of this broker.

import { Readable } from 'node:stream';

import type { FastifyInstance, FastifyReply } from 'fastify';
import { type TInteger, type TOptional, Type } from 'typebox';

import type { BrokerView, HealthCheck, HealthState } from '../../common/admin-api/broker-view.ts';
import { systemTimers } from '../../common/os/timers.ts';

const stateSchema = Type.Union([Type.Literal('ok'), Type.Literal('degraded'), Type.Literal('failed')], {
  description: 'degraded: the broker serves requests, but needs attention.',
});

const figure = (description: string): TOptional<TInteger> => Type.Optional(Type.Integer({ description }));

const restoreSchema = Type.Object(
  {
    phase: Type.String({ description: 'planning, cloning or downloading.' }),
    doneBytes: figure('Includes the work of earlier starts.'),
    totalBytes: figure('The bytes of this step on this node.'),
    bytesPerSecond: figure('The mean of the last minute. Missing if no byte has arrived in that time.'),
    remainingMs: figure('The time that the rest takes at this rate.'),
    neededBytes: figure('The free space that the rest of the download needs.'),
    freeBytes: figure('The free space of the volume.'),
    volumeBytes: figure('The size of its file system.'),
    wait: Type.Optional(
      Type.Object({
        reason: Type.String({
          description: 'space, confirmation, credentials, denied, throttled or unavailable.',
        }),
        message: Type.String(),
      }),
    ),
  },
  { description: 'Only while the start of the broker restores from a bucket.' },
);

const healthSchema = Type.Object(
  {
    state: stateSchema,
    checks: Type.Array(
      Type.Object({
        name: Type.String(),
        state: stateSchema,
        reason: Type.String({ description: 'Description of the problem; empty if there is none.' }),
        restartHelps: Type.Optional(
          Type.Boolean({ description: 'True if only a restart can fix the problem.' }),
        ),
        restore: Type.Optional(restoreSchema),
      }),
    ),
  },
  { $id: 'Health' },
);

const brokerSchema = Type.Object(
  { nodeId: Type.Integer(), clusterId: Type.String(), version: Type.String() },
  { $id: 'Broker' },
);

const prometheusContentType = 'text/plain; version=0.0.4; charset=utf-8';

/** The metrics text. Yields to the event loop between its pieces. */
async function* metricsPieces(view: BrokerView): AsyncGenerator<string> {
  for (const piece of view.metricsText()) {
    yield piece;
    await systemTimers.budget.nextSlice();
  }
}

function worstOf(checks: readonly HealthCheck[]): HealthState {
  if (checks.some(({ state }) => state === 'failed')) return 'failed';
  return checks.some(({ state }) => state === 'degraded') ? 'degraded' : 'ok';
}

async function sendHealth(reply: FastifyReply, checks: readonly HealthCheck[]): Promise<void> {
  const state = worstOf(checks);
  await reply
    .code(state === 'failed' ? 503 : 200)
    .header('cache-control', 'no-store')
    .send({ state, checks });
}

const healthRoute = (operationId: string, summary: string): object => ({
  operationId,
  summary,
  tags: ['health'],
  response: {
    200: { ...Type.Ref('Health'), description: 'All checks are ok or degraded.' },
    503: {
      ...Type.Ref('Health'),
      description: 'A check has failed; see its reason.',
    },
  },
});

export function registerRoutes(app: FastifyInstance, view: BrokerView): void {
  app.addSchema(healthSchema);
  app.addSchema(brokerSchema);
  app.get(
    '/livez',
    { schema: healthRoute('getLiveness', 'Liveness: does the process work without a restart?') },
    (_, reply) => sendHealth(reply, view.liveness()),
  );
  app.get(
    '/readyz',
    { schema: healthRoute('getReadiness', 'Readiness: can clients use this broker?') },
    (_, reply) => sendHealth(reply, view.readiness()),
  );
  const metricsSchema = {
    operationId: 'getMetrics',
    summary: 'Metrics in the text format of Prometheus, version 0.0.4',
    tags: ['metrics'],
    produces: ['text/plain'],
    response: { 200: { type: 'string', description: 'One line per series.' } },
  };
  app.get('/metrics', { schema: metricsSchema }, async (_, reply) => {
    await reply
      .header('content-type', prometheusContentType)
      .header('cache-control', 'no-store')
      .send(Readable.from(metricsPieces(view)));
  });
  const brokerRoute = {
    operationId: 'getBroker',
    summary: 'Identity of this broker',
    tags: ['broker'],
    response: { 200: { ...Type.Ref('Broker'), description: 'Node id, cluster id and version.' } },
  };
  app.get('/v1/broker', { schema: brokerRoute }, () => ({
    nodeId: view.nodeId,
    clusterId: view.clusterId,
    version: view.version,
  }));
}
