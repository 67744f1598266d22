/** Single requests to a simulated broker, in a chosen version. */
import { PeerConnection, type PeerPorts } from '../../../common/peer/peer-connection.ts';
import type { Api } from '../../../common/protocol/schema.ts';
import { RawClient } from '../../support/wire/raw-client.ts';
import { brokerPort } from './sim-broker.ts';

export interface SingleRequest<Request, Response> {
  readonly api: Api<Request, Response>;
  readonly version: number;
  readonly request: Request;
  readonly port?: number;
  readonly timeoutMs?: number;
}

/** Sends `request` on a new connection, and returns the response. `address` is that of the broker's machine. */
export async function askBroker<Request, Response>(
  ports: PeerPorts,
  address: string,
  { api, version, request, port = brokerPort, timeoutMs = 5_000 }: SingleRequest<Request, Response>,
): Promise<Response> {
  const connection = await PeerConnection.open(ports, { host: address, port, timeoutMs }, 'client');
  try {
    return await askOn(connection, { api, version, request, timeoutMs });
  } finally {
    connection.close();
  }
}

/** The raw client for one broker. Each request has a new connection. */
export const rawClientAt = (ports: PeerPorts, address: string, timeoutMs = 5_000): RawClient =>
  new RawClient(
    (api, version, request) => askBroker(ports, address, { api, version, request, timeoutMs }),
    ports.timers,
  );

export const askOn = <Request, Response>(
  connection: PeerConnection,
  { api, version, request, timeoutMs = 5_000 }: SingleRequest<Request, Response>,
): Promise<Response> => connection.ask(api, request, timeoutMs, version);
