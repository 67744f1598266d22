// The addresses that a broker registers: for each listener its advertised address, or else the one that it is bound to.

import { securityProtocols } from '../../../common/base/security-protocol.ts';
import type { BrokerConfig } from '../../core/config/config-tables.ts';
import type { BrokerEndpoint } from '../../core/metadata/brokers.ts';
import { isWildcard, type ListenerAddress, parseListeners } from '../../core/config/listener-config.ts';
import { protocolOf } from '../../core/config/listener-protocols.ts';

export interface AdvertisedAddresses {
  /** The `advertised.listeners` that the broker was started with. */
  readonly advertisedListeners: readonly ListenerAddress[];
  /** Name of this machine, for a listener that is bound to all addresses. */
  readonly hostName: string;
  /** The current configuration. */
  readonly config: () => BrokerConfig;
}

export function advertisedEndpoints(
  listeners: readonly ListenerAddress[],
  addresses: AdvertisedAddresses,
): BrokerEndpoint[] {
  const advertised = currentAddresses(addresses);
  return listeners.map(({ name, host, port }) => {
    const address = advertised.find((listener) => listener.name === name);
    return {
      name,
      host: address?.host ?? (isWildcard(host) ? addresses.hostName : host),
      port: address?.port ?? port,
      securityProtocol: securityProtocols.indexOf(protocolOf(addresses.config(), name)),
    };
  });
}

/** A dynamic value may name listeners that this broker no longer has. It is then invalid, and the static value applies. */
function currentAddresses({ advertisedListeners, config }: AdvertisedAddresses): readonly ListenerAddress[] {
  const parsed = parseListeners('advertised.listeners', config().advertisedListeners ?? []);
  return 'problem' in parsed ? advertisedListeners : parsed;
}

export const areSameEndpoints = (
  some: readonly BrokerEndpoint[],
  others: readonly BrokerEndpoint[],
): boolean =>
  some.length === others.length &&
  some.every(({ name, host, port, securityProtocol }, at) => {
    const other = others[at]!;
    return (
      other.name === name &&
      other.host === host &&
      other.port === port &&
      other.securityProtocol === securityProtocol
    );
  });

/** For logs. */
export const endpointsText = (endpoints: readonly BrokerEndpoint[]): string =>
  endpoints.map(({ name, host, port }) => `${name}://${host}:${port}`).join(',');
