// The server side of a TLS handshake with only the public interface of Node. Only Node's server class tells if the certificate of a
// client is trusted. It hides its socket until the handshake ends, so this file finds the connection of that socket by its addresses.
//
// The class has no option for partial chains: it trusts a client only if the truststore has the root of its chain.

import type { Socket } from 'node:net';
import { createServer, type Server, type TLSSocket } from 'node:tls';
import type { TlsContext } from './contexts.ts';
import { type ServerHandshake, userOf } from './handshake.ts';

interface Outcome {
  readonly raw: Socket;
  secure(socket: TLSSocket): void;
}

const keyOf = (socket: Socket): string =>
  [socket.remoteAddress, socket.remotePort, socket.localAddress, socket.localPort].join(' ');

/** Destroying `raw` inside an event of its TLS socket would crash Node. So that socket closes it, and the error follows then. */
function refuse(socket: TLSSocket, raw: Socket | undefined, error: Error): void {
  raw?.prependOnceListener('close', () => raw.emit('error', error));
  socket.destroy();
}

export class ServerClassHandshakes {
  readonly #servers = new WeakMap<TlsContext, Server>();
  readonly #running = new Map<string, Outcome>();

  /** Returns `raw`. If the handshake fails, it emits `error` and `close`. A client that has sent nothing causes no error. */
  accept(raw: Socket, { context, timeoutMs, onSecure }: ServerHandshake): Socket {
    // The client has reset the connection already.
    if (raw.remoteAddress === undefined) return raw.destroy();
    const key = keyOf(raw);
    const timer = setTimeout(
      () =>
        raw.destroy(raw.bytesRead === 0 ? undefined : new Error(`no TLS handshake within ${timeoutMs} ms`)),
      timeoutMs,
    );
    const end = (): void => {
      clearTimeout(timer);
      if (this.#running.get(key)?.raw === raw) this.#running.delete(key);
    };
    const secure = (socket: TLSSocket): void => {
      end();
      let user: string | undefined;
      try {
        user = userOf(socket, context);
      } catch (error) {
        return refuse(socket, raw, error as Error);
      }
      socket.allowHalfOpen = true;
      onSecure(socket, user);
    };
    this.#running.get(key)?.raw.destroy();
    this.#running.set(key, { raw: raw.once('close', end), secure });
    // Otherwise a client that closes during the handshake would keep its connection until the timeout.
    raw.allowHalfOpen = false;
    this.#serverOf(context).emit('connection', raw);
    return raw;
  }

  #serverOf(context: TlsContext): Server {
    const known = this.#servers.get(context);
    if (known !== undefined) return known;
    // `userOf` refuses a client, with a reason. Node would close the connection without one.
    const verification = { requestCert: context.clientAuth !== 'none', rejectUnauthorized: false };
    const server = createServer({ ...context.secureOptions, ...verification }, (socket) => {
      socket.on('error', (error: Error) => socket.destroy(error));
      const outcome = this.#running.get(keyOf(socket));
      if (outcome === undefined) socket.destroy();
      else outcome.secure(socket);
    });
    server.on('tlsClientError', (error, socket) => {
      refuse(socket, this.#running.get(keyOf(socket))?.raw, error);
    });
    this.#servers.set(context, server);
    return server;
  }
}
