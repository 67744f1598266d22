// Connections from this node to others: one for each address. It is opened by the first request, and replaced after an error.

import { addressOf, type Endpoint, isConnectable } from '../port/network.ts';
import type { Api } from '../protocol/schema.ts';
import { PeerConnection, PeerError, type PeerPorts } from './peer-connection.ts';

export interface PeerPoolOptions {
  readonly ports: PeerPorts;
  readonly clientId: string;
  readonly connectTimeoutMs: number;
}

export class PeerPool {
  readonly #options: PeerPoolOptions;
  readonly #connections = new Map<string, Promise<PeerConnection>>();
  #isClosed = false;

  constructor(options: PeerPoolOptions) {
    this.#options = options;
  }

  /**
   * Sends a request in the latest version of its API. Rejects with ConnectError if it was not sent, and with PeerError if its result is
   * unknown.
   */
  async call<Request, Response>(
    to: Endpoint,
    api: Api<Request, Response>,
    { request, timeoutMs }: { readonly request: Request; readonly timeoutMs: number },
  ): Promise<Response> {
    return (await this.#connection(to)).ask(api, request, timeoutMs);
  }

  /** Resolves if a process accepts connections at the address. Rejects with ConnectError and PeerError. */
  async reach(to: Endpoint): Promise<void> {
    await this.#connection(to);
  }

  async #connection(to: Endpoint): Promise<PeerConnection> {
    const { ports, clientId, connectTimeoutMs: timeoutMs } = this.#options;
    const address = addressOf(to);
    for (;;) {
      if (this.#isClosed) throw new PeerError('closed', 'this node stops');
      const known = this.#connections.get(address);
      if (known === undefined) break;
      const connection = await known;
      if (connection.isOpen) return connection;
      // Another request may have opened the next connection meanwhile.
      if (this.#connections.get(address) === known) this.#connections.delete(address);
    }
    // Addresses come from other nodes.
    if (!isConnectable(to)) throw new PeerError('closed', `${address} is not a valid address`);
    const opened = PeerConnection.open(ports, { ...to, timeoutMs }, clientId);
    this.#connections.set(address, opened);
    opened.catch(() => {
      if (this.#connections.get(address) === opened) this.#connections.delete(address);
    });
    // Without this `await`, a later request of the same turn would get the connection first.
    const connection = await opened;
    return connection;
  }

  /** Closes all connections. Later requests reject with PeerError. */
  close(): void {
    this.#isClosed = true;
    for (const connection of this.#connections.values())
      connection.then(
        (one) => one.close(),
        () => undefined,
      );
    this.#connections.clear();
  }
}
