// DescribeRegistry (key 1069), version 0. Returns the URL of this broker's schema registry. Like the addresses of the brokers, it needs
// no right.

import { usesSasl, usesTls } from '../../../../common/base/security-protocol.ts';
import { addressOf } from '../../../../common/port/network.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import {
  describeRegistryApi,
  describeRegistryResponse,
} from '../../../../common/protocol/generated/describe-registry.ts';
import type { BrokerConfig } from '../../../core/config/config-tables.ts';
import type { HostPort, ListenerAddress } from '../../../core/config/listener-config.ts';
import { protocolOf } from '../../../core/config/listener-protocols.ts';
import { registrySecurityListener } from '../../../core/config/registry-listener.ts';
import { type AnyRoute, route } from '../../../server/route.ts';

export interface RegistryPlace {
  readonly config: BrokerConfig;
  readonly listeners: readonly ListenerAddress[];
  /** The bound address. */
  readonly registry: HostPort;
  /** The host that clients of a listener get for this broker. Undefined until the broker is registered. */
  readonly advertisedHostOf: (listener: string) => string | undefined;
}

const isWildcard = (host: string): boolean => ['', '0.0.0.0', '::'].includes(host);

export function describeRegistryRoute({
  config,
  listeners,
  registry,
  advertisedHostOf,
}: RegistryPlace): AnyRoute {
  const chosen = registrySecurityListener(config, listeners, registry);
  // With a problem, the process of the broker does not start.
  const secured = 'name' in chosen ? chosen.name : '';
  const protocol = protocolOf(config, secured);
  const urlFor = (askedOn: string): string => {
    // The certificate has the names of its own listener.
    const name = usesTls(protocol) ? secured : askedOn;
    // If the registry is bound to all addresses, or to that of the listener, clients reach it at the advertised host of that listener.
    const isBeside =
      isWildcard(registry.host) || listeners.some((one) => one.name === name && one.host === registry.host);
    const host = isBeside ? (advertisedHostOf(name) ?? 'localhost') : registry.host;
    return `${usesTls(protocol) ? 'https' : 'http'}://${addressOf({ host, port: registry.port })}`;
  };
  return route(describeRegistryApi, {
    guard: 'open',
    quota: { kind: 'request' },
    cost: { kind: 'plain' },
    handle: (_request, { connection }) => ({
      errorCode: errorCode.NONE,
      url: config.caudalRegistryAdvertisedUrl || urlFor(connection.listenerName),
      needsLogin: usesSasl(protocol),
    }),
    failure: (_request, code) => describeRegistryResponse({ errorCode: code }),
  });
}
