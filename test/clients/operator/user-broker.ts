/** A real broker with listeners for passwords and certificates, and the objects that its BrokerCluster controller would have written. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { parseJavaProperties } from '../../../common/base/text/java-properties.ts';
import { systemClientPorts } from '../../../common/os/client-ports.ts';
import { systemClock } from '../../../common/os/clock.ts';
import type { Cluster } from '../../../client/cluster.ts';
import { securePorts } from '../../../client/secure-ports.ts';
import type { StringMap } from '../../../operator/api/schema.ts';
import { clusterLabel } from '../../../operator/api/v1alpha1/group.ts';
import { exampleCluster } from '../../../operator/broker-cluster/testing/example-cluster.ts';
import { operatorCryptography } from '../../../operator/os/cryptography.ts';
import { authorityKey, authorityTexts, dayMs, validity } from '../../../operator/runtime/authority.ts';
import type { KeyPair } from '../../../operator/runtime/cryptography.ts';
import type { ObjectKey } from '../../../operator/runtime/kubernetes.ts';
import type { BrokerCluster } from '../../../operator/runtime/resources.ts';
import { type Secret, secretWith } from '../../../operator/runtime/secrets.ts';
import { startCaudal } from '../../support/caudal.ts';
import { ownClient } from '../../support/own-client.ts';
import { removeFolder, temporaryFolder } from '../../support/process.ts';
import { reservePort } from '../../support/reserved-port.ts';

export const clusterKey: ObjectKey = { namespace: 'kafka', name: 'main' };

export interface UserBroker {
  readonly cluster: BrokerCluster;
  readonly authorities: Secret;
  /** A super user. */
  readonly admin: Cluster;
  readonly folder: string;
  readonly logFile: string;
  /** Returns a client that knows only the `client.properties` of a Secret. */
  connect(texts: StringMap): Promise<Cluster>;
  /** Restarts the broker with the `caudal` command of another release. */
  restartAs(program: readonly string[]): Promise<void>;
  remove(): Promise<void>;
}

const issue = (commonName: string, authority?: KeyPair): Promise<KeyPair> =>
  operatorCryptography.issue(
    {
      commonName,
      alternativeNames: authority === undefined ? [] : ['127.0.0.1'],
      usages: [authority === undefined ? 'authority' : 'server'],
      ...validity(systemClock.wall(), 1_000 * dayMs),
    },
    authority,
  );

const authorization = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:ANONYMOUS',
};

const registrySettings = (address: string): StringMap => ({
  'caudal.registry.listener': address,
  'caudal.registry.security.listener': 'PLAINTEXT2',
});

interface UserBrokerOptions {
  readonly hasAuthorizer: boolean;
  /** True: the broker has a schema registry, with the TLS and the passwords of its listener `scram`. */
  readonly hasRegistry?: boolean;
  /** The `caudal` command of another release. */
  readonly program?: readonly string[];
}

export async function startUserBroker(options: UserBrokerOptions): Promise<UserBroker> {
  const { hasAuthorizer, hasRegistry = false, program } = options;
  const folder = await temporaryFolder('users');
  const current = { cluster: await issue('cluster'), clients: await issue('clients') };
  const server = await issue('broker', current.cluster);
  await writeFile(join(folder, 'key.pem'), server.key + server.certificate);
  await writeFile(join(folder, 'clients.pem'), current.clients.certificate);
  const address = async (): Promise<string> => `127.0.0.1:${await reservePort()}`;
  const scram = await address();
  const mutual = await address();
  const registry = hasRegistry ? await address() : undefined;
  const peer = await startCaudal({
    ...(program && { program }),
    args: ['--listener', scram, '--listener', mutual],
    settings: {
      'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,PLAINTEXT2:SASL_SSL,PLAINTEXT3:SSL',
      'sasl.enabled.mechanisms': 'SCRAM-SHA-512',
      'ssl.keystore.type': 'PEM',
      'ssl.keystore.location': join(folder, 'key.pem'),
      'ssl.truststore.type': 'PEM',
      'ssl.truststore.location': join(folder, 'clients.pem'),
      'ssl.client.auth': 'required',
      ...(hasAuthorizer && authorization),
      ...(registry && registrySettings(registry)),
    },
  });
  const clients = [ownClient(peer.bootstrap)];
  const type = 'Internal';
  const status: BrokerCluster['status'] = {
    listeners: [
      { name: 'internal', type, bootstrapServers: peer.bootstrap },
      {
        name: 'scram',
        type,
        bootstrapServers: scram,
        securityProtocol: 'SASL_SSL',
        authentication: 'scram-sha-512',
      },
      { name: 'mutual', type, bootstrapServers: mutual, securityProtocol: 'SSL', authentication: 'tls' },
    ],
    security: {
      authorization: hasAuthorizer,
      trustedCertificates: current.cluster.certificate,
      authority: 'a',
    },
    ...(registry && { schemaRegistry: { url: `https://${registry}`, authentication: 'scram-sha-512' } }),
  };
  const metadata = { ...authorityKey(clusterKey), labels: { [clusterLabel]: clusterKey.name } };
  return {
    cluster: exampleCluster(clusterKey, { status }),
    authorities: secretWith(metadata, authorityTexts({ current, since: '', request: '' })),
    admin: clients[0]!,
    folder,
    logFile: peer.logFile,
    async connect(texts) {
      const settings = new Map(Object.entries(parseJavaProperties(texts['client.properties']!)));
      const ports = await securePorts(systemClientPorts(), settings);
      clients.push(ownClient(settings.get('bootstrap.servers')!, { ports, retryTimeoutMs: 0 }));
      return clients.at(-1)!;
    },
    async restartAs(other) {
      await peer.stop();
      peer.program = other;
      await peer.start();
    },
    async remove() {
      for (const client of clients) client.close();
      await peer.remove();
      await removeFolder(folder);
    },
  };
}
