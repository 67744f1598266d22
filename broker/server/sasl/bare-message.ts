// After version 0 of SaslHandshake, the messages of a mechanism are frames without headers, in both directions. They run as
// SaslAuthenticate requests. A failure has no response: the connection only closes.

import type { MonotonicMs } from '../../../common/base/brand.ts';
import type { Frame } from '../../../common/peer/frame-assembler.ts';
import {
  saslAuthenticateApi,
  saslAuthenticateRequest,
} from '../../../common/protocol/generated/sasl-authenticate.ts';
import { saslAuthenticateRoute } from '../api/security/sasl-authenticate.ts';
import { InFlightRequest } from '../connection/in-flight-request.ts';
import type { ConnectionInfo } from '../request-context.ts';

export function bareMessage(
  frame: Frame,
  connection: ConnectionInfo,
  receivedAt: MonotonicMs,
): InFlightRequest {
  const { bytes, start, end, chunk } = frame;
  const api: typeof saslAuthenticateApi = {
    ...saslAuthenticateApi,
    writeResponse: (writer, { authBytes }) => writer.raw(authBytes),
  };
  return new InFlightRequest({
    header: { apiKey: api.key, apiVersion: 0, correlationId: 0, clientId: null },
    route: { ...saslAuthenticateRoute(), api, failure: () => undefined, isBare: true },
    body: saslAuthenticateRequest({ authBytes: bytes.subarray(start, end) }),
    bytes: end - start,
    responseVersion: 0,
    connection,
    receivedAt,
    chunk,
  });
}
