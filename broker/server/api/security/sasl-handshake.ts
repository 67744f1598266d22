// SaslHandshake (key 17), versions 0-1. Chooses the mechanism of a login. A listener without SASL answers ILLEGAL_SASL_STATE.
//
// Changes by version: v1 the messages of the mechanism follow in SaslAuthenticate requests (KIP-152)

import { errorCode } from '../../../../common/protocol/error-codes.ts';
import {
  saslHandshakeApi,
  saslHandshakeResponse,
} from '../../../../common/protocol/generated/sasl-handshake.ts';
import { type AnyRoute, route } from '../../route.ts';

export const saslHandshakeRoute = (): AnyRoute =>
  route(saslHandshakeApi, {
    guard: 'open',
    quota: { kind: 'exempt' },
    cost: { kind: 'urgent' },
    handle: ({ mechanism }, { connection, apiVersion }) =>
      connection.sasl?.handshake(mechanism, apiVersion) ??
      saslHandshakeResponse({ errorCode: errorCode.ILLEGAL_SASL_STATE }),
    failure: (_request, code) => saslHandshakeResponse({ errorCode: code }),
  });
