/** Reads what Metadata does not tell about partitions that take no writes. Healthy topics cause no request. */
import type { Cluster } from '../../client/cluster.ts';
import { listReassignments } from '../../client/admin/moves.ts';
import { describeTopics } from '../../client/admin/topics.ts';
import type { Observation, ObservedPartition, ObservedTopic } from '../topic/admin.ts';
import { lacksReplicas } from '../topic/availability.ts';

export async function withOutageDetails(
  kafka: Cluster,
  found: Map<string, Observation>,
): Promise<Map<string, Observation>> {
  const namesWith = (matches: (partition: ObservedPartition, topic: ObservedTopic) => boolean): string[] =>
    [...found].flatMap(([name, { topic }]) =>
      topic?.partitions.some((each) => matches(each, topic)) ? [name] : [],
    );
  const add = (name: string, details: Partial<ObservedTopic>): void => {
    const observation = found.get(name);
    if (observation?.topic !== undefined)
      found.set(name, { ...observation, topic: { ...observation.topic, ...details } });
  };
  const offline = namesWith(({ leader }) => leader < 0);
  for (const { name, topic } of offline.length === 0 ? [] : await describeTopics(kafka, offline)) {
    const lost = topic?.partitions.filter(({ leader, elr }) => leader < 0 && elr?.length === 0) ?? [];
    add(name, { lost: lost.map(({ partition }) => partition) });
  }
  const weak = namesWith(
    (partition, { minInSync = 1 }) => partition.leader >= 0 && lacksReplicas(partition, minInSync),
  );
  const moving = weak.length === 0 ? [] : await listReassignments(kafka);
  for (const [name, moves] of Map.groupBy(moving, ({ topic }) => topic))
    add(name, { adding: new Map(moves.map((move) => [move.partitionIndex, move.addingReplicas.length])) });
  return found;
}
