// An entry of the dispatch table: an API, the versions that this broker serves, and the handler.

import type { Frame } from '../../common/peer/frame-assembler.ts';
import type { Api } from '../../common/protocol/schema.ts';
import type { RequestContext } from './request-context.ts';

/**
 * Undefined: no response is sent, as for Produce with acks=0. An error that the handler throws is logged, and the response is
 * UNKNOWN_SERVER_ERROR.
 */
export type Answer<Response> = Response | undefined | Promise<Response | undefined>;

export interface RepeatBounds {
  /** End of the received bytes in `Frame.bytes`. */
  readonly receivedEnd: number;
  readonly countMax: number;
  readonly frameBytesMax: number;
}

/** The requests that were joined to an earlier one. */
export interface JoinedRequests {
  readonly correlationIds: readonly number[];
  /** End of the last frame. */
  readonly end: number;
  /** Size of the frames, without their length fields. */
  readonly bytes: number;
}

/** Lets a handler get similar requests of one connection as a single request. Each of them still has a response of its own. */
export interface Repeats<Request, Response> {
  /** Adds the content of the frames behind `frame` to its decoded `request`. Returns undefined if no frame was joined. */
  join(request: Request, version: number, frame: Frame, bounds: RepeatBounds): JoinedRequests | undefined;
  /** Returns the response to one of the requests. The first one has index 0. */
  partOf(response: Response, index: number): Response;
}

export interface Route<Request, Response> {
  readonly api: Api<Request, Response>;
  readonly minVersion: number;
  readonly maxVersion: number;
  /**
   * If true, a request may start while earlier requests of the same route on its connection are pending, as for Produce. Otherwise, a
   * request starts only when all earlier ones have their response. Responses always leave in the order of the requests.
   */
  readonly overlaps: boolean;
  /** If true, the response has no header. Only messages of SASL can lack it. */
  readonly isBare?: boolean;
  readonly repeats?: Repeats<Request, Response>;
  handle(request: Request, context: RequestContext): Answer<Response>;
  /**
   * Returns a response that contains only `errorCode`, for failures outside the handler. Undefined closes the connection: a Produce
   * request with acks=0 gets no response, so the client has no other sign of the failure.
   */
  failure(request: Request, errorCode: number, context: RequestContext): Response | undefined;
}

export type AnyRoute = Route<object, object>;

/** Returns a route that checks the rights of the client first. */
export type RouteGuard = (route: AnyRoute) => AnyRoute;

/** Creates a route. Defaults: all stable versions, no overlap. */
export function route<Request extends object, Response extends object>(
  api: Api<Request, Response>,
  parts: Pick<Route<Request, Response>, 'handle' | 'failure'> &
    Partial<Pick<Route<Request, Response>, 'minVersion' | 'maxVersion' | 'overlaps' | 'repeats'>>,
): AnyRoute {
  const whole: Route<Request, Response> = {
    api,
    minVersion: api.minVersion,
    maxVersion: api.stableVersion,
    overlaps: false,
    ...parts,
  };
  // TypeScript accepts this cast because method parameters are bivariant. It is safe because a handler gets only requests that the
  // codec of its own API has decoded.
  return whole as AnyRoute;
}
