// Decides who may send a request to the admin endpoint, before its body is read. Refusals and changes go to the audit log.
//
// - Health and metrics are open to all.
// - All other GET and HEAD requests need the role reader. Any other method needs the role administrator, so a new route is protected.
// - Without configured authentication, loopback addresses are administrators, and no other caller has a role.
// - With TLS, a token counts only on an encrypted connection.

import { BlockList, isIPv6, type Socket } from 'node:net';

import type { FastifyInstance, FastifyRequest } from 'fastify';

import { anonymous, principalText } from '../base/principal.ts';
import type { AuditEvent } from '../port/audit.ts';
import type { AdminCaller, AdminRole, AdminSecurity, SecureConnection } from './callers.ts';
import { sendProblem } from './problem.ts';

const openRoutes: ReadonlySet<string> = new Set(['/livez', '/readyz', '/metrics']);
/** It uses POST for its large body, but changes nothing. */
const settingsCheck = '/v1/settings/check';

/** The connections with TLS, by their sockets. */
export type SecureConnections = WeakMap<Socket, SecureConnection>;

interface Denial {
  readonly status: 401 | 403;
  readonly detail: string;
}

const isRead = ({ method }: FastifyRequest): boolean => method === 'GET' || method === 'HEAD';

const loopback = new BlockList();
loopback.addSubnet('127.0.0.0', 8);
loopback.addAddress('::1', 'ipv6');

/** The values of the header Host that no name server controls. */
const localHost = /^(localhost|[\d.]+|\[[\da-f:.]+\])(:\d+)?$/i;

function localCaller({ socket: { remoteAddress = '' }, headers }: FastifyRequest): AdminCaller | Denial {
  if (!loopback.check(remoteAddress, isIPv6(remoteAddress) ? 'ipv6' : 'ipv4'))
    return {
      status: 403,
      detail:
        'This broker has no authentication for its admin port, so only loopback addresses may send this request. Set admin.token.file.',
    };
  // Any web page can make a browser on this machine send requests to it. Its GET has no origin if the page points its own name here.
  return headers.origin === undefined && localHost.test(headers.host ?? 'localhost')
    ? { principal: anonymous, role: 'administrator' }
    : {
        status: 403,
        detail:
          'Requests from web pages, or to another host name than localhost, need a token. Set admin.token.file.',
      };
}

function identify(
  request: FastifyRequest,
  security: AdminSecurity,
  secure: SecureConnection | undefined,
): AdminCaller | Denial {
  if (security.handshake !== undefined && secure === undefined)
    return { status: 403, detail: 'Only health and metrics are served without TLS. Use https.' };
  if (!security.authenticates) return localCaller(request);
  const token = /^Bearer +(\S+)$/i.exec(request.headers.authorization ?? '')?.[1];
  if (token !== undefined)
    return security.callerOf(token) ?? { status: 401, detail: 'The token is unknown.' };
  return (
    secure?.caller ?? {
      status: 401,
      detail: 'This request needs the header "Authorization: Bearer TOKEN", or a client certificate.',
    }
  );
}

function roleDenial({ principal, role }: AdminCaller, needed: AdminRole): Denial | undefined {
  if (role === 'administrator' || role === needed) return undefined;
  const has = role === undefined ? 'no role' : `the role ${role}`;
  return {
    status: 403,
    detail: `${principalText(principal)} has ${has}. This request needs the role ${needed}.`,
  };
}

const eventOf = (request: FastifyRequest, caller: AdminCaller | undefined): AuditEvent => ({
  principal: principalText(caller?.principal ?? anonymous),
  remoteAddress: request.socket.remoteAddress?.replace(/^::ffff:(?=\d+\.)/, '') ?? '',
  listener: 'ADMIN',
  // The query is left out: a caller may have put a token there.
  request: `${request.method} ${request.url.split('?', 1)[0]}`,
});

export function guard(app: FastifyInstance, security: AdminSecurity, connections: SecureConnections): void {
  const changes = new WeakMap<FastifyRequest, AuditEvent>();
  app.addHook('onRequest', async (request, reply) => {
    const route = request.routeOptions.url ?? '';
    if (openRoutes.has(route) && isRead(request)) return undefined;
    const found = identify(request, security, connections.get(request.socket));
    const caller = 'principal' in found ? found : undefined;
    const needed = isRead(request) ? 'reader' : 'administrator';
    const denial = 'principal' in found ? roleDenial(found, needed) : found;
    if (denial === undefined) {
      if (!isRead(request) && route !== settingsCheck) changes.set(request, eventOf(request, caller));
      return undefined;
    }
    security.audit.denied({ ...eventOf(request, caller), reason: denial.detail });
    if (denial.status === 401) reply.header('www-authenticate', 'Bearer');
    return sendProblem(reply, denial);
  });
  // Unlike onResponse, this hook also runs if the caller has closed its connection.
  app.addHook('onSend', (request, reply, _payload, done) => {
    const event = changes.get(request);
    if (event !== undefined && reply.statusCode < 400) security.audit.changed(event);
    done();
  });
}
