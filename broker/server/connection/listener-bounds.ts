// The limits of one listener for new connections. The listener for other brokers is protected, unless it is the only one: the limits of
// the whole broker do not apply to it, so that clients cannot lock out the followers.

import type { SecuritySettings } from '../../../common/base/security-protocol.ts';
import type { BrokerConfig } from '../../core/config/config-tables.ts';
import type { CreationRate } from '../quota/connection-rates.ts';

export interface ListenerBounds {
  readonly isProtected: boolean;
  /** `listener.name.NAME.max.connections`. */
  readonly connectionsMax: number;
  readonly rates: readonly CreationRate[];
}

/** `settings` are those of the listener. As in Kafka, the value of the broker is their default. */
export function listenerBounds(
  { name, isProtected }: { readonly name: string; readonly isProtected: boolean },
  config: BrokerConfig,
  settings: SecuritySettings | undefined,
): ListenerBounds {
  const ofBroker: CreationRate = ['', config.maxConnectionCreationRate];
  const own: CreationRate = [name, Number(settings?.get('max.connection.creation.rate') ?? ofBroker[1])];
  return {
    isProtected,
    connectionsMax: Number(settings?.get('max.connections') ?? config.maxConnections),
    rates: isProtected ? [own] : [own, ofBroker],
  };
}
