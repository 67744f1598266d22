/** A cluster for the fleet: each broker has a second listener with TLS and SCRAM, and Caudal's brokers have the probe. */
import { Authority, pemSettings } from '../../test/support/certificates.ts';
import { reservePort } from '../../test/support/reserved-port.ts';
import type { BrokerCluster } from '../broker-cluster.ts';
import type { BrokerProbe } from './broker-probe.ts';

export interface SecureListeners {
  readonly addresses: readonly string[];
  readonly authorityFile: string;
  readonly settings: Readonly<Record<string, string>>;
}

export interface FleetCluster {
  readonly cluster: BrokerCluster;
  readonly secure: SecureListeners;
  /** Undefined for Kafka. */
  readonly probe: BrokerProbe | undefined;
}

const reserveAddresses = (length: number): Promise<string[]> =>
  Promise.all(Array.from({ length }, async () => `127.0.0.1:${await reservePort()}`));

export async function secureListeners(count: number, folder: string): Promise<SecureListeners> {
  const authority = Authority.create(folder);
  return {
    addresses: await reserveAddresses(count),
    authorityFile: authority.certificateFile,
    settings: {
      'listener.security.protocol.map': 'CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,PLAINTEXT2:SASL_SSL',
      'sasl.enabled.mechanisms': 'SCRAM-SHA-256',
      'listener.name.plaintext2.scram-sha-256.sasl.jaas.config':
        'org.apache.kafka.common.security.scram.ScramLoginModule required;',
      ...pemSettings(authority, authority.issue('broker')),
    },
  };
}
