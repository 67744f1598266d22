// TCP on Node. Bytes are received directly into memory that the owner of the stream provides, or into one buffer that all streams
// share. Sharing is safe, because each read is delivered before the next one starts. So an idle stream needs no receive buffer.
//
// Node supports this (`onread`) only for outgoing sockets. So this file creates the accepted sockets itself, through the private
// hook `_handle.onconnection`. Without Node's internals, `data` events and a copy are used. Both ways pass the same contract tests.

import net from 'node:net';
import {
  addressOf,
  ConnectError,
  type ConnectErrorCode,
  type ConnectTarget,
  isConnectable,
  ListenError,
  listenError,
  type Listener,
  type Network,
  type Stream,
  type StreamHandler,
  type TlsNetwork,
  type TlsOptions,
} from '../port/network.ts';
import { acceptInBatches, type ServerHandle } from './batched-accept.ts';
import { bind } from './bind.ts';
import { mayUseNodeInternals } from './node-internals.ts';
import { SlicedStream } from './sliced-stream.ts';
import { TcpStream, type SocketHandle } from './tcp-stream.ts';
import type { RangeSender } from './file-ranges/range-sender.ts';

export interface TcpNetworkOptions {
  /** Size of the buffer that all idle streams share. */
  readonly receiveBufferBytes?: number;
  /** Idle time before the first keep-alive probe. The kernel settings decide when the connection is closed. */
  readonly keepAliveDelayMs?: number;
  /** False: work as without Node's internals (node-internals.ts). */
  readonly directReads?: boolean;
  /** Time that a client has for its TLS handshake. */
  readonly handshakeMs?: number;
  /** With it, accepted streams without TLS send ranges of files. */
  readonly rangeSender?: RangeSender | undefined;
  /** Called when accepting a connection has failed. The listener continues. */
  readonly onAcceptError?: (error: Error) => void;
}

type Accept = (stream: Stream) => StreamHandler | undefined;

const connectErrorCodes: Readonly<Record<string, ConnectErrorCode>> = {
  ECONNREFUSED: 'refused',
  ENOTFOUND: 'unknown-host',
  EAI_AGAIN: 'unknown-host',
  EHOSTUNREACH: 'unreachable',
  ENETUNREACH: 'unreachable',
  ETIMEDOUT: 'timed-out',
  ECONNRESET: 'closed',
  EPIPE: 'closed',
};

const connectErrorTexts: Readonly<Partial<Record<ConnectErrorCode, string>>> = {
  refused: 'connection refused',
  'unknown-host': 'the host name is not known',
  unreachable: 'the network is unreachable',
  'timed-out': 'no answer in time',
  closed: 'the connection was closed',
};

export class TcpNetwork implements Network {
  readonly #options: TcpNetworkOptions;
  readonly #shared: Uint8Array;
  readonly #directReads: boolean;

  constructor(options: TcpNetworkOptions = {}) {
    this.#options = options;
    this.#directReads = mayUseNodeInternals && options.directReads !== false;
    this.#shared = new Uint8Array(options.receiveBufferBytes ?? 256 * 1024);
  }

  listen(host: string, port: number, accept: Accept): Promise<Listener> {
    return this.#listen(host, port, (socket) => this.#adopt(socket, accept), accept);
  }

  /** With `accept`, sockets receive directly if Node allows it. All others go to `onSocket`: without `accept`, paused. */
  async #listen(
    host: string,
    port: number,
    onSocket: (socket: net.Socket) => void,
    accept?: Accept,
  ): Promise<Listener> {
    const server = net.createServer({
      allowHalfOpen: true,
      pauseOnConnect: accept === undefined,
      noDelay: true,
      keepAlive: true,
      keepAliveInitialDelay: this.#keepAliveDelayMs,
    });
    await bind(server, host, port).catch((error: Error) => {
      throw listenError(addressOf({ host, port }), error);
    });
    server.on('error', (error) => this.#options.onAcceptError?.(error));
    const address = server.address();
    if (address === null || typeof address === 'string')
      throw new ListenError('other', `${host}:${port} has no address`);
    const handle = handleOf(server);
    const direct = accept !== undefined && this.#directReads && this.#hook(handle, accept);
    if (!direct) server.on('connection', onSocket);
    acceptInBatches(handle);
    return { host: address.address, port: address.port, close: () => closeServer(server, direct) };
  }

  connect<Handler extends StreamHandler>(
    target: ConnectTarget,
    open: (stream: Stream) => Handler,
  ): Promise<Handler> {
    const { socket, adopt } = this.#directReads ? this.#directSocket() : this.#copyingSocket();
    return dial(socket, target, () => {
      const stream = adopt();
      const handler = open(stream);
      stream.setHandler(handler);
      return handler;
    });
  }

  /** A process without TLS does not load its code. */
  async withTls(options: TlsOptions): Promise<TlsNetwork> {
    const { SecureTcpNetwork } = await import('./tls/secure-tcp.ts');
    const { handshakeMs = 10_000 } = this.#options;
    return new SecureTcpNetwork(
      {
        listen: (host, port, onSocket) => this.#listen(host, port, onSocket),
        connect: (target) => {
          const socket = this.#tuned(new net.Socket({ allowHalfOpen: true }));
          return dial(socket, target, () => socket);
        },
        adopt: (socket, accept) => this.#adopt(socket, accept),
        directReads: this.#directReads,
        handshakeMs,
      },
      options,
    );
  }

  #tuned(socket: net.Socket): net.Socket {
    return socket.setNoDelay(true).setKeepAlive(true, this.#keepAliveDelayMs);
  }

  get #keepAliveDelayMs(): number {
    return this.#options.keepAliveDelayMs ?? 60_000;
  }

  /** Creates the accepted sockets of a server here. Returns false if Node's private hook is missing. */
  #hook(handle: ServerHandle, accept: Accept): boolean {
    if (typeof handle.onconnection !== 'function') return false;
    handle.onconnection = (error, accepted): void => {
      if (error !== 0 && error !== undefined) {
        this.#options.onAcceptError?.(new Error(`accept failed with ${error}`));
        return;
      }
      if (accepted !== undefined) this.#open(accepted, accept);
    };
    return true;
  }

  #open(handle: SocketHandle, accept: Accept): void {
    attach(this.#directSocket(handle).adopt(), accept);
  }

  /** Creates a socket that receives into memory of the stream's owner. Call `adopt` once it is connected: it creates the stream. */
  #directSocket(handle?: SocketHandle): { readonly socket: net.Socket; readonly adopt: () => TcpStream } {
    // The socket requests its first buffer in its constructor or while it connects, before the stream exists.
    let stream: TcpStream | undefined;
    const socket = new net.Socket({
      handle,
      allowHalfOpen: true,
      readable: true,
      writable: true,
      onread: {
        buffer: () => (stream === undefined ? this.#shared : stream.bufferToArm()),
        callback: (count: number) => stream === undefined || stream.onRead(count),
      },
    } as unknown as net.SocketConstructorOpts);
    this.#tuned(socket);
    const adopt = (): TcpStream =>
      (stream = new TcpStream(socket, this.#shared, true, handle && this.#options.rangeSender));
    return { socket, adopt };
  }

  /** Like `#directSocket`, but the socket receives by `data` events. */
  #copyingSocket(): { readonly socket: net.Socket; readonly adopt: () => TcpStream } {
    const socket = this.#tuned(new net.Socket({ allowHalfOpen: true }));
    return { socket, adopt: () => this.#copyingStream(socket) };
  }

  #copyingStream(socket: net.Socket): TcpStream {
    const stream = new TcpStream(socket, this.#shared, false);
    socket.on('data', (bytes) => {
      if (typeof bytes !== 'string') stream.onData(bytes);
    });
    return stream;
  }

  #adopt(socket: net.Socket, accept: Accept): void {
    attach(this.#copyingStream(socket), accept);
  }
}

const handleOf = (server: net.Server): ServerHandle =>
  (mayUseNodeInternals ? (server as { _handle?: ServerHandle })._handle : undefined) ?? {};

/** Connects `socket`, and resolves with the result of `onConnect`. Rejects with ConnectError. */
function dial<T>(socket: net.Socket, target: ConnectTarget, onConnect: () => T): Promise<T> {
  const { host, port, timeoutMs } = target;
  const address = addressOf(target);
  if (!isConnectable(target))
    return Promise.reject(new ConnectError('other', `${address} is not an address to connect to`));
  const { promise, resolve, reject } = Promise.withResolvers<T>();
  const timer = setTimeout(() => {
    reject(new ConnectError('timed-out', `cannot connect to ${address}: no answer within ${timeoutMs} ms`));
    socket.destroy();
  }, timeoutMs);
  const onError = (error: NodeJS.ErrnoException): void => {
    clearTimeout(timer);
    const code = connectErrorCodes[error.code ?? ''] ?? 'other';
    const text = connectErrorTexts[code] ?? error.message;
    reject(new ConnectError(code, `cannot connect to ${address}: ${text}`));
  };
  socket.once('error', onError);
  socket.connect({ host, port }, () => {
    clearTimeout(timer);
    socket.off('error', onError);
    resolve(onConnect());
  });
  return promise;
}

function attach(stream: TcpStream, accept: Accept): void {
  const handler = accept(new SlicedStream(stream, 'long work'));
  if (handler === undefined) stream.destroy();
  else stream.setHandler(handler);
}

/** If Node has created the sockets, `close` calls back only after all of them are closed. The port is free much earlier. */
function closeServer(server: net.Server, direct: boolean): Promise<void> {
  return new Promise((resolve) => {
    if (!server.listening) return resolve();
    if (direct) {
      server.close(() => resolve());
      return;
    }
    server.close();
    setImmediate(() => setImmediate(resolve));
  });
}
