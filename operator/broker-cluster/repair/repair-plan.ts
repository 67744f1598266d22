/**
 * Stops the brokers that the annotation `caudal.dev/repair` names, and gives each volume a pod for the offline
 * commands. The operator changes no data: a person reads the plan of a command, and confirms it with `--execute`.
 *
 * - A repair pod is created after the pod of its broker has ended, and the broker starts after the repair pod has.
 * - Meanwhile no other broker is restarted, removed or replaced.
 * - A wrong value changes nothing, so a typing error does not end a repair.
 */
import { repairAnnotation } from '../../api/v1alpha1/group.ts';
import { type BrokerCluster, pods } from '../../runtime/resources.ts';
import { stalled, type Summary, working } from '../../runtime/summary.ts';
import { brokerContainerOf, type ClusterFacts, failureOf, isTerminating, serves } from '../facts.ts';
import { brokerContainer, dataFolder } from '../objects/names.ts';
import { nodeAddressSteps } from '../objects/node-addresses.ts';
import type { Pod, StatefulSet } from '../objects/objects.ts';
import type { Prerequisite, Step } from '../plan/steps.ts';
import { isRepairPod, repairPod, repairPodName } from './repair-pod.ts';

const podFor = (set: StatefulSet, { preflights }: ClusterFacts): Pod | undefined =>
  preflights.find(({ metadata }) => metadata.name === repairPodName(set));

function refusalOf(ids: readonly number[], { statefulSets, brokers, overview }: ClusterFacts): string {
  if (!ids.every((id) => statefulSets.has(id)))
    return `It must have ids of brokers, separated by commas. The cluster has ${[...statefulSets.keys()].toSorted((left, right) => left - right).join(', ')}.`;
  const stopsService = brokers.some((broker) => ids.includes(broker.id) && serves(broker));
  const allServe = [...statefulSets].every(
    ([id, { spec }]) =>
      ids.includes(id) || (spec.replicas > 0 && brokers.some((broker) => broker.id === id && serves(broker))),
  );
  const isAlone = ids.length === 1 && allServe;
  return !isAlone && stopsService && overview?.quorumLeader !== -1
    ? 'A broker that serves is stopped only while all others serve. Wait for them, repair one broker after the other, or turn the cluster off before you set the annotation.'
    : '';
}

function stepsOf(cluster: BrokerCluster, facts: ClusterFacts, ids: readonly number[]): Step[] {
  return [...facts.statefulSets].flatMap(([id, statefulSet]): Step[] => {
    const hasRepairPod = podFor(statefulSet, facts) !== undefined;
    const isStopped = statefulSet.spec.replicas === 0;
    if (!ids.includes(id))
      return isStopped && !hasRepairPod && cluster.spec.replicas > 0
        ? [{ do: 'scale', statefulSet, replicas: 1 }]
        : [];
    if (!isStopped) return [{ do: 'scale', statefulSet, replicas: 0 }];
    if (hasRepairPod || facts.brokers.some((broker) => broker.id === id)) return [];
    return [{ do: 'apply', type: pods, object: repairPod(cluster, statefulSet) }];
  });
}

function summaryOf(
  { metadata, spec }: BrokerCluster,
  facts: ClusterFacts,
  sets: readonly StatefulSet[],
): Summary {
  if (sets.length === 0)
    return working('PodTerminating', 'The brokers start when their repair pods have ended.');
  for (const set of sets) {
    const pod = podFor(set, facts);
    if (pod && !isTerminating(pod) && brokerContainerOf(pod)?.state?.running !== undefined) continue;
    const failure = (pod && failureOf(pod)?.message) ?? '';
    const message = `The broker stops, and pod ${repairPodName(set)} then starts with its volume. ${failure}`;
    return working('PreparingRepair', message.trimEnd(), {
      extraMs: spec.terminationGracePeriodSeconds * 1000,
    });
  }
  const podNames = sets.map(repairPodName);
  return stalled(
    'InRepair',
    `Run caudal repair or caudal quorum in ${podNames.join(' and ')}, for example: kubectl exec ${podNames[0]} -c ${brokerContainer} -- caudal quorum recover --data-dir ${dataFolder}. ` +
      `A command changes data only with --execute. To start the brokers again: kubectl annotate brokercluster ${metadata.name} ${repairAnnotation}-`,
  );
}

export function repairPlan(cluster: BrokerCluster, facts: ClusterFacts): Prerequisite | undefined {
  const value = cluster.metadata.annotations?.[repairAnnotation] ?? '';
  const present = facts.preflights.filter(isRepairPod);
  if (value === '' && present.length === 0) return undefined;
  const ids = value === '' ? [] : [...new Set(value.split(',').map(Number))];
  const refusal = refusalOf(ids, facts);
  // A broker that Kubernetes restarts needs these steps to start.
  const addresses = nodeAddressSteps(cluster, facts);
  if (refusal !== '') {
    const message = `The operator changes no broker while it cannot follow the annotation ${repairAnnotation}. ${refusal}`;
    return { steps: addresses, summary: stalled('RepairRefused', message) };
  }
  const sets = ids.map((id) => facts.statefulSets.get(id)!);
  const isSpent = (pod: Pod): boolean =>
    ['Failed', 'Succeeded'].includes(pod.status?.phase ?? '') ||
    !sets.some((set) => podFor(set, facts) === pod);
  const deletions = present
    .filter((pod) => isSpent(pod) && !isTerminating(pod))
    .map((object): Step => ({ do: 'delete', type: pods, object }));
  return {
    steps: [...deletions, ...stepsOf(cluster, facts, ids), ...addresses],
    summary: summaryOf(cluster, facts, sets),
  };
}
