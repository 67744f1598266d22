// An entry of the dispatch table: an API, the versions that this broker serves, its policy, and the handler.

import type { Frame } from '../../common/peer/frame-assembler.ts';
import type { Api } from '../../common/protocol/schema.ts';
import type { Guards } from './access/guard-catalog.ts';
import type { Guard } from './access/guard.ts';
import type { Handler } from './handler.ts';
import type { RouteQuota } from './quota/route-quota.ts';
import type { RouteCost } from './route-cost.ts';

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

/** The checks that a request passes before its handler runs. They have no defaults, so a new API cannot forget one. */
export interface RoutePolicy<Request, Response> {
  /**
   * The rights that a request needs. The authorizer runs this guard before the handler.
   *
   * - `open`: none. The handler may still check rights through `RequestContext.access`.
   * - `betweenNodes`: ClusterAction on the cluster, which only brokers and controllers have.
   * - A function selects the guard from `access/`. A broker without an authorizer never calls it, and does not load that folder.
   */
  readonly guard: 'open' | 'betweenNodes' | ((guards: Guards) => Guard<Request, Response>);
  /** The client quotas that count a request and throttle its connection. The listener of a controller throttles no connection. */
  readonly quota: RouteQuota<Request, Response>;
  /** The memory and the disk that a request takes. It waits for them before it starts. */
  readonly cost: RouteCost<Request>;
}

export interface Route<Request, Response> extends RoutePolicy<Request, Response>, Handler<Request, Response> {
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
  /** Tells if ApiVersions lists the API for this client software. Default: true. The API is served in either case. */
  isListed?(softwareName: string, softwareVersion: string): boolean;
  /** Tells if the client sends this request because it closes. A Fetch that waits before it on the connection is then answered at once. */
  isClosing?(request: Request): boolean;
}

export type AnyRoute = Route<object, object>;

/** Returns a route that checks the rights of the client first. */
export type RouteGuard = (route: AnyRoute) => AnyRoute;

type RouteParts<Request, Response> = RoutePolicy<Request, Response> &
  Pick<Route<Request, Response>, 'handle' | 'failure'> &
  Partial<
    Pick<
      Route<Request, Response>,
      'minVersion' | 'maxVersion' | 'overlaps' | 'repeats' | 'isListed' | 'isClosing'
    >
  >;

/** Creates a route. Defaults: the stable versions of Kafka 4, no overlap. */
export function route<Request extends object, Response extends object>(
  api: Api<Request, Response>,
  parts: NoInfer<RouteParts<Request, Response>>,
): AnyRoute {
  const whole: Route<Request, Response> = {
    api,
    minVersion: api.minVersion,
    maxVersion: api.stableVersion,
    overlaps: false,
    ...parts,
  };
  // The cast is safe: the handler, the guard and the quota get only requests that the codec of their own API has decoded.
  return whole as unknown as AnyRoute;
}

/** True for a version that the codec knows, but that Kafka 4 no longer has. */
export const isOldVersion = (
  { oldestVersion, minVersion }: Pick<AnyRoute['api'], 'oldestVersion' | 'minVersion'>,
  version: number,
): boolean => version < minVersion && version >= (oldestVersion ?? minVersion);

/** Returns the route with the old versions of its API (`Api.oldestVersion`). Its handler must know them. */
export function withOldVersions(plain: AnyRoute): AnyRoute {
  const { oldestVersion } = plain.api;
  return oldestVersion !== undefined ? { ...plain, minVersion: oldestVersion } : plain;
}
