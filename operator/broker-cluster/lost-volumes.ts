/**
 * Finds brokers whose volume will never return: it was on a node that no longer exists. Such a broker gets an empty volume after
 * `spec.replaceLostAfterSeconds`, and copies its data from the other brokers. One broker is replaced at a time, and only while the others
 * have all records.
 *
 * Volumes that several nodes can use are never lost in this way. A single broker has nobody to copy from, so its volume stays.
 */
import { parseRfc3339 } from '../runtime/rfc3339.ts';
import type { BrokerCluster } from '../runtime/resources.ts';
import { type BrokerFacts, type ClusterFacts, failureOf, isTerminating } from './facts.ts';
import { hostLabel } from './names.ts';
import type { Node, PersistentVolume, Pod, PersistentVolumeClaim } from './objects.ts';

export interface LostVolume {
  readonly id: number;
  readonly pod: Pod;
  readonly claim: PersistentVolumeClaim;
  /** The node that it was on. */
  readonly node: string;
  /** It is time to replace it. */
  readonly isDue: boolean;
}

/** Returns the only nodes on which a volume exists, by their host names. Undefined if it has no such limit. */
function hostsOf({ spec }: PersistentVolume): readonly string[] | undefined {
  const terms = spec.nodeAffinity?.required?.nodeSelectorTerms ?? [];
  const hosts = terms.map(
    ({ matchExpressions = [] }) =>
      matchExpressions.find(({ key, operator }) => key === hostLabel && operator === 'In')?.values,
  );
  return hosts.length === 0 || hosts.includes(undefined)
    ? undefined
    : hosts.flatMap((values) => values ?? []);
}

const hostOf = ({ metadata }: Node): string => metadata.labels?.[hostLabel] ?? metadata.name;

/** Returns the name of a cordoned node, if the volume of a broker exists only there. */
export function cordonedNodeOf(id: number, { claims, volumes, nodes }: ClusterFacts): string | undefined {
  const volume = volumes.get(claims.get(id)?.spec.volumeName ?? '');
  const hosts = (volume && hostsOf(volume)) ?? [];
  const possible = [...nodes.values()].filter((node) => hosts.includes(hostOf(node)));
  return possible.every(({ spec }) => spec?.unschedulable === true) ? possible[0]?.metadata.name : undefined;
}

function lostVolumeOf({ id, pod }: BrokerFacts, facts: ClusterFacts): Omit<LostVolume, 'isDue'> | undefined {
  const claim = facts.claims.get(id);
  const volume = facts.volumes.get(claim?.spec.volumeName ?? '');
  if (claim === undefined || volume === undefined || isTerminating(pod)) return undefined;
  if (failureOf(pod)?.kind !== 'unschedulable') return undefined;
  const [host, ...others] = hostsOf(volume) ?? [];
  const existing = new Set(Array.from(facts.nodes.values(), hostOf));
  if (host === undefined || [host, ...others].some((name) => existing.has(name))) return undefined;
  return { id, pod, claim, node: host };
}

/** Returns true if the other brokers have all records of this one. */
function canCopy({ id }: BrokerFacts, { members, overview }: ClusterFacts): boolean {
  const others = overview?.brokers.filter((broker) => broker.id !== id) ?? [];
  return (
    members.length > 1 &&
    others.length > 0 &&
    others.every((broker) => broker.state === 'active' && broker.notInSync === 0)
  );
}

/** Returns the first broker whose volume is lost. */
export function lostVolume({ spec }: BrokerCluster, facts: ClusterFacts): LostVolume | undefined {
  const graceMs = spec.replaceLostAfterSeconds * 1000;
  for (const broker of facts.brokers) {
    const lost = lostVolumeOf(broker, facts);
    if (lost === undefined) continue;
    // The pod is as old as the loss: Kubernetes deletes the pods of a node with the node.
    const created = parseRfc3339(broker.pod.metadata.creationTimestamp ?? '');
    const isOver = created !== undefined && facts.now - created >= graceMs;
    return { ...lost, isDue: isOver && canCopy(broker, facts) };
  }
  return undefined;
}
