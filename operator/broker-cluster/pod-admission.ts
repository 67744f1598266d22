/**
 * Asks the API server, with dry runs, whether it admits the pods of the brokers. It accepts any StatefulSet, but applies quotas,
 * LimitRanges and policies only to the pod, and to its claim.
 *
 * - For a broker without a pod, the answer tells why, and whether the spec has corrected that.
 * - A serving broker gets no new template and is not stopped, unless its next pod will be admitted.
 */
import type { Kubernetes, KubeObject, ResourceType } from '../runtime/kubernetes.ts';
import { type BrokerCluster, pods, volumeClaims } from '../runtime/resources.ts';
import { asRefusal, type Refusal } from './applying.ts';
import { objectsRefused } from './status/cluster-summary.ts';
import { differs } from './plan/drift.ts';
import type { AbsentPods, GatheredFacts } from './facts.ts';
import { lowMemorySummary } from './status/memory-limit.ts';
import * as names from './objects/names.ts';
import type { PersistentVolumeClaim, Pod, StatefulSet } from './objects/objects.ts';
import { kindAndName } from './ownership.ts';
import type { ClusterPlan, Successor } from './plan/plan.ts';
import { exceedsQuotaWithout, isQuotaRefusal } from './quota-refusal.ts';
import type { Step } from './plan/steps.ts';
import type { Summary } from '../runtime/summary.ts';

/** Builds the pod that a StatefulSet creates, with the fields that quotas and policies check. */
function podOf({ apiVersion, kind, metadata: owner, spec: { template } }: StatefulSet, name: string): Pod {
  const { labels, annotations } = template.metadata;
  const { namespace = '', uid } = owner;
  const spec = template.spec as unknown as NonNullable<Pod['spec']>;
  const claimName = names.claimName(names.podName(owner.name));
  const volumes = [
    ...(spec.volumes ?? []).filter((volume) => volume.name !== names.dataVolume),
    { name: names.dataVolume, persistentVolumeClaim: { claimName } },
  ];
  const ownerReferences =
    uid === undefined ? [] : [{ apiVersion, kind, name: owner.name, uid, controller: true }];
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, namespace, labels, annotations, ownerReferences },
    spec: { ...spec, volumes },
  };
}

function claimOf({ metadata: { name, namespace = '' }, spec }: StatefulSet): PersistentVolumeClaim {
  const { metadata, spec: claim } = spec.volumeClaimTemplates[0]!;
  const { labels = {}, annotations = {} } = metadata;
  return {
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: { name: names.claimName(names.podName(name)), namespace, labels, annotations },
    spec: claim,
  };
}

/** Gives the wanted StatefulSet the uid of the existing one. Some policies admit only pods with an owner. */
const inPlaceOf = (live: StatefulSet | undefined, wanted: StatefulSet): StatefulSet =>
  live?.metadata.uid === undefined
    ? wanted
    : { ...wanted, metadata: { ...wanted.metadata, uid: live.metadata.uid } };

/**
 * Matches refusals that say nothing about the StatefulSet controller: the object exists already, so that the dry run was an update, or the
 * operator lacks the permission.
 */
const irrelevantPattern = /pod updates may not|is immutable after creation|cannot (?:patch|create) resource/;

const startsPod = (step: Step): boolean =>
  step.do === 'restart' || (step.do === 'apply' && step.type === pods);

export class PodAdmission {
  readonly #kubernetes: Kubernetes;

  constructor(kubernetes: Kubernetes) {
    this.#kubernetes = kubernetes;
  }

  /** Examines the brokers without a pod, up to the first one that only waits for Kubernetes. `wanted` returns the StatefulSets of the spec. */
  async absentPods(
    { spec }: BrokerCluster,
    { members, brokers, statefulSets, claims }: GatheredFacts,
    wanted: () => ReadonlyMap<number, StatefulSet>,
  ): Promise<AbsentPods> {
    const corrected = new Set<number>();
    let refusal: Refusal | undefined;
    let sets: ReadonlyMap<number, StatefulSet> | undefined;
    for (const { id } of spec.replicas === 0 ? [] : members) {
      const live = statefulSets.get(id);
      if (live === undefined || brokers.some((broker) => broker.id === id)) continue;
      if (live.spec.replicas === 0) continue;
      const present = await this.#refusalOf(live, claims.has(id));
      if (present === undefined) break;
      const set = (sets ??= wanted()).get(id)!;
      const next = differs(live, set) ? await this.#refusalOf(inPlaceOf(live, set), claims.has(id)) : present;
      if (next === undefined) corrected.add(id);
      refusal ??= next;
    }
    return { refusal, corrected };
  }

  /** Returns `plan` without its restart and its preflight pods, if the next pod of a serving broker could not run. */
  async check(plan: ClusterPlan, { statefulSets }: GatheredFacts): Promise<ClusterPlan> {
    const { successor, steps } = plan;
    if (!steps.some(startsPod)) return plan;
    const obstacle = successor && (await this.#obstacleTo(successor, statefulSets.get(successor.broker.id)));
    if (obstacle !== undefined) return { ...plan, obstacle, steps: steps.filter((step) => !startsPod(step)) };
    return { ...plan, steps: await Promise.all(steps.map((step) => this.#withAdmittedPreflight(step))) };
  }

  async #obstacleTo(
    { broker, wanted }: Successor,
    live: StatefulSet | undefined,
  ): Promise<Summary | undefined> {
    const { name } = broker.pod.metadata;
    // With the name of the running pod, the dry run would be an update.
    const pod = podOf(inPlaceOf(live, wanted), `${name}-next`);
    const { admitted = pod, refusal } = await this.#dryRun(pods, pod);
    const message = refusal?.message.replaceAll(pod.metadata.name, name) ?? '';
    // A quota counts both pods, but they never exist together.
    const passes =
      refusal === undefined || (isQuotaRefusal(message) && !exceedsQuotaWithout(message, broker.pod));
    const problem = passes
      ? lowMemorySummary(admitted, broker.pod)
      : objectsRefused([{ ...refusal, object: `Pod ${name}`, message }]);
    return problem && { ...problem, message: `${problem.message} Until then pod ${name} keeps running.` };
  }

  /** A LimitRange may reject the small requests of a preflight pod. The pod then gets those of the template. */
  async #withAdmittedPreflight(step: Step): Promise<Step> {
    if (step.do !== 'apply' || step.otherwise === undefined) return step;
    const { refusal } = await this.#dryRun(step.type, step.object);
    return refusal === undefined || isQuotaRefusal(refusal.message)
      ? step
      : { ...step, object: step.otherwise };
  }

  async #refusalOf(set: StatefulSet, hasClaim: boolean): Promise<Refusal | undefined> {
    const { refusal } = hasClaim ? {} : await this.#dryRun(volumeClaims, claimOf(set));
    return refusal ?? (await this.#dryRun(pods, podOf(set, names.podName(set.metadata.name)))).refusal;
  }

  async #dryRun<T extends KubeObject>(
    type: ResourceType,
    object: T,
  ): Promise<{ readonly admitted?: T; readonly refusal?: Refusal }> {
    try {
      return { admitted: await this.#kubernetes.dryRun(type, object) };
    } catch (error) {
      const refusal = asRefusal(kindAndName(object), error);
      return irrelevantPattern.test(refusal.message) ? {} : { refusal };
    }
  }
}
