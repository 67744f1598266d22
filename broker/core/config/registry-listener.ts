// Selects the Kafka listener whose TLS and logins apply to the schema registry. A guess could leave the registry more open than the
// broker. So the user must name the listener whenever the choice matters.

import { isLoopback } from '../../../common/base/address-range.ts';
import type { BrokerConfig } from './config-tables.ts';
import type { HostPort, ListenerAddress } from './listener-config.ts';
import { protocolOf } from './listener-protocols.ts';

const key = 'caudal.registry.security.listener';

/** `listeners` are those for clients and brokers. There is at least one. */
export function registrySecurityListener(
  config: Pick<BrokerConfig, 'caudalRegistrySecurityListener' | 'listenerSecurityProtocolMap'>,
  listeners: readonly ListenerAddress[],
  registry: HostPort,
): { readonly name: string } | { readonly problem: string } {
  const names = listeners.map(({ name }) => name);
  const given = config.caudalRegistrySecurityListener.toUpperCase();
  if (names.includes(given)) return { name: given };
  const choice = `Set ${key} to the listener whose TLS and logins the registry must have: ${names.join(' or ')}`;
  if (given !== '') return { problem: `${key}: this broker has no listener ${given} for clients. ${choice}` };
  if (names.length > 1 && names.some((name) => protocolOf(config, name) !== 'PLAINTEXT'))
    return {
      problem: `caudal.registry.listener: this broker has several listeners, and some have TLS or SASL. ${choice}`,
    };
  if (!isLoopback(registry.host) && listeners.every(({ host }) => isLoopback(host)))
    return {
      problem: `caudal.registry.listener: other machines could reach the registry, but no Kafka listener. Bind the registry to 127.0.0.1 too. Or confirm the address with ${key}=${names[0]}`,
    };
  return { name: names[0]! };
}
