/**
 * Decides whether the changed pod template of a broker may replace the current one. A broker that is deleted for an invalid template does
 * not come back. So a preflight pod (preflight-pod.ts) tests the template first. Until it has succeeded, the StatefulSet keeps the old
 * template, also for a pod that is recreated in the meantime.
 *
 * The preflight pod first runs on the node of the broker, where the broker's own resources count as free. If the scheduler rejects
 * that node, a second pod tries any other node. No state is kept: it follows from the existing preflight pods.
 */
import type { BrokerCluster } from '../../runtime/resources.ts';
import {
  annotationOf,
  brokerContainerOf,
  type ClusterFacts,
  type Failure,
  failureOf,
  isTerminating,
  type Member,
} from '../facts.ts';
import * as names from '../objects/names.ts';
import type { ContainerStatus, Pod, StatefulSet } from '../objects/objects.ts';
import { preflightPod } from '../objects/preflight-pod.ts';

export interface Preflight {
  /** The template may be used: the test succeeded, or there is no running broker to lose. */
  readonly passed: boolean;
  /** Preflight pods to create. `otherwise` has all resources of the template. */
  readonly missing: readonly { readonly object: Pod; readonly otherwise: Pod }[];
  /** Preflight pods to delete. */
  readonly spent: readonly Pod[];
  /** The reason why the template cannot be used. */
  readonly failure: { readonly pod: string; readonly why: Failure } | undefined;
}

const templateOf = (set: StatefulSet | undefined): string | undefined =>
  set?.spec.template.metadata.annotations[names.templateAnnotation];

/** Returns true if the template of a broker must be tested. A failing broker has nothing to lose, nor has one whose pod is refused. */
export function needsPreflight(
  { spec }: BrokerCluster,
  { statefulSets, brokers, absentPods }: Pick<ClusterFacts, 'statefulSets' | 'brokers' | 'absentPods'>,
  { id, wanted }: { readonly id: number; readonly wanted: StatefulSet },
): boolean {
  const live = statefulSets.get(id);
  const pod = brokers.find((broker) => broker.id === id)?.pod;
  const present =
    templateOf(live) ?? (pod && annotationOf(pod, names.templateAnnotation)) ?? templateOf(wanted);
  if (present === templateOf(wanted) || spec.replicas === 0 || live?.spec.replicas === 0) return false;
  return pod === undefined ? absentPods?.corrected.has(id) !== true : failureOf(pod) === undefined;
}

/**
 * Returns true if the image was pulled. A container of the template then fails, because its command does not
 * exist. A sidecar that a webhook has injected keeps running.
 */
const isPulled = ({ state }: ContainerStatus): boolean =>
  (state?.terminated ?? state?.running) !== undefined ||
  /^(Create|Run)ContainerError$/.test(state?.waiting?.reason ?? '');

/** Returns the pod without the statuses of containers that have passed the test. */
function withoutPassedContainers(pod: Pod): Pod {
  const containerStatuses = pod.status?.containerStatuses?.filter(
    (status) => status.name === names.brokerContainer || !isPulled(status),
  );
  return {
    ...pod,
    status: { ...pod.status, ...(containerStatuses === undefined ? {} : { containerStatuses }) },
  };
}

const hasPassed = (pod: Pod): boolean =>
  brokerContainerOf(pod)?.state?.terminated?.exitCode === 0 &&
  withoutPassedContainers(pod).status?.containerStatuses?.length === 1;

/** Returns true if the pod was evicted before the test ended. */
const isEvicted = (pod: Pod): boolean =>
  pod.status?.phase === 'Failed' && brokerContainerOf(pod)?.state?.terminated === undefined;

const activePods = ({ preflights }: ClusterFacts): readonly Pod[] =>
  preflights.filter((pod) => !isTerminating(pod));

/** The result if no template must be tested. */
export const noPreflight = (facts: ClusterFacts): Preflight => ({
  passed: true,
  missing: [],
  spent: activePods(facts),
  failure: undefined,
});

/** Tests the template `wanted` of one broker. */
export function preflightFor(
  cluster: BrokerCluster,
  facts: ClusterFacts,
  { member, wanted }: { readonly member: Member; readonly wanted: StatefulSet },
): Preflight {
  const { preflights, brokers } = facts;
  const { annotations } = wanted.spec.template.metadata;
  const active = activePods(facts);
  const tried = active.filter(
    (pod) =>
      // The settings must match too: if the ConfigMap with the old settings was deleted, the pod would wait for it forever.
      [names.templateAnnotation, names.settingsAnnotation].every(
        (mark) => annotationOf(pod, mark) === annotations[mark],
      ) && !isEvicted(pod),
  );
  const spent = active.filter((pod) => !tried.includes(pod));
  const beside = brokers.find(
    ({ id, pod }) => id === member.id && pod.spec?.nodeName !== undefined && !isTerminating(pod),
  )?.pod;
  // A pod of the broker will soon need a node. A preflight pod would request the same resources again, and might evict other pods.
  if (beside === undefined && brokers.some(({ id }) => id === member.id))
    return { passed: tried.some(hasPassed), missing: [], spent, failure: undefined };
  const claim = names.claimName(names.podName(member.name));
  const here = { name: names.preflightName(cluster.metadata.name), claim, beside };
  const elsewhere = { name: `${here.name}-elsewhere`, claim, beside: undefined };
  const failures = tried.flatMap((pod) => {
    const why = failureOf(withoutPassedContainers(pod));
    return why === undefined ? [] : [{ pod: pod.metadata.name, why }];
  });
  const isNodeFull = failures.some(({ pod, why }) => pod === here.name && why.kind === 'unschedulable');
  const places = beside === undefined ? [elsewhere] : isNodeFull ? [here, elsewhere] : [here];
  const existingNames = new Set(preflights.map(({ metadata }) => metadata.name));
  return {
    passed: tried.some(hasPassed),
    missing: places
      .filter((place) => !existingNames.has(place.name))
      .map((place) => ({
        object: preflightPod(cluster, wanted.spec.template, place),
        otherwise: preflightPod(cluster, wanted.spec.template, { ...place, isFullSize: true }),
      })),
    spent,
    failure: places.every((place) => failures.some(({ pod }) => pod === place.name))
      ? failures.at(-1)
      : undefined,
  };
}
