/** Sign-in and sign-out, and the identity of each request: from the header Authorization, or from the session cookie. */
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';

import type { Logger } from '../../../common/port/logger.ts';
import type { PartOf } from '../../api/route-parts.ts';
import type { ApiRoutes } from '../../api/routes.ts';
import { type Credentials, credentialsSchema, type Session, sessionSchema } from '../../api/session.ts';
import { HttpError } from '../http/errors.ts';
import { problemResponses } from '../http/routes.ts';
import { RequestRates } from '../http/throttles.ts';
import { verificationMs } from '../limits.ts';
import { clusterNameOf, type ConsoleOptions, needsSignIn, readOnlyReason } from '../options.ts';
import { addressOf, ConsoleAudit, methodOf } from './audit.ts';
import { Cookies, sessionCookie } from './cookies.ts';
import type { Identity } from './identity.ts';
import type { KafkaAccess } from './kafka-access.ts';
import type { ProviderClient } from './provider-client.ts';
import { type Caller, Sessions } from './sessions.ts';
import { SingleSignOn } from './single-sign-on.ts';

/** The types of a route in the form that fastify takes. The session routes need no identity, so they cannot use `Routes`. */
interface Typed<Name extends keyof ApiRoutes> {
  Body: PartOf<ApiRoutes[Name], 'body'>;
  Reply: PartOf<ApiRoutes[Name], 'response'>;
}

function credentialsIn(authorization: string): Credentials {
  const [, scheme = '', value = ''] = /^(basic|bearer) +(\S+)$/i.exec(authorization) ?? [];
  if (scheme === '')
    throw new HttpError(401, 'The header Authorization must have the scheme Basic or Bearer.');
  if (scheme.toLowerCase() === 'bearer') return { token: value };
  const [username = '', ...rest] = Buffer.from(value, 'base64').toString().split(':');
  return { username, password: rest.join(':') };
}

export class Callers {
  readonly #options: ConsoleOptions;
  readonly #access: KafkaAccess;
  readonly #sessions: Sessions;
  readonly #logger: Logger;
  readonly #audit: ConsoleAudit;
  readonly #cookies: Cookies;
  readonly #singleSignOn: SingleSignOn;
  readonly #rates = new RequestRates();
  /** The identity of all callers, on a cluster without sign-in. */
  readonly shared: Identity | undefined;
  readonly #sweeper: NodeJS.Timeout;

  constructor(
    options: ConsoleOptions,
    access: KafkaAccess,
    provider: ProviderClient | undefined,
    logger: Logger,
  ) {
    this.#options = options;
    this.#access = access;
    this.#logger = logger;
    this.#audit = new ConsoleAudit(logger);
    this.#cookies = new Cookies(options);
    this.#sessions = new Sessions(access, this.#audit, Date.now);
    this.#singleSignOn = new SingleSignOn(options, {
      provider,
      sessions: this.#sessions,
      rates: this.#rates,
      logger,
    });
    this.shared = needsSignIn(options) ? undefined : access.anonymous();
    this.#sweeper = setInterval(() => this.#sessions.sweep(), verificationMs).unref();
  }

  async identify(request: FastifyRequest): Promise<Identity> {
    const caller = await this.#find(request);
    if (caller === undefined)
      throw new HttpError(401, 'Sign in, or send a Kafka identity in the header Authorization.');
    // Open connections and caches would otherwise serve a person whose token has expired.
    await caller.identity.login?.token();
    return caller.identity;
  }

  addRoutes(app: FastifyInstance): void {
    const documented = (
      operationId: string,
      summary: string,
      success: object = { 200: sessionSchema },
    ): object => ({
      operationId,
      summary,
      tags: ['session'],
      security: [],
      response: { ...success, ...problemResponses },
    });
    app.get<Typed<'GET /session'>>(
      '/session',
      { schema: documented('getSession', 'Describe the caller') },
      async (request, reply) => this.#describe(await this.#find(request), reply),
    );
    const signIn = {
      ...documented('signIn', 'Sign in, and get a session cookie'),
      exactBody: credentialsSchema,
    };
    app.post<Typed<'POST /session'>>('/session', { schema: signIn }, async (request, reply) => {
      if (this.shared !== undefined) throw new HttpError(400, 'This cluster has no sign-in.');
      const address = addressOf(request);
      this.#rates.count(`address ${address}`, performance.now());
      const caller = await this.#sessions.signIn(request.body, address);
      this.#audit.signedIn(caller.identity, methodOf(request.body), address);
      this.#sessions.signOut(this.#cookies.read(request, sessionCookie));
      this.#cookies.write(reply, sessionCookie, caller.id);
      return this.#describe(caller, reply);
    });
    const signOut = documented('signOut', 'End the session', { 204: { type: 'null' } });
    app.delete<Typed<'DELETE /session'>>('/session', { schema: signOut }, (request, reply) => {
      const identity = this.#sessions.signOut(this.#cookies.read(request, sessionCookie));
      if (identity !== undefined) this.#audit.signedOut(identity, addressOf(request));
      // The console has forgotten the tokens already, so a provider that hangs need not delay the response.
      identity?.login?.revoke().catch((error: Error) => {
        this.#logger.warn('the revocation of a token failed', { user: identity.user, reason: error.message });
      });
      this.#cookies.write(reply, sessionCookie, '');
      void reply.code(204).send();
    });
    this.#singleSignOn.addRoutes(app);
  }

  close(): void {
    clearInterval(this.#sweeper);
    this.#sessions.close();
    this.shared?.close();
  }

  async #callerOf(request: FastifyRequest): Promise<Caller | undefined> {
    if (this.shared !== undefined) return { identity: this.shared };
    // The cookie comes first, because a proxy may have its own header Authorization.
    const ofSession = await this.#sessions.byId(this.#cookies.read(request, sessionCookie));
    if (ofSession !== undefined) return ofSession;
    const { authorization } = request.headers;
    if (authorization === undefined) return undefined;
    return this.#sessions.byCredentials(credentialsIn(authorization), addressOf(request));
  }

  /** Finds the caller of a request, and counts the request against the rate limit. */
  async #find(request: FastifyRequest): Promise<Caller | undefined> {
    const caller = await this.#callerOf(request);
    const user = caller?.identity.user;
    this.#rates.count(
      user === undefined ? `address ${addressOf(request)}` : `user ${user}`,
      performance.now(),
    );
    return caller;
  }

  async #describe(caller: Caller | undefined, reply: FastifyReply): Promise<Session> {
    const signInRequired = this.shared === undefined;
    const reason = readOnlyReason(this.#options);
    const login = caller?.identity.login;
    const singleSignOn = this.#singleSignOn.offer(reply, login);
    const displayName = login?.person.displayName;
    const hasEnded =
      signInRequired && caller === undefined && this.#cookies.read(reply.request, sessionCookie) !== '';
    return {
      clusterName: clusterNameOf(this.#options),
      signInRequired,
      mechanisms: signInRequired ? await this.#access.mechanisms() : [],
      ...(caller?.identity.user === undefined ? {} : { user: caller.identity.user }),
      ...(displayName === undefined ? {} : { displayName }),
      ...(singleSignOn === undefined ? {} : { singleSignOn }),
      ...(caller?.expiresAtMs === undefined ? {} : { expiresAtMs: caller.expiresAtMs }),
      ...(hasEnded && { hasEnded }),
      readOnly: reason !== undefined,
      ...(reason === undefined ? {} : { readOnlyReason: reason }),
    };
  }
}
