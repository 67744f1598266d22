/** An application that leaks connections, and a fleet that logs in at once. */
import { Connection } from '../../../client/connection.ts';
import { KafkaClientError } from '../../../client/errors.ts';
import { systemClientPorts } from '../../../common/os/client-ports.ts';
import { secureNetwork } from '../../../common/peer/secure-network.ts';
import type { Cryptography } from '../../../common/port/cryptography.ts';
import { metadataApi, metadataRequest } from '../../../common/protocol/generated/metadata.ts';
import { pemSettings } from '../certificates.ts';
import { patienceMs } from '../patience.ts';
import { passwordLogin } from '../sasl.ts';
import { type Accident, type LimitedBroker, type LimitedCluster, scramUser } from './accident.ts';

const protocols = { plain: 'PLAINTEXT', tls: 'SSL', login: 'SASL_SSL' } as const;
type ListenerKind = keyof typeof protocols;

async function portsOf(
  cluster: LimitedCluster,
  kind: ListenerKind,
): Promise<ReturnType<typeof systemClientPorts>> {
  const ports = systemClientPorts();
  // Real clients compute the slow hash on their own machines.
  let salted: Promise<Uint8Array> | undefined;
  const cryptography: Cryptography = {
    ...ports.cryptography,
    pbkdf2: (...input) => (salted ??= ports.cryptography.pbkdf2(...input)),
  };
  const login = passwordLogin('SCRAM-SHA-256', scramUser.name, scramUser.password);
  const settings = new Map(Object.entries({ ...pemSettings(cluster.authority), ...login }));
  const security = { protocol: protocols[kind], settings: () => settings, role: 'client' } as const;
  return { ...ports, network: await secureNetwork({ ...ports, cryptography }, security) };
}

/** Calls `connect` so many times for each broker. */
type ConnectOrder = (
  brokers: readonly LimitedBroker[],
  times: number,
  connect: (broker: LimitedBroker) => Promise<void>,
) => Promise<void>;

const oneByOne: ConnectOrder = async (brokers, times, connect) => {
  for (let round = 0; round < times; round++) await Promise.all(brokers.map(connect));
};

/** A login costs this process about 4 ms. With 3,000 at once, it would miss the brokers' timeout of 10 s itself. */
const atOnceForEachBroker: ConnectOrder = async (brokers, times, connect) => {
  for (const broker of brokers) await Promise.all(Array.from({ length: times }, () => connect(broker)));
};

/** Each connection has a new client id, and asks for metadata once. */
const connecting =
  (kind: ListenerKind, order: ConnectOrder): Accident =>
  async (cluster, count, onBegin) => {
    const ports = await portsOf(cluster, kind);
    const open: Connection[] = [];
    let served = 0;
    let attempts = 0;
    let failure: KafkaClientError | undefined;
    const connect = async (broker: LimitedBroker): Promise<void> => {
      const port = broker.ports[kind];
      const options = {
        clientId: `producer-${attempts++}`,
        connectTimeoutMs: patienceMs,
        requestTimeoutMs: patienceMs,
      };
      try {
        const connection = await Connection.open(ports, { host: '127.0.0.1', port }, options);
        open.push(connection);
        await connection.request(metadataApi, metadataRequest({ topics: [] }));
        served++;
      } catch (error) {
        if (!(error instanceof KafkaClientError)) throw error;
        failure ??= error;
      }
    };
    onBegin?.();
    await order(cluster.brokers, Math.ceil(count / cluster.brokers.length), connect);
    if (served === 0) throw new Error('no connection was served', { cause: failure });
    const end = (): void => {
      for (const connection of open) connection.close();
    };
    return { served, end };
  };

export const leakedConnections: Accident = connecting('plain', oneByOne);
export const leakedTlsConnections: Accident = connecting('tls', oneByOne);
export const loginStorm: Accident = connecting('login', atOnceForEachBroker);
