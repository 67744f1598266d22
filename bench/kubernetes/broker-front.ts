/**
 * Gives a broker of this machine the address and ports of a pod: a proxy on another loopback address. It counts requests to the
 * admin endpoint, and passes the bytes of the Kafka protocol unchanged.
 */
import { once } from 'node:events';
import { Agent, createServer as createHttpServer, request, type Server as HttpServer } from 'node:http';
import { connect, createServer, type Server, type Socket } from 'node:net';

import { adminPort } from '../../operator/broker-cluster/objects/names.ts';
import type { CaudalPeer } from '../../test/support/caudal.ts';

export class BrokerFront {
  /** Derived from the process ID, so that benchmarks and tests that run at the same time do not conflict. */
  readonly address: string = `127.101.${(process.pid >> 8) % 256}.${process.pid % 256}`;
  readonly kafkaPort: number;
  /** Number of requests to the admin endpoint so far. */
  adminRequests = 0;
  readonly #kafka: Server;
  readonly #admin: HttpServer;
  readonly #agent: Agent = new Agent({ keepAlive: true });
  readonly #sockets = new Set<Socket>();

  private constructor(broker: CaudalPeer) {
    const [host = '', port = ''] = broker.bootstrap.split(':');
    const [adminHost = '', adminTargetPort = ''] = broker.admin.split(':');
    this.kafkaPort = Number(port);
    this.#kafka = createServer((socket) => this.#pipe(socket, connect(Number(port), host)));
    this.#admin = createHttpServer((incoming, outgoing) => {
      this.adminRequests += 1;
      const { method, url: path, headers } = incoming;
      const onward = request({
        host: adminHost,
        port: Number(adminTargetPort),
        method,
        path,
        // Without tokens, the broker answers only to its own address.
        headers: { ...headers, host: broker.admin },
        agent: this.#agent,
      });
      onward.on('response', (answer) => {
        outgoing.writeHead(answer.statusCode ?? 502, answer.headers);
        answer.pipe(outgoing);
      });
      onward.on('error', () => outgoing.destroy());
      outgoing.on('close', () => onward.destroy());
      incoming.pipe(onward);
    });
  }

  static async open(broker: CaudalPeer): Promise<BrokerFront> {
    const front = new BrokerFront(broker);
    front.#kafka.listen(front.kafkaPort, front.address);
    front.#admin.listen(adminPort, front.address);
    await Promise.all([once(front.#kafka, 'listening'), once(front.#admin, 'listening')]);
    return front;
  }

  close(): void {
    this.#kafka.close();
    this.#admin.close();
    this.#admin.closeAllConnections();
    this.#agent.destroy();
    for (const socket of this.#sockets) socket.destroy();
  }

  #pipe(client: Socket, server: Socket): void {
    for (const [one, other] of [
      [client, server],
      [server, client],
    ] as const) {
      this.#sockets.add(one);
      one.setNoDelay(true);
      one.pipe(other);
      one.on('error', () => other.destroy());
      one.on('close', () => {
        this.#sockets.delete(one);
        other.destroy();
      });
    }
  }
}
