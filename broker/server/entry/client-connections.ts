// Connections by their client, and the choice of the one that must close when there are too many.

import type { ClientKey } from '../../budget/client-key.ts';

export interface BudgetedConnection {
  readonly remoteAddress: string;
  /** Time without traffic. It is 0 while the client waits for the broker. */
  readonly idleMs: number;
  destroy(reason: 'refused'): void;
}

export interface CountedConnection {
  readonly connection: BudgetedConnection;
  readonly client: ClientKey;
  readonly bytes: number;
}

/** One choice compares so many connections. The next choice continues behind them. */
const comparedMax = 64;
/** A client loses a connection in use only to a client with less than half as many, and keeps this many. */
const keptMin = 8;

export class ClientConnections {
  readonly #idleMsMin: number;
  readonly #byClient = new Map<ClientKey, Set<CountedConnection>>();
  count = 0;
  bytes = 0;

  /** After `idleMsMin` without traffic, a connection is no longer in use. */
  constructor(idleMsMin: number) {
    this.#idleMsMin = idleMsMin;
  }

  add(counted: CountedConnection): void {
    this.#byClient.set(counted.client, (this.#byClient.get(counted.client) ?? new Set()).add(counted));
    this.count++;
    this.bytes += counted.bytes;
  }

  remove(counted: CountedConnection): void {
    const own = this.#byClient.get(counted.client);
    if (own?.delete(counted) !== true) return;
    if (own.size === 0) this.#byClient.delete(counted.client);
    this.count--;
    this.bytes -= counted.bytes;
  }

  /** An idle connection of the largest client. */
  idle(idleMsMin: number = this.#idleMsMin): CountedConnection | undefined {
    const found = longestIdle(this.#largest());
    return found !== undefined && found.connection.idleMs >= idleMsMin ? found : undefined;
  }

  /** The connection that must close because of `added`. That may be `added` itself. */
  displacedBy(added: CountedConnection, isPreferred: boolean): CountedConnection {
    const largest = this.#largest();
    const found = longestIdle(largest) ?? added;
    const ownCount = this.#byClient.get(added.client)?.size ?? 0;
    const isSmall = isPreferred && ownCount <= keptMin;
    const mustYield = isSmall || largest.size > Math.max(keptMin, 2 * ownCount);
    return mustYield || found.connection.idleMs >= this.#idleMsMin ? found : added;
  }

  #largest(): Set<CountedConnection> {
    let largest = new Set<CountedConnection>();
    for (const own of this.#byClient.values()) if (own.size > largest.size) largest = own;
    return largest;
  }
}

function longestIdle(connections: Set<CountedConnection>): CountedConnection | undefined {
  let found: CountedConnection | undefined;
  let longestMs = -1;
  for (const counted of connections.values().take(comparedMax).toArray()) {
    connections.delete(counted);
    connections.add(counted);
    const { idleMs } = counted.connection;
    if (idleMs <= longestMs) continue;
    found = counted;
    longestMs = idleMs;
  }
  return found;
}
