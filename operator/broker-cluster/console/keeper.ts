/**
 * Makes the objects of the console match `spec.console`.
 *
 * Invariants:
 * - No error of Kubernetes leaves this file: it becomes the condition, and the work on the brokers goes on.
 * - Ingresses and HTTPRoutes are read by name, because their kinds may be missing. A cluster that never had a console sends no request.
 * - The condition stays until all objects are deleted. So a deletion continues after a restart of the operator.
 */
import type { Clock } from '../../../common/port/clock.ts';
import type { NewCondition } from '../../api/v1alpha1/conditions.ts';
import type { ConsoleStatus } from '../../api/v1alpha1/console.ts';
import { conditionOf } from '../../runtime/conditions.ts';
import { ConflictBackoff } from '../../runtime/conflicts/conflict-backoff.ts';
import {
  isGone,
  KubeError,
  type Kubernetes,
  type KubeObject,
  keyOf,
  keyText,
  type ObjectKey,
  type ResourceType,
} from '../../runtime/kubernetes.ts';
import type { ObjectCache } from '../../runtime/object-cache.ts';
import {
  type BrokerCluster,
  deployments,
  httpRoutes,
  ingresses,
  networkPolicies,
  pods,
  secrets,
  services,
} from '../../runtime/resources.ts';
import type { Stores } from '../../runtime/store.ts';
import type { Applier } from '../applying.ts';
import { type KeptSecrets, ownTrustOf } from '../facts.ts';
import type { ClusterDefaults } from '../objects/desired.ts';
import { fingerprintOf } from '../objects/fingerprint.ts';
import * as names from '../objects/names.ts';
import type { Pod, Service } from '../objects/objects.ts';
import { hasLabels, isForeign, isOfConsole, isOwned, kindAndName } from '../ownership.ts';
import { withFingerprint } from '../plan/drift.ts';
import { consoleCondition, noListener, notReady } from './condition.ts';
import {
  consoleAddresses,
  type ConsoleDeployment,
  consoleDeployment,
  type ConsoleParts,
} from './deployment.ts';
import { consoleIngress, consolePolicy, consoleRoute, consoleService } from './exposure.ts';
import { consoleListener } from './listener-choice.ts';
import { secretVersionsOf, signOnSecretNames } from './sign-on.ts';

export interface ConsoleDependencies extends ClusterDefaults {
  readonly kubernetes: Kubernetes;
  readonly stores: Stores;
  readonly cache: ObjectCache;
  readonly clock: Clock;
}

/** The part of the status of the cluster. It is empty without a console. */
export interface ConsoleState {
  readonly condition?: NewCondition | undefined;
  readonly addresses?: ConsoleStatus | undefined;
}

/** An object is only created when those before it exist. So no Service leads to a pod without its policy, and no route to a foreign Service. */
const builders = new Map<ResourceType, (parts: ConsoleParts) => KubeObject | undefined>([
  [networkPolicies, consolePolicy],
  [deployments, consoleDeployment],
  [services, consoleService],
  [ingresses, consoleIngress],
  [httpRoutes, consoleRoute],
]);
const unwatched: readonly ResourceType[] = [ingresses, httpRoutes];
/** Maximum age of what the operator knows about these kinds. */
const routeAgeMs = 60_000;

const consoleKey = ({ namespace, name }: ObjectKey): ObjectKey => ({
  namespace,
  name: names.consoleName(name),
});
const placeOf = (type: ResourceType, key: ObjectKey): string => `${type.kind} ${keyText(key)}`;

export class ConsoleKeeper {
  readonly #deps: ConsoleDependencies;
  readonly #applier: Applier;
  readonly #conflicts: ConflictBackoff;
  /** The names of the Secrets that the cache may hold for the console of each cluster. */
  readonly #secretNames = new Map<string, readonly string[]>();

  constructor(deps: ConsoleDependencies, applier: Applier) {
    this.#deps = deps;
    this.#applier = applier;
    this.#conflicts = new ConflictBackoff(deps.clock);
  }

  async keep(cluster: BrokerCluster, kept: KeptSecrets, signal: AbortSignal): Promise<ConsoleState> {
    const { spec, status } = cluster;
    this.#keepOnlySecrets(keyOf(cluster), signOnSecretNames(cluster));
    const before = conditionOf(status?.conditions, 'ConsoleReady');
    const deployment = this.#deps.stores.of(deployments).get(consoleKey(keyOf(cluster)));
    if (spec.console === undefined && before === undefined && !(deployment && isOwned(deployment, cluster)))
      return {};
    if (spec.paused)
      return { condition: before && { ...before, type: 'ConsoleReady' }, addresses: status?.console };
    const listener = consoleListener(cluster);
    const trusted =
      ownTrustOf(cluster, kept, listener).trustedCertificates ??
      (kept.trust ?? status?.security)?.trustedCertificates;
    const parts = spec.console &&
      listener && { cluster, wanted: spec.console, listener, trusted: trusted ?? '', defaults: this.#deps };
    const addresses = parts && consoleAddresses(parts);
    try {
      if (parts === undefined) {
        await this.#deleteUnwanted(cluster, undefined, signal);
        return { condition: spec.console && noListener(spec.console.listener) };
      }
      await this.#deleteUnwanted(cluster, parts, signal);
      if (parts.listener.tls === true && trusted === undefined)
        return {
          addresses,
          condition: notReady('Starting', 'The console waits for the certificates of the brokers'),
        };
      return { addresses, condition: await this.#run(parts, signal) };
    } catch (error) {
      if (!(error instanceof KubeError)) throw error;
      return {
        addresses,
        condition: notReady('RequestFailed', `A request to Kubernetes has failed: ${error.message}`),
      };
    }
  }

  forget(cluster: ObjectKey): void {
    this.#keepOnlySecrets(cluster, []);
    for (const type of builders.keys()) {
      this.#deps.cache.forget(type, consoleKey(cluster));
      this.#conflicts.forget(placeOf(type, consoleKey(cluster)));
    }
  }

  /** Removes the Secrets that a console has stopped using from the cache. */
  #keepOnlySecrets(cluster: ObjectKey, used: readonly string[]): void {
    const place = keyText(cluster);
    for (const name of this.#secretNames.get(place) ?? [])
      if (!used.includes(name)) this.#deps.cache.forget(secrets, { namespace: cluster.namespace, name });
    if (used.length === 0) this.#secretNames.delete(place);
    else this.#secretNames.set(place, used);
  }

  /** While a Secret is missing, a running console keeps its pod. */
  async #run(given: ConsoleParts, signal: AbortSignal): Promise<NewCondition> {
    const found = await secretVersionsOf(this.#deps.cache, given.cluster);
    if ('missing' in found) {
      const { name, key } = found.missing;
      return notReady(
        'SecretMissing',
        `Single sign-on needs the Secret ${name} with the key ${key}. Create it`,
      );
    }
    const parts = { ...given, secretVersions: found.versions, usesIpv6: this.#usesIpv6(given.cluster) };
    return (await this.#applyAll(parts, signal)) ?? this.#condition(parts);
  }

  /** Kubernetes completes the families of a Service. So this also finds IPv6 where the spec names no family. */
  #usesIpv6(cluster: BrokerCluster): boolean {
    const key = { ...keyOf(cluster), name: names.bootstrapName(cluster.metadata.name) };
    const { ipFamilies = [] } = this.#deps.stores.of<Service>(services).get(key)?.spec ?? cluster.spec;
    return ipFamilies.includes('IPv6');
  }

  async #find(type: ResourceType, key: ObjectKey, ageMsMax = routeAgeMs): Promise<KubeObject | undefined> {
    if (!unwatched.includes(type)) return this.#deps.stores.of(type).get(key);
    try {
      return await this.#deps.cache.get(type, key, ageMsMax);
    } catch (error) {
      // The kind is missing, or the operator may not use it. If the object is wanted, `apply` reports that.
      if (isGone(error)) return undefined;
      throw error;
    }
  }

  async #deleteUnwanted(
    cluster: BrokerCluster,
    parts: ConsoleParts | undefined,
    signal: AbortSignal,
  ): Promise<void> {
    const key = consoleKey(keyOf(cluster));
    for (const [type, build] of [...builders].toReversed()) {
      if (parts !== undefined && build(parts) !== undefined) continue;
      const live = await this.#find(type, key);
      if (live === undefined || !isOwned(live, cluster) || !isOfConsole(live)) continue;
      const { uid = '', deletionTimestamp } = live.metadata;
      if (deletionTimestamp !== undefined) continue;
      signal.throwIfAborted();
      this.#deps.cache.forget(type, key);
      this.#conflicts.forget(placeOf(type, key));
      await this.#deps.kubernetes.delete(type, key, { uid, propagation: 'Background' });
    }
  }

  /** Returns the first problem. */
  async #applyAll(parts: ConsoleParts, signal: AbortSignal): Promise<NewCondition | undefined> {
    for (const [type, build] of builders) {
      const object = build(parts);
      const problem = object && (await this.#apply(parts.cluster, type, withFingerprint(object), signal));
      if (problem !== undefined) return problem;
    }
    return undefined;
  }

  async #apply(
    cluster: BrokerCluster,
    type: ResourceType,
    wanted: KubeObject,
    signal: AbortSignal,
  ): Promise<NewCondition | undefined> {
    const key = keyOf(wanted);
    if (!this.#applier.differs(await this.#find(type, key), wanted)) return undefined;
    // An old answer could hide a foreign object.
    const live = await this.#find(type, key, 0);
    if (live !== undefined && isForeign(live, cluster))
      return notReady(
        'NameTaken',
        `${kindAndName(wanted)} exists, and does not belong to this cluster. Delete or rename it`,
      );
    const change = [placeOf(type, key), fingerprintOf(wanted)] as const;
    if (this.#conflicts.delayMs(...change) > 0)
      return this.#conflicts.isConflict(...change)
        ? notReady('Contested', `Another program keeps changing ${kindAndName(wanted)}`)
        : notReady('Starting', `${kindAndName(wanted)} is applied again soon`);
    signal.throwIfAborted();
    this.#deps.cache.forget(type, key);
    try {
      const refusal = await this.#applier.apply(type, wanted);
      if (refusal !== undefined)
        return notReady('ObjectRefused', `Kubernetes refuses ${refusal.object}: ${refusal.message}`);
    } catch (error) {
      if (!(type === httpRoutes && error instanceof KubeError && error.status === 404)) throw error;
      return notReady(
        'NoGatewayApi',
        'Kubernetes does not know the kind HTTPRoute. Install the Gateway API, or use spec.console.ingress',
      );
    }
    this.#conflicts.acted(...change);
    return undefined;
  }

  async #condition(parts: ConsoleParts): Promise<NewCondition> {
    const { stores } = this.#deps;
    const key = consoleKey(keyOf(parts.cluster));
    return consoleCondition(parts, {
      deployment: stores.of<ConsoleDeployment>(deployments).get(key),
      route: parts.wanted.httpRoute && (await this.#find(httpRoutes, key)),
      pods: stores
        .of<Pod>(pods)
        .list(key.namespace)
        .filter((pod) => hasLabels(pod, parts.cluster) && isOfConsole(pod)),
    });
  }
}
