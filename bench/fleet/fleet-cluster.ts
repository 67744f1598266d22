/** A cluster for the fleet: each broker has a second listener with TLS and SCRAM, and Caudal's brokers have the probe. */
import { untilVoters } from '../../client/admin/quorum-description.ts';
import { type CaudalOptions, caudalPeer } from '../../test/support/caudal.ts';
import { Authority, pemSettings } from '../../test/support/certificates.ts';
import { ownClient } from '../../test/support/own-client.ts';
import { patienceMs } from '../../test/support/patience.ts';
import type { Peer } from '../../test/support/peer.ts';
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

/** Like `CaudalCluster.start`, but each broker has arguments of its own. Returns the brokers by node ID. */
export async function startCaudalNodes(
  nodes: readonly CaudalOptions[],
  owned: AsyncDisposableStack,
): Promise<Map<number, Peer>> {
  const controllers = await reserveAddresses(nodes.length);
  const peers = new Map<number, Peer>();
  for (const [index, node] of nodes.entries()) {
    const id = index + 1;
    const quorum = ['--node-id', `${id}`, '--controller', controllers[index]!, '--peers', controllers.join()];
    const settings = { ...node.settings, 'broker.rack': `zone-${id}` };
    const peer = await caudalPeer({ ...node, settings, args: [...quorum, ...(node.args ?? [])] });
    owned.defer(() => peer.remove());
    peers.set(id, peer);
  }
  await Promise.all(Array.from(peers.values(), (peer) => peer.start()));
  const client = ownClient(Array.from(peers.values(), ({ bootstrap }) => bootstrap).join());
  await untilVoters(client, nodes.length, patienceMs).finally(() => client.close());
  return peers;
}
