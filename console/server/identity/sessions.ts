/**
 * The identities that brokers have accepted, and their sessions. Callers with the same credentials share an identity. Credentials
 * stay only in the memory of its Kafka client, which needs them for each new connection.
 */
import { createHmac, randomBytes } from 'node:crypto';

import { KafkaClientError } from '../../../client/errors.ts';
import type { Credentials } from '../../api/session.ts';
import { HttpError } from '../http/errors.ts';
import { SignInAttempts } from '../http/throttles.ts';
import * as limits from '../limits.ts';
import type { Identity } from './identity.ts';
import { isRefusedLogin, type KafkaAccess } from './kafka-access.ts';

interface Entry {
  readonly key: string;
  readonly identity: Identity;
  /** The ids of its sessions, oldest first. */
  readonly sessions: Set<string>;
  verifiedAtMs: number;
  usedAtMs: number;
}

export interface Caller {
  readonly identity: Identity;
  readonly expiresAtMs?: number;
}

/** Checks credentials on a new connection, because an open connection keeps working after its password has changed. */
async function verify(identity: Identity): Promise<void> {
  const cluster = identity.newCluster();
  try {
    await cluster.any();
  } finally {
    cluster.close();
  }
}

const refusal = (): HttpError => new HttpError(401, 'The cluster did not accept these credentials.');

export class Sessions {
  readonly #access: Pick<KafkaAccess, 'identityOf'>;
  readonly #now: () => number;
  readonly #secret = randomBytes(32);
  readonly #attempts = new SignInAttempts();
  readonly #entries = new Map<string, Entry>();
  readonly #pending = new Map<string, Promise<Entry>>();
  readonly #sessions = new Map<string, { readonly entry: Entry; readonly expiresAtMs: number }>();

  constructor(access: Pick<KafkaAccess, 'identityOf'>, now: () => number) {
    this.#access = access;
    this.#now = now;
  }

  /** Identifies a caller that sends its credentials with each request, and has no session. */
  async byCredentials(credentials: Credentials, address: string): Promise<Caller> {
    const known = this.#entries.get(this.#keyOf(credentials));
    if (known === undefined) return { identity: (await this.#logIn(credentials, address)).identity };
    // Known credentials are throttled too. Otherwise a throttled caller could go on guessing until an answer is not 429.
    const forgive = this.#beginAttempt(known.identity, address);
    forgive();
    if (!(await this.#isValid(known))) throw refusal();
    return { identity: known.identity };
  }

  /** Identifies the caller of a session. Returns undefined if the session has ended. */
  async byId(id: string): Promise<Caller | undefined> {
    const session = this.#sessions.get(id);
    if (session === undefined || session.expiresAtMs <= this.#now()) return undefined;
    const { entry, expiresAtMs } = session;
    return (await this.#isValid(entry)) ? { identity: entry.identity, expiresAtMs } : undefined;
  }

  async signIn(credentials: Credentials, address: string): Promise<Caller & { readonly id: string }> {
    const entry = await this.#logIn(credentials, address);
    const id = randomBytes(32).toString('base64url');
    const expiresAtMs = this.#now() + limits.sessionLifetimeMs;
    this.#sessions.set(id, { entry, expiresAtMs });
    entry.sessions.add(id);
    if (entry.sessions.size > limits.sessionsPerIdentityMax) {
      const [oldest] = entry.sessions;
      this.signOut(oldest!);
    }
    return { id, identity: entry.identity, expiresAtMs };
  }

  /** Ends a session. The identity ends with its last session. */
  signOut(id: string): void {
    const entry = this.#sessions.get(id)?.entry;
    if (entry === undefined) return;
    this.#sessions.delete(id);
    entry.sessions.delete(id);
    if (entry.sessions.size === 0) this.#forget(entry);
  }

  /** Ends the sessions that have expired, and forgets the identities that are idle. */
  sweep(): void {
    const nowMs = this.#now();
    for (const [id, { expiresAtMs }] of this.#sessions) if (expiresAtMs <= nowMs) this.signOut(id);
    for (const entry of this.#entries.values())
      if (nowMs - entry.usedAtMs > limits.identityIdleMs) this.#forget(entry);
  }

  close(): void {
    for (const entry of this.#entries.values()) this.#forget(entry);
  }

  #keyOf({ mechanism, username, password, token }: Credentials): string {
    const text = JSON.stringify([mechanism, username, password, token]);
    return createHmac('sha256', this.#secret).update(text).digest('base64');
  }

  /** Counts a failed attempt, or throws 429 if the caller is throttled. The returned function takes the failure back. */
  #beginAttempt({ user = '' }: Identity, address: string): () => void {
    return this.#attempts.begin(address, user.slice(0, 256), this.#now());
  }

  /** Parallel requests with the same credentials are one attempt. */
  #logIn(credentials: Credentials, address: string): Promise<Entry> {
    const key = this.#keyOf(credentials);
    const attempt =
      this.#pending.get(key) ??
      this.#attempt(key, credentials, address).finally(() => this.#pending.delete(key));
    this.#pending.set(key, attempt);
    return attempt;
  }

  async #attempt(key: string, credentials: Credentials, address: string): Promise<Entry> {
    const identity = await this.#access.identityOf(credentials);
    const forgive = this.#beginAttempt(identity, address);
    try {
      await verify(identity);
    } catch (error) {
      if (isRefusedLogin(error)) throw refusal();
      forgive();
      throw error;
    }
    forgive();
    if (!this.#entries.has(key) && this.#entries.size >= limits.identitiesMax)
      throw new HttpError(503, `The limit of ${limits.identitiesMax} signed-in users is reached.`);
    const entry = this.#entries.get(key) ?? {
      key,
      identity,
      sessions: new Set(),
      verifiedAtMs: 0,
      usedAtMs: 0,
    };
    entry.usedAtMs = this.#now();
    entry.verifiedAtMs = entry.usedAtMs;
    this.#entries.set(key, entry);
    return entry;
  }

  /** Lets the brokers check the credentials again if that is due. Only a refusal ends the sessions, so an outage signs nobody out. */
  async #isValid(entry: Entry): Promise<boolean> {
    entry.usedAtMs = this.#now();
    if (entry.usedAtMs - entry.verifiedAtMs > limits.verificationMs) {
      entry.verifiedAtMs = entry.usedAtMs;
      await verify(entry.identity).catch((error: unknown) => {
        if (isRefusedLogin(error)) this.#forget(entry);
        else if (!(error instanceof KafkaClientError)) throw error;
      });
    }
    return !entry.identity.ended.aborted;
  }

  #forget(entry: Entry): void {
    for (const id of entry.sessions) this.#sessions.delete(id);
    if (this.#entries.get(entry.key) === entry) this.#entries.delete(entry.key);
    entry.identity.close();
  }
}
