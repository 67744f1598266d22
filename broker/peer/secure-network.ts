// Secures outgoing connections, for brokers, controllers and our own clients. The result is a network again: `connect` calls `open` when
// the handshakes are complete. So the code that sends requests is the same for all security protocols.

import { type ListenerSecurity, usesTls } from '../base/security-protocol.ts';
import type { Logger } from '../port/logger.ts';
import { type Network, TlsError, type TlsNetwork, type TlsOptions } from '../port/network.ts';

export interface OutgoingSecurity extends ListenerSecurity {
  readonly role: 'broker' | 'controller' | 'client';
}

/** Rejects with TlsError. */
export function tlsOver(network: Network, options: TlsOptions): Promise<TlsNetwork> {
  return network.withTls?.(options) ?? Promise.reject(new TlsError('this network has no TLS'));
}

/** Rejects with TlsError. */
export async function secureNetwork(
  { network, logger }: { readonly network: Network; readonly logger?: Logger },
  { protocol, settings }: OutgoingSecurity,
): Promise<Network> {
  return usesTls(protocol) ? tlsOver(network, { settings, logger }) : network;
}
