/**
 * Unclean elections (KIP-460), for partitions whose complete replicas do not return. All other replicas truncate their logs to that of the
 * new leader. The controller takes the last leader, or else the first running replica, even an empty one. So the replica with the most data
 * is moved to the front before the election.
 */
import { errorCode } from '../../common/protocol/error-codes.ts';
import {
  alterPartitionReassignmentsApi,
  alterPartitionReassignmentsRequest,
} from '../../common/protocol/generated/alter-partition-reassignments.ts';
import {
  describeLogDirsApi,
  describeLogDirsRequest,
} from '../../common/protocol/generated/describe-log-dirs.ts';
import { electLeadersApi, electLeadersRequest } from '../../common/protocol/generated/elect-leaders.ts';
import type { Cluster } from '../cluster.ts';
import { ApiError } from '../errors.ts';
import { listReassignments } from './moves.ts';
import type { PartitionDescription } from './topics.ts';

const uncleanElection = 1;

export interface Candidate {
  readonly broker: number;
  readonly sizeBytes: number;
}

const runningOf = ({ replicas, offline }: PartitionDescription): readonly number[] =>
  replicas.filter((id) => !offline.includes(id));

async function candidateOn(
  cluster: Cluster,
  broker: number,
  topic: string,
  partition: number,
): Promise<Candidate> {
  const request = describeLogDirsRequest({ topics: [{ topic, partitions: [partition] }] });
  const response = await (await cluster.node(broker)).request(describeLogDirsApi, request);
  if (response.errorCode !== errorCode.NONE) throw new ApiError(response.errorCode, `broker ${broker}`);
  const [log] = response.results.flatMap(({ topics }) => topics).flatMap(({ partitions }) => partitions);
  return { broker, sizeBytes: log?.partitionSize ?? 0 };
}

/** Returns the replica that should lead. Undefined if no broker with a replica runs. */
export async function candidateOf(
  cluster: Cluster,
  topic: string,
  partition: PartitionDescription,
): Promise<Candidate | undefined> {
  const running = runningOf(partition);
  const lastLeaders = running.filter((id) => partition.lastKnownElr?.includes(id));
  const candidates = await Promise.all(
    (lastLeaders.length > 0 ? lastLeaders : running).map((id) =>
      candidateOn(cluster, id, topic, partition.partition),
    ),
  );
  return candidates.toSorted((left, right) => right.sizeBytes - left.sizeBytes)[0];
}

/** Also cancels a running reassignment, whose new replicas would otherwise stay in addition to the old ones. */
async function moveToFront(
  cluster: Cluster,
  topic: string,
  { partition, replicas }: PartitionDescription,
  broker: number,
): Promise<void> {
  const move = (await listReassignments(cluster)).find(
    (each) => each.topic === topic && each.partitionIndex === partition,
  );
  const others = replicas.filter((id) => id !== broker && move?.addingReplicas.includes(id) !== true);
  const partitions = [{ partitionIndex: partition, replicas: [broker, ...others] }];
  const request = alterPartitionReassignmentsRequest({ topics: [{ name: topic, partitions }] });
  const response = await cluster.askAdmin(alterPartitionReassignmentsApi, request);
  throwFirstError(`${topic}-${partition}`, [
    response,
    ...response.responses.flatMap((each) => each.partitions),
  ]);
}

/** Rejects with ApiError, also if the partition has got a leader meanwhile. */
export async function electUnclean(
  cluster: Cluster,
  topic: string,
  described: PartitionDescription,
  { broker }: Candidate,
): Promise<void> {
  const { partition, lastKnownElr = [] } = described;
  if (runningOf(described)[0] !== broker && !lastKnownElr.includes(broker))
    await moveToFront(cluster, topic, described, broker);
  const topicPartitions = [{ topic, partitions: [partition] }];
  const request = electLeadersRequest({ electionType: uncleanElection, topicPartitions });
  const response = await cluster.askAdmin(electLeadersApi, request);
  const results = response.replicaElectionResults.flatMap(({ partitionResult }) => partitionResult);
  throwFirstError(`${topic}-${partition}`, [response, ...results]);
}

function throwFirstError(
  resource: string,
  results: readonly { readonly errorCode: number; readonly errorMessage?: string | null }[],
): void {
  const failed = results.find((result) => result.errorCode !== errorCode.NONE);
  if (failed !== undefined) throw new ApiError(failed.errorCode, resource, failed.errorMessage);
}
