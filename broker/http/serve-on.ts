// Lets a fastify server take over a port that is bound already, with a limit of connections and an optional TLS handshake in front.

import type { Server, Socket } from 'node:net';

import type { FastifyInstance } from 'fastify';

import { limitConnections } from './connection-limit.ts';
import type { LoadedServer } from './late-listener.ts';

/** Calls `serve` when requests can be read from a new connection. `secure` is undefined if the client does not use TLS. */
export type Handshake<Secure> = (
  accepted: Socket,
  serve: (socket: Socket, secure: Secure | undefined) => void,
) => void;

export interface ServeOptions<Secure> {
  /** Undefined without TLS. */
  readonly handshake: Handshake<Secure> | undefined;
  /** Gets the result of each TLS handshake, by the socket of its requests. */
  readonly connections: WeakMap<Socket, Secure>;
  readonly connectionsMax: number;
}

/** An IPv4 client of a port on `::` has the same address as in access rules. */
export const remoteAddressOf = (socket: Socket): string =>
  socket.remoteAddress?.replace(/^::ffff:(?=\d+\.)/, '') ?? '';

/** Puts the handshake in front of the HTTP server. Returns the open connections, also those that the server has not got yet. */
function withHandshake<Secure>(
  { server }: FastifyInstance,
  handshake: Handshake<Secure>,
  connections: WeakMap<Socket, Secure>,
): ReadonlySet<Socket> {
  const open = new Set<Socket>();
  const listeners = server.listeners('connection') as ((socket: Socket) => void)[];
  server.removeAllListeners('connection');
  server.on('connection', (accepted: Socket) => {
    open.add(accepted.once('close', () => open.delete(accepted)));
    handshake(accepted, (socket, secure) => {
      if (secure !== undefined) connections.set(socket, secure);
      for (const listener of listeners) listener.call(server, socket);
    });
  });
  return open;
}

export async function serveOn<Secure>(
  app: FastifyInstance,
  bound: Server,
  { handshake, connections, connectionsMax }: ServeOptions<Secure>,
): Promise<LoadedServer> {
  const open = handshake === undefined ? [] : withHandshake(app, handshake, connections);
  limitConnections(app.server, connectionsMax);
  await new Promise<void>((resolve) => app.server.listen(bound, resolve));
  return {
    adopt: (socket) => {
      app.server.emit('connection', socket);
      socket.resume();
    },
    close: async () => {
      for (const socket of open) socket.destroy();
      await app.close();
      app.server.close();
      app.server.closeAllConnections();
    },
  };
}
