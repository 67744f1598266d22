// The trace span of a sampled request. It starts when the request is complete and ends with the response. The span names are our
// own, because OpenTelemetry defines names only for producers and consumers. Attributes use OpenTelemetry's names where they exist.

import type { Tracer } from '../../../common/port/tracer.ts';
import { errorName } from '../../../common/protocol/error-codes.ts';
import type { InFlightRequest } from './in-flight-request.ts';

export function startSpan(tracer: Tracer, request: InFlightRequest): void {
  const { name } = request.route.api;
  request.span = tracer.startRequest(name.charAt(0).toLowerCase() + name.slice(1), {
    'messaging.client.id': request.clientId ?? '',
    'network.peer.address': request.connection.remoteAddress,
    'caudal.api.version': request.apiVersion,
    'caudal.request.bytes': request.bytes,
  });
}

/** `code` is the top-level error code of the response. */
export function endSpan(request: InFlightRequest, code: number, bytes: number): void {
  const { span } = request;
  request.span = undefined;
  span?.set('caudal.response.bytes', bytes);
  span?.end(code === 0 ? undefined : errorName(code));
}
