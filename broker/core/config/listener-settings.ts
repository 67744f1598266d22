// The settings of one listener. `listener.name.internal.ssl.client.auth` overrides `ssl.client.auth` for the listener INTERNAL, whichever
// layers have the two values.

import {
  type ListenerSecurity,
  type SecurityProtocol,
  type SecuritySettings,
  usesSasl,
} from '../../../common/base/security-protocol.ts';
import { type BrokerConfigLayers, effectiveBrokerConfig } from './effective-config.ts';
import { protocolOf } from './listener-protocols.ts';

/**
 * Returns the values that were given, without the prefix of the listener. A value for one SASL mechanism keeps that name in front, as in
 * `plain.sasl.jaas.config`.
 */
export function listenerSettings(
  layers: BrokerConfigLayers,
  listener: string,
  protocol: SecurityProtocol = 'SSL',
): SecuritySettings {
  const prefix = `listener.name.${listener.toLowerCase()}.`;
  const all = [...layers.static, ...layers.cluster, ...layers.broker];
  // As in Kafka, the general `ssl.client.auth` does not apply to a listener with SASL.
  const isGeneral = (name: string): boolean =>
    name === 'ssl.client.auth' ? !usesSasl(protocol) : !name.startsWith('listener.name.');
  return new Map([
    ...all.filter(([name]) => isGeneral(name)),
    ...all
      .filter(([name]) => name.toLowerCase().startsWith(prefix))
      .map(([name, text]): [string, string] => [name.slice(prefix.length).toLowerCase(), text]),
  ]);
}

/** `layersOf` returns the current layers, and the same object until one of them changes. */
export function listenerSecurity(layersOf: () => BrokerConfigLayers, listener: string): ListenerSecurity {
  let layers = layersOf();
  const protocol = protocolOf(effectiveBrokerConfig(layers), listener);
  const read = (): SecuritySettings => listenerSettings(layers, listener, protocol);
  let settings = read();
  return {
    protocol,
    settings: () => {
      if (layers !== layersOf()) {
        layers = layersOf();
        settings = read();
      }
      return settings;
    },
  };
}
