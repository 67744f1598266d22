/** Brokers in the process of the test, on real disks and sockets, and clients with security settings. */
import { Broker } from '../../../broker/broker.ts';
import { loadConfig } from '../../../broker/config.ts';
import { systemClientPorts } from '../../../common/os/client-ports.ts';
import { TcpNetwork } from '../../../common/os/tcp.ts';
import { type LogFields, silentLogger } from '../../../common/port/logger.ts';
import { portsFor } from '../../../broker/process/adaptors.ts';
import { noTraffic } from '../../../broker/server/traffic.ts';
import type { Cluster } from '../../../client/cluster.ts';
import { securePorts } from '../../../client/secure-ports.ts';
import { ownClient } from '../own-client.ts';
import { patienceMs } from '../patience.ts';

export type Settings = Readonly<Record<string, string>>;

export interface FixtureOptions {
  /** Gets each warning as one line of text. */
  readonly warnings?: string[];
  readonly handshakeMs?: number;
}

export function startBroker(
  settings: Settings,
  { warnings = [], handshakeMs = patienceMs }: FixtureOptions = {},
): Promise<Broker> {
  const warn = (message: string, fields?: LogFields): void =>
    void warnings.push(`${message} ${JSON.stringify(fields)}`);
  return Broker.start({
    ports: { ...portsFor({ ...silentLogger, warn }), network: new TcpNetwork({ handshakeMs }) },
    loaded: loadConfig({ flags: [], environment: {}, file: settings }),
    clusterId: undefined,
    traffic: noTraffic,
    onFatal: (error) => {
      throw error;
    },
  });
}

/** The caller closes the client. */
export async function clientWith(
  bootstrap: string,
  settings: Settings,
  retryTimeoutMs: number = patienceMs,
): Promise<Cluster> {
  const ports = await securePorts(systemClientPorts(), new Map(Object.entries(settings)));
  return ownClient(bootstrap, {
    ports,
    retryTimeoutMs,
    connectTimeoutMs: patienceMs,
    requestTimeoutMs: patienceMs,
  });
}

/** Puts `listener.name.<listener>.` in front of each name. */
export const ofListener = (listener: string, settings: Settings): Settings =>
  Object.fromEntries(
    Object.entries(settings).map(([name, text]) => [`listener.name.${listener}.${name}`, text]),
  );
