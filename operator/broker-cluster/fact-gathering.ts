/**
 * Collects the facts for one reconciliation: objects from the stores, and responses of the brokers. A broker that does not respond
 * is a fact too, and does not fail the reconciliation. Settings are only read from a ready broker. The settings of the spec are
 * validated by a broker until the StatefulSet uses them.
 */
import type { IntegerMap } from '../api/schema.ts';
import { BrokerRefusal, BrokersUnavailableError } from '../runtime/brokers.ts';
import { keyOf, type KubeObject, type ResourceType } from '../runtime/kubernetes.ts';
import {
  type BrokerBackup,
  brokerBackups,
  type BrokerCluster,
  type BrokerPool,
  configMaps,
  disruptionBudgets,
  networkPolicies,
  nodes,
  persistentVolumes,
  pods,
  serviceAccounts,
  services,
  statefulSets,
  volumeClaims,
} from '../runtime/resources.ts';
import type { Stores } from '../runtime/store.ts';
import type { Clock } from '../../common/port/clock.ts';
import type { BrokerAddress, BrokerAdmin } from './broker-admin.ts';
import { evictionHold } from './objects/disruption-budget.ts';
import {
  type BrokerFacts,
  type ClusterFacts,
  failureOf,
  type GatheredFacts,
  type KnownOverview,
  lastingCount,
  serves,
  type SettingsVerdict,
} from './facts.ts';
import { isOfFirstOperator, keepsImage } from './settings/first-release.ts';
import { membersOf } from './plan/members.ts';
import { mayGrow } from './plan/pool-volumes.ts';
import { withRestoreSource } from './plan/recovery.ts';
import * as names from './objects/names.ts';
import { nodeTlsIn, openListenerOf, wantedNodeTls, withOpenListener } from './security/node-tls.ts';
import {
  brokerIdIn,
  hasLabels,
  isForeign,
  isOfConsole,
  isOfOtherCluster,
  isOwned,
  kindAndName,
} from './ownership.ts';
import type {
  ConfigMap,
  Node,
  PersistentVolume,
  PersistentVolumeClaim,
  Pod,
  NetworkPolicy,
  PodDisruptionBudget,
  Service,
  ServiceAccount,
  StatefulSet,
} from './objects/objects.ts';
import { type BrokerSettings, settingsFingerprint, settingsOf } from './settings/settings.ts';
import { isProgressDue } from '../runtime/waits/deadline.ts';

/** Returns the address of a pod's broker, or undefined while the pod has no IP address. */
export function addressOf(
  cluster: BrokerCluster,
  { metadata, spec, status }: Pod,
): BrokerAddress | undefined {
  const usesTls = nodeTlsIn(metadata.annotations) !== undefined;
  const open = openListenerOf(spec) ?? cluster.spec.listeners.find(({ type }) => type === 'Internal');
  const kafkaPort = usesTls ? names.interBrokerPort : open?.port;
  if (status?.podIP === undefined || status.podIP === '' || kafkaPort === undefined) return undefined;
  return { cluster: keyOf(cluster), host: status.podIP, usesTls, kafkaPort, adminPort: names.adminPort };
}

/** Returns the addresses of the brokers that can answer questions about the whole cluster. */
export const servingAddresses = (
  cluster: BrokerCluster,
  brokers: readonly BrokerFacts[],
): readonly BrokerAddress[] => brokers.filter(serves).flatMap(({ pod }) => addressOf(cluster, pod) ?? []);

/** Resolves with undefined if the broker does not respond or rejects the request. */
async function responseOf<T>(request: Promise<T>): Promise<T | undefined> {
  try {
    return await request;
  } catch (error) {
    if (error instanceof BrokersUnavailableError || error instanceof BrokerRefusal) return undefined;
    throw error;
  }
}

export interface GathererDependencies {
  readonly stores: Stores;
  readonly admin: BrokerAdmin;
  readonly clock: Clock;
}

export class FactGatherer {
  readonly #stores: Stores;
  readonly #admin: BrokerAdmin;
  readonly #clock: Clock;

  constructor({ stores, admin, clock }: GathererDependencies) {
    this.#clock = clock;
    this.#stores = stores;
    this.#admin = admin;
  }

  /** `cluster` has the number of all brokers, also those in `pools`. */
  async gather(cluster: BrokerCluster, pools: readonly BrokerPool[]): Promise<GatheredFacts> {
    const { name, namespace = '' } = cluster.metadata;
    const key = { namespace, name };
    const named = <T extends KubeObject>(type: ResourceType): T | undefined => {
      const found = this.#stores.of<T>(type).get(key);
      return found === undefined || isForeign(found, cluster) ? undefined : found;
    };
    const brokers = await this.#withSpace(cluster, pools, await this.#brokers(cluster));
    const objects = this.objectsOfBrokers(cluster);
    const overview = await this.#overview(cluster, brokers, objects);
    const places = {
      nodes: this.#byName<Node>(nodes),
      volumes: this.#byName<PersistentVolume>(persistentVolumes),
    };
    const present = { brokers, ...objects, overview, pools, ...places };
    const members = membersOf(cluster, present);
    const nodeTls = wantedNodeTls(cluster, { ...present, members });
    const settings = settingsOf(
      withRestoreSource(withOpenListener(cluster, { ...present, nodeTls }), present),
      lastingCount(members),
      nodeTls,
    );
    const disruptionBudget = named<PodDisruptionBudget>(disruptionBudgets);
    return {
      ...present,
      nodeTls,
      brokers: members.some(({ isLeaving }) => isLeaving) ? await this.#withDisks(cluster, brokers) : brokers,
      members,
      backup: this.#stores
        .of<BrokerBackup>(brokerBackups)
        .get({ namespace, name: cluster.spec.restoreFrom ?? '' }),
      featureLevels: await this.#featureLevels(cluster, brokers),
      ...(await this.#balance(cluster, brokers)),
      copiedBytes: await this.#copiedBytes(cluster, present),
      now: this.#clock.wall(),
      serviceAccount: named<ServiceAccount>(serviceAccounts),
      disruptionBudget,
      evictionHold:
        cluster.spec.podDisruptionBudget === false
          ? undefined
          : await evictionHold({ ...present, members, disruptionBudget }, (ids) =>
              this.#mayStop(cluster, brokers, ids),
            ),
      services: this.#ours<Service>(services, cluster),
      networkPolicies: this.#ours<NetworkPolicy>(networkPolicies, cluster),
      configMaps: this.#ours<ConfigMap>(configMaps, cluster),
      foreign: this.#foreign(cluster),
      preflights: this.#stores
        .of<Pod>(pods)
        .list(namespace)
        .filter((pod) => isOwned(pod, cluster)),
      verdict: await this.#verdict(settings, cluster, present),
    };
  }

  async #brokers(cluster: BrokerCluster): Promise<readonly BrokerFacts[]> {
    const found = this.#ours<Pod>(pods, cluster).flatMap((pod) => {
      const id = brokerIdIn(pod, cluster);
      return id === undefined ? [] : [this.#ask(cluster, pod, id)];
    });
    return (await Promise.all(found)).toSorted((left, right) => left.id - right.id);
  }

  #withDisks(cluster: BrokerCluster, brokers: readonly BrokerFacts[]): Promise<readonly BrokerFacts[]> {
    const found = brokers.map(async (broker) => {
      const address = serves(broker) ? addressOf(cluster, broker.pod) : undefined;
      return { ...broker, disk: address && (await responseOf(this.#admin.disk(address))) };
    });
    return Promise.all(found);
  }

  /** If volumes may grow, it also asks brokers that are not ready: a volume can fill up while its broker catches up. */
  #withSpace(
    cluster: BrokerCluster,
    pools: readonly BrokerPool[],
    brokers: readonly BrokerFacts[],
  ): Promise<readonly BrokerFacts[]> {
    const found = brokers.map(async (broker) => {
      // A broker that restores has no Kafka listener yet.
      const {
        wait,
        volumeBytes: totalBytes,
        freeBytes = 0,
        neededBytes = 0,
      } = broker.identity?.restore ?? {};
      if (wait?.reason === 'space' && totalBytes !== undefined)
        return { ...broker, space: { totalBytes, freeBytes, neededBytes } };
      const answer = mayGrow(cluster, pools) ? broker.identity : broker.settings;
      const address = answer && addressOf(cluster, broker.pod);
      return { ...broker, space: address && (await responseOf(this.#admin.space(address))) };
    });
    return Promise.all(found);
  }

  async #copiedBytes(
    cluster: BrokerCluster,
    { brokers, overview }: Pick<ClusterFacts, 'brokers' | 'overview'>,
  ): Promise<number> {
    if (!isProgressDue(cluster.status, this.#clock.wall())) return 0;
    const sizes = brokers.map(async ({ id, pod, identity }) => {
      const copies = overview?.brokers.some((each) => each.id === id && each.notInSync > 0) === true;
      const address = copies && identity !== undefined ? addressOf(cluster, pod) : undefined;
      return (address && (await responseOf(this.#admin.copiedBytes(address, id)))) ?? 0;
    });
    return (await Promise.all(sizes)).reduce((sum, bytes) => sum + bytes, 0);
  }

  objectsOfBrokers(cluster: BrokerCluster): Pick<ClusterFacts, 'statefulSets' | 'claims'> {
    const { name, namespace = '' } = cluster.metadata;
    const byBroker = <T extends KubeObject>(
      type: ResourceType,
      idOf: (cluster: string, name: string) => number | undefined,
      isOther: (object: KubeObject, cluster: BrokerCluster) => boolean,
    ): ReadonlyMap<number, T> => {
      const found = new Map<number, T>();
      for (const object of this.#stores.of<T>(type).list(namespace)) {
        const id = idOf(name, object.metadata.name);
        if (id !== undefined && !isOther(object, cluster)) found.set(id, object);
      }
      return found;
    };
    return {
      statefulSets: byBroker<StatefulSet>(statefulSets, names.brokerIdOf, isForeign),
      claims: byBroker<PersistentVolumeClaim>(volumeClaims, names.brokerIdOfClaim, isOfOtherCluster),
    };
  }

  /** For kinds without a namespace. */
  #byName<T extends KubeObject>(type: ResourceType): ReadonlyMap<string, T> {
    const found = this.#stores.of<T>(type).list();
    return new Map(found.map((object) => [object.metadata.name, object]));
  }

  /** Returns the objects with the labels of the cluster, without those of its console, sorted by name. */
  #ours<T extends KubeObject>(type: ResourceType, cluster: BrokerCluster): T[] {
    return this.#stores
      .of<T>(type)
      .list(cluster.metadata.namespace ?? '')
      .filter((object) => hasLabels(object, cluster) && !isOfConsole(object))
      .toSorted(byName);
  }

  /** Returns foreign objects whose names may conflict with the objects of the cluster. */
  #foreign(cluster: BrokerCluster): ReadonlySet<string> {
    const { name, namespace = '' } = cluster.metadata;
    const objects = [serviceAccounts, services, configMaps, disruptionBudgets, networkPolicies, statefulSets]
      .flatMap((type) => this.#stores.of(type).list(namespace))
      .filter(({ metadata }) => metadata.name === name || metadata.name.startsWith(`${name}-`))
      .filter((object) => isForeign(object, cluster));
    const claims = this.#stores
      .of(volumeClaims)
      .list(namespace)
      .filter((claim) => isOfOtherCluster(claim, cluster));
    return new Set([...objects, ...claims].map(kindAndName));
  }

  /** Asks a broker that is ready. A broker that has always been alone has nothing to tell. */
  async #overview(
    cluster: BrokerCluster,
    brokers: readonly BrokerFacts[],
    { claims }: Pick<ClusterFacts, 'claims'>,
  ): Promise<KnownOverview | undefined> {
    if ([...claims.keys(), ...brokers.map(({ id }) => id)].every((id) => id === 1)) return undefined;
    for (const address of servingAddresses(cluster, soundFirst(brokers))) {
      const overview = await responseOf(this.#admin.overview(address));
      if (overview === undefined) continue;
      if (!brokers.some(({ pod }) => failureOf(pod)?.kind === 'unschedulable')) return overview;
      // The same broker answers, and later. So it knows of each fencing that the overview shows.
      return { ...overview, offlinePartitions: await responseOf(this.#admin.offlinePartitions(address)) };
    }
    return undefined;
  }

  async #featureLevels(
    cluster: BrokerCluster,
    brokers: readonly BrokerFacts[],
  ): Promise<IntegerMap | undefined> {
    const address = respondingAddress(cluster, brokers);
    return address && responseOf(this.#admin.features(address));
  }

  /** Only one broker is asked, because each of them forwards the request to the same controller. */
  async #balance(
    cluster: BrokerCluster,
    brokers: readonly BrokerFacts[],
  ): Promise<Pick<ClusterFacts, 'balance' | 'lacksBalance'>> {
    const address = respondingAddress(cluster, brokers);
    if (address === undefined) return {};
    const request = this.#admin.balance(address);
    return (
      (await responseOf(request.then((balance) => ({ balance, lacksBalance: balance === undefined })))) ?? {}
    );
  }

  async #mayStop(
    cluster: BrokerCluster,
    brokers: readonly BrokerFacts[],
    ids: readonly number[],
  ): Promise<boolean | undefined> {
    for (const address of servingAddresses(cluster, soundFirst(brokers))) {
      const losses = await responseOf(this.#admin.avoidableLosses(address, ids));
      if (losses !== undefined) return losses === '';
    }
    return undefined;
  }

  async #ask(cluster: BrokerCluster, pod: Pod, id: number): Promise<BrokerFacts> {
    const address = addressOf(cluster, pod);
    if (address === undefined) return { id, pod, identity: undefined, settings: undefined };
    const identity = await responseOf(this.#admin.identity(address));
    const facts = { id, pod, identity, settings: undefined };
    if (identity === undefined || !serves(facts)) return facts;
    const settings = await responseOf(this.#admin.settings(address, identity.id));
    if ((cluster.spec.bucket ?? cluster.spec.cloneFrom) === undefined) return { ...facts, settings };
    return { ...facts, settings, bucket: await responseOf(this.#admin.bucket(address)) };
  }

  async #verdict(
    wanted: BrokerSettings,
    cluster: BrokerCluster,
    { statefulSets: sets, brokers }: Pick<ClusterFacts, 'statefulSets' | 'brokers'>,
  ): Promise<SettingsVerdict> {
    const fingerprint = settingsFingerprint(wanted);
    for (const { spec } of sets.values())
      if (spec.template.metadata.annotations[names.settingsAnnotation] === fingerprint) return 'accepted';
    for (const { pod, identity } of brokers) {
      const address = addressOf(cluster, pod);
      if (address === undefined || identity === undefined) continue;
      const isOutgrown = isOfFirstOperator(pod.metadata) && !keepsImage(cluster, pod.spec);
      const judged = [...wanted].filter(([name]) => !isOutgrown || name in (cluster.spec.config ?? {}));
      const problems = await responseOf(this.#admin.problemsOf(address, new Map(judged)));
      if (problems !== undefined) return problems.length === 0 ? 'accepted' : { problems };
    }
    return 'unknown';
  }
}

/** A broker with a full or failed disk cannot store new metadata. So it is asked last about the cluster. */
function soundFirst(brokers: readonly BrokerFacts[]): readonly BrokerFacts[] {
  const isSound = ({ identity }: BrokerFacts): number => Number(identity?.health === '');
  return brokers.toSorted((left, right) => isSound(right) - isSound(left));
}

/** Returns the address of a broker that has answered in this reconciliation. */
function respondingAddress(
  cluster: BrokerCluster,
  brokers: readonly BrokerFacts[],
): BrokerAddress | undefined {
  const responding = soundFirst(brokers).filter(({ settings }) => settings !== undefined);
  return servingAddresses(cluster, responding)[0];
}

const byName = (left: KubeObject, right: KubeObject): number =>
  left.metadata.name < right.metadata.name ? -1 : 1;
