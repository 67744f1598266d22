// The real network with plain sockets as peers, for the contract tests of the network port.

import { once } from 'node:events';
import net from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { TcpNetwork, type TcpNetworkOptions } from '../../../common/os/tcp.ts';
import { patienceMs } from '../../support/patience.ts';
import type { NetworkHarness, Peer, PeerListener } from './network.contract.ts';

class SocketPeer implements Peer {
  readonly socket: net.Socket;
  readonly #raw: net.Socket;
  readonly #parts: Buffer[] = [];
  #ended = false;

  constructor(raw: net.Socket, socket: net.Socket) {
    this.#raw = raw;
    this.socket = socket;
    socket.on('data', (bytes: Buffer) => this.#parts.push(bytes));
    socket.on('end', () => {
      this.#ended = true;
    });
    socket.on('close', () => {
      this.#ended = true;
    });
    socket.on('error', () => {});
  }
  write(bytes: Uint8Array): void {
    this.socket.write(bytes);
  }
  end(): void {
    this.socket.end();
  }
  reset(): void {
    this.#raw.resetAndDestroy();
  }
  pause(): void {
    this.socket.pause();
  }
  resume(): void {
    this.socket.resume();
  }
  received(): Uint8Array {
    return Buffer.concat(this.#parts);
  }
  isEnded(): boolean {
    return this.#ended;
  }
}

/** `wrap` adds TLS to the socket of a peer. */
export function tcpHarness(
  options: TcpNetworkOptions,
  wrap = (socket: net.Socket, _isServer: boolean): net.Socket => socket,
): NetworkHarness {
  const peers: SocketPeer[] = [];
  return {
    network: new TcpNetwork(options),
    connect(port: number): Promise<Peer> {
      return new Promise((resolve, reject) => {
        const socket = net.connect({ port, host: '127.0.0.1', allowHalfOpen: true });
        socket.once('error', reject);
        socket.once('connect', () => {
          socket.off('error', reject);
          const peer = new SocketPeer(socket, wrap(socket, false));
          peers.push(peer);
          resolve(peer);
        });
      });
    },
    async listen(): Promise<PeerListener> {
      const accepted: SocketPeer[] = [];
      const server = net.createServer({ allowHalfOpen: true }, (socket) => {
        const peer = new SocketPeer(socket, wrap(socket, true));
        accepted.push(peer);
        peers.push(peer);
      });
      server.listen(0, '127.0.0.1');
      await once(server, 'listening');
      const close = async (): Promise<void> => {
        server.close();
        for (const { socket } of accepted) socket.destroy();
        await once(server, 'close');
      };
      return { port: (server.address() as net.AddressInfo).port, peers: accepted, close };
    },
    async until(condition: () => boolean, what: string): Promise<void> {
      const deadline = performance.now() + patienceMs;
      while (!condition()) {
        if (performance.now() > deadline) throw new Error(`timed out waiting for ${what}`);
        await sleep(2);
      }
    },
    async quiet(): Promise<void> {
      await sleep(60);
    },
    async close(): Promise<void> {
      for (const peer of peers) peer.socket.destroy();
      await sleep(0);
    },
  };
}
