// Finds the caller of each request, before its body is read. The rules are those of one Kafka listener:
//
// - With TLS, plain HTTP is refused. A client certificate gives the principal, unless it is revoked.
// - With SASL, each request needs a login. A wrong one is answered after a delay, and ends the connection.
// - Otherwise the caller is anonymous.
//
// A browser cannot speak Kafka's protocol, but any web page can make it send HTTP, even with its stored logins. So the guard also refuses
// changes that come from a page.

import type { Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

import type { FastifyReply, FastifyRequest } from 'fastify';

import { registryErrorCode } from '../../../../../common/admin-api/schema-registry.ts';
import { anonymous, principalText, userPrincipal } from '../../../../../common/base/principal.ts';
import type { Audit, AuditEvent } from '../../../../../common/port/audit.ts';
import type { LogFields } from '../../../../../common/port/logger.ts';
import { type RegistryCaller, registryError } from '../../rules/api.ts';
import { type Handshake, remoteAddressOf } from '../../../../http/serve-on.ts';
import type { HttpLogin, HttpLogins } from '../../../../server/sasl/http-logins.ts';
import { send } from './responses.ts';

export interface TlsClient {
  /** Undefined without a client certificate. */
  readonly user: string | undefined;
  readonly isRevoked: () => boolean;
}

export interface RegistrySecurity {
  /** Undefined without TLS. */
  readonly handshake: Handshake<TlsClient> | undefined;
  readonly allowsPlaintext: () => boolean;
  /** Undefined without SASL. */
  readonly logins: HttpLogins | undefined;
  /** Takes the name in the header Host, in lower case and without the port. */
  readonly allowsHost: (name: string) => boolean;
  /** `max.connections.per.ip`, or its override for this address. */
  readonly connectionsMaxOf: (address: string) => number;
  readonly onFailedLogin: (fields: LogFields) => void;
  readonly audit: Audit;
}

/** The name of the registry's port in logs and metrics. */
export const registryListenerName = 'REGISTRY';

export const auditEventOf = (
  request: FastifyRequest,
  { principal, groups, host }: RegistryCaller,
): AuditEvent => ({
  principal,
  ...(groups !== undefined && { groups }),
  remoteAddress: host,
  listener: registryListenerName,
  // The query is left out: a caller may have put a token there.
  request: `${request.method} ${request.url.split('?', 1)[0]}`,
});

const callerOf = (
  user: string | undefined,
  socket: Socket,
  groups?: ReadonlySet<string>,
): RegistryCaller => ({
  principal: principalText(user === undefined ? anonymous : userPrincipal(user)),
  ...(groups !== undefined && { groups }),
  host: remoteAddressOf(socket),
});

export class RegistryGuard {
  readonly tlsClients: WeakMap<Socket, TlsClient> = new WeakMap();
  readonly #security: RegistrySecurity;

  constructor(security: RegistrySecurity) {
    this.#security = security;
  }

  /** Returns undefined if it has refused the request. */
  admit(
    request: FastifyRequest,
    reply: FastifyReply,
  ): RegistryCaller | undefined | Promise<RegistryCaller | undefined> {
    const { socket, headers } = request;
    const { logins, audit } = this.#security;
    const client = this.tlsClients.get(socket);
    const reason = this.#refusalOf(request, client);
    if (reason !== undefined) {
      audit.denied({ ...auditEventOf(request, callerOf(client?.user, socket)), reason });
      send(reply.header('connection', 'close'), registryError(registryErrorCode.forbidden, reason));
      return undefined;
    }
    if (logins === undefined) return callerOf(client?.user, socket);
    if (headers.authorization === undefined) {
      this.#challenge(reply, 'Unauthorized. Send the login of a user of the broker.');
      return undefined;
    }
    const login = logins.check(headers.authorization, remoteAddressOf(socket));
    if (!(login instanceof Promise) && login.kind === 'accepted')
      return callerOf(login.user, socket, login.groups);
    return this.#afterLogin(login, reply);
  }

  #refusalOf({ method, headers }: FastifyRequest, client: TlsClient | undefined): string | undefined {
    const { allowsPlaintext, allowsHost } = this.#security;
    if (client === undefined && !allowsPlaintext()) return 'This registry needs TLS. Use https.';
    if (client?.isRevoked() === true) return 'The client certificate is revoked.';
    // Browsers send Origin with every other method. They show no response to a page of another origin.
    if (headers.origin !== undefined && method !== 'GET' && method !== 'HEAD')
      return 'Web pages may not send this request. Send it without the header Origin.';
    if (!allowsHost((headers.host ?? '').replace(/:\d*$/, '').toLowerCase()))
      return 'This registry has no logins, so it refuses host names that a web page could own. Use localhost or an IP address in the URL, or put the name into caudal.registry.advertised.url.';
    return undefined;
  }

  #challenge(reply: FastifyReply, message: string): void {
    void reply.header('www-authenticate', this.#security.logins!.challenges);
    send(reply, registryError(registryErrorCode.unauthorized, message));
  }

  async #afterLogin(
    pending: HttpLogin | Promise<HttpLogin>,
    reply: FastifyReply,
  ): Promise<RegistryCaller | undefined> {
    const { socket } = reply.request;
    const remoteAddress = remoteAddressOf(socket);
    const login = await pending;
    // A closed socket has no address any more, and access rules may name one.
    if (socket.destroyed) return void reply.hijack();
    if (login.kind === 'accepted') return callerOf(login.user, socket, login.groups);
    if (login.kind === 'refused')
      this.#security.onFailedLogin({ reason: login.reason, user: login.user, remoteAddress });
    await sleep(this.#security.logins!.failureDelayMs, undefined, { ref: false });
    void reply.header('connection', 'close');
    if (login.kind === 'refused')
      this.#challenge(
        reply,
        `Unauthorized. The login is not valid${login.isExplained ? `: ${login.reason}` : ''}.`,
      );
    else
      send(reply, registryError(429, 'Too many logins from this address wait for their check. Try again.'));
    return undefined;
  }
}
