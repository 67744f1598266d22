/**
 * Marks the StatefulSet of a broker that the operator restarts, until the broker serves again. So a new operator knows which clusters are
 * restarting (restart-limiter.ts). The annotation has the time of the restart and the uid of the old pod.
 */
import { type BrokerCluster, statefulSets } from '../../runtime/resources.ts';
import { parseRfc3339, rfc3339 } from '../../runtime/rfc3339.ts';
import { type BrokerFacts, type ClusterFacts, serves } from '../facts.ts';
import { restartingAnnotation } from '../objects/names.ts';
import type { StatefulSet } from '../objects/objects.ts';
import type { RestartPlan } from './restart-plan.ts';
import type { Step } from './steps.ts';

/** Returns true if the cluster was never ready. */
export const isNew = ({ status }: BrokerCluster): boolean => status?.operatorVersion === undefined;

type Mark = Extract<Step, { readonly do: 'mark' }>;

export function markOf({
  metadata,
}: StatefulSet): { readonly at: number; readonly podUid: string } | undefined {
  const [time, podUid = ''] = metadata.annotations?.[restartingAnnotation]?.split(' ') ?? [];
  return time === undefined ? undefined : { at: parseRfc3339(time) ?? 0, podUid };
}

const marking = (object: StatefulSet, value: string | null): Mark => ({
  do: 'mark',
  type: statefulSets,
  object,
  annotations: { [restartingAnnotation]: value },
});

/** Returns the step that precedes the restart of a broker; undefined if none is needed. */
export function restartMark(
  cluster: BrokerCluster,
  facts: ClusterFacts,
  broker: BrokerFacts,
): Mark | undefined {
  const set = facts.statefulSets.get(broker.id);
  const { uid = '' } = broker.pod.metadata;
  if (set === undefined || isNew(cluster) || !serves(broker) || markOf(set)?.podUid === uid) return undefined;
  return marking(set, `${rfc3339(facts.now)} ${uid}`);
}

/** Removes the annotation when the broker serves again, or when it no longer has to restart. */
export const restartMarkSteps = (
  { brokers, statefulSets: sets }: ClusterFacts,
  { outdated }: RestartPlan,
): Step[] =>
  brokers.filter(serves).flatMap((broker) => {
    const set = sets.get(broker.id);
    const mark = set && markOf(set);
    if (set === undefined || mark === undefined) return [];
    const isDue = mark.podUid === broker.pod.metadata.uid && outdated.some((wish) => wish.broker === broker);
    return isDue ? [] : [marking(set, null)];
  });
