// The `Network` ports through which a node connects to other nodes. Controllers and brokers may have different security protocols.

import type { ListenerSecurity } from '../../common/base/security-protocol.ts';
import type { ClusterConfig } from '../core/config/controller-config.ts';
import { connectionLimits } from '../../common/peer/limits.ts';
import { SaslSettingsError } from '../../common/peer/sasl/mechanisms.ts';
import { secureNetwork } from '../../common/peer/secure-network.ts';
import { ConnectError, TlsError } from '../../common/port/network.ts';
import type { BrokerPorts } from '../ports.ts';
import { LogLimiter } from '../server/log-limiter.ts';
import type { PeerStamps } from '../../common/peer/peer-connection.ts';

export interface PeerNetworks {
  readonly toControllers: BrokerPorts;
  readonly toBrokers: BrokerPorts;
}

/** Rejects with TlsError. */
export async function peerNetworks(
  { ports: plain, cluster }: { readonly ports: BrokerPorts; readonly cluster: ClusterConfig },
  security: (listener: string) => ListenerSecurity,
  stamps: PeerStamps,
): Promise<PeerNetworks> {
  const ports = { ...plain, stamps };
  // A node repeats a failed handshake many times a second.
  const logger = new LogLimiter({ ...ports, linesPerPeriod: 2, periodMs: connectionLimits.logPeriodMs });
  const secured = async (
    role: 'broker' | 'controller',
    listener: string | undefined,
  ): Promise<BrokerPorts> =>
    listener === undefined
      ? ports
      : {
          ...ports,
          network: await secureNetwork({ ...plain, logger }, { ...security(listener), listener, role }),
        };
  return {
    toControllers: await secured('controller', cluster.controllerListener),
    toBrokers: await secured('broker', cluster.interBrokerListener).catch((error: unknown) => {
      // Kafka's controllers never call brokers, so their settings may lack the login. Sessions and quorum work without these connections.
      if (cluster.isBroker || !(error instanceof TlsError || error instanceof SaslSettingsError)) throw error;
      ports.logger.warn('this controller cannot connect to brokers', { reason: error.message });
      const connect = (): Promise<never> => Promise.reject(new ConnectError('insecure', error.message));
      return { ...ports, network: { listen: connect, connect } };
    }),
  };
}
