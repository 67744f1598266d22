// The clients that this broker has seen lately. A client is a client id together with a user. The table is only in memory.
//
// Clients choose their ids, so the table is bounded. When it is full, it makes room in this order:
//   1. It drops the *brief* client that left first. A brief client was seen for less than `steadyAfterMs`.
//   2. It drops the *steady* client that left first, if that was more than `protectedMs` ago.
//   3. It does not admit the new client.
//
// Invariants:
// - A client with an open connection is never dropped. So a flood of new ids replaces only brief clients that have left.
// - A client without connections is in exactly one of `#brief` and `#steady`.
// - `#details` is the sum of the details of all clients in the table.

import { assert } from '../../../common/base/assert.ts';
import type { TopicId } from '../../../common/base/brand.ts';
import { clientListLimits as limits } from '../../limits.ts';
import { type DetailBudget, keptName, KnownClient } from './known-client.ts';

/** The length separates the two names, whatever characters they have. */
export const clientKeyOf = (clientId: string, user: string): string => `${user.length} ${user}${clientId}`;

/** Each new client removes up to this many expired ones. */
const expiriesPerClient = 2;
const fullTableBytes = 16 << 20;

export class ClientTable implements DetailBudget {
  readonly startMs: number;
  /** In the order of `position`. */
  readonly #clients = new Map<string, KnownClient>();
  /** The clients without connections, in the order in which they left. */
  readonly #brief = new Set<KnownClient>();
  readonly #steady = new Set<KnownClient>();
  /** The share of its limits for which the table has memory. */
  readonly #scale: number;
  #details = 0;
  #nextPosition = 0;
  #leftOut = 0;
  #lastLeftOutMs = -Infinity;
  /** The time of the latest new connection. */
  #now: number;

  constructor(now: number, bytesMax: number = fullTableBytes) {
    this.#scale = Math.min(1, bytesMax / fullTableBytes);
    this.startMs = now;
    this.#now = now;
  }

  get size(): number {
    return this.#clients.size;
  }

  get details(): number {
    return this.#details;
  }

  /**
   * How often a client was dropped early, was not admitted, or had no room for its topics. The count starts again when its clients would
   * have expired.
   */
  leftOut(now: number): number {
    return now - this.#lastLeftOutMs > limits.keptMs ? 0 : this.#leftOut;
  }

  /** Yields the clients from a position on. */
  *from(position: number, now: number): Generator<KnownClient> {
    for (const client of this.#clients.values())
      if (client.position >= position && !hasExpired(client, now)) yield client;
  }

  has(clientId: string, user: string): boolean {
    return this.#clients.has(clientKeyOf(keptName(clientId), keptName(user)));
  }

  /** Adds a connection to a client. Returns undefined if the client is new and the table has no room. */
  join(sentId: string, principal: string, now: number): KnownClient | undefined {
    this.#now = now;
    const clientId = keptName(sentId);
    const user = keptName(principal);
    const known = this.#clients.get(clientKeyOf(clientId, user));
    const client = known ?? this.#admit(clientId, user);
    if (client === undefined) return undefined;
    if (!this.#brief.delete(client)) this.#steady.delete(client);
    client.connections++;
    return client;
  }

  leave(client: KnownClient): void {
    assert(client.connections > 0, 'a client leaves only as often as it has joined');
    if (--client.connections > 0) return;
    const isSteady = client.lastSeenMs - client.firstSeenMs >= limits.steadyAfterMs;
    (isSteady ? this.#steady : this.#brief).add(client);
  }

  take(client: KnownClient): boolean {
    // A request may end after its client has left. That client may be dropped already, or be the next to be dropped.
    if (client.connections === 0) return false;
    while (this.#details >= limits.detailsMax * this.#scale) if (!this.#dropOne()) return false;
    this.#details++;
    client.details++;
    return true;
  }

  onLeftOut(now: number): void {
    this.#leftOut = this.leftOut(now) + 1;
    this.#lastLeftOutMs = Math.max(this.#lastLeftOutMs, now);
  }

  /** Frees the room of topics that are removed for good. A client may stay connected for months, while its topics come and go. */
  forgetTopics(removed: ReadonlyMap<TopicId, unknown>): void {
    for (const client of this.#clients.values())
      for (const { byTopic } of [client.writes, client.reads])
        for (const topicId of byTopic.keys()) {
          if (!removed.has(topicId)) continue;
          byTopic.delete(topicId);
          client.details--;
          this.#details--;
        }
  }

  #admit(clientId: string, user: string): KnownClient | undefined {
    this.#expire(this.#brief);
    this.#expire(this.#steady);
    if (this.#clients.size >= limits.clientsMax * this.#scale && !this.#dropOne()) {
      this.onLeftOut(this.#now);
      return undefined;
    }
    const client = new KnownClient({ clientId, user, position: this.#nextPosition++ }, this.#now, this);
    this.#clients.set(clientKeyOf(clientId, user), client);
    return client;
  }

  #expire(clients: Set<KnownClient>): void {
    for (let removed = 0; removed < expiriesPerClient; removed++) {
      const [first] = clients;
      if (first === undefined || !hasExpired(first, this.#now)) return;
      this.#remove(first);
    }
  }

  /** Returns false if all clients are protected. */
  #dropOne(): boolean {
    const [brief] = this.#brief;
    const [steady] = this.#steady;
    const isUnprotected = steady !== undefined && this.#now - steady.lastSeenMs > limits.protectedMs;
    const client = brief ?? (isUnprotected ? steady : undefined);
    if (client === undefined) return false;
    if (!hasExpired(client, this.#now)) this.onLeftOut(this.#now);
    this.#remove(client);
    return true;
  }

  #remove(client: KnownClient): void {
    assert(client.connections === 0, 'a client with a connection stays in the table');
    this.#clients.delete(clientKeyOf(client.clientId, client.user));
    this.#brief.delete(client);
    this.#steady.delete(client);
    this.#details -= client.details;
  }
}

const hasExpired = ({ connections, lastSeenMs }: KnownClient, now: number): boolean =>
  connections === 0 && now - lastSeenMs > limits.keptMs;
