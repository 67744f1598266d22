// The route of a request that a broker sends to the active controller on its own, not for a client.

import type { ErrorCode } from '../../../common/protocol/error-codes.ts';
import type { Api } from '../../../common/protocol/schema.ts';
import { orRefusal } from '../api/admin-dependencies.ts';
import { type AnyRoute, type Route, route } from '../route.ts';

interface Command<Request, Response> extends Partial<Pick<Route<Request, Response>, 'minVersion'>> {
  /** May reject with ProposalError. */
  readonly execute: (request: Request) => Promise<Response>;
}

export function brokerRequestRoute<Request extends object, Response extends object>(
  api: Api<Request, Response>,
  responseOf: (error: { readonly errorCode: number }) => Response,
  { execute, minVersion = api.minVersion }: Command<Request, Response>,
): AnyRoute {
  const refused = (code: number): Response => responseOf({ errorCode: code });
  return route(api, {
    guard: 'betweenNodes',
    quota: { kind: 'betweenNodes' },
    cost: { kind: 'urgent' },
    minVersion,
    overlaps: true,
    handle: (request) => orRefusal(execute(request), (code: ErrorCode) => refused(code)),
    failure: (_request, code) => refused(code),
  });
}
