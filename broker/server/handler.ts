// The part of a route that answers requests. Guards call it.

import type { Api } from '../../common/protocol/schema.ts';
import type { RequestContext } from './request-context.ts';

/**
 * Undefined: no response is sent, as for Produce with acks=0. An error that the handler throws is logged, and the response is
 * UNKNOWN_SERVER_ERROR.
 */
export type Answer<Response> = Response | undefined | Promise<Response | undefined>;

export interface Handler<Request, Response> {
  readonly api: Api<Request, Response>;
  handle(request: Request, context: RequestContext): Answer<Response>;
  /**
   * Returns a response that contains only `errorCode`, for failures outside the handler. Undefined closes the connection: a Produce
   * request with acks=0 gets no response, so the client has no other sign of the failure.
   */
  failure(request: Request, errorCode: number, context: RequestContext): Response | undefined;
}
