/** Finds, counts and names the partitions that have no leader, lack a replica, or have only one. */
import { isUserTopic } from '../../api/names.ts';
import type { AffectedTopic, HealthFinding } from '../../api/overview.ts';
import type { ClusterSnapshot } from '../sampler/snapshot.ts';
import type { ControllerFacts } from './controller-facts.ts';

const namedMax = 5;

export interface WeakPlace {
  readonly topic: string;
  readonly isInternal: boolean;
  readonly partition: number;
  readonly inSyncCount: number;
  /** The brokers that the partition lacks. */
  readonly lacking: readonly number[];
}

export interface WeakPlaces {
  readonly offline: readonly WeakPlace[];
  readonly underReplicated: readonly WeakPlace[];
}

/** A replica that a move adds is not missing. A partition without a leader counts only as offline. */
export function weakPartitions(
  { topics }: Pick<ClusterSnapshot, 'topics'>,
  { moves = [] }: ControllerFacts,
  goneLeaders: Iterable<number>,
): WeakPlaces {
  const noLeader = -1;
  const gone = new Set([...goneLeaders, noLeader]);
  const adding = new Map(moves.map((move) => [`${move.partition} ${move.topic}`, move.adding]));
  const offline: WeakPlace[] = [];
  const underReplicated: WeakPlace[] = [];
  for (const { name: topic, isInternal, partitions } of topics.values())
    for (const { partition, leader, replicas, isr } of partitions) {
      if (gone.has(leader)) {
        const lacking = leader === noLeader ? replicas : [leader];
        offline.push({ topic, isInternal, partition, inSyncCount: 0, lacking });
        continue;
      }
      if (isr.length === replicas.length) continue;
      const added = adding.get(`${partition} ${topic}`) ?? [];
      const lacking = replicas.filter((id) => !isr.includes(id) && !added.includes(id));
      if (lacking.length > 0)
        underReplicated.push({ topic, isInternal, partition, inSyncCount: isr.length, lacking });
    }
  return { offline, underReplicated };
}

export const singleCopies = ({ topics }: Pick<ClusterSnapshot, 'topics'>): WeakPlace[] =>
  [...topics.values()].flatMap(({ name: topic, isInternal, partitions }) =>
    partitions
      .filter(({ replicas }) => replicas.length === 1)
      .map(({ partition }) => ({ topic, isInternal, partition, inSyncCount: 1, lacking: [] })),
  );

/** The partitions with three or more replicas of the named topics. */
export const replicatedPlaces = (
  { topics }: Pick<ClusterSnapshot, 'topics'>,
  names: readonly string[],
): WeakPlace[] =>
  names.flatMap((topic) => {
    const { isInternal = false, partitions = [] } = topics.get(topic) ?? {};
    return partitions
      .filter(({ replicas }) => replicas.length >= 3)
      .map(({ partition, isr }) => ({ topic, isInternal, partition, inSyncCount: isr.length, lacking: [] }));
  });

/** Returns a subject with its verb. The totals of the pages count internal partitions apart, and so does this. */
export function partitionsText(
  places: readonly WeakPlace[],
  singularVerb: string,
  pluralVerb: string,
): string {
  const internalCount = places.filter(
    ({ topic: name, isInternal }) => !isUserTopic({ name, isInternal }),
  ).length;
  const counted = (count: number, noun: string): string[] =>
    count === 0 ? [] : [`${count.toLocaleString('en-US')} ${noun}${count === 1 ? '' : 's'}`];
  const subjects = [
    ...counted(places.length - internalCount, 'partition'),
    ...counted(internalCount, 'internal partition'),
  ];
  return `${subjects.join(' and ')} ${places.length === 1 ? singularVerb : pluralVerb}`;
}

/** The topic with the fewest replicas in sync comes first. Among equals, the topics of users come before internal ones. */
export function affectedTopics(places: readonly WeakPlace[]): Pick<HealthFinding, 'topics' | 'topicCount'> {
  const worstFirst = places.toSorted((left, right) => left.inSyncCount - right.inSyncCount);
  const byTopic = [...Map.groupBy(worstFirst, ({ topic }) => topic).values()].sort(
    (left, right) =>
      left[0]!.inSyncCount - right[0]!.inSyncCount ||
      Number(left[0]!.isInternal) - Number(right[0]!.isInternal) ||
      right.length - left.length,
  );
  const topics = byTopic.slice(0, namedMax).map(
    (own): AffectedTopic => ({
      topic: own[0]!.topic,
      isInternal: own[0]!.isInternal,
      partitionCount: own.length,
      partitions: own.slice(0, namedMax).map(({ partition }) => partition),
    }),
  );
  return { topics, topicCount: byTopic.length };
}
