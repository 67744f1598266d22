/** Opens connections and keeps them. Each has a new client id, and asks for metadata once. None is tried again. */
import { Connection } from '../../../client/connection.ts';
import { KafkaClientError } from '../../../client/errors.ts';
import { systemClientPorts } from '../../../common/os/client-ports.ts';
import { secureNetwork } from '../../../common/peer/secure-network.ts';
import type { Cryptography } from '../../../common/port/cryptography.ts';
import { metadataApi, metadataRequest } from '../../../common/protocol/generated/metadata.ts';
import { patienceMs } from '../patience.ts';

type Ports = ReturnType<typeof systemClientPorts>;

export interface Attempt {
  readonly port: number;
  readonly clientId: string;
}

export interface FailedAttempt {
  readonly reason: string;
  readonly afterMs: number;
}

export interface Tally {
  served: number;
  readonly failures: FailedAttempt[];
}

export class Connector {
  readonly tally: Tally = { served: 0, failures: [] };
  readonly #ports: Ports;
  readonly #open: Connection[] = [];

  private constructor(ports: Ports) {
    this.#ports = ports;
  }

  static async create(
    protocol: 'PLAINTEXT' | 'SASL_SSL',
    properties: Readonly<Record<string, string>> = {},
  ): Promise<Connector> {
    const ports = systemClientPorts();
    // Real clients compute the slow hash on their own machines.
    let salted: Promise<Uint8Array> | undefined;
    const cryptography: Cryptography = {
      ...ports.cryptography,
      pbkdf2: (...input) => (salted ??= ports.cryptography.pbkdf2(...input)),
    };
    const settings = new Map(Object.entries(properties));
    const security = { protocol, settings: () => settings, role: 'client' } as const;
    return new Connector({ ...ports, network: await secureNetwork({ ...ports, cryptography }, security) });
  }

  async connectAtOnce(attempts: readonly Attempt[]): Promise<void> {
    await Promise.all(attempts.map((attempt) => this.#connect(attempt)));
  }

  async #connect({ port, clientId }: Attempt): Promise<void> {
    const options = { clientId, connectTimeoutMs: patienceMs, requestTimeoutMs: patienceMs };
    const beganAt = performance.now();
    try {
      const connection = await Connection.open(this.#ports, { host: '127.0.0.1', port }, options);
      this.#open.push(connection);
      await connection.request(metadataApi, metadataRequest({ topics: [] }));
      this.tally.served++;
    } catch (error) {
      if (!(error instanceof KafkaClientError)) throw error;
      this.tally.failures.push({ reason: error.message, afterMs: performance.now() - beganAt });
    }
  }

  close(): void {
    for (const connection of this.#open) connection.close();
  }
}
