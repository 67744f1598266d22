/** An application that leaks connections, and a fleet that logs in at once. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { Connection } from '../../../client/connection.ts';
import { KafkaClientError } from '../../../client/errors.ts';
import { processInParallel } from '../../../common/flow/parallel-work.ts';
import { systemClientPorts } from '../../../common/os/client-ports.ts';
import { secureNetwork } from '../../../common/peer/secure-network.ts';
import type { Cryptography } from '../../../common/port/cryptography.ts';
import { metadataApi, metadataRequest } from '../../../common/protocol/generated/metadata.ts';
import { pemSettings } from '../certificates.ts';
import { patienceMs } from '../patience.ts';
import { passwordLogin } from '../sasl.ts';
import { type Accident, type LimitedCluster, scramUser } from './accident.ts';

/** A login costs this process more than the broker. With all in one turn, it would miss the timeouts itself. */
const connectsPerTurn = 15;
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

/** Each connection has a new client id, and asks for metadata once. The brokers take turns. */
const connecting =
  (kind: ListenerKind, inFlightMax: number): Accident =>
  async (cluster, count, onBegin) => {
    const ports = await portsOf(cluster, kind);
    const open: Connection[] = [];
    let served = 0;
    let turn = Promise.resolve();
    const connect = async (index: number): Promise<void> => {
      if (index % connectsPerTurn === 0) turn = turn.then(() => nextTurn());
      await turn;
      const port = cluster.brokers[index % cluster.brokers.length]!.ports[kind];
      const options = {
        clientId: `producer-${index}`,
        connectTimeoutMs: patienceMs,
        requestTimeoutMs: patienceMs,
      };
      try {
        const connection = await Connection.open(ports, { host: '127.0.0.1', port }, options);
        open.push(connection);
        await connection.request(metadataApi, metadataRequest({ topics: [] }));
        served++;
      } catch (error) {
        // The first connection finds the budgets empty, so its failure is a mistake of the test.
        if (!(error instanceof KafkaClientError) || index === 0) throw error;
      }
    };
    onBegin?.();
    await processInParallel([...Array(count).keys()], () => inFlightMax, connect);
    const end = (): void => {
      for (const connection of open) connection.close();
    };
    return { served, end };
  };

export const leakedConnections: Accident = connecting('plain', 3);
export const leakedTlsConnections: Accident = connecting('tls', 3);
export const loginStorm: Accident = connecting('login', 10_000);
