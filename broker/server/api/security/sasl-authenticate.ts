// SaslAuthenticate (key 36, KIP-152), versions 0-2. One step of a login. A listener without SASL answers ILLEGAL_SASL_STATE.
//
// Changes by version: v1 lifetime of the session (KIP-368) · v2 flexible

import { errorCode } from '../../../../common/protocol/error-codes.ts';
import {
  saslAuthenticateApi,
  type SaslAuthenticateRequest,
  type SaslAuthenticateResponse,
  saslAuthenticateResponse,
} from '../../../../common/protocol/generated/sasl-authenticate.ts';
import type { RequestContext } from '../../request-context.ts';
import type { Answer } from '../../handler.ts';
import { type AnyRoute, route } from '../../route.ts';

const saslAuthenticate = (
  { authBytes }: SaslAuthenticateRequest,
  { connection }: RequestContext,
): Answer<SaslAuthenticateResponse> =>
  connection.sasl?.authenticate(authBytes) ??
  saslAuthenticateResponse({
    errorCode: errorCode.ILLEGAL_SASL_STATE,
    errorMessage: 'This listener does not use SASL.',
  });

export const saslAuthenticateRoute = (): AnyRoute =>
  route(saslAuthenticateApi, {
    guard: 'open',
    quota: { kind: 'exempt' },
    cost: { kind: 'urgent' },
    handle: saslAuthenticate,
    // Without a response, the connection closes. So a login cannot continue after an unexpected error.
    failure: () => undefined,
  });
