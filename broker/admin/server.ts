// The admin endpoint: an HTTP server on its own port, built with fastify. It is loaded on the first connection
// (admin-listener.ts), since loading takes half a second. It sees the broker only through BrokerView. Errors are problem details (RFC
// 9457). Details of internal errors are logged, but not sent to the client.

import type { Server } from 'node:net';

import {
  type Serializer,
  type SerializerFactory,
  SerializerSelector,
} from '@fastify/fast-json-stringify-compiler';
import swagger, { type SwaggerOptions } from '@fastify/swagger';
import type { FastifyError, FastifyInstance } from 'fastify';
import { fastify } from 'fastify';

import type { Logger } from '../../common/port/logger.ts';
import { problem, problemContentType, problemSchema } from '../../common/http/problem.ts';
import { registerAbsenceRoutes } from './absence-routes.ts';
import { type AdminSecurity, loopbackOnly } from './callers.ts';
import { changesTimeoutMsMax, registerChangesRoutes } from './changes-routes.ts';
import { type LoadedServer, nextStep } from '../http/late-listener.ts';
import { serveOn } from '../http/serve-on.ts';
import { registerGroupControlRoutes } from './group-control-routes.ts';
import { registerGroupRoutes } from './group-routes.ts';
import { guard, type SecureConnections } from './guard.ts';
import { registerOverviewRoute } from './overview-route.ts';
import { registerRoutes } from './routes.ts';
import { registerSafetyRoutes } from './safety-routes.ts';
import { registerSettingsRoutes } from './settings-routes.ts';
import type { BrokerView } from '../../common/admin-api/broker-view.ts';

export type AdminRoutes = (app: FastifyInstance, view: BrokerView) => void;

export interface AdminView extends BrokerView {
  /** The descriptors that are reserved for this port. */
  readonly descriptors?: number;
  /** Further routes. They get the same guard and the same documentation as the others. */
  readonly loadFeatureRoutes?: () => Promise<readonly AdminRoutes[]>;
}

/** Default limit for request bodies. Routes with larger bodies set their own limit. */
const bodyBytesMax = 16 * 1024;
/** Enough for a group id with every byte percent-encoded (three characters). */
const pathParameterLengthMax = 4096;
const headerBytesMax = 256 * 1024;
/** Enough for scrapers, probes and a console. Each connection uses about 50 kB. */
const connectionsMax = 256;
const requestTimeoutMs = 30_000;
const keepAliveMs = 65_000;

function setErrorHandlers(app: FastifyInstance, logger: Logger): void {
  app.setNotFoundHandler(async (request, reply) => {
    const detail = `${request.method} ${request.url} does not exist.`;
    await reply
      .code(404)
      .type(problemContentType)
      .send(problem(404, detail, request.url));
  });
  app.setErrorHandler(async (error: FastifyError, request, reply) => {
    const status = error.statusCode ?? 500;
    if (status >= 500) logger.error('admin request failed', { url: request.url, error });
    const detail = status >= 500 ? 'Internal error. See the log of the broker.' : error.message;
    await reply
      .code(status)
      .type(problemContentType)
      .send(problem(status, detail, request.url));
  });
}

/** Compiles the serializer of a response at its first use. Fastify would compile all of them in one step, which takes a third of the loading. */
const lateSerializers: SerializerFactory = (schemas, options) => {
  const compile = SerializerSelector()(schemas, options);
  return (response) => {
    let serialize: Serializer | undefined;
    return (body) => (serialize ??= compile(response))(body);
  };
};

const describedAs = (version: string): SwaggerOptions => ({
  openapi: {
    openapi: '3.1.0',
    info: {
      title: 'Caudal admin',
      version,
      description: 'Health, metrics, changes and groups of one broker, and the safety of its cluster.',
    },
    // Health and metrics need no token, nor do loopback addresses without authentication.
    components: { securitySchemes: { token: { type: 'http', scheme: 'bearer' } } },
    security: [{ token: [] }, {}],
    tags: [
      { name: 'health' },
      { name: 'metrics' },
      { name: 'broker' },
      { name: 'changes' },
      { name: 'groups' },
      { name: 'safety' },
    ],
  },
  refResolver: {
    buildLocalReference: ({ $id }, _base, _fragment, i) => (typeof $id === 'string' ? $id : `def-${i}`),
  },
});

/** Builds the server without a socket. */
export async function buildAdmin(
  view: AdminView,
  logger: Logger,
  security: AdminSecurity = loopbackOnly,
  connections: SecureConnections = new WeakMap(),
): Promise<FastifyInstance> {
  const featureRoutes = (await view.loadFeatureRoutes?.()) ?? [];
  await nextStep();
  const app = fastify({
    logger: false,
    bodyLimit: bodyBytesMax,
    requestTimeout: requestTimeoutMs,
    // A connection is idle while its request waits for a change.
    connectionTimeout: changesTimeoutMsMax + requestTimeoutMs,
    keepAliveTimeout: keepAliveMs,
    // A URL may contain many group names.
    http: { maxHeaderSize: headerBytesMax },
    forceCloseConnections: true,
    ajv: {
      customOptions: {
        // By default fastify silently removes unknown fields. A request could then do more than the caller wants.
        removeAdditional: false,
        // A test checks the schemas against the meta-schema. Here that would be a third of the longest step.
        validateSchema: false,
      },
    },
    schemaController: { compilersFactory: { buildSerializer: lateSerializers } },
    routerOptions: { maxParamLength: pathParameterLengthMax },
    return503OnClosing: true,
  });
  await nextStep();
  setErrorHandlers(app, logger);
  guard(app, security, connections);
  await app.register(swagger, describedAs(view.version));
  await nextStep();
  app.addSchema(problemSchema);
  // Routes must be registered after the swagger plugin, which documents them.
  await app.register((scope, _, done) => {
    registerRoutes(scope, view);
    registerChangesRoutes(scope, view);
    registerGroupRoutes(scope, view);
    registerGroupControlRoutes(scope, view);
    registerSafetyRoutes(scope, view);
    registerSettingsRoutes(scope, view);
    registerOverviewRoute(scope, view);
    registerAbsenceRoutes(scope, view);
    for (const register of featureRoutes) register(scope, view);
    scope.get('/openapi.json', { schema: { hide: true } }, () => app.swagger());
    done();
  });
  await nextStep();
  await app.ready();
  return app;
}

/** Starts to serve on the port that `bound` already has. */
export async function takeOver(
  view: AdminView,
  bound: Server,
  logger: Logger,
  security?: AdminSecurity,
): Promise<LoadedServer> {
  const connections: SecureConnections = new WeakMap();
  const app = await buildAdmin(view, logger, security, connections);
  return serveOn(app, bound, {
    handshake: security?.handshake,
    connections,
    connectionsMax: Math.min(connectionsMax, view.descriptors ?? Infinity),
  });
}
