// Computes what would become unavailable if some brokers stopped now, and what is not fully replicated at present. An administrator or the
// operator asks this before restarting a broker.

import type { BrokerId } from '../../../common/base/brand.ts';
import { brokerStateOf } from './brokers.ts';
import type { MetadataImage } from './image.ts';
import {
  minIsrOf,
  noLeader,
  originalReplicas,
  type PartitionImage,
  targetReplicas,
} from './partition-image.ts';
import { storedTopics, type TopicImage } from './topics.ts';

export interface QuorumState {
  /** Without a leader, the metadata of this node may be outdated. */
  readonly hasLeader: boolean;
  readonly voters: readonly { readonly id: number; readonly isRunning: boolean }[];
}

/** A finding of the active controller. */
export interface KnownSickness {
  readonly broker: number;
  readonly cause: string;
  readonly isDemoted: boolean;
  /** The other ends of bad links. */
  readonly peers: readonly number[];
}

export interface ClusterState {
  readonly image: Pick<MetadataImage, 'topics' | 'brokers'>;
  readonly minInsyncReplicas: (topic: string) => number;
  readonly quorum: QuorumState;
  readonly findings: readonly KnownSickness[];
}

export interface AvailabilityProblem {
  readonly kind:
    | 'unknown-broker'
    | 'no-quorum-leader'
    | 'quorum-majority'
    | 'missing-voters'
    | 'offline-partitions'
    | 'under-min-isr'
    | 'under-replicated';
  /** Number of partitions or nodes. */
  readonly count: number;
  /** The first of them: partitions as `topic-0`, nodes by their id. */
  readonly names: readonly string[];
}

type Kind = AvailabilityProblem['kind'];

const namesMax = 20;

class Problems {
  readonly #found = new Map<Kind, { count: number; readonly names: string[] }>();

  add(kind: Kind, name: string): void {
    const problem = this.#found.get(kind) ?? { count: 0, names: [] };
    this.#found.set(kind, problem);
    if (problem.count++ < namesMax) problem.names.push(name);
  }

  addPartitions(
    topics: Iterable<TopicImage>,
    kindOf: (partition: PartitionImage, topic: string) => Kind | undefined,
  ): void {
    for (const { name, partitions } of topics)
      for (const [index, partition] of partitions.entries()) {
        const kind = kindOf(partition, name);
        if (kind !== undefined) this.add(kind, `${name}-${index}`);
      }
  }

  list(): readonly AvailabilityProblem[] {
    return Array.from(this.#found, ([kind, problem]) => ({ kind, ...problem }));
  }
}

/**
 * Returns the stopping nodes, and the sick brokers that cannot stand in for them, demoted or not. Of the two
 * ends of a bad link, only one can.
 */
function withSickBrokers(nodes: ReadonlySet<number>, { findings }: ClusterState): ReadonlySet<number> {
  const missing = new Set(nodes);
  for (const { broker, cause } of findings)
    if (cause !== 'wrong-clock' && cause !== 'bad-link') missing.add(broker);
  for (const { broker, cause, peers } of findings)
    if (cause === 'bad-link' && peers.some((peer) => !missing.has(peer))) missing.add(broker);
  return missing;
}

/** Returns what would become unavailable if these nodes stopped now. Partitions that are already unavailable do not count. */
export function lossesWithout(
  nodes: ReadonlySet<number>,
  cluster: ClusterState,
): readonly AvailabilityProblem[] {
  const { image, quorum, minInsyncReplicas } = cluster;
  const problems = new Problems();
  for (const id of nodes)
    if (!image.brokers.has(id as BrokerId) && !quorum.voters.some((voter) => voter.id === id))
      problems.add('unknown-broker', String(id));
  const missing = withSickBrokers(nodes, cluster);
  addQuorumProblems(problems, quorum, missing);
  const isActive = (id: BrokerId): boolean => brokerStateOf(image.brokers, id) === 'active';
  problems.addPartitions(image.topics.visibleByName.values(), (partition, topic) =>
    partition.leader !== noLeader && partition.replicas.some((id) => nodes.has(id))
      ? lossOf(partition, { nodes: missing, isActive, minInsyncReplicas: minInsyncReplicas(topic) })
      : undefined,
  );
  return problems.list();
}

/**
 * Returns true if fewer things would become unavailable at another time: when all nodes run, and all replicas are in sync. Not so if a
 * partition has too few replicas.
 */
export function waitHelps(nodes: ReadonlySet<number>, cluster: ClusterState): boolean {
  const { quorum, minInsyncReplicas } = cluster;
  const least = new Problems();
  const voters = quorum.voters.map(({ id }) => ({ id, isRunning: true }));
  addQuorumProblems(least, { hasLeader: true, voters }, nodes);
  least.addPartitions(cluster.image.topics.visibleByName.values(), (partition, topic) => {
    const whole = { ...partition, isr: targetReplicas(partition) };
    if (partition.leader === noLeader || !partition.replicas.some((id) => nodes.has(id))) return undefined;
    return lossOf(whole, { nodes, isActive: () => true, minInsyncReplicas: minInsyncReplicas(topic) });
  });
  const leastOf = new Map(least.list().map(({ kind, count }) => [kind, count]));
  return lossesWithout(nodes, cluster).some(
    ({ kind, count }) => kind !== 'unknown-broker' && count > (leastOf.get(kind) ?? 0),
  );
}

function addQuorumProblems(problems: Problems, quorum: QuorumState, nodes: ReadonlySet<number>): void {
  if (!quorum.hasLeader) problems.add('no-quorum-leader', 'metadata');
  const missing = quorum.voters.filter(({ id, isRunning }) => nodes.has(id) || !isRunning);
  if (2 * missing.length < quorum.voters.length) return;
  for (const { id } of missing) problems.add('quorum-majority', String(id));
}

interface Stop {
  readonly nodes: ReadonlySet<number>;
  readonly isActive: (id: BrokerId) => boolean;
  readonly minInsyncReplicas: number;
}

function lossOf(partition: PartitionImage, { nodes, isActive, minInsyncReplicas }: Stop): Kind | undefined {
  const remains = (id: BrokerId): boolean => !nodes.has(id) && isActive(id);
  const inSync = partition.isr.filter(remains).length;
  if (inSync === 0 && !partition.eligibleLeaderReplicas.some(remains)) return 'offline-partitions';
  return inSync < minIsrOf(partition, minInsyncReplicas) ? 'under-min-isr' : undefined;
}

/** Returns what is missing until all partitions have all replicas in sync, and all voters run. */
export function missingParts(cluster: ClusterState): readonly AvailabilityProblem[] {
  const { quorum } = cluster;
  const { topics } = cluster.image;
  const problems = new Problems();
  if (!quorum.hasLeader) problems.add('no-quorum-leader', 'metadata');
  // A broker with a stalled disk cannot store its own demotion, so its metadata may not show it.
  const demoted = new Set(cluster.findings.filter(({ isDemoted }) => isDemoted).map(({ broker }) => broker));
  for (const { id, isRunning } of quorum.voters)
    if (!isRunning || demoted.has(id)) problems.add('missing-voters', String(id));
  problems.addPartitions(storedTopics(topics), (partition, topic) => {
    // No client misses a deleted topic, but its replicas must be complete before the next disk is replaced.
    if (partition.leader === noLeader)
      return topics.visibleByName.has(topic) ? 'offline-partitions' : undefined;
    return partition.isr.length < originalReplicas(partition).length ? 'under-replicated' : undefined;
  });
  return problems.list();
}
