/**
 * A proxy that loses or changes chosen responses. After a lost response, the connection stays open and silent until the client closes it.
 * The proxy forwards one request at a time, so it cannot serve producers with acks=0.
 */
import { once } from 'node:events';
import { createServer, type Socket } from 'node:net';
import { WireConnection } from './connection.ts';
import { withLength } from './request-frame.ts';

interface ProxyOptions {
  readonly port: number;
  /** `host:port` of the broker. */
  readonly broker: string;
  /** Gets both frames without their length fields. */
  readonly isLost?: (request: Uint8Array, response: Uint8Array) => boolean;
  /** Returns the response that the client gets. */
  readonly changed?: (request: Uint8Array, response: Uint8Array) => Uint8Array;
}

/** Listens on 127.0.0.1. Returns a function that stops listening. */
export async function startLossyProxy(options: ProxyOptions): Promise<() => void> {
  const server = createServer((socket) => void serve(socket, options));
  await once(server.listen(options.port, '127.0.0.1'), 'listening');
  return () => void server.close();
}

async function serve(socket: Socket, options: ProxyOptions): Promise<void> {
  const client = new WireConnection(socket);
  // The client notices a failure of the broker when its connection is closed.
  const next = (connection: WireConnection) => connection.nextFrame().catch(() => undefined);
  const broker = await WireConnection.connect(options.broker).catch(() => undefined);
  while (broker !== undefined) {
    const request = await next(client);
    if (request === undefined) break;
    broker.send(withLength(request));
    const response = await next(broker);
    if (response === undefined) break;
    if (options.isLost?.(request, response) === true) await client.closed;
    else client.send(withLength(options.changed?.(request, response) ?? response));
  }
  await Promise.all([client.close(), broker?.close()]);
}
