/**
 * Lists the groups before a step that may harm the readers of a topic. ListGroups alone is not enough: each broker lists the groups that it
 * coordinates now, so a group whose coordinator is away or moving is in no response, and no error says so.
 */
import { sleep } from '../../common/port/timers.ts';
import { errorCode } from '../../common/protocol/error-codes.ts';
import { describeTopicReadersApi } from '../../common/protocol/generated/describe-topic-readers.ts';
import type { Cluster } from '../cluster.ts';
import { retryPauseMs } from '../retry.ts';
import { type GroupListing, listGroups } from './groups.ts';

export interface CheckedListing {
  /** The groups of all topics. */
  readonly groups: readonly GroupListing[];
  /** False if a group that reads the topic may be missing. */
  readonly isComplete: boolean;
}

/** A coordinator that moves is available again within this time. */
const patienceMs = 5_000;

/** True if all coordinators have answered, and each reader of the topic is among `groups`. */
async function hasAllReaders(
  cluster: Cluster,
  topic: string,
  groups: readonly GroupListing[],
): Promise<boolean> {
  const connection = await cluster.any();
  if (!connection.serves(describeTopicReadersApi)) {
    // Apache Kafka tells only that a coordinator has no leader.
    const [offsets] = (await cluster.metadata(['__consumer_offsets'])).topics;
    return (offsets?.partitions ?? []).every(({ leaderId }) => leaderId >= 0);
  }
  const response = await connection.request(describeTopicReadersApi, { topic, shards: [] });
  if (response.errorCode === errorCode.UNKNOWN_TOPIC_OR_PARTITION) return true;
  const listed = new Set(groups.map(({ groupId }) => groupId));
  return response.errorCode === errorCode.NONE && response.groups.every(({ groupId }) => listed.has(groupId));
}

/** Rejects with a KafkaClientError if a broker does not respond. */
export async function listGroupsChecked(cluster: Cluster, topic: string): Promise<CheckedListing> {
  const { clock, timers } = cluster.ports;
  const endMs = clock.monotonic() + patienceMs;
  for (let attempt = 1; ; attempt++) {
    const groups = await listGroups(cluster);
    const isComplete = await cluster.retry(() => hasAllReaders(cluster, topic, groups));
    if (isComplete || clock.monotonic() >= endMs) return { groups, isComplete };
    await sleep(timers, retryPauseMs(attempt));
  }
}
