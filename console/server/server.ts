/** Composes the HTTP server of the console: probes, the API with its OpenAPI document, and the page. */
import swagger, { type SwaggerOptions } from '@fastify/swagger';
import { fastify, type FastifyInstance } from 'fastify';

import { version } from '../../common/base/version.ts';
import { problemSchema } from '../../common/http/problem.ts';
import type { Logger } from '../../common/port/logger.ts';
import { checkBody, withBody } from './http/bodies.ts';
import { sendError } from './http/errors.ts';
import { checkHost, checkOrigin, safetyHeaders } from './http/guard.ts';
import { servePage } from './http/page-files.ts';
import { Routes } from './http/routes.ts';
import type { KafkaAccess } from './identity/kafka-access.ts';
import { Callers } from './identity/session-routes.ts';
import { providerOf } from './identity/single-sign-on.ts';
import * as limits from './limits.ts';
import type { ConsoleOptions } from './options.ts';
import type { Resource } from './resources.ts';
import { samplerOf } from './sampler/sampler.ts';

export interface ServerParts<Table> {
  readonly access: KafkaAccess;
  readonly logger: Logger;
  readonly resources: readonly Resource<Table>[];
  readonly pageFolder: string;
}

const probes = ['/livez', '/readyz'];

const documentation = (pathPrefix: string): SwaggerOptions => ({
  openapi: {
    openapi: '3.1.0',
    info: {
      title: 'Caudal console',
      version,
      description: [
        'Offsets are decimal strings. Times are milliseconds since 1970. Errors are problem details (RFC 9457).',
        'Names in paths are percent-encoded. A name that is empty, `.` or `..`, with any number of `~` before it, gets one more `~` in front.',
        'Some proxies decode `%2F`. For them, send the header `Caudal-Escaped-Names: true`, and write a name with `~` in front, and with `~2F`, `~5C` and `~7E` in place of slash, backslash and `~`: `team/app` is `~team~2Fapp`. With that header, a name that already has this form must be escaped too.',
        `Limits: ${limits.bodyBytesMax} bytes in a body, unless a route says otherwise; ${limits.requestsPerSecond} requests a second and ${limits.streamsPerIdentityMax} open streams for one user.`,
      ].join('\n\n'),
    },
    servers: [{ url: pathPrefix === '' ? '/' : pathPrefix }],
    components: {
      securitySchemes: {
        password: { type: 'http', scheme: 'basic' },
        token: { type: 'http', scheme: 'bearer' },
      },
    },
    security: [{ password: [] }, { token: [] }, {}],
  },
  stripBasePath: false,
  transform: ({ schema, url }) => ({ schema: withBody(schema), url }),
  refResolver: {
    buildLocalReference: ({ $id }, _base, _fragment, at) => (typeof $id === 'string' ? $id : `def-${at}`),
  },
});

/** Some proxies remove the prefix and some do not, so both forms work. */
function withoutPrefix(url: string, prefix: string): string {
  const rest = url.slice(prefix.length);
  if (!url.startsWith(prefix) || !/^(?:$|[/?])/.test(rest)) return url;
  return rest.startsWith('/') ? rest : `/${rest}`;
}

/** Builds the server. The caller makes it listen. */
export async function buildServer<Table>(
  options: ConsoleOptions,
  parts: ServerParts<Table>,
): Promise<FastifyInstance> {
  const { logger } = parts;
  const app = fastify({
    bodyLimit: limits.bodyBytesMax,
    requestTimeout: limits.requestTimeoutMs,
    http: { maxHeaderSize: limits.headerBytesMax },
    routerOptions: { maxParamLength: limits.pathParameterLengthMax },
    forceCloseConnections: true,
    trustProxy: options.trustedProxies.length > 0 && [...options.trustedProxies],
    // By default fastify silently removes unknown fields. A request could then do more than the caller wants.
    ajv: { customOptions: { removeAdditional: false } },
    rewriteUrl: ({ url = '/' }) => withoutPrefix(url, options.pathPrefix),
    frameworkErrors: (error, _, reply) => void sendError(reply.headers(safetyHeaders), error, logger),
  });
  app.server.maxConnections = limits.connectionsMax;
  // A form on another site can send text/plain without a CORS preflight, so the API does not accept that type.
  app.removeContentTypeParser('text/plain');
  app.setErrorHandler((error, _, reply) => sendError(reply, error, logger));
  app.addHook('onRequest', async (request, reply) => {
    reply.headers(safetyHeaders);
    if (probes.includes(request.url)) return;
    checkHost(request.headers.host ?? '', options);
    // A trusted proxy that replaces Host names the original in X-Forwarded-Host.
    checkHost(request.host, options);
  });
  const callers = new Callers(options, parts.access, await providerOf(options, logger), logger);
  // With a sign-in, the console has no identity of its own with which it could sample.
  app.addHook('onListen', async () => {
    if (callers.shared !== undefined) samplerOf(callers.shared).start();
  });
  app.addHook('onClose', async () => callers.close());
  await app.register(swagger, documentation(options.pathPrefix));
  app.addSchema(problemSchema);
  // The console is ready without the cluster: then its page says what is wrong.
  for (const path of probes) app.get(path, { schema: { hide: true } }, () => 'ok\n');
  await app.register(
    async (api) => {
      api.addHook('onRequest', async ({ headers, routeOptions }) => {
        if (!('isOpenToOtherSites' in routeOptions.config)) checkOrigin(headers, options);
      });
      api.addHook('preValidation', checkBody);
      api.get('/openapi.json', { schema: { hide: true } }, () => app.swagger());
      callers.addRoutes(api);
      const routes = new Routes<Table>(api, {
        options,
        logger,
        identify: (request) => callers.identify(request),
      });
      for (const addRoutes of parts.resources) addRoutes(routes);
    },
    { prefix: '/api/v1' },
  );
  servePage(app, parts.pageFolder, options.pathPrefix);
  return app;
}
