/**
 * Makes the routes of the listeners match the spec. It runs before the plan, while each Service still names the kind of its present route.
 *
 * Invariants:
 * - No error of Kubernetes leaves this file: it becomes the result, and the work on the brokers goes on.
 * - Routes are read by name, because their kinds may be missing. A cluster without routes sends no request.
 * - A route leads only to a Service that the cluster owns.
 */
import type { MonotonicMs } from '../../../common/base/brand.ts';
import type { Clock } from '../../../common/port/clock.ts';
import {
  KubeError,
  type Kubernetes,
  type KubeObject,
  keyOf,
  keyText,
  type ObjectKey,
  type ResourceType,
} from '../../runtime/kubernetes.ts';
import {
  type BrokerCluster,
  earlyTlsRoutes,
  ingresses,
  openShiftRoutes,
  tlsRoutes,
} from '../../runtime/resources.ts';
import { stalled, type Summary, working } from '../../runtime/summary.ts';
import { withoutFinalPeriod } from '../../runtime/words.ts';
import type { Applier } from '../applying.ts';
import type { GatheredFacts } from '../facts.ts';
import { fingerprintOf } from '../objects/fingerprint.ts';
import { routeKindAnnotation } from '../objects/names.ts';
import { isForeign, isOwned, kindAndName } from '../ownership.ts';
import { withFingerprint } from '../plan/drift.ts';
import { nameTaken, objectsRefused } from '../status/cluster-summary.ts';
import { routeObject, type RouteObject, type RouteTarget, routeTargets } from './route-objects.ts';

interface RouteDependencies {
  readonly kubernetes: Kubernetes;
  readonly clock: Clock;
}

interface FoundRoute {
  readonly type: ResourceType;
  readonly live: RouteObject;
}

/** Of two versions of a kind, the preferred one is first. */
const routeTypes = [tlsRoutes, earlyTlsRoutes, ingresses, openShiftRoutes];
/** Interval at which routes that work are read again. */
const recheckMs = 60_000;

const routeKindOf = ({ metadata }: KubeObject): string | undefined =>
  metadata.annotations?.[routeKindAnnotation];
const typesFor = (service: KubeObject): readonly ResourceType[] =>
  routeTypes.filter(({ kind }) => kind === routeKindOf(service));
const isUnknownKind = (error: unknown): boolean => error instanceof KubeError && error.status === 404;

/** An Ingress has no condition by which its controller accepts it. */
function acceptanceProblem(route: RouteObject): Summary | undefined {
  const { kind, metadata, status } = route;
  if (kind === ingresses.kind) return undefined;
  const verdicts = (status?.parents ?? status?.ingress ?? [])
    .flatMap(({ conditions = [] }) => conditions)
    .filter(({ type }) => type === 'Accepted' || type === 'Admitted')
    .filter(({ observedGeneration = metadata.generation }) => observedGeneration === metadata.generation);
  if (verdicts.some((verdict) => verdict.status === 'True')) return undefined;
  const rejection = verdicts.find((verdict) => verdict.status === 'False');
  if (rejection === undefined)
    return working('WaitingForRoute', `No proxy has accepted ${kindAndName(route)} yet.`);
  const said = withoutFinalPeriod([rejection.reason, rejection.message].filter(Boolean).join(': '));
  return stalled(
    'RouteNotAccepted',
    `The proxy rejects ${kindAndName(route)}: ${said}. Correct route of the listener, or let the proxy accept this namespace and host.`,
  );
}

function failedRequest(error: unknown): Summary {
  if (!(error instanceof KubeError)) throw error;
  return working(
    'WaitingForRoute',
    `A request for a route has failed: ${withoutFinalPeriod(error.message)}.`,
  );
}

export class RouteKeeper {
  readonly #deps: RouteDependencies;
  readonly #applier: Applier;
  /** The last check of each cluster, if it has found no problem. */
  readonly #checks = new Map<string, { readonly fingerprint: string; readonly at: MonotonicMs }>();

  constructor(deps: RouteDependencies, applier: Applier) {
    this.#deps = deps;
    this.#applier = applier;
  }

  /** Returns the most important problem. */
  async keep(
    cluster: BrokerCluster,
    facts: GatheredFacts,
    signal: AbortSignal,
  ): Promise<Summary | undefined> {
    const services = facts.services.filter((one) => isOwned(one, cluster) && routeKindOf(one) !== undefined);
    if (services.length === 0 || cluster.spec.paused) return undefined;
    const targets = routeTargets(cluster, facts.members);
    const place = keyText(keyOf(cluster));
    const versions = services.map(({ metadata }) => metadata.resourceVersion);
    const fingerprint = fingerprintOf([
      cluster.metadata.generation,
      targets.map(({ name }) => name),
      versions,
    ]);
    const at = this.#deps.clock.monotonic();
    const last = this.#checks.get(place);
    if (last?.fingerprint === fingerprint && at - last.at < recheckMs) return undefined;
    this.#checks.delete(place);
    const problems: Summary[] = [];
    try {
      for (const service of services) {
        signal.throwIfAborted();
        const target = targets.find(
          ({ name, listener }) => name === service.metadata.name && listener.type === routeKindOf(service),
        );
        const problem = await this.#keepOne(cluster, service, target);
        if (problem !== undefined) problems.push(problem);
      }
    } catch (error) {
      // Each further request could wait for the same timeout.
      problems.push(failedRequest(error));
    }
    if (problems.length === 0) this.#checks.set(place, { fingerprint, at });
    return problems.find(({ kind }) => kind === 'stalled') ?? problems[0];
  }

  forget(cluster: ObjectKey): void {
    this.#checks.delete(keyText(cluster));
  }

  /** Without a target, the route is deleted: its Service may stay for another type of listener. */
  async #keepOne(
    cluster: BrokerCluster,
    service: KubeObject,
    target: RouteTarget | undefined,
  ): Promise<Summary | undefined> {
    const found = await this.#find(service);
    if (found !== undefined) {
      const { type, live } = found;
      if (isForeign(live, cluster)) return target && nameTaken([kindAndName(live)]);
      // OpenShift demands a further permission to change the host of a Route.
      if (target === undefined || (type === openShiftRoutes && live.spec['host'] !== target.host))
        await this.#deps.kubernetes.delete(type, keyOf(live), { uid: live.metadata.uid ?? '' });
    }
    if (target === undefined) return undefined;
    for (const type of found === undefined ? typesFor(service) : [found.type]) {
      const wanted = withFingerprint(routeObject(type, cluster, target, service));
      if (found !== undefined && !this.#applier.differs(found.live, wanted))
        return acceptanceProblem(found.live);
      try {
        const refusal = await this.#applier.apply(type, wanted);
        return refusal === undefined ? acceptanceProblem(wanted) : objectsRefused([refusal]);
      } catch (error) {
        if (!isUnknownKind(error)) throw error;
      }
    }
    const { type, name } = target.listener;
    const cure =
      type === 'TLSRoute'
        ? 'Install the Gateway API with this kind, or choose'
        : 'Only OpenShift has it. Choose';
    return stalled(
      'NoRouteKind',
      `Kubernetes does not know the kind ${type}. ${cure} another type for listener ${name}.`,
    );
  }

  async #find(service: KubeObject): Promise<FoundRoute | undefined> {
    for (const type of typesFor(service)) {
      try {
        const live = await this.#deps.kubernetes.get<RouteObject>(type, keyOf(service));
        if (live !== undefined) return { type, live };
      } catch (error) {
        if (!isUnknownKind(error)) throw error;
      }
    }
    return undefined;
  }
}
