// Reads and validates `listener.security.protocol.map`, which has items of the form NAME:PROTOCOL.

import {
  parseSecurityProtocol,
  type SecurityProtocol,
  securityProtocols,
} from '../../../common/base/security-protocol.ts';
import type { BrokerConfig } from './config-tables.ts';

type ProtocolConfig = Pick<BrokerConfig, 'listenerSecurityProtocolMap'>;

function protocolText({ listenerSecurityProtocolMap }: ProtocolConfig, listener: string): string | undefined {
  for (const item of listenerSecurityProtocolMap.split(',')) {
    const [name = '', protocol = ''] = item.split(':');
    if (name.trim().toUpperCase() === listener) return protocol.trim();
  }
  return undefined;
}

/** Only a listener for controllers may be missing in the map, and only in the default map. As in Kafka, it is then plaintext. */
export const protocolOf = (config: ProtocolConfig, listener: string): SecurityProtocol =>
  parseSecurityProtocol(protocolText(config, listener) ?? '') ?? 'PLAINTEXT';

/** Returns an error if one of `listeners` has no valid protocol. Those in `optional` may be missing in the map. */
export function protocolProblem(
  config: ProtocolConfig,
  listeners: readonly string[],
  optional: ReadonlySet<string>,
): string | undefined {
  for (const name of listeners) {
    const text = protocolText(config, name) ?? (optional.has(name) ? 'PLAINTEXT' : undefined);
    if (text === undefined) return `listener.security.protocol.map has no protocol for listener ${name}`;
    if (parseSecurityProtocol(text) === undefined)
      return `listener.security.protocol.map: the protocol ${text} of listener ${name} must be one of ${securityProtocols.join(', ')}`;
  }
  return undefined;
}

/** With a misspelled listener in `listener.name.NAME.ssl.client.auth`, the intended one would look protected and accept every client. */
export function clientAuthProblem(
  config: ProtocolConfig,
  given: ReadonlyMap<string, string>,
): string | undefined {
  for (const key of given.keys()) {
    const name = /^listener\.name\.([\w-]+)\.ssl\.client\.auth$/.exec(key)?.[1]?.toUpperCase();
    if (name !== undefined && name !== 'ADMIN' && protocolText(config, name) === undefined)
      return `${key}: listener.security.protocol.map has no listener ${name}`;
  }
  return undefined;
}
