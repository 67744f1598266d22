/**
 * Plans how brokers leave a cluster that shrinks. Nothing is deleted before the cluster no longer needs it:
 *
 * 1. When all brokers that stay serve, the broker is drained: its replicas and its vote go to the others.
 * 2. When it has no kept records, which no other broker takes over, its StatefulSet is deleted, and its volume by `deletionPolicy`.
 * 3. The cluster forgets the broker.
 *
 * If `spec.replicas` is raised again before step 2, the broker stays. No broker leaves if removal-check.ts objects,
 * or if the other disks have no room for the data.
 */
import { type BrokerCluster, statefulSets, volumeClaims } from '../../runtime/resources.ts';
import type { BrokerOverview } from '../../../common/admin-api/cluster-overview.ts';
import type { BrokerDisk } from '../broker-admin.ts';
import { type ClusterFacts, hasAnnotation, type Member, serves } from '../facts.ts';
import * as names from '../objects/names.ts';
import { lackOfSpace } from '../removal/lack-of-space.ts';
import { type Objection, objectionTo } from '../removal/removal-check.ts';
import type { Step } from './steps.ts';

export interface ScalePlan {
  readonly steps: readonly Step[];
  /** The brokers that leave; empty if the cluster cannot shrink. */
  readonly leaving: readonly Member[];
  /** The reason why the cluster cannot shrink. */
  readonly refusal: Objection | undefined;
  /** What happens with the brokers that leave, for messages. Empty if none does. */
  readonly progress: string;
}

/** The sum over the disks of these members. Undefined if one of them has not answered. */
export function diskTotal(
  { brokers }: ClusterFacts,
  members: readonly Member[],
  field: keyof BrokerDisk,
): number | undefined {
  const sizes = members.flatMap(({ id }) => brokers.find((broker) => broker.id === id)?.disk?.[field] ?? []);
  return sizes.length < members.length ? undefined : sizes.reduce((sum, bytes) => sum + bytes, 0);
}

/** This value of the mark of a leaving broker remembers its kept records and leaving logs while it does not answer. */
const keepingMark = 'kept-records';

const diskOf = (id: number, { brokers }: ClusterFacts): BrokerDisk | undefined =>
  brokers.find((broker) => broker.id === id)?.disk;

function keepsRecords(id: number, facts: ClusterFacts): boolean {
  const disk = diskOf(id, facts);
  if (disk !== undefined) return disk.keptBytes > 0 || disk.leavingLogs > 0;
  return facts.statefulSets.get(id)?.metadata.annotations?.[names.leavingAnnotation] === keepingMark;
}

/** Leads a broker to the next step of leaving. */
function leave({ id }: Member, cluster: BrokerCluster, facts: ClusterFacts): Step[] {
  const statefulSet = facts.statefulSets.get(id);
  const { overview } = facts;
  if (statefulSet === undefined || overview === undefined) return [];
  const broker = overview.brokers.find((each) => each.id === id);
  const keeps = keepsRecords(id, facts);
  if (!keeps && objectionTo({ of: 'broker', id }, cluster, facts) === undefined) {
    const claim = facts.claims.get(id);
    const drained = { [names.drainedAnnotation]: 'true' };
    return [
      ...(claim === undefined
        ? []
        : [{ do: 'mark', type: volumeClaims, object: claim, annotations: drained } as const]),
      { do: 'delete', type: statefulSets, object: statefulSet },
    ];
  }
  // Its volume has another id than its name.
  if (broker === undefined) return [];
  const mark = keeps ? keepingMark : 'true';
  const annotations = { [names.leavingAnnotation]: mark };
  return [
    ...(statefulSet.metadata.annotations?.[names.leavingAnnotation] === mark
      ? []
      : [{ do: 'mark', type: statefulSets, object: statefulSet, annotations } as const]),
    ...(broker.draining ? [] : [{ do: 'drain', id, isDraining: true } as const]),
  ];
}

/**
 * Returns true if a broker must not start to leave yet. All that stay must serve, since some of them may take its place. And the sizes of
 * the disks must be known.
 */
const mustWait = (
  { id }: Member,
  staying: readonly Member[],
  { statefulSets: sets, brokers }: ClusterFacts,
): boolean =>
  !hasAnnotation(sets.get(id), names.leavingAnnotation) &&
  (!staying.every((other) => brokers.some((broker) => broker.id === other.id && serves(broker))) ||
    brokers.some((broker) => serves(broker) && broker.disk === undefined));

/** A broker that was to leave stays. The mark is deleted last, so that no broker remains drained. */
function stay({ id }: Member, { statefulSets: sets, overview }: ClusterFacts): Step[] {
  const object = sets.get(id);
  if (object === undefined || overview === undefined) return [];
  if (overview.brokers.some((broker) => broker.id === id && broker.draining))
    return [{ do: 'drain', id, isDraining: false }];
  return [{ do: 'mark', type: statefulSets, object, annotations: { [names.leavingAnnotation]: null } }];
}

/** The volume of a removed broker is used again. */
const returnOf = ({ id }: Member, { claims }: ClusterFacts): Step[] => {
  const claim = claims.get(id);
  if (claim === undefined || !hasAnnotation(claim, names.drainedAnnotation)) return [];
  return [
    { do: 'mark', type: volumeClaims, object: claim, annotations: { [names.drainedAnnotation]: null } },
  ];
};

/** Returns the drained brokers that the cluster still knows, although they are no longer members. */
const removedBrokers = ({ members, overview }: ClusterFacts): readonly BrokerOverview[] =>
  (overview?.brokers ?? []).filter(({ id, draining }) => draining && !members.some((each) => each.id === id));

export function scalePlan(cluster: BrokerCluster, facts: ClusterFacts): ScalePlan {
  const { members, overview } = facts;
  const chosen = members.filter(({ isLeaving }) => isLeaving);
  const refusal = objectionTo({ of: 'replicas', leaving: chosen }, cluster, facts) ?? lackOfSpace(facts);
  const leaving = refusal === undefined ? chosen : [];
  const removed = removedBrokers(facts);
  const staying = members.filter((member) => !leaving.includes(member));
  const waiting = new Set(leaving.filter((member) => mustWait(member, staying, facts)));
  const steps = [
    ...leaving.filter((member) => !waiting.has(member)).flatMap((member) => leave(member, cluster, facts)),
    ...staying
      .filter(({ id }) => hasAnnotation(facts.statefulSets.get(id), names.leavingAnnotation))
      .flatMap((member) => stay(member, facts)),
    ...staying.flatMap((member) => returnOf(member, facts)),
    ...removed
      .filter(({ id, state }) => state === 'fenced' && !facts.brokers.some((broker) => broker.id === id))
      .map(({ id }): Step => ({ do: 'unregister', id })),
  ];
  const progress = [
    ...leaving.map((member) => {
      const { id } = member;
      if (waiting.has(member)) return `Broker ${id} leaves when all that stay serve.`;
      const replicas = overview?.brokers.find((each) => each.id === id)?.replicas ?? 0;
      if (replicas === 0 && (diskOf(id, facts)?.leavingLogs ?? 0) > 0)
        return `Broker ${id} waits until its moved partitions are read back; see caudal cluster status.`;
      if (replicas === 0 && keepsRecords(id, facts))
        return `Broker ${id} has kept records, and leaves at their deadline; see caudal kept list.`;
      return `Broker ${id} moves its replicas to the others: ${replicas} are left.`;
    }),
    ...removed.map(({ id }) => `Broker ${id} stops.`),
  ];
  const canBeAsked = facts.brokers.some(serves);
  return { steps: canBeAsked ? steps : [], leaving, refusal, progress: progress.join(' ') };
}
