// Secures outgoing connections, for brokers, controllers and our own clients. The result is a network again: `connect` calls `open` when
// the handshakes are complete. So the code that sends requests is the same for all security protocols.

import { type ListenerSecurity, transitionOf, usesSasl, usesTls } from '../base/security-protocol.ts';
import type { Clock } from '../port/clock.ts';
import type { Cryptography } from '../port/cryptography.ts';
import { type Network, TlsError, type TlsNetwork, type TlsOptions } from '../port/network.ts';
import type { Timers } from '../port/timers.ts';

export interface OutgoingSecurity extends ListenerSecurity {
  /** The name of the listener at the other nodes. */
  readonly listener?: string;
  readonly role: 'broker' | 'controller' | 'client';
}

/** Rejects with TlsError. */
export function tlsOver(network: Network, options: TlsOptions): Promise<TlsNetwork> {
  return network.withTls?.(options) ?? Promise.reject(new TlsError('this network has no TLS'));
}

export interface SecurityPorts {
  readonly network: Network;
  readonly timers: Timers;
  readonly clock: Clock;
  readonly cryptography: Cryptography;
  readonly logger?: TlsOptions['logger'];
}

/** Rejects with TlsError and SaslSettingsError. */
export async function secureNetwork(ports: SecurityPorts, security: OutgoingSecurity): Promise<Network> {
  const { protocol, settings, listener } = security;
  const isPostponed = security.role !== 'client' && transitionOf(settings()) === 'accept';
  const network =
    usesTls(protocol) && !isPostponed
      ? await tlsOver(ports.network, { side: 'client', listener, settings, logger: ports.logger })
      : ports.network;
  if (!usesSasl(protocol)) return network;
  const { saslNetwork } = await import('./sasl/sasl-network.ts');
  return saslNetwork({ ...ports, network }, settings(), security.role);
}
