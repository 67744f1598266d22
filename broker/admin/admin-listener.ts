// Binds the admin port. The HTTP server behind it (server.ts) takes 0.2 s and 30 MB to load, so it is loaded on the first
// connection. Connections wait, unread, until it is loaded. Then the server accepts connections itself.

import type { AddressInfo, Server, Socket } from 'node:net';
import { createServer } from 'node:net';

import { bind } from '../../common/os/bind.ts';
import type { Logger } from '../../common/port/logger.ts';
import { addressOf, listenError } from '../../common/port/network.ts';
import type { AdminSecurity } from './callers.ts';
import type { AdminServer } from './server.ts';
import type { BrokerView } from '../../common/admin-api/broker-view.ts';

/** Maximum number of connections that wait while the server loads. */
const waitingMax = 64;

interface AdminParts {
  readonly view: BrokerView;
  readonly logger: Logger;
  readonly security: (() => Promise<AdminSecurity>) | undefined;
}

export class AdminListener {
  readonly host: string;
  readonly port: number;
  readonly #server: Server;
  readonly #view: BrokerView;
  readonly #logger: Logger;
  readonly #security: AdminParts['security'];
  readonly #waiting = new Set<Socket>();
  #loading: Promise<AdminServer | undefined> | undefined;
  #closed = false;

  private constructor(server: Server, host: string, parts: AdminParts) {
    const { address, port } = server.address() as AddressInfo;
    this.host = host === '' ? address : host;
    this.port = port;
    this.#server = server;
    this.#view = parts.view;
    this.#logger = parts.logger;
    this.#security = parts.security;
    server.on('connection', (socket) => this.#onConnection(socket));
    server.on('error', (error) =>
      parts.logger.warn('admin endpoint failed to accept a connection', { reason: error.message }),
    );
  }

  /** Port 0 binds any free port. `security` is called when the server is loaded. Rejects with ListenError. */
  static async open(
    view: BrokerView,
    address: { readonly host: string; readonly port: number },
    logger: Logger,
    security?: () => Promise<AdminSecurity>,
  ): Promise<AdminListener> {
    const server = createServer({ pauseOnConnect: true });
    server.maxConnections = waitingMax;
    await bind(server, address.host, address.port).catch((error: Error) => {
      throw listenError(`the admin address ${addressOf(address)}`, error);
    });
    return new AdminListener(server, address.host, { view, logger, security });
  }

  #onConnection(socket: Socket): void {
    const { remoteAddress } = socket;
    socket.on('error', (error) =>
      this.#logger.debug('admin connection failed', { remoteAddress, reason: error.message }),
    );
    socket.once('close', () => this.#waiting.delete(socket));
    this.#waiting.add(socket);
    this.#loading ??= this.#load().catch((error: unknown) => {
      this.#logger.error('admin endpoint failed to load', { error });
      for (const waiting of this.#waiting) waiting.destroy();
      this.#loading = undefined;
      return undefined;
    });
  }

  async #load(): Promise<AdminServer | undefined> {
    const { takeOver } = await import('./server.ts');
    const admin = await takeOver(this.#view, this.#server, this.#logger, await this.#security?.());
    if (this.#closed) {
      await admin.close();
      return undefined;
    }
    this.#server.removeAllListeners('connection');
    for (const socket of this.#waiting) admin.adopt(socket);
    this.#waiting.clear();
    return admin;
  }

  /** Closes the port and all connections. */
  async close(): Promise<void> {
    this.#closed = true;
    for (const socket of this.#waiting) socket.destroy();
    const admin = await this.#loading;
    await admin?.close();
    this.#server.close();
  }
}
