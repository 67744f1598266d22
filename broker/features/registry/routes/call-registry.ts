// CallRegistry (key 1081), version 0. Executes one operation of the schema registry for another node.
//
// - With a principal, a broker forwards the write of its client. Only the leader of `_schemas` takes it, so it never goes in a circle.
// - Without one, the sender asks for itself, as the operator does. Any broker with a registry answers.
//
// The sender can name any principal. So it needs the right ClusterAction, as for Envelope.

import { principalText } from '../../../../common/base/principal.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import {
  callRegistryApi,
  callRegistryResponse,
} from '../../../../common/protocol/generated/call-registry.ts';
import type { RegistryCalls } from '../registry-calls.ts';
import { type AnyRoute, route } from '../../../server/route.ts';

const errorMessage = 'The schema registry of this broker is off. Set caudal.registry.listener.';

/** `calls` is undefined while the registry of this broker is off. */
export const callRegistryRoute = (calls: RegistryCalls | undefined): AnyRoute =>
  route(callRegistryApi, {
    guard: 'betweenNodes',
    quota: { kind: 'betweenNodes' },
    cost: { kind: 'urgent' },
    overlaps: true,
    handle: (request, { connection }) =>
      calls?.(request, {
        principal: principalText(connection.principal),
        groups: connection.principal.groups,
        host: connection.remoteAddress,
      }) ?? callRegistryResponse({ errorCode: errorCode.UNSUPPORTED_VERSION, errorMessage }),
    failure: (_, code) => callRegistryResponse({ errorCode: code }),
  });
