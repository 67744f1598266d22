// The common part of the two APIs of client telemetry (KIP-714).

import { principalText } from '../../../../common/base/principal.ts';
import type { OnDemand } from '../../../host/on-demand.ts';
import type { ClientTelemetry, TelemetrySender } from '../client-telemetry.ts';
import type { RequestContext } from '../../../server/request-context.ts';

export interface TelemetryRouteDependencies {
  readonly telemetry: OnDemand<ClientTelemetry>;
  /** True if ApiVersions lists the two APIs for this client software. They are served in either case. */
  readonly isListed: (softwareName: string, softwareVersion: string) => boolean;
}

/** As in Kafka, a client needs no right to push its own metrics. */
export const telemetryPolicy = {
  guard: 'open',
  quota: { kind: 'request' },
  cost: { kind: 'plain' },
} as const;

export function senderOf({ clientId, connection }: RequestContext): TelemetrySender {
  // Kafka has the same word for a client that has not named its software.
  const [softwareName, softwareVersion = 'unknown'] = (connection.clientSoftware || 'unknown').split(' ');
  return {
    connectionId: connection.id,
    principal: principalText(connection.principal),
    address: connection.remoteAddress,
    port: connection.remotePort ?? 0,
    clientId: clientId ?? '',
    softwareName: softwareName!,
    softwareVersion,
  };
}
